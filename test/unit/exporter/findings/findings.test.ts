import { expect, it } from 'vitest';
import type {
  Abandoned,
  GhostHolder,
  Loss,
  Overlap,
  OverlapEnd,
  OverlapOther,
  Party,
} from '../../../../exporter/findings/finding.js';
import type { ShownFinding } from '../../../../exporter/findings/shown-finding.js';
import { makeFindings } from './make-findings.js';

const NOBODY = { fence: undefined, grantUs: undefined, serverId: undefined } as const;
const CLIENT = { producer: 'p', app: 'shop', instance: 'i' } as const;

function abandoned(owner: string, takenOver: boolean): Abandoned {
  const lock = { resource: 'stock', lock: '0123456789abcdef' } as const;
  return { kind: 'abandoned', ...lock, holder: { owner, ...NOBODY, ...CLIENT }, takenOver, certain: true };
}

it('lists an abandoned hold once, as taken over, when the takeover is reported later', () => {
  const findings = makeFindings();
  findings.add(abandoned('aaaaaaaaaaaaaaaa', false), 1);
  findings.add(abandoned('bbbbbbbbbbbbbbbb', false), 2);
  findings.add(abandoned('aaaaaaaaaaaaaaaa', true), 3);
  const shown = findings
    .shown()
    .map(({ holder, takenOver, foundAtMs }) => [holder.owner, takenOver, foundAtMs]);
  expect(shown).toEqual([
    ['bbbbbbbbbbbbbbbb', false, 2],
    ['aaaaaaaaaaaaaaaa', true, 1],
  ]);
  expect(findings.total).toBe(2);
});

const LOCK = { resource: 'stock', lock: '0123456789abcdef' } as const;
const MEASURED = { by: 'deadline', sinceGrantMs: 510, leaseMs: 500, loopDelayMs: 12 } as const;
const A = 'aaaaaaaaaaaaaaaa';
const other = (fence: number, grantUs: number, owner?: string): Party => {
  return { owner, fence, grantUs, serverId: 's1', producer: undefined, app: undefined, instance: undefined };
};
const window = (fromUs: number, others: readonly Party[], moreOthers = 0) => {
  return { ...LOCK, serverId: 's1', fromUs, untilUs: 9_000, others, moreOthers, measured: MEASURED } as const;
};
const D = other(103, 8_000);
const B = other(101, 5_000, 'bbbbbbbbbbbbbbbb');
const overlap: Overlap = {
  kind: 'overlap',
  ...window(8_000, [D]),
  untilUs: undefined,
  holder: { owner: A, ...NOBODY, ...CLIENT },
  other: D,
  provenBy: 'release',
};
const end: OverlapEnd = {
  kind: 'overlap_end',
  ...window(8_000, []),
  owner: A,
  other: undefined,
  lengthMs: 1,
  approximate: true,
};
const more: OverlapOther = { kind: 'overlap_other', ...window(5_000, [B], 3), owner: A, other: B };

it('an overlap of two holders has no duration until its end is reported, and the duration grows if an earlier start is reported', () => {
  const findings = makeFindings();
  const shown = () => findings.shown()[0];
  findings.add(overlap, 1);
  expect(shown()).toMatchObject({ suspectFromUs: 8_000, suspectUntilUs: null, lengthMs: null });
  findings.add(end, 2);
  expect(shown()).toMatchObject({ suspectUntilUs: 9_000, lengthMs: 1, approximate: true });
  findings.add(more, 3);
  expect(shown()).toMatchObject({ suspectFromUs: 5_000, suspectUntilUs: 9_000, lengthMs: 4, foundAtMs: 1 });
  expect(findings.total).toBe(1);
});

it('when a late report reveals an earlier overlapping holder, the finding names it as the other holder, and still lists the rest', () => {
  const findings = makeFindings();
  findings.add(overlap, 1);
  findings.add(more, 2);
  expect(findings.shown()[0]).toMatchObject({ other: B, others: [B, D], moreOthers: 3 });
});

it('timestamps from another Redis server do not change the start or end time of an overlap', () => {
  const findings = makeFindings();
  findings.add(overlap, 1);
  findings.add({ ...more, serverId: 's2' }, 2);
  expect(findings.shown()[0]).toMatchObject({ suspectFromUs: 8_000, suspectUntilUs: null });
});

const loss = (owner = A, lock: string = LOCK.lock): Loss => ({
  kind: 'lost',
  ...LOCK,
  lock,
  holder: { owner, ...NOBODY, ...CLIENT, serverId: 's1' },
  loss: MEASURED,
  goneUs: 7_000,
  measured: MEASURED,
});

it('an overlap on an unidentified Redis server takes its start and end time from the same update', () => {
  const findings = makeFindings();
  const unnamed = { serverId: undefined, others: [] } as const;
  findings.add({ ...overlap, ...unnamed, fromUs: 50 }, 1);
  findings.add({ ...end, ...unnamed, fromUs: 7_000 }, 2);
  expect(findings.shown()[0]).toMatchObject({ suspectFromUs: 7_000, suspectUntilUs: 9_000, lengthMs: 2 });
});

it('lists a loss that is reported twice once, with the client’s measurements', () => {
  const findings = makeFindings();
  findings.add(loss(), 1);
  findings.add(loss(), 2);
  expect(findings.shown()).toMatchObject([
    {
      kind: 'lost',
      foundAtMs: 1,
      lock: LOCK.lock,
      holder: { owner: A, app: 'shop' },
      other: null,
      loss: { by: 'deadline', sinceGrantMs: 510, leaseMs: 500, loopDelayMs: 12 },
      cause: 'slow_work',
      serverId: 's1',
      timeline: `/api/v1/timeline?lock=${LOCK.lock}`,
    },
  ]);
  expect(findings.total).toBe(1);
});

const ghost: GhostHolder = {
  kind: 'ghost_holder',
  ...LOCK,
  holder: { owner: A, ...NOBODY, ...CLIENT },
  found: undefined,
  seenUs: 6_000,
  serverId: 's1',
  removal: 'deleted',
};

it('a finding of a lost lock, noticed by its holder or not, ends when the work ends, and an unnoticed one gains the details of a later loss report', () => {
  const findings = makeFindings();
  findings.add(ghost, 1);
  findings.join(loss(), undefined);
  findings.add(loss('bbbbbbbbbbbbbbbb'), 2);
  for (const owner of [A, 'bbbbbbbbbbbbbbbb']) findings.settled(LOCK.lock, owner, 9_500, 's1');
  findings.settled(LOCK.lock, A, 1, 's2');
  expect(findings.shown()).toMatchObject([
    { kind: 'lost', suspectFromUs: 7_000, suspectUntilUs: 9_500 },
    { kind: 'ghost_holder', suspectFromUs: 6_000, suspectUntilUs: 9_500, loss: { sinceGrantMs: 510 } },
  ]);
  findings.add(overlap, 3);
  expect(findings.shown()[0]).toMatchObject({ kind: 'overlap', loss: { sinceGrantMs: 510 } });
  expect([findings.total, findings.shown().length]).toEqual([3, 3]);
});

it('lists one finding for a lock that is renewed after its release, however often the watchdog renews it', () => {
  const findings = makeFindings();
  const zombie = { kind: 'zombie_renewal', ...LOCK, holder: ghost.holder } as const;
  for (let at = 0; at < 5; at += 1) findings.add(zombie, at);
  expect([findings.total, findings.shown().length]).toEqual([1, 1]);
});

it('merges a loss and an overlap of the same hold into one overlap finding, in either order', () => {
  for (const order of [
    [loss(), overlap],
    [overlap, loss()],
  ]) {
    const findings = makeFindings();
    findings.add(loss('bbbbbbbbbbbbbbbb'), 1);
    order.forEach((finding, at) => {
      findings.add(finding, at + 2);
    });
    expect(findings.shown()).toMatchObject([
      { kind: 'overlap', holder: { owner: A }, loss: { by: 'deadline', sinceGrantMs: 510 } },
      { kind: 'lost', holder: { owner: 'bbbbbbbbbbbbbbbb' } },
    ]);
    expect(findings.total).toBe(2);
  }
});

it('a flood of losses evicts older losses from the findings list, but not overlaps', () => {
  const findings = makeFindings({ limits: { grave: 10 } });
  findings.add(overlap, 0);
  for (let n = 1; n <= 100; n += 1) findings.add(loss(n.toString(16).padStart(16, '0')), n);
  const kinds = findings.shown().map(({ kind }) => kind);
  expect([kinds.length, kinds.at(-1), findings.shown()[0]?.foundAtMs]).toEqual([10, 'overlap', 100]);
});

it('a full list evicts losses without a second holder first, keeps a quiet resource, and counts what it evicted', () => {
  const findings = makeFindings({ limits: { grave: 70 } });
  const lost = makeFindings().add(loss(), 0) as ShownFinding;
  let atMs = 0;
  const add = (resource: string, count: number, work?: { hadOtherHolder: boolean }) => {
    for (const untilMs = atMs + count; atMs < untilMs; atMs += 1) {
      const facts = { id: `${atMs}`, lock: `${atMs}`, foundAtMs: atMs, resource, entries: [] };
      findings.restore({ ...lost, ...facts, ...(work && { work: { endMs: 900, ...work } }) });
    }
  };
  const listed = (resource: string, otherHolder: string) =>
    findings.shown().filter((one) => one.resource === resource && one.damage?.otherHolder === otherHolder)
      .length;
  add('quiet', 1, { hadOtherHolder: false });
  add('storm', 20, { hadOtherHolder: true });
  add('storm', 5);
  add('storm', 100, { hadOtherHolder: false });
  expect([listed('storm', 'seen'), listed('storm', 'unknown')]).toEqual([20, 5]);
  expect(findings.list.evicted()).toEqual([
    { resources: ['storm'], count: 56, withOtherHolder: 0, lastFoundAtMs: 81 },
  ]);
  add('worse', 100, { hadOtherHolder: true });
  expect([listed('quiet', 'none_seen'), listed('storm', 'none_seen')]).toEqual([1, 10]);
  // Work that still runs is not evicted in favour of them, and the two resources share the rest.
  expect([listed('storm', 'unknown'), listed('storm', 'seen'), listed('worse', 'seen')]).toEqual([5, 19, 35]);
  expect(findings.list.evicted()[1]).toMatchObject({ resources: ['worse'], count: 65, withOtherHolder: 65 });
  expect(findings.shown()).toHaveLength(70);
});

it('evicts the oldest losses when their timelines together exceed the budget of entries', () => {
  const findings = makeFindings({ limits: { entries: 250 } });
  const lost = makeFindings().add(loss(), 0) as ShownFinding;
  const entries = Array.from({ length: 100 }, () => ({ kind: 'renew', atMs: 0 }) as const);
  for (const id of ['1', '2', '3', '4']) findings.restore({ ...lost, id, lock: id, entries });
  findings.list.limitTo({});
  expect(findings.shown().map(({ id }) => id)).toEqual(['4', '3']);
  expect(findings.list.evicted()).toMatchObject([{ count: 2 }]);
});

it('a restored loss gets its damage, and keeps the cause and the suspect time that were saved', () => {
  const [live, restored] = [makeFindings(), makeFindings()];
  const late = { ...loss(), holder: { ...loss().holder, grantUs: 1_000_000 }, goneUs: 1_600_000 };
  const { damage, ...shown } = live.add(late, 1) as ShownFinding;
  expect(shown.suspectFromUs).toBe(1_500_000);
  restored.restore({ ...shown, suspectFromUs: late.goneUs, entries: [] });
  expect(restored.shown()).toEqual([{ ...shown, suspectFromUs: late.goneUs, damage }]);
  expect(damage).toEqual({ confirmedMs: 0, goneMs: 500, otherHolder: 'unknown' });
});
