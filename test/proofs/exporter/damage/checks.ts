// Compares what the exporters show with the truth of a story.
import { expect } from 'vitest';
import { timeAt } from '../../../../exporter/findings/damage.js';
import { EXTENT, type Page } from './page.js';
import type { Played } from './play.js';
import type { Story } from './story.js';

/** A round trip in the model, and the time until the exporter has read a changed key. */
const DELAY_MS = 150;
/** The longest time in the model from a call to its reply, such as from the end of the work to that of its release. */
const REPLY_MS = 3;
/** The exporter takes a shorter delay of a grant for none. */
const LATE_GRANT_MS = 50;
/** An eviction this shortly before the end of a lease can be taken for its expiry. */
const EXPIRY_ERROR_MS = 20;
/** A key that goes this shortly before the end of its lease may have been released, or may have expired. */
const LEASE_END_MS = 500;

export const EXPORTERS = ['sidecar', 'central'] as const;
type Exporter = (typeof EXPORTERS)[number];

/** Each is run on every page of a loss whose work has ended. */
export const PAGE_CHECKS: Record<string, (page: Page, played: Played, exporter: Exporter) => void> = {
  'no unprotected write is called protected'({ damage, commit, marks }, played, exporter) {
    if (isFailoverHidden(played, exporter)) return;
    const { commitsMs, goneMs } = played.truth;
    if (commit === 'commit') expect(commitsMs.at(-1), damage).toBeLessThanOrEqual(goneMs);
    // A note has only the last commit.
    for (const [at, atMs] of commitsMs.slice(commitsMs.length - marks.length).entries())
      if (marks[at] === 'commit') expect(atMs, 'a commit in the picture').toBeLessThanOrEqual(goneMs);
  },

  'no protected write is called unprotected'({ damage, commit }, { truth: { commitsMs, goneMs } }) {
    if (commit === 'commit without-lock') expect(commitsMs.at(-1), damage).toBeGreaterThan(goneMs - DELAY_MS);
  },

  'a write that the one master confirmed is not doubted'({ damage, commit }, played, exporter) {
    if (confirmationOf(played, exporter)) expect(commit, damage).toBe('commit');
  },

  'the time without the lock is within its bounds'({ damage, least, most }, played, exporter) {
    const { story, truth } = played;
    const trueMs = Math.max(0, truth.endMs - truth.goneMs);
    if (!story.failover) expect(least ?? most, damage).toBeDefined();
    if (least) expect(least.ms, damage).toBeLessThanOrEqual(trueMs + least.errorMs);
    if (most && !isFailoverHidden(played, exporter))
      expect(most.ms, damage).toBeGreaterThanOrEqual(trueMs - most.errorMs);
  },

  'the end of the work and its last commit have their true times'({ damage, finding }, played, exporter) {
    const { story, truth } = played;
    if (story.failover) return;
    // Without a reply to the release, a sidecar cannot tell a late grant from a pause before its reply was read.
    const isUnsure = story.hasSidecars && exporter === 'sidecar' && truth.shownGrantMs === undefined;
    const times = [
      [finding.work?.endMs, truth.endMs],
      [finding.work?.committedMs, truth.commitsMs.at(-1)],
    ];
    for (const [ageMs = Number.NaN, trueMs] of times) {
      if (trueMs === undefined) continue;
      const lateMs = (timeAt(finding, ageMs) ?? 0) / 1000 - trueMs;
      expect(lateMs, damage).toBeGreaterThanOrEqual(-REPLY_MS);
      expect(lateMs, damage).toBeLessThanOrEqual(
        LATE_GRANT_MS + REPLY_MS + (isUnsure ? truth.grantDelayMs : 0),
      );
    }
  },

  'text and picture agree'({ damage, bar, commit, marks }) {
    expect(EXTENT.exec(bar)?.[0], `the time in the picture of: ${damage}`).toBe(EXTENT.exec(damage)?.[0]);
    expect(marks.at(-1), `the last commit in the picture of: ${damage}`).toBe(commit);
  },

  'Damage begins with the answer that the JSON has'({ damage, otherHolder, finding }) {
    expect(otherHolder, damage).toBeDefined();
    expect(finding.damage).toMatchObject({ otherHolder });
  },

  'no second holder is invented'({ damage, otherHolder }, { truth }) {
    if (otherHolder === 'seen') expect(truth.otherHolderMs, damage).toBeLessThanOrEqual(truth.endMs);
  },

  'no second holder is denied'({ damage, otherHolder }, played, exporter) {
    if (isFailoverHidden(played, exporter)) return;
    const { truth } = played;
    if (truth.otherHolderMs < truth.endMs - REPLY_MS) expect(otherHolder, damage).not.toBe('none_seen');
    if (truth.otherHolderMs < truth.endMs - DELAY_MS && !isHiddenFromRelease(played))
      expect(otherHolder, damage).toBe('seen');
  },
};

/** Each is run on the row of every finding of the loss, also while its work still runs. */
export const ROW_CHECKS: typeof PAGE_CHECKS = {
  'a row invents no second holder'({ row }, { truth }) {
    if (row?.otherHolder === 'seen') expect(truth.otherHolderMs).toBeLessThanOrEqual(truth.endMs);
    if (row?.other) expect(truth.otherHolderMs).toBeLessThan(Infinity);
  },

  'a row denies no second holder'({ row }, played, exporter) {
    const { story, truth } = played;
    if (story.hangs || (truth.otherHolderMs < truth.endMs - REPLY_MS && !isFailoverHidden(played, exporter)))
      expect(row?.otherHolder).not.toBe('none_seen');
  },

  'a second holder of running work is named and drawn, and proven by a later commit'(page, played) {
    const { story, truth } = played;
    // Only then do the reports of both holders meet, with times by one clock.
    if (!story.hangs || story.hasSidecars || story.failover || truth.otherHolderMs === Infinity) return;
    expect(page.row?.other).toMatchObject({ instance: 'b' });
    expect(page.bars).toBeGreaterThan(1);
    const marginMs = DELAY_MS + (story.edges?.before.ms ?? 0);
    if (truth.commitsMs.some((ms) => ms > truth.otherHolderMs + marginMs))
      expect(page.row?.otherHolder).toBe('seen');
  },

  'a row has the outcomes of the writes that its exporter can know'({ row }, { story, truth }, exporter) {
    const outcomesOf = (writes: typeof truth.writes) => [...new Set(writes.map(({ outcome }) => outcome))];
    const all = outcomesOf(truth.writes);
    expect(all).toEqual(expect.arrayContaining([...(row?.writes ?? [])]));
    if (story.failover) return;
    // A note has the last fenced writes and the last commit, once the work has ended.
    const lastCommit = truth.writes.findLast(({ outcome }) => outcome !== 'refused');
    const noted = truth.writes.filter(
      (one) => !story.hangs && (one.outcome !== 'unfenced' || one === lastCommit),
    );
    const known = story.hasSidecars && exporter === 'central' ? outcomesOf(noted) : all;
    expect(row?.writes).toEqual(expect.arrayContaining(known));
  },

  'no row is called safe that is not'({ row }, played, exporter) {
    const { story, truth } = played;
    if (row?.action === 'check' || isFailoverHidden(played, exporter)) return;
    expect(story.hangs).toBeFalsy();
    const outcomes = new Set(truth.writes.map(({ outcome }) => outcome));
    if (row?.action === 'repeat') return expect([...outcomes]).toEqual(['refused']);
    expect([outcomes.size > 0, outcomes.has('refused')]).toEqual([true, false]);
    // The central exporter cannot know of an earlier commit, which is harmless if nobody else had the lock.
    const isHarmless = exporter === 'central' && truth.otherHolderMs >= truth.endMs - REPLY_MS;
    const known = isHarmless ? truth.writes.slice(-1) : truth.writes;
    expect(known.filter(({ outcome, atMs }) => outcome === 'unfenced' && atMs > truth.goneMs)).toEqual([]);
  },

  'writes with one certain outcome are not doubted'({ row }, played, exporter) {
    const { story, truth } = played;
    if (story.hangs || story.failover || story.edges) return;
    const outcome = [...new Set(truth.writes.map((one) => one.outcome))].join();
    const knowsAll =
      !story.hasSidecars || exporter === 'sidecar' || truth.otherHolderMs > truth.endMs + DELAY_MS;
    if (outcome === 'refused') expect(row?.action).toBe('repeat');
    if ((outcome === 'accepted' && knowsAll) || (outcome === 'unfenced' && confirmationOf(played, exporter)))
      expect(row?.action).toBe('nothing');
  },
};

/** Each is run once for a hold whose work has ended. */
export const HOLD_CHECKS: Record<string, (played: Played) => void> = {
  'a loss has a finding'(played) {
    for (const exporter of EXPORTERS)
      if (mustBeFound(played, exporter)) expect(played.pages[exporter], exporter).not.toEqual([]);
  },

  'no period ends before it begins'({ findings }) {
    for (const { kind, suspectFromUs, suspectUntilUs } of findings)
      expect(suspectFromUs ?? -Infinity, kind).toBeLessThanOrEqual(suspectUntilUs ?? Infinity);
  },

  'both exporters give one answer about other holders, the end of the work and its last commit'(played) {
    const { story, truth, pages } = played;
    const isHidden = isHiddenFromRelease(played);
    if (story.failover && isHidden) return;
    const answers = [...pages.sidecar, ...pages.central].map(({ otherHolder, finding: { work } }) => ({
      otherHolder: isHidden && truth.otherHolderMs < truth.endMs ? undefined : otherHolder,
      endMs: work?.endMs,
      committedMs: work?.committedMs,
    }));
    expect(answers).toEqual(answers.map(() => answers[0]));
  },

  'a later restart changes no finding'({ pages, pagesBeforeRestart: before = pages }) {
    const answerOf = ({ finding: { cause, damage, suspectFromUs }, ...page }: Page) => [
      cause,
      damage,
      suspectFromUs,
      page.damage,
    ];
    for (const exporter of EXPORTERS)
      expect(pages[exporter].map(answerOf), exporter).toEqual(before[exporter].map(answerOf));
  },

  'no deletion on the one master is invented'(played) {
    if (played.story.failover || played.truth.isRemoved) return;
    for (const exporter of EXPORTERS)
      expect(played.pages[exporter].map(({ finding }) => finding.cause)).not.toContain('deleted');
  },

  'a removal that the central exporter saw is the cause'(played) {
    const finding = findingOfSeenRemoval(played);
    if (finding === undefined) return;
    expect(['deleted', 'eviction']).toContain(finding.cause);
    if (finding.kind === 'lost')
      expect(finding.suspectFromUs).toBeLessThan((played.truth.goneMs + DELAY_MS) * 1000);
  },
};

/**
 * Whether the release could not show a second holder. It got no reply, or one of an old master, or Redis had granted the
 * lock once more after the work. Only an exporter that saw the second holder itself can then know of it.
 */
export function isHiddenFromRelease({ story, truth: { shownGrantMs = Infinity, endMs } }: Played): boolean {
  if (story.failover) return !Number.isFinite(shownGrantMs) || shownGrantMs >= endMs - DELAY_MS;
  return story.edges !== undefined && shownGrantMs >= endMs - REPLY_MS;
}

/** Whether the first pod is still cut off when the findings are read. */
function isStillCutOff({ failover }: Story): boolean {
  return failover !== undefined && failover.kind !== 'planned' && !failover.heals;
}

/**
 * Whether this exporter is a sidecar that is still cut off with its pod and the old master. Nothing that they reach
 * shows the failover, so the sidecar takes the old master's replies for true until the partition heals.
 */
function isFailoverHidden({ story }: Played, exporter: Exporter): boolean {
  return isStillCutOff(story) && story.hasSidecars && exporter === 'sidecar';
}

/** How the one master confirmed the lock after the last commit, in a way that this exporter can know. */
export function confirmationOf({ story, truth }: Played, exporter: Exporter): 'reply' | 'expiry' | undefined {
  const commitMs = truth.commitsMs.at(-1);
  if (story.failover || commitMs === undefined) return undefined;
  if (truth.confirmedMs > commitMs + REPLY_MS) return 'reply';
  // The exporter only estimates the delay of a grant, so it clears no write by that.
  const isExpiredLater =
    truth.isExpired && truth.goneMs > commitMs + LEASE_END_MS + REPLY_MS + truth.grantDelayMs;
  return exporter === 'central' && isExpiredLater ? 'expiry' : undefined;
}

/**
 * With notifications, the central exporter sees every removal. One in the last half second may be a release. An
 * eviction just before the end of an earlier lease can look like an expiry, and a paused holder cannot correct that.
 */
export function findingOfSeenRemoval(played: Played): Page['finding'] | undefined {
  const { story, truth } = played;
  if (!story.hasNotifications || !truth.isRemoved) return undefined;
  const finding = played.pages.central[0]?.finding;
  if (!finding?.loss) return undefined;
  const { leaseMs, leaseAgeMs = 0, sinceGrantMs } = finding.loss;
  const leaseEndMs = (finding.holder.grantUs ?? 0) / 1000 + sinceGrantMs - leaseAgeMs + leaseMs;
  if (truth.goneMs > leaseEndMs - LEASE_END_MS - DELAY_MS) return undefined;
  const isLikeExpiry =
    story.others.some(({ does }) => does === 'evicted') &&
    truth.leaseEndsMs.some((ms) => ms >= truth.goneMs && ms - truth.goneMs < EXPIRY_ERROR_MS);
  return isLikeExpiry && finding.cause === 'pause' ? undefined : finding;
}

/**
 * Whether the work went on after its key had gone. A release that is still on its way at the end of the lease proves
 * nothing, because the key may have expired after the work. In a failover, a holder on the old master may notice no
 * loss, and a note that it leaves there is dropped. So only the exporter that gets its reports must have the loss.
 */
function mustBeFound({ story, truth, isLost }: Played, exporter: Exporter): boolean {
  const isUnheard =
    !story.hasSidecars && story.failover?.kind === 'partition from everything' && isStillCutOff(story);
  if (story.failover) return isLost && exporter === 'sidecar' && !isUnheard;
  // A release that is held up may get no reply, or find the lease over.
  if (story.edges?.after.inMs === 0 && story.edges.after.kind !== 'nothing') return isLost;
  const isReleasedAtLeaseEnd = Math.abs(truth.endMs - Math.max(...truth.leaseEndsMs)) <= REPLY_MS;
  return isLost || (truth.goneMs < truth.endMs && !isReleasedAtLeaseEnd);
}
