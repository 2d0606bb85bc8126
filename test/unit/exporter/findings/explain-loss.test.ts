import { expect, it } from 'vitest';
import type { LossFacts } from '../../../../contract/loss-cause.js';
import { explainLoss } from '../../../../exporter/findings/explain-loss.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import {
  type RecordedFinding,
  type SeenAround,
  type SeenOfLoss,
  showFinding,
} from '../../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../../exporter/findings/timeline.js';

const GRANT_MS = 1_000_000;

/** A hold whose work outlasts its lease of 8 s, after the watch has seen one change. */
function judge(seenMs: number, change: Partial<TimelineEntry>, facts: Partial<LossFacts> = {}) {
  const loss = {
    by: 'deadline',
    sinceGrantMs: 8000,
    leaseAgeMs: 8000,
    leaseMs: 8000,
    loopDelayMs: 0,
    ...facts,
  } as const;
  const holder = { ...NOBODY, owner: 'a', grantUs: GRANT_MS * 1000, serverId: 's1' };
  const finding = showFinding(
    { kind: 'lost', resource: 'stock', lock: '', holder, loss, goneUs: undefined, measured: loss },
    { id: '1', store: 'default', foundAtMs: GRANT_MS + 8000 },
  );
  const atMs = GRANT_MS + seenMs;
  const entries = [
    {
      kind: 'release',
      source: 'watch',
      owner: 'a',
      serverId: 's1',
      atMs,
      serverUs: atMs * 1000,
      ...change,
    } as const,
  ];
  const judged = explainLoss(finding, entries);
  expect(explainLoss(judged, entries)).toEqual(judged);
  return [judged.cause, judged.damage?.goneMs];
}

const OTHER_GRANT = { kind: 'acquire', outcome: 'acquired', owner: 'b' } as const;

it.each([
  ['its key goes', {}],
  ['another holder is granted the key', OTHER_GRANT],
])('a lock is gone, and counts as deleted, when %s within the lease', (_name, change) => {
  expect(judge(1000, change)).toEqual(['deleted', 1000]);
});

it.each<[string, Parameters<typeof judge>]>([
  ['the release that follows the deadline of a slow acquire', [7800, {}]],
  ['another reader of a read lock', [1000, OTHER_GRANT, { form: 'read' }]],
  ['one key of a Redlock', [1000, {}, { form: 'redlock' }]],
  ['a time of another server', [1000, { serverId: 's2' }]],
])('%s does not show that the lock went early', (_name, story) => {
  expect(judge(...story)).toEqual(['slow_work', 8000]);
});

const RENEWED = {
  by: 'deadline',
  sinceGrantMs: 8000,
  leaseAgeMs: 5000,
  leaseMs: 5000,
  loopDelayMs: 0,
} as const;
const AROUND = { lostMs: 100_000, transitMs: 0, incidents: [] };
const at = (ageMs: number, entry: Partial<TimelineEntry>): TimelineEntry => {
  const atMs = GRANT_MS + ageMs;
  return {
    kind: 'expired',
    source: 'watch',
    owner: 'a',
    serverId: 's1',
    atMs,
    serverUs: atMs * 1000,
    ...entry,
  };
};

interface Story {
  readonly loss?: Partial<LossFacts>;
  readonly work?: Partial<RecordedFinding['work']>;
  readonly around?: Partial<SeenAround>;
  readonly grantDelay?: SeenOfLoss['grantDelay'];
  readonly entries?: TimelineEntry[];
  readonly more?: Partial<RecordedFinding>;
}

/** A hold that was renewed after 3 s, was lost after 8 s, and whose work ended after 12 s. */
function explained({ loss: facts, work, around, grantDelay, entries = [], more }: Story) {
  const loss = { ...RENEWED, ...facts };
  const holder = { ...NOBODY, owner: 'a', grantUs: GRANT_MS * 1000, serverId: 's1' };
  const finding = showFinding(
    { kind: 'lost', resource: 'stock', lock: '', holder, loss, goneUs: (GRANT_MS + 8000) * 1000 },
    { id: '1', store: 'default', foundAtMs: GRANT_MS + 8000 },
  );
  const seen = { measured: loss, around: { ...AROUND, ...around }, ...(grantDelay && { grantDelay }) };
  const shown = explainLoss(
    { ...finding, work: { ...work, endMs: work?.endMs ?? 12_000 }, seen, ...more },
    entries,
  );
  expect(explainLoss(shown, entries), 'after a restart').toEqual(shown);
  return shown;
}

const newRun = (seenMs: number, atMs = 0) => ({ incidents: [{ kind: 'restart', seenMs, atMs }] }) as const;

it.each<[string, number, Story]>([
  ['a renewal', 3000, {}],
  ['a later check', 6000, { loss: { checkedMs: 6000 } }],
  ['an expiry with its token', 7500, { entries: [at(8000, {})] }],
  ['an expiry that was not watched', 3000, { entries: [at(8000, { reason: 'perhaps_released' })] }],
  ['an expiry that a scan inferred', 3000, { entries: [at(8000, { source: 'sweep' })] }],
  ['one master, long after a failover', 3000, { around: { failover: { fromMs: 0, untilMs: 10_000 } } }],
  [
    'a server that then restarted',
    3000,
    { loss: { by: 'renew', leaseMs: 6000, isServerChanged: true }, around: newRun(100_000, 99_000) },
  ],
  ['a server that restarted after the loss', 3000, { around: newRun(141_000, 140_000) }],
  [
    'a server that restarted between the loss and the release',
    3000,
    { work: { isServerInDoubt: true }, around: newRun(103_000, 102_000) },
  ],
  ['a master whose client then met another', 0, { loss: { checkedMs: 6000, isServerInDoubt: true } }],
  ['a master whose release reached another', 0, { work: { isServerInDoubt: true } }],
  ['a master that then refused as a replica', 0, { loss: { renewalError: 'readonly' } }],
  ['a master that a sidecar then found replaced', 0, { around: newRun(110_000) }],
  ['a master that the watch saw replaced', 0, { around: { failover: { fromMs: 93_000, untilMs: 94_000 } } }],
])('after %s, a lock counts as confirmed for %i ms', (_, confirmedMs, story) => {
  expect(explained(story).damage?.confirmedMs).toBe(confirmedMs);
});

it.each<[string, string, Story]>([
  ['the release found a higher token', 'seen', { work: { hadOtherHolder: true } }],
  [
    'a renewal found a higher token',
    'seen',
    { entries: [at(8000, { kind: 'lost', source: 'client', outcome: 'renew', fence: 1, latestFence: 2 })] },
  ],
  [
    'the watch saw a grant without a token',
    'seen',
    { work: { hadOtherHolder: false }, entries: [at(9000, OTHER_GRANT)] },
  ],
  ['the release found its own token', 'none_seen', { work: { hadOtherHolder: false } }],
  [
    'the next grant came after the work',
    'none_seen',
    { work: { hadOtherHolder: false }, entries: [at(12_100, OTHER_GRANT)] },
  ],
  [
    'its own token was on a replaced master',
    'unknown',
    { work: { hadOtherHolder: false }, around: newRun(110_000) },
  ],
  ['only another reader came', 'unknown', { loss: { form: 'read' }, entries: [at(9000, OTHER_GRANT)] }],
  ['the release got no reply', 'unknown', {}],
])('if %s, the other holder is %s', (_, otherHolder, story) => {
  expect(explained(story).damage?.otherHolder).toBe(otherHolder);
});

/** Redis granted a lease of 5 s only after 3 s, and the work took 2.5 s. */
const lateGrant = (grantDelay: Story['grantDelay'], ...entries: TimelineEntry[]) =>
  explained({
    loss: { sinceGrantMs: 5000 },
    work: { endMs: 5500, committedMs: 5400, hadOtherHolder: false },
    grantDelay,
    entries,
  });

it.each([
  ['a note', { leastMs: 3000, mostMs: Infinity }],
  ['the client’s events', { leastMs: 3000, mostMs: 3000 }],
])('a late grant that is known from %s proves no other holder and no unprotected write', (_, delay) => {
  const shown = lateGrant(delay, at(2500, { kind: 'release' }), at(3000, OTHER_GRANT));
  const damage = { otherHolder: 'none_seen', commit: 'unconfirmed', grantDelayMs: 3000 };
  expect(shown).toMatchObject({ cause: 'slow_work', stallMs: 3000, damage });
  expect(lateGrant(delay, at(1500, OTHER_GRANT)).damage?.otherHolder).toBe('seen');
});

it('takes no delay of a grant from a clock that is off by more than the lease', () => {
  expect(lateGrant({ leastMs: 60_000, mostMs: Infinity })).toEqual(lateGrant(undefined));
});

it('gives no start for a suspect time that would begin after its end', () => {
  const more = { holder: NOBODY, suspectUntilUs: (GRANT_MS + 7000) * 1000 };
  expect(explained({ more })).toMatchObject({ suspectFromUs: null });
});

it('an expiry clears no write of a finding that an older release has saved with its damage', () => {
  const saved = { ...explained({}), damage: { confirmedMs: 3000, goneMs: 8000 } };
  expect(explainLoss(saved, [at(8000, {})]).damage).toMatchObject(saved.damage);
});
