import fc from 'fast-check';
import { expect, test } from 'vitest';
import { findingPage } from '../../../../exporter/web/lock-page.js';
import { runs } from '../../../support/properties.js';
import { play, type Story, stories } from './story.js';

type Played = Awaited<ReturnType<typeof play>>;
type Finding = Played['found']['central'][number];

/** A round trip in the model, and the time until the exporter has read a changed key. */
const DELAY_MS = 150;
/** The longest time in the model from the end of the work to the reply to its release. */
const RELEASE_MS = 3;
/** An eviction this shortly before the end of a lease can be taken for its expiry. */
const EXPIRY_ERROR_MS = 20;
const EXTENT = /(?:at least |up to |about )?[\d.]+m?s without the lock(?:, and up to [\d.]+m?s)?/;
const COMMITS = {
  'while it had the lock': 'commit',
  'when the key may already have been gone': 'commit unconfirmed',
  'after its lock had ended': 'commit without-lock',
};

/** Extracts the sentences about the damage, and the lost hold's bar, from the page of a finding. */
function read(finding: Finding, nowMs: number) {
  const page = findingPage(finding, nowMs);
  const damage = /<b>Damage:<\/b>(.*)<\/p>/.exec(page)?.[1]?.split('</p>')[0] ?? '';
  const bar =
    page
      .split('<g>')
      .find((part) => part.includes('class="chosen"'))
      ?.split('</g>')[0] ?? '';
  return {
    damage,
    bar,
    commit: Object.entries(COMMITS).find(([words]) => damage.includes(words))?.[1],
    marks: [...bar.matchAll(/<text class="(commit[^"]*)"/g)].map(([, name]) => name),
  };
}

/** A shown time in ms, and the error of its rounding. */
function timeAfter(words: string, text: string) {
  const [, count, unit] = new RegExp(`${words} ([\\d.]+)(ms|s)`).exec(text) ?? [];
  const ms = Number(count) * (unit === 's' ? 1000 : 1);
  return count === undefined ? undefined : { ms, errorMs: ms < 10_000 ? 60 : 1000 };
}

function checkFinding(finding: Finding, { truth, nowMs }: Played): string | undefined {
  const { damage, bar, commit, marks } = read(finding, nowMs);
  const { goneMs, commitsMs, endMs } = truth;
  if (commit === 'commit') expect(commitsMs.at(-1), damage).toBeLessThanOrEqual(goneMs);
  if (commit === 'commit without-lock') expect(commitsMs.at(-1), damage).toBeGreaterThan(goneMs - DELAY_MS);
  expect(EXTENT.exec(bar)?.[0], 'the time in the picture').toBe(EXTENT.exec(damage)?.[0]);
  expect(marks.at(-1), 'the last commit in the picture').toBe(commit);
  // A note has only the last commit.
  for (const [at, atMs] of commitsMs.slice(commitsMs.length - marks.length).entries())
    if (marks[at] === 'commit') expect(atMs).toBeLessThanOrEqual(goneMs);

  const trueMs = Math.max(0, endMs - goneMs);
  const [least, most] = [timeAfter('at least', damage), timeAfter('up to', damage)];
  expect(least ?? most, damage).toBeDefined();
  if (least) expect(least.ms, damage).toBeLessThanOrEqual(trueMs + least.errorMs);
  if (most) expect(most.ms, damage).toBeGreaterThanOrEqual(trueMs - most.errorMs);
  return commit;
}

/**
 * With notifications, the central exporter sees every removal. One in the last half second may be a release. An
 * eviction just before the end of an earlier lease can look like an expiry, and a paused holder cannot correct that.
 */
function checkRemoval(story: Story, { truth, found }: Played): boolean {
  const [finding] = found.central;
  if (!story.hasNotifications || !truth.isRemoved || !finding?.loss) return false;
  const { leaseMs, leaseAgeMs = 0, sinceGrantMs } = finding.loss;
  const leaseEndMs = (finding.holder.grantUs ?? 0) / 1000 + sinceGrantMs - leaseAgeMs + leaseMs;
  if (truth.goneMs > leaseEndMs - 500 - DELAY_MS) return false;
  const isLikeExpiry =
    story.others.some(({ does }) => does === 'evicted') &&
    truth.leaseEndsMs.some((ms) => ms >= truth.goneMs && ms - truth.goneMs < EXPIRY_ERROR_MS);
  if (isLikeExpiry && finding.cause === 'pause') return false;
  expect(['deleted', 'eviction']).toContain(finding.cause);
  if (finding.kind === 'lost') expect(finding.suspectFromUs).toBeLessThan((truth.goneMs + DELAY_MS) * 1000);
  return true;
}

/**
 * Whether the work went on after its key had gone. A release that is still on its way at the end of the lease proves
 * nothing, because the key may have expired after the work.
 */
function mustBeFound({ truth: { goneMs, endMs, leaseEndsMs }, isLost }: Played): boolean {
  const isReleasedAtLeaseEnd = Math.abs(endMs - Math.max(...leaseEndsMs)) <= RELEASE_MS;
  return isLost || (goneMs < endMs && !isReleasedAtLeaseEnd);
}

test('no view calls a write protected after its key had gone, and text and picture agree', async () => {
  const met = new Set<string | undefined>();
  await fc.assert(
    fc.asyncProperty(stories, async (story) => {
      const played = await play(story);
      for (const [exporter, findings] of Object.entries(played.found)) {
        if (mustBeFound(played)) expect(findings, `findings of the ${exporter}`).not.toEqual([]);
        for (const finding of findings) met.add(`${exporter}: ${checkFinding(finding, played)}`);
        if (!played.truth.isRemoved) expect(findings.map(({ cause }) => cause)).not.toContain('deleted');
      }
      if (checkRemoval(story, played)) met.add('seen removal');
    }),
    { numRuns: runs(400) },
  );
  const verdicts = ['sidecar', 'central'].flatMap((name) =>
    Object.values(COMMITS).map((one) => `${name}: ${one}`),
  );
  expect([...met]).toEqual(expect.arrayContaining([...verdicts, 'seen removal']));
});
