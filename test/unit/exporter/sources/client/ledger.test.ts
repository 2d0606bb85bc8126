import { describe, expect, it, vi } from 'vitest';
import type { Hold as ReportedHold } from '../../../../../contract/wire/batch.js';
import type { LockEvent, LostEvent } from '../../../../../contract/wire/event.js';
import { EmittedUntil } from '../../../../../exporter/sources/client/clocks.js';
import type { HeldKeyReading } from '../../../../../exporter/sources/client/held-keys.js';
import { HOLDS_PER_LOCK } from '../../../../../exporter/sources/client/hold-table.js';
import { kindsOf, LedgerBench, withCause } from './batches.js';
import { acquired, check, HOLD, lost, release, renewal } from './events.js';

const B = { owner: 'bbbbbbbbbbbbbbbb', fence: 101 } as const;
const RELEASED = { outcome: 'released', lost: false } as const;

/** The findings of all events, told by one client to a fresh ledger. */
function findAll(events: readonly LockEvent[]) {
  return new LedgerBench().send('producer-a', { events });
}

const gone: HeldKeyReading = {
  lock: HOLD.lock,
  resource: 'stock',
  serverUs: 2_000_000,
  serverId: 's1',
  state: 'gone',
};
const there = (owner: string | null, serverUs = 2_000_000, leftMs = 1000): HeldKeyReading => ({
  ...gone,
  serverUs,
  state: 'there',
  owner,
  leftMs,
});
const reported = (change: Partial<ReportedHold> = {}): ReportedHold => {
  const { lock, owner, resource, fence } = HOLD;
  return {
    lock,
    owner,
    resource,
    fence,
    grantUs: 1_000_000,
    leaseMs: 3000,
    leftMs: 2000,
    renewals: 0,
    ...change,
  };
};
const grant = (serverUs = 1_000_000, change = {}) => acquired({ serverUs, ...change });

describe('an overlap, when Redis replies that the lock is no longer owned and has a later fencing token', () => {
  it.each([
    ['a renewal that found the key gone', renewal({ latestFence: 101 }), 'renew'],
    ['a check that found another owner', check({ latestFence: 101 }), 'check'],
    ['a "lost" event', lost({ latestFence: 101 }), 'lost'],
    ['a "lost" event caused by reaching maxHoldMs', lost({ by: 'max_hold', latestFence: 101 }), 'lost'],
    ['a release without timestamps', release({ latestFence: 101 }), 'release'],
  ])('is proven by %s', (_, event, provenBy) => {
    expect(findAll([event])).toEqual([expect.objectContaining({ kind: 'overlap', provenBy })]);
  });

  it('is reported with both holders, the suspect time window and the server', () => {
    const bench = new LedgerBench();
    bench.send('producer-b', { events: [acquired({ ...B, serverUs: 5_000 })] });
    const late = release({ latestFence: 101, latestGrantUs: 5_000, settledUs: 9_000 });
    expect(bench.send('producer-a', { events: [late] })[0]).toEqual({
      kind: 'overlap',
      resource: 'stock',
      lock: HOLD.lock,
      holder: expect.objectContaining({ owner: HOLD.owner, fence: 100, producer: 'producer-a', app: 'shop' }),
      other: expect.objectContaining({
        owner: B.owner,
        fence: 101,
        grantUs: 5_000,
        instance: 'producer-b-host',
      }),
      serverId: 's1',
      fromUs: 5_000,
      untilUs: 9_000,
      others: [expect.objectContaining({ owner: B.owner, fence: 101 })],
      moreOthers: 0,
      provenBy: 'release',
      cause: 'slow_work',
    });
  });
});

describe('overlap detection from a single event', () => {
  it.each([
    [
      'a lost lock whose fencing token is unchanged, so nobody else acquired it',
      renewal({ latestFence: 100 }),
    ],
    ['a lower fencing token, as from a server that lost its counter', renewal({ latestFence: 99 })],
    ['a reply without the latest fencing token', renewal()],
    ['a renewal that was confirmed', renewal({ outcome: 'renewed', latestFence: 101 })],
    [
      'a renewal that failed with an error',
      renewal({ outcome: 'error', reason: 'readonly', latestFence: 101 }),
    ],
    ['a check that found the lock held', check({ outcome: 'held', latestFence: 101 })],
    [
      'a release with an unknown outcome',
      release({ outcome: 'unknown', reason: 'connection', latestFence: 101 }),
    ],
    ['a loss found by the release, after the work had finished', lost({ by: 'release', latestFence: 101 })],
    ['a loss found by the local deadline', lost({ by: 'deadline' })],
    [
      'a release whose work had finished by the next grant',
      release({ latestFence: 101, latestGrantUs: 5_000, settledUs: 5_000 }),
    ],
    [
      'a release with the next grant’s time but no end time of the work',
      release({ latestFence: 101, latestGrantUs: 9_000 }),
    ],
    [
      'a release with the work’s end time but no time of the next grant',
      release({ latestFence: 101, settledUs: 5_000 }),
    ],
  ])('reports nothing for %s', (_, event) => {
    expect(findAll([event])).toEqual([]);
  });
});

describe('overlap detection from the reports of two holders', () => {
  const first = [grant(1_000), release({ settledUs: 9_000, fence: undefined })];
  const second = (grantUs: number, change = {}) => acquired({ ...B, serverUs: grantUs, ...change });

  it.each([
    ['an overlap if the second grant came 1 µs before the first holder’s work ended', 8_999, 1],
    ['no overlap if the second grant came exactly as the first holder’s work ended', 9_000, 0],
    ['no overlap if the second grant came after the first holder’s work ended', 9_001, 0],
    ['no overlap if the other grant came before the late holder’s own grant', 500, 0],
  ])('in any report order, finds %s', (_, grantUs, count) => {
    const fence = grantUs < 1_000 ? 99 : 101;
    const inOrder = [...first, second(grantUs, { fence })];
    for (const events of [
      inOrder,
      inOrder.toReversed(),
      [...first.toReversed(), second(grantUs, { fence })],
    ]) {
      const found = findAll(events).filter(({ kind }) => kind === 'overlap');
      expect(found).toHaveLength(count);
      if (count > 0)
        expect(found[0]).toMatchObject({
          provenBy: 'reports',
          holder: { owner: HOLD.owner },
          fromUs: 8_999,
        });
    }
  });

  it.each([
    ['by another server', { serverId: 's2' }],
    ['whose lower fencing token shows that the clock was changed', { fence: 99 }],
  ])('finds no overlap with a grant %s', (_, change) => {
    expect(kindsOf(findAll([...first, second(5_000, change)])).filter((kind) => kind === 'overlap')).toEqual(
      [],
    );
  });

  it('finds no overlap after a successful release, even if Redis’s clock was set back before the next grant', () => {
    const returned = release({ ...RELEASED, serverUs: 9_100, settledUs: 9_000 });
    expect(findAll([grant(1_000), returned, second(5_000)])).toEqual([]);
  });

  it('finds the overlap even if more later holds were reported than the ledger keeps per lock', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000)] });
    const hold = (at: number) => {
      const names = { owner: at.toString(16).padStart(16, '0'), fence: 101 + at };
      const times = { serverUs: 5_000 + at * 100, settledUs: 5_000 + at * 100 };
      return [
        acquired({ ...names, serverUs: 5_000 + at * 100 }),
        release({ ...RELEASED, ...names, ...times }),
      ];
    };
    // The first ten came while the work was on, fifty after it.
    for (let at = 0; at < 60; at += 1) bench.send('producer-b', { events: hold(at) });
    const found = bench.send('producer-a', { events: [release({ settledUs: 5_950, fence: undefined })] });
    expect(found).toMatchObject([{ kind: 'overlap', fromUs: 5_000, untilUs: 5_950, moreOthers: 2 }]);
    expect(found).toHaveProperty('0.others.length', 8);
  });

  it('finds no overlap when the server is unknown, because the timestamps may come from different clocks', () => {
    const bench = new LedgerBench();
    expect(bench.send('producer-a', { events: [...first, second(5_000)], serverId: undefined })).toEqual([]);
  });

  it('finds an overlap across a failover when the new server was first seen after the first grant', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000)] });
    bench.wait(1000);
    bench.send('producer-b', { events: [second(50_000)], serverId: 's2' });
    const found = bench.send('producer-a', { events: [release({ settledUs: 60_000 })], serverId: 's2' });
    expect(found[0]).toMatchObject({
      kind: 'overlap',
      cause: 'server_changed',
      fromUs: 50_000,
      untilUs: 60_000,
    });
  });

  it('finds no overlap from a release that a new master handled, because the grant time in its reply may come from the old master’s clock', () => {
    const answered = release({ latestFence: 101, latestGrantUs: 5_000, settledUs: 9_000, serverId: 's2' });
    expect(findAll([grant(1_000), answered])).toEqual([]);
    expect(findAll([grant(1_000), { ...answered, serverId: 's1' }])).toHaveLength(1);
  });
});

describe('the length of an overlap', () => {
  const overlap = () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000)] });
    bench.send('producer-b', { events: [acquired({ ...B, serverUs: 5_000 })] });
    return bench;
  };
  const endOfA = release({ latestFence: 101, latestGrantUs: 5_000, settledUs: 9_000 });

  it('runs from the next holder’s grant to the end of the late holder’s work, and is reported after a wait for other holders’ reports', () => {
    const bench = overlap();
    expect(kindsOf(bench.send('producer-a', { events: [endOfA] }))).toEqual(['overlap']);
    expect(bench.wait(1000)).toEqual([]);
    expect(bench.wait(1000)).toMatchObject([
      { kind: 'overlap_end', fromUs: 5_000, untilUs: 9_000, lengthMs: 4, approximate: false },
    ]);
    expect(kindsOf(bench.wait(60_000))).toEqual(['abandoned']);
  });

  it('runs until the late holder’s work ends, even if the other holder finished first, in either report order', () => {
    const endOfB = release({ ...B, ...RELEASED, settledUs: 7_000 });
    for (const events of [
      [endOfA, endOfB],
      [endOfB, endOfA],
    ]) {
      const bench = overlap();
      const found = [...bench.send('producer-a', { events }), ...bench.wait(3000)];
      expect(found.at(-1)).toMatchObject({ kind: 'overlap_end', lengthMs: 4, approximate: false });
      expect(kindsOf(found)).toEqual(['overlap', 'overlap_end']);
    }
  });

  it('is approximate when the other holder never reports to this exporter', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000), endOfA] });
    expect(bench.wait(29_000)).toEqual([]);
    expect(bench.wait(2_000)).toMatchObject([{ kind: 'overlap_end', lengthMs: 4, approximate: true }]);
  });

  it('is approximate, and taken from the two timestamps of one reply, when the server is unknown', () => {
    const bench = new LedgerBench();
    const renewed = renewal({ latestFence: 101, latestGrantUs: 50_000_000, serverUs: 50_500_000 });
    bench.send('producer-a', { events: [grant(1_000), renewed], serverId: undefined });
    const last = release({ latestFence: 103, latestGrantUs: 7_000, settledUs: 9_000 });
    const found = bench.send('producer-a', { events: [last], serverId: undefined });
    expect(found.at(-1)).toMatchObject({ kind: 'overlap_other', fromUs: 7_000, untilUs: 9_000 });
    expect(bench.wait(29_000)).toEqual([]);
    expect(bench.wait(2_000)).toMatchObject([
      {
        kind: 'overlap_end',
        fromUs: 7_000,
        untilUs: 9_000,
        lengthMs: 2,
        approximate: true,
        serverId: undefined,
      },
    ]);
  });

  it('is not reported when the server is unknown and no single reply has both its start and its end', () => {
    const bench = new LedgerBench();
    const renewed = renewal({ latestFence: 101, latestGrantUs: 5_000 });
    const last = release({ latestFence: 101 });
    bench.send('producer-a', { events: [grant(1_000), renewed, last], serverId: undefined });
    expect(bench.wait(4_000_000)).toEqual([]);
  });

  it('is not reported when the end of the late holder’s work is unknown', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000), renewal({ latestFence: 101 })] });
    expect(bench.wait(4_000_000).filter(({ kind }) => kind === 'overlap_end')).toEqual([]);
  });
});

describe('a loss that a lock client reports', () => {
  const lossOf = (event: LostEvent, bench = new LedgerBench()) => {
    bench.send('producer-a', { events: [event] });
    return withCause(bench.ledger.describeLoss(event, bench.batch('producer-a')));
  };

  it('is described with its holder, even if its grant was never reported', () => {
    expect(lossOf(lost({ by: 'deadline', sinceGrantMs: 3001, loopDelayMs: 7 }))).toEqual({
      kind: 'lost',
      resource: 'stock',
      lock: HOLD.lock,
      holder: expect.objectContaining({ owner: HOLD.owner, fence: 100, app: 'shop' }),
      loss: { by: 'deadline', sinceGrantMs: 3001, leaseMs: 3000, loopDelayMs: 7 },
      cause: 'slow_work',
    });
  });

  it.each([
    ['has the cause pause when the event loop was blocked', { by: 'deadline', loopDelayMs: 2000 }, 'pause'],
    [
      'has the cause deleted when the key was gone before its lease was over',
      { by: 'renew', serverUs: 1_500_000 },
      'deleted',
    ],
    [
      'has the cause server_changed when another server replied',
      { by: 'check', serverUs: 9_000_000, serverId: 's2' },
      'server_changed',
    ],
  ] as const)('%s', (_, change, cause) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    expect(lossOf(lost(change), bench)).toMatchObject({ cause });
  });

  it('has the cause deleted if a sample found the key gone before the lease ended, although the client hit its deadline', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.sample(gone);
    const event = lost({ by: 'deadline' });
    const batch = { ...bench.batch('producer-a'), seq: 2 };
    bench.ledger.applyEvent(event, batch);
    expect(withCause(bench.ledger.describeLoss(event, batch))).toMatchObject({
      cause: 'deleted',
      goneUs: 2_000_000,
    });
  });

  it.each([
    ['a check found a value of another type', { by: 'check' }],
    ['a release detected the loss', { by: 'release' }],
    ['the event loop had also been blocked', { by: 'check', loopDelayMs: 2000 }],
    ['the lease was shorter than any margin', { by: 'renew', sinceGrantMs: 1, leaseMs: 4 }],
  ] as const)(
    'has the cause deleted, not slow work or pause, while the lease had time left and %s',
    (_, change) => {
      const bench = new LedgerBench();
      bench.send('producer-a', { events: [grant(1_000, { leaseMs: 3000 })] });
      expect(lossOf(lost({ sinceGrantMs: 5, ...change }), bench)).toMatchObject({ cause: 'deleted' });
    },
  );

  it('has the cause "deleted" if the renewed lease had time left, and the cause "pause" only if that lease had ended', () => {
    const bench = new LedgerBench();
    const renewed = renewal({ outcome: 'renewed', serverUs: 2_900_000 });
    bench.send('producer-a', { events: [grant(1_000), renewed] });
    const loss = { by: 'check', loopDelayMs: 2000 } as const;
    expect(lossOf(lost({ ...loss, sinceGrantMs: 4000 }), bench)).toMatchObject({ cause: 'deleted' });
    expect(lossOf(lost({ ...loss, sinceGrantMs: 6000 }), bench)).toMatchObject({ cause: 'pause' });
  });

  it('has the cause server_changed when its batch names another server than the grant did', () => {
    const bench = new LedgerBench();
    const loss = lost({ by: 'check', sinceGrantMs: 5 });
    bench.send('producer-a', { events: [grant()] });
    bench.send('producer-a', { events: [loss], serverId: 's2' });
    const batch = { ...bench.batch('producer-a'), serverId: 's2' };
    expect(withCause(bench.ledger.describeLoss(loss, batch))).toMatchObject({ cause: 'server_changed' });
  });
});

describe('an overlap between a late holder and several later holders', () => {
  const other = (n: number) => ({ owner: n.toString(16).padStart(16, 'b'), fence: 100 + n });
  const hold = (n: number, grantUs: number) => [
    acquired({ ...other(n), serverUs: grantUs }),
    release({ ...other(n), ...RELEASED, settledUs: grantUs + 500 }),
  ];
  const endOfA = (latest: number) =>
    release({ latestFence: 100 + latest, latestGrantUs: latest * 1_000_000, settledUs: 90_000_000 });
  const overlapped = (count: number, events: readonly LockEvent[] = [grant(1_000)]) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events });
    for (let n = 2; n < count + 2; n += 1) bench.send('producer-b', { events: hold(n, n * 1_000_000) });
    return bench;
  };
  const fences = (others: readonly { readonly fence: number | undefined }[]) =>
    others.map(({ fence }) => fence);

  it('starts at the first later grant although Redis’s reply names the last, and lists every later holder', () => {
    const bench = overlapped(3);
    const [found] = bench.send('producer-a', { events: [endOfA(4)] });
    expect(found).toMatchObject({
      kind: 'overlap',
      other: other(2),
      fromUs: 2_000_000,
      untilUs: 90_000_000,
      others: [other(2), other(3), other(4)],
      moreOthers: 0,
    });
    expect(bench.wait(3000)).toMatchObject([
      { kind: 'overlap_end', fromUs: 2_000_000, lengthMs: 88_000, other: other(2), approximate: false },
    ]);
  });

  it('still starts at the first later grant after a hot lock’s history dropped it, and counts the unlisted holders', () => {
    const bench = overlapped(30);
    const [found] = bench.send('producer-a', { events: [endOfA(31)] });
    expect(found).toMatchObject({ kind: 'overlap', other: other(2), fromUs: 2_000_000, moreOthers: 22 });
    expect(found?.kind === 'overlap' && fences(found.others)).toEqual([
      102, 103, 104, 105, 106, 107, 108, 109,
    ]);
  });

  it('excludes holds granted before the late hold, or after its work ended', () => {
    const bench = overlapped(3, [...hold(1, 500), grant(1_000)]);
    const end = release({ latestFence: 103, latestGrantUs: 3_000_000, settledUs: 3_500_000 });
    const [found] = bench.send('producer-a', { events: [end] });
    expect(found?.kind === 'overlap' && fences(found.others)).toEqual([102, 103]);
  });

  it('starts earlier when an earlier holder reports late, even after the length was reported', () => {
    for (const waitMs of [1000, 5000]) {
      const bench = overlapped(0);
      bench.send('producer-b', { events: hold(4, 4_000_000) });
      expect(bench.send('producer-a', { events: [endOfA(4)] })).toMatchObject([{ fromUs: 4_000_000 }]);
      bench.wait(waitMs);
      const late = bench.send('producer-c', { events: hold(2, 2_000_000) });
      expect(late[0]).toMatchObject({
        kind: 'overlap_other',
        owner: HOLD.owner,
        fromUs: 2_000_000,
        other: other(2),
      });
    }
  });

  it('gets its end time as soon as the late holder reports the end of its work', () => {
    const bench = overlapped(0);
    bench.send('producer-b', { events: hold(2, 2_000_000) });
    const renewed = renewal({ latestFence: 102, latestGrantUs: 2_000_000, serverUs: 3_000_000 });
    expect(bench.send('producer-a', { events: [renewed] })).toMatchObject([{ untilUs: undefined }]);
    expect(bench.send('producer-a', { events: [endOfA(2)] })).toMatchObject([
      { kind: 'overlap_other', fromUs: 2_000_000, untilUs: 90_000_000, others: [other(2)] },
    ]);
    expect(bench.wait(3000)).toMatchObject([{ kind: 'overlap_end', lengthMs: 88_000 }]);
  });

  it('names a holder known only by fencing token once it reports, even if an older hold had the same token', () => {
    const bench = new LedgerBench();
    bench.send('producer-b', { events: [grant(500, { ...other(2), owner: 'cccccccccccccccc' })] });
    const late = renewal({ latestFence: 102, latestGrantUs: 5_000, serverUs: 7_000 });
    const found = bench.send('producer-a', { events: [grant(1_000), late] });
    const stranger = { owner: undefined, fence: 102, grantUs: 5_000 };
    expect(found).toContainEqual(
      expect.objectContaining({ kind: 'overlap', other: expect.objectContaining(stranger) }),
    );
    const later = bench.send('producer-b', { events: [acquired({ ...other(2), serverUs: 5_000 })] });
    expect(later.find(({ kind }) => kind === 'overlap_other')).toMatchObject({
      other: other(2),
      fromUs: 5_000,
    });
  });

  it.each([
    [
      'identifies a holder with no known grant by a clock-based fencing token, which is unique',
      5_001,
      other(2).owner,
    ],
    [
      'does not identify a holder with no known grant by a counter-based fencing token, which may repeat',
      102,
      undefined,
    ],
  ])('%s', (_, fence, owner) => {
    const bench = new LedgerBench();
    bench.send('producer-b', { events: [lost({ ...other(2), fence, by: 'deadline' })] });
    const late = renewal({ latestFence: fence, latestGrantUs: 5_000, serverUs: 7_000 });
    const found = bench.send('producer-a', { events: [grant(1_000), late] });
    expect(found.find(({ kind }) => kind === 'overlap')).toMatchObject({ other: { owner, fence } });
  });

  it('has an approximate length when the late holder’s grant time is unknown', () => {
    const bench = overlapped(3, []);
    const end = { latestFence: 104, latestGrantUs: 4_000_000, settledUs: 90_000_000 };
    bench.send('producer-a', { events: [release(end)] });
    expect(bench.wait(60_000).find(({ kind }) => kind === 'overlap_end')).toMatchObject({
      approximate: true,
    });
  });

  it('adds a holder that a later Redis reply reveals, and fills in its owner from that holder’s own report', () => {
    const bench = overlapped(0);
    const [told] = bench.send('producer-a', {
      events: [renewal({ latestFence: 102, latestGrantUs: 5_000 })],
    });
    expect(told).toMatchObject({ other: { owner: undefined, fence: 102 }, fromUs: 5_000 });
    expect(bench.send('producer-a', { events: [endOfA(4)] })).toMatchObject([
      { kind: 'overlap_other', fromUs: 5_000, others: [{ fence: 102 }, { fence: 104 }] },
    ]);
    bench.send('producer-b', { events: hold(4, 4_000_000) });
    expect(bench.wait(40_000)).toMatchObject([
      { kind: 'overlap_end', others: [{ owner: undefined, fence: 102 }, other(4)], approximate: true },
    ]);
  });
});

describe('an overlap is reported once per hold', () => {
  it('when its renew, lost, check and release events all prove it', () => {
    const later = { latestFence: 101 };
    const found = findAll([acquired(), renewal(later), lost(later), check(later), release(later)]);
    expect(found).toMatchObject([{ provenBy: 'renew' }]);
  });

  it('when two different holders of one lock are late, which gives two overlaps', () => {
    const other = { owner: B.owner, fence: 101, latestFence: 102 };
    expect(kindsOf(findAll([renewal({ latestFence: 101 }), renewal(other)]))).toEqual(['overlap', 'overlap']);
  });

  it('when the lost event arrives after the release', () => {
    expect(findAll([release({ latestFence: 101 }), lost({ latestFence: 101 })])).toHaveLength(1);
  });

  it('when the client sends its fencing token only with the grant, and never if it sends none', () => {
    const unfenced = renewal({ latestFence: 101, fence: undefined });
    expect(findAll([acquired(), unfenced])).toHaveLength(1);
    expect(findAll([unfenced])).toEqual([]);
  });
});

describe('the cause of an overlap or loss', () => {
  const causeOf = (change: object, lease = {}) =>
    findAll([
      grant(1_000, lease),
      release({ latestFence: 101, latestGrantUs: 5_000, settledUs: 9_000_000, ...change }),
    ])[0];

  it.each([
    [
      'pause when the event loop was blocked for much of the lease',
      { loopDelayMs: 2000, latestGrantUs: 4_000_000 },
      'pause',
    ],
    [
      'slow_work when the event loop was not blocked',
      { loopDelayMs: 20, latestGrantUs: 4_000_000 },
      'slow_work',
    ],
    [
      'deleted when the next holder got the lock before the lease ended',
      { latestGrantUs: 1_500_000 },
      'deleted',
    ],
    [
      'deleted even when the next holder got the lock just before the lease ended',
      { latestGrantUs: 2_980_000 },
      'deleted',
    ],
  ])('is %s', (_, change, cause) => {
    expect(causeOf(change)).toMatchObject({ kind: 'overlap', cause });
  });

  it.each([
    ['renewal_failed when the event loop was not blocked', { loopDelayMs: 20 }, 'renewal_failed'],
    ['still pause when the event loop was blocked', { loopDelayMs: 2000 }, 'pause'],
  ])('for a hold with a watchdog is %s', (_, change, cause) => {
    expect(causeOf({ latestGrantUs: 4_000_000, ...change }, { watchdog: true })).toMatchObject({ cause });
  });

  it('is server_changed when another server replied to the renewal', () => {
    const answer = renewal({ latestFence: 101, latestGrantUs: 4_000_000, serverId: 's2' });
    expect(findAll([grant(1_000), answer])[0]).toMatchObject({ kind: 'overlap', cause: 'server_changed' });
  });

  it('is renewal_failed when a scheduled renewal shows that there was a watchdog, although the grant was not seen', () => {
    const lossOf = (change: object) => {
      const bench = new LedgerBench();
      const loss = lost({ by: 'deadline' });
      bench.send('producer-a', { events: [renewal({ outcome: 'renewed', ...change }), loss] });
      return withCause(bench.ledger.describeLoss(loss, bench.batch('producer-a')))?.cause;
    };
    expect(lossOf({ lateMs: 0 })).toBe('renewal_failed');
    expect(lossOf({ lateMs: undefined })).toBe('slow_work');
  });

  it('is slow_work when the watchdog stopped renewing at maxHoldMs', () => {
    const loss = lost({ by: 'max_hold', sinceGrantMs: 30_000 });
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000, { watchdog: true }), loss] });
    expect(withCause(bench.ledger.describeLoss(loss, bench.batch('producer-a')))).toMatchObject({
      cause: 'slow_work',
    });
  });

  it('is not affected by the watchdog flag of an evicted hold whose slot was reused', () => {
    const bench = new LedgerBench({ maxEnded: 0 });
    const first = { ...B, lock: 'fedcba9876543210' };
    bench.send('producer-a', {
      events: [acquired({ ...first, watchdog: true }), release({ ...first, ...RELEASED })],
    });
    const loss = lost({ by: 'deadline' });
    bench.send('producer-a', { events: [grant(), loss] });
    expect(withCause(bench.ledger.describeLoss(loss, bench.batch('producer-a')))).toMatchObject({
      cause: 'slow_work',
    });
  });
});

describe('the ledger’s count of current holders', () => {
  it('rises with a grant and falls with its release', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    expect(bench.holders()).toEqual({ holders: 1, unsure: 0 });
    bench.send('producer-a', { events: [release(RELEASED)] });
    expect(bench.holders()).toEqual({ holders: 0, unsure: 0 });
  });

  it('stays 0 when a release arrives before its grant', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [release(RELEASED), grant()] });
    expect(bench.holders().holders).toBe(0);
  });

  it('excludes a lost hold', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(), lost({ by: 'deadline' })] });
    expect(bench.holders().holders).toBe(0);
  });

  it('is replaced by a client’s full set of holds only once the set’s last part arrives', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.send('producer-a', { holds: [reported({ owner: B.owner })], more: true });
    expect(bench.holders().holders).toBe(2);
    bench.send('producer-a', { holds: [reported({ owner: 'cccccccccccccccc' })] });
    expect(bench.holders().holders).toBe(2);
  });

  it('keeps a grant that arrives while a multi-part set of holds is being received', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { holds: [reported({ owner: B.owner })], more: true });
    bench.send('producer-a', { events: [grant()], holds: [] });
    expect(bench.holders().holders).toBe(2);
  });

  it('excludes evicted holds', () => {
    const bench = new LedgerBench({ maxHolds: 16 });
    const events = Array.from({ length: 18 }, (_, n) => {
      const id = n.toString(16).padStart(16, '0');
      return acquired({ lock: id, owner: id });
    });
    bench.send('producer-a', { events });
    expect(bench.ledger.size().evicted.holds).toBe(2);
    expect(bench.holders()).toEqual({ holders: 16, unsure: 0 });
  });

  it('is marked unsure for a client first seen mid-sequence, until it sends its full set of holds', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { gap: 7, events: [grant()] });
    expect(bench.holders()).toEqual({ holders: 1, unsure: 1 });
    bench.send('producer-a', { holds: [reported()] });
    expect(bench.holders()).toEqual({ holders: 1, unsure: 0 });
  });

  it('is marked unsure after a missed batch, until the next full set of holds', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.send('producer-a', { gap: 1 });
    expect(bench.holders().unsure).toBe(1);
    bench.send('producer-a', { holds: [] });
    expect(bench.holders()).toEqual({ holders: 0, unsure: 0 });
  });

  it('drops the holds of a closing client without reporting them as abandoned, even if a renewal follows', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()], closing: true });
    bench.send('producer-a', { events: [renewal({ outcome: 'renewed', serverUs: 2_000_000 })] });
    expect(bench.holders().holders).toBe(0);
    expect(bench.wait(60_000)).toEqual([]);
  });
});

describe('a ghost holder (a client that still claims a lock it no longer has in Redis)', () => {
  const suspect = (look: HeldKeyReading = gone, sent = {}) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { ...sent, events: [grant()] });
    bench.wait(1000);
    bench.sample(look);
    return bench;
  };
  const hear = (bench: LedgerBench, times: number, sent = {}) =>
    Array.from({ length: times }, () => {
      bench.wait(1000);
      return bench.send('producer-a', sent);
    }).flat();

  it('is reported once, after a sample finds its key gone and two batches that its client certainly built later contain no release', () => {
    const bench = suspect();
    expect(hear(bench, 3)).toEqual([]);
    expect(hear(bench, 1)).toMatchObject([
      { kind: 'ghost_holder', found: undefined, seenUs: 2_000_000, serverId: 's1', cause: 'deleted' },
    ]);
    expect(bench.ledger.explainsEnd(HOLD.owner)).toBe(true);
    expect(hear(bench, 9)).toEqual([]);
    expect(bench.holders().holders).toBe(0);
  });

  it('makes the exporter request heartbeats from its client until it is reported', () => {
    const bench = suspect();
    const wishes = Array.from({ length: 5 }, () => {
      hear(bench, 1);
      return bench.wishes;
    });
    expect(wishes).toEqual([{ wantsBeat: true }, { wantsBeat: true }, { wantsBeat: true }, {}, {}]);
    const elsewhere = suspect();
    hear(elsewhere, 1, { serverId: 's2' });
    expect(elsewhere.wishes).toEqual({});
  });

  it('is reported with the owner that now has the key', () => {
    expect(hear(suspect(there(B.owner)), 4)).toMatchObject([{ kind: 'ghost_holder', found: B.owner }]);
  });

  it.each([
    ['the key still has its token', there(HOLD.owner)],
    ['the value could not be read', there(null)],
    ['the sample was taken before the grant', { ...gone, serverUs: 999_999 }],
    ['the sampled server is unknown', { ...gone, serverId: null }],
  ])('is not reported when %s', (_, look) => {
    expect(hear(suspect(look), 9)).toEqual([]);
  });

  it('is not reported when its client uses another server than the sampled one', () => {
    expect(hear(suspect(), 9, { serverId: 's2' })).toEqual([]);
  });

  it('is not reported when its release was in flight during the sample', () => {
    const bench = suspect();
    expect([
      ...hear(bench, 1),
      ...bench.send('producer-a', { events: [release(RELEASED)] }),
      ...hear(bench, 5),
    ]).toEqual([]);
  });

  it('is not reported when its release was in flight for as long as the client’s command timeout', () => {
    const patient = { commandTimeoutMs: 5000 };
    const bench = suspect(gone, patient);
    expect([
      ...hear(bench, 6, patient),
      ...bench.send('producer-a', { ...patient, events: [release(RELEASED)] }),
      ...hear(bench, 9, patient),
    ]).toEqual([]);
  });

  it('is not reported when a paused client sends a batch before it reads the reply to its release', () => {
    const bench = suspect();
    expect([
      ...hear(bench, 3),
      ...bench.send('producer-a', { events: [release({ ...RELEASED, outcome: 'expired' })] }),
      ...hear(bench, 5),
    ]).toEqual([]);
  });

  it('must be confirmed from scratch when a sample in between finds its token in the key', () => {
    const bench = suspect();
    expect(hear(bench, 3)).toEqual([]);
    bench.sample(there(HOLD.owner));
    bench.sample({ ...gone, serverUs: 5_000_000 });
    expect(hear(bench, 3)).toEqual([]);
    expect(kindsOf(hear(bench, 1))).toEqual(['ghost_holder']);
  });

  it('must be confirmed from scratch when the sampled server changes, as after a failover', () => {
    const bench = suspect();
    expect(hear(bench, 3)).toEqual([]);
    bench.sample({ ...gone, serverId: 's2' });
    expect(hear(bench, 3, { serverId: 's2' })).toEqual([]);
    expect(kindsOf(hear(bench, 1, { serverId: 's2' }))).toEqual(['ghost_holder']);
  });

  it('is checked only on batches from its own client, not on those of other clients', () => {
    const bench = suspect();
    bench.send('producer-b');
    const judged = vi.spyOn(EmittedUntil.prototype, 'isAfter');
    bench.send('producer-b');
    expect(judged).not.toHaveBeenCalled();
    judged.mockRestore();
    expect(kindsOf(hear(bench, 4))).toEqual(['ghost_holder']);
  });

  it('is not reported when the client reported the loss first', () => {
    expect(hear(suspect(), 1, { events: [lost({ by: 'deadline' })] })).toEqual([]);
  });

  it.each([
    ['a renewal', renewal({ outcome: 'renewed', serverUs: 2_000_001 })],
    ['a check', check({ outcome: 'held', serverUs: 2_000_001 })],
  ])('is not reported when %s after the sample confirms that it owns the lock', (_, event) => {
    const bench = suspect();
    bench.send('producer-a', { events: [event] });
    expect(hear(bench, 9)).toEqual([]);
  });

  it.each([
    ['events older than the sample, behind which its release may be queued', { serverUs: 1_900_000 }],
    ['events without a timestamp', { serverUs: undefined }],
  ])('is not reported while its client’s batches contain %s', (_, change) => {
    const other = { lock: 'fedcba9876543210', ...B };
    const bench = suspect();
    expect(hear(bench, 9, { events: [grant(0, { ...other, ...change })] })).toEqual([]);
  });

  it('is reported on the first batch whose events are newer than the sample', () => {
    const other = { lock: 'fedcba9876543210', ...B };
    const bench = suspect();
    const found = bench.send('producer-a', { events: [grant(3_600_000, other)] });
    expect(kindsOf(found)).toEqual(['ghost_holder']);
  });

  it('is not reported while a set of holds arrives in parts, because events queue behind it', () => {
    const bench = suspect();
    const part = { holds: [reported()], more: true };
    expect(hear(bench, 9, part)).toEqual([]);
  });

  it('is not reported when events were lost between the parts of a set of holds, until the next set', () => {
    const bench = suspect();
    bench.send('producer-a', { holds: [reported()], more: true });
    bench.send('producer-a', { holds: [], continued: true, eventsLost: true });
    expect(bench.wishes).toEqual({ wantsHolds: true });
    expect(hear(bench, 9)).toEqual([]);
    expect(kindsOf(hear(bench, 2, { holds: [reported()], eventsLost: true }))).toEqual(['ghost_holder']);
  });

  it('is not reported for a hold first seen in an out-of-order batch older than the client’s full set of holds', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { seq: 8, holds: [] });
    bench.send('producer-a', { seq: 5, events: [grant()] });
    expect(bench.holders().holders).toBe(0);
    bench.sample(gone);
    const later = [9, 10, 11, 12].flatMap((seq) => {
      bench.wait(1000);
      return bench.send('producer-a', { seq });
    });
    expect(later).toEqual([]);
  });

  it('is not reported after a missed batch, which may have contained its release', () => {
    const bench = suspect();
    bench.send('producer-a', { gap: 1 });
    expect(hear(bench, 9)).toEqual([]);
  });

  it('is reported after a failover only if its hold was known before the sample began', () => {
    const other = { ...gone, serverId: 's2' };
    const bench = suspect(other);
    expect(hear(bench, 9, { serverId: 's2' })).toEqual([]);
    bench.sample(other);
    expect(kindsOf(hear(bench, 4, { serverId: 's2' }))).toEqual(['ghost_holder']);
  });
});

/** A client whose key is still there shortly before its lease ends, 2.5 s after the grant. */
function deadHolder(): LedgerBench {
  const bench = new LedgerBench();
  bench.send('producer-a', { events: [grant()] });
  bench.wait(2500);
  expect(bench.lookAtEnds(() => there(HOLD.owner, 3_800_000, 200))).toEqual([HOLD.lock]);
  return bench;
}

describe('a lock client that stops sending batches', () => {
  it('has its hold reported once as abandoned when it stays silent beyond the lease', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    expect(bench.wait(3000)).toEqual([]);
    expect(bench.wait(3000)).toMatchObject([
      { kind: 'abandoned', takenOver: false, holder: { owner: HOLD.owner } },
    ]);
    expect(bench.holders().holders).toBe(0);
    expect(bench.wait(60_000)).toEqual([]);
  });

  it('has its hold reported once, as taken over, when another client got the lock before the silence was noticed', () => {
    const bench = deadHolder();
    bench.wait(500);
    bench.send('producer-b', { events: [acquired({ ...B, serverUs: 4_100_000, leaseMs: 60_000 })] });
    expect(bench.wait(3000)).toMatchObject([{ kind: 'abandoned', takenOver: true, certain: true }]);
    expect(bench.wait(10_000)).toEqual([]);
  });

  it('does not have its hold taken over by an earlier hold, even if Redis’s clock was set back between the two', () => {
    const bench = new LedgerBench();
    bench.send('producer-b', {
      events: [acquired({ ...B, serverUs: 1_500_000 }), release({ ...B, ...RELEASED })],
    });
    bench.send('producer-a', { events: [grant(1_200_000, { fence: 102 })] });
    expect(bench.wait(10_000)).toMatchObject([{ kind: 'abandoned', takenOver: false }]);
  });

  it('has at most 1,000 of its holds reported as abandoned per tick', () => {
    const bench = new LedgerBench();
    const owners = Array.from({ length: 2500 }, (_, at) => at.toString(16).padStart(16, '0'));
    bench.send('producer-a', { events: owners.map((owner) => acquired({ lock: owner, owner })) });
    const told = Array.from({ length: 10 }, () => bench.wait(1000).length);
    expect(told.filter((count) => count > 0)).toEqual([1000, 1000, 500]);
  });

  it('has its abandoned hold reported again, as taken over, when another client gets the lock later', () => {
    const bench = deadHolder();
    expect(bench.wait(60_000)).toMatchObject([{ kind: 'abandoned', takenOver: false }]);
    bench.send('producer-b', { events: [acquired({ ...B, serverUs: 61_000_000, leaseMs: 60_000 })] });
    expect(bench.wait(10_000)).toMatchObject([
      { kind: 'abandoned', takenOver: true, holder: { owner: HOLD.owner } },
    ]);
  });

  it.each([
    ['stays certain if the key was polled after a renewal whose report came late', 1_500_000, true],
    ['is uncertain if the lease was renewed after the key was polled', 4_400_000, false],
  ])('has an abandoned hold that %s', (_, serverUs, certain) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.wait(2900);
    bench.lookAtEnds(() => there(HOLD.owner, 4_300_000, 200));
    bench.send('producer-a', { events: [renewal({ outcome: 'renewed', serverUs, leaseMs: 3000 })] });
    expect(bench.wait(5000)).toMatchObject([{ kind: 'abandoned', certain }]);
  });

  it('has its hold reported as taken over when a sample finds an unknown owner in the key', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    expect(bench.wait(10_000)).toMatchObject([{ takenOver: false }]);
    bench.sample({ ...gone, serverUs: 11_000_000 });
    expect(bench.wait(1000)).toEqual([]);
    const abandoned = deadHolder();
    abandoned.wait(10_000);
    abandoned.sample(there('cccccccccccccccc', 11_000_000));
    expect(abandoned.wait(5000)).toMatchObject([{ kind: 'abandoned', takenOver: true }]);
  });

  describe('whose lock may have been released without a report', () => {
    const silent = (act: (bench: LedgerBench) => void) => {
      const bench = new LedgerBench();
      bench.send('producer-a', { events: [grant()] });
      bench.wait(1000);
      act(bench);
      const found = bench.wait(5000);
      bench.send('producer-b', { events: [acquired({ ...B, serverUs: 9_000_000, leaseMs: 60_000 })] });
      return [...found, ...bench.wait(5000)];
    };

    it.each([
      ['a read of the held key found it gone', (bench: LedgerBench) => void bench.sample(gone)],
      [
        'a read of the held key found another owner',
        (bench: LedgerBench) => void bench.sample(there('cccccccccccccccc')),
      ],
      ['a sample found the key gone', ({ ledger }: LedgerBench) => ledger.freed(HOLD.owner)],
      [
        'the same server granted the lock to another client',
        (bench: LedgerBench) => {
          const next = { owner: 'cccccccccccccccc', fence: 101, serverUs: 2_000_000 };
          bench.send('producer-c', { events: [acquired(next), release({ ...next, ...RELEASED })] });
        },
      ],
    ])('has no abandoned hold if, before the lease ended, %s', (_, act) => expect(silent(act)).toEqual([]));

    it('has an uncertain abandoned hold if the key was found gone only after the lease ended', () => {
      const found = silent((bench) => void bench.sample({ ...gone, serverUs: 4_000_000 }));
      expect(found).toMatchObject([{ kind: 'abandoned', certain: false }]);
    });
  });

  it('stops counting as a holder once its key is gone, even with a long lease, and counts again when it reports', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000_000, { leaseMs: 3_600_000 })] });
    bench.wait(1000);
    bench.sample(gone);
    bench.wait(2000);
    expect(bench.holders().holders).toBe(1);
    bench.wait(2000);
    expect(bench.holders().holders).toBe(0);
    bench.send('producer-a');
    expect(bench.holders().holders).toBe(1);
  });

  it.each([
    ['an acquire whose outcome is not known', { outcome: 'unknown', reason: 'command_timeout' }, 5_000_000],
    ['an earlier holder whose grant is reported late', {}, 500_000],
    ['a holder on another server, whose grant may be earlier', { serverId: 's2', fence: 102 }, 9_000_000],
  ])('does not have its hold reported as taken over by %s', (_, change, serverUs) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    const other = { ...acquired({ ...B, fence: 99, serverUs }), ...change } as LockEvent;
    bench.send('producer-b', { events: [other], closing: true });
    expect(bench.wait(20_000)).toMatchObject([{ kind: 'abandoned', takenOver: false }]);
  });

  it('has no abandoned hold after a missed batch, which may have contained its release', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.send('producer-a', { gap: 1 });
    expect(bench.wait(60_000)).toEqual([]);
    expect(bench.holders().holders).toBe(0);
  });

  it('has no abandoned hold if the silence is only a pause of the exporter itself', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    for (let at = 0; at < 9; at += 1) {
      bench.wait(1000);
      bench.send('producer-a');
    }
    bench.nowMs += 60_000;
    expect(bench.ledger.tick(bench.nowMs)).toEqual([]);
    expect(bench.holders().holders).toBe(1);
  });

  it('causes an overlap if it returns and reports work that continued past another client’s grant', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000)] });
    bench.send('producer-b', { events: [acquired({ ...B, serverUs: 5_000 })] });
    bench.wait(10_000);
    expect(
      kindsOf(
        bench.send('producer-a', {
          events: [release({ ...RELEASED, outcome: 'expired', settledUs: 9_000 })],
        }),
      ),
    ).toEqual(['overlap']);
  });

  it('counts as a holder again when it resumes sending', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    bench.wait(10_000);
    bench.send('producer-a');
    expect(bench.holders().holders).toBe(1);
  });
});

describe('the ledger’s classification of a sampled key', () => {
  const key = (owner: string | null, seenUs = 2_000_000, expiresUs: number | null = 3_000_000) => ({
    owner,
    leftMs: 1000,
    seenUs,
    expiresUs,
  });
  const standing = (bench: LedgerBench, owner: string | null) =>
    bench.ledger.judgeKey(key(owner), bench.nowMs).standing;

  it('is foreign if no client reported its owner, held if one did, and orphan once that client is silent', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    expect([standing(bench, B.owner), standing(bench, null), standing(bench, HOLD.owner)]).toEqual([
      'foreign',
      'foreign',
      'held',
    ]);
    bench.wait(2000);
    expect(standing(bench, HOLD.owner)).toBe('held');
    bench.wait(1000);
    expect(standing(bench, HOLD.owner)).toBe('orphan');
  });

  it('turns orphan after three missed heartbeats for its lease, even if only a late batch reported the hold', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { seq: 6 });
    bench.send('producer-a', { seq: 5, events: [renewal({ outcome: 'renewed', leaseMs: 10_000 })] });
    bench.wait(5999);
    expect(standing(bench, HOLD.owner)).toBe('held');
    bench.wait(1);
    expect(standing(bench, HOLD.owner)).toBe('orphan');
  });

  it('stays held, not orphan, when the key outlives its release for a minimum hold time and the client has closed', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(), release({ ...RELEASED, serverUs: 1_500_000 })] });
    bench.send('producer-a', { closing: true });
    bench.wait(3000);
    expect(standing(bench, HOLD.owner)).toBe('held');
    expect(bench.holders().holders).toBe(0);
  });

  it('turns orphan for an acquire with an unknown outcome once its client is silent', () => {
    const bench = new LedgerBench();
    const unknown = { ...acquired(), outcome: 'unknown', reason: 'connection' } as LockEvent;
    bench.send('producer-a', { events: [unknown] });
    expect(standing(bench, HOLD.owner)).toBe('held');
    bench.wait(3000);
    expect(standing(bench, HOLD.owner)).toBe('orphan');
    expect(bench.holders().holders).toBe(0);
  });

  it('is zombie_renewal when the expiry keeps rising after a failed release, but not on the first rise', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', {
      events: [grant(), release({ ...RELEASED, outcome: 'error', reason: 'readonly', serverUs: 500_000 })],
    });
    const startMs = bench.nowMs;
    const rises = [1, 2, 5, 6, 7, 8].map((s) => {
      bench.nowMs = startMs + s * 1000;
      const seen = key(HOLD.owner, s * 1_000_000, (s + 1) * 1_000_000);
      return bench.ledger.judgeKey(seen, bench.nowMs).finding?.kind;
    });
    expect(rises.slice(0, 4)).toEqual([undefined, undefined, undefined, undefined]);
    expect(rises.slice(4)).toEqual(['zombie_renewal', 'zombie_renewal']);
  });

  it.each([
    ['once for each renewal, however often the same reading is judged', [5, 10, 15, 20, 25], 2],
    [
      'never for one renewal that was in flight at the release, however late it arrives',
      [5, 5, 5, 20, 20],
      0,
    ],
  ])('is zombie_renewal %s', (_, renewedS, count) => {
    const bench = new LedgerBench();
    const failed = release({ ...RELEASED, outcome: 'error', reason: 'readonly', serverUs: 500_000 });
    bench.send('producer-a', { events: [grant(), failed] });
    const found = renewedS.flatMap((atS, at) => {
      const [seenUs, expiresUs] = [(at + 1) * 5_000_000, (atS + 30) * 1_000_000];
      return [1000, 4000].flatMap((waitMs) => {
        bench.wait(waitMs);
        const leftMs = (expiresUs - seenUs) / 1000 - (waitMs === 1000 ? 0 : waitMs);
        const seen = { owner: HOLD.owner, seenUs, expiresUs, leftMs };
        return bench.ledger.judgeKey(seen, bench.nowMs).finding ?? [];
      });
    });
    expect(found).toMatchObject(Array(count).fill({ kind: 'zombie_renewal', holder: { owner: HOLD.owner } }));
  });

  it('gives no finding for renewals while the owner still holds the lock', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()] });
    for (const us of [2, 3, 4, 5]) expect(bench.sample(there(HOLD.owner, us * 1_000_000))).toEqual([]);
  });

  it('is zombie_renewal when the key keeps being renewed after its client closed without a release', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()], closing: true });
    const found = [2, 4, 6, 8, 10].flatMap((us) => {
      bench.wait(2000);
      return bench.sample(there(HOLD.owner, us * 1_000_000));
    });
    expect(kindsOf(found)).toEqual(['zombie_renewal']);
  });

  it.each([
    ['whose expiry moves only because the server’s clock changed', [0, 0, 0, 0], [0, 60, 120, 180]],
    ['whose samples only arrive later and later, with the same expiry', [0, 1, 3, 6], [0, 0, 0, 0]],
    ['whose expiry moves by less than a twentieth of the lease', [0, 0.1, 0.2, 0.3], [0, 0.1, 0.2, 0.3]],
  ])('is not zombie_renewal for a key %s', (_, waitS, aheadS) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()], closing: true });
    const found = waitS.map((waitedS, at) => {
      const expiresUs = 9_000_000 + (aheadS[at] ?? 0) * 1_000_000;
      const seen = { ...key(HOLD.owner, 2_000_000, expiresUs), leftMs: 1000 };
      return bench.ledger.judgeKey(seen, bench.nowMs + waitedS * 1000).finding;
    });
    expect(found).toEqual([undefined, undefined, undefined, undefined]);
  });

  it.each([
    ['is zombie_renewal if the samples are fresh', 0, 'zombie_renewal'],
    ['is not zombie_renewal if the samples are two seconds old and may predate the close', 2000, undefined],
  ])('after its client closed and while its expiry keeps rising, %s', (_, ageMs, expected) => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant()], closing: true });
    const startMs = bench.nowMs;
    const found = [0, 2, 4, 5, 6].map((s) => {
      const expiresUs = (s + 6) * 1_000_000;
      const seen = { owner: HOLD.owner, seenUs: s * 1_000_000, expiresUs, leftMs: 6000 - ageMs };
      bench.nowMs = startMs + s * 1000;
      return bench.ledger.judgeKey(seen, bench.nowMs).finding?.kind;
    });
    expect(found.slice(0, 4)).toEqual([undefined, undefined, undefined, undefined]);
    expect(found.at(-1)).toBe(expected);
  });
});

describe('zombie renewal detection with more abandoned keys than its table can track', () => {
  const owners = Array.from({ length: 10_010 }, (_, n) => n.toString(16).padStart(16, '0'));
  const given = owners.map((owner) => grant(1_000_000, { lock: owner, owner, leaseMs: 60_000 }));
  const lookAt = (bench: LedgerBench, some: readonly string[], leftMs: number) => {
    const seenUs = bench.nowMs * 1000;
    return bench.sample(...some.map((owner) => ({ ...there(owner, seenUs, leftMs), lock: owner })));
  };
  const last = owners.slice(-1);

  it('scans the full table for free slots once per sample, not once per key', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: given, closing: true });
    lookAt(bench, owners.slice(0, 10_000), 60_000);
    const walks = vi.spyOn(Map.prototype, Symbol.iterator);
    lookAt(bench, owners.slice(10_000), 60_000);
    const count = walks.mock.calls.length;
    walks.mockRestore();
    expect(count).toBe(1);
  });

  it('tracks a key that did not fit once the other keys have expired', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: given, closing: true });
    lookAt(bench, owners, 100);
    bench.wait(90_000);
    const found = [1, 2, 3, 4].flatMap(() => {
      bench.wait(5000);
      return lookAt(bench, last, 60_000);
    });
    expect(kindsOf(found)).toEqual(['zombie_renewal']);
  });
});

describe('a fencing token regression', () => {
  const pair = (earlier: object, later: object) => [
    grant(1_000, earlier),
    acquired({ ...B, serverUs: 2_000, ...later }),
  ];

  it.each([
    ['is reported when a later grant on the same server has a lower token', { fence: 100 }, { fence: 99 }, 1],
    [
      'is reported when a later grant on the same server has the same token',
      { fence: 100 },
      { fence: 100 },
      1,
    ],
    ['is not reported when a later grant has a higher token', { fence: 100 }, { fence: 101 }, 0],
    ['is not reported when a later grant has no token', { fence: 100 }, { fence: undefined }, 0],
    [
      'is not reported when a later grant with a lower token comes from another server',
      { fence: 100 },
      { fence: 99, serverId: 's2' },
      0,
    ],
  ])('%s', (_, earlier, later, count) => {
    for (const events of [pair(earlier, later), pair(earlier, later).toReversed()]) {
      expect(kindsOf(findAll(events)).filter((kind) => kind === 'fence_regression')).toHaveLength(count);
    }
  });

  it('is reported once for the later holder, although two earlier tokens were higher and a set of holds repeats it', () => {
    const bench = new LedgerBench();
    const late = { owner: 'cccccccccccccccc', fence: 1 };
    const found = [
      ...bench.send('producer-b', { events: [grant(3_000, late)] }),
      ...bench.send('producer-a', { events: pair({}, {}) }),
      ...bench.send('producer-b', { holds: [reported({ ...late, grantUs: 3_000 })] }),
    ];
    expect(found).toMatchObject([{ kind: 'fence_regression', holder: late, other: { owner: HOLD.owner } }]);
  });

  it('is reported for a grant that is known only from a set of holds', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(1_000)] });
    const found = bench.send('producer-b', { holds: [reported({ ...B, fence: 1, grantUs: 2_000 })] });
    expect(found).toMatchObject([{ kind: 'fence_regression', holder: { owner: B.owner } }]);
  });

  it('is not reported when the tokens show that Redis’s clock was set back', () => {
    const before = grant(2_000_000, { fence: 2_000_000 });
    const after = acquired({ ...B, serverUs: 1_000_000, fence: 2_000_001 });
    expect(findAll([before, after])).toEqual([]);
  });
});

describe('the ledger’s memory limits', () => {
  const owners = Array.from({ length: 5 }, (_, n) => n.toString(16).padStart(16, '0'));
  const each = (make: (owner: string) => LockEvent[]) => owners.flatMap(make);
  const lockOf = (owner: string) => ({ lock: owner, owner, resource: 'stock' });

  it('evict running holds beyond maxHolds, and count the evictions', () => {
    const bench = new LedgerBench({ maxHolds: 3 });
    bench.send('producer-a', { events: each((owner) => [acquired(lockOf(owner))]) });
    expect(bench.ledger.size()).toMatchObject({ holds: 3, locks: 3, evicted: { holds: 2 } });
  });

  it('evict ended holds beyond maxEnded, and count the evictions', () => {
    const bench = new LedgerBench({ maxEnded: 3 });
    bench.send('producer-a', {
      events: each((owner) => [acquired(lockOf(owner)), release({ ...lockOf(owner), ...RELEASED })]),
    });
    expect(bench.ledger.size()).toMatchObject({ holds: 0, ended: 3, evicted: { holds: 0, ended: 2 } });
  });

  it('evict clients beyond maxProducers, together with their holds', () => {
    const bench = new LedgerBench({ maxProducers: 2 });
    for (const owner of owners) bench.send(`producer-${owner}`, { events: [acquired(lockOf(owner))] });
    expect(bench.ledger.size()).toMatchObject({ producers: 2, holds: 2, evicted: { producers: 3 } });
  });

  it('keep a fixed number of ended holds per lock, without counting the rest as evictions', () => {
    const bench = new LedgerBench();
    for (let n = 0; n < 50; n += 1) {
      const owner = n.toString(16).padStart(16, '0');
      bench.send('producer-a', { events: [acquired({ owner }), release({ owner, ...RELEASED })] });
    }
    expect(bench.ledger.size()).toMatchObject({
      ended: HOLDS_PER_LOCK,
      locks: 1,
      evicted: { holds: 0, ended: 0 },
    });
  });

  it('remove holds that ended over ten minutes ago, without counting them as evictions', () => {
    const bench = new LedgerBench();
    bench.send('producer-a', { events: [grant(), release(RELEASED)] });
    bench.wait(620_000);
    expect(bench.ledger.size()).toMatchObject({ ended: 0, locks: 0, evicted: { ended: 0 } });
  });

  it('remove old ended holds even when thousands of holds with a long lease ended before them', () => {
    const bench = new LedgerBench();
    const hold = (n: number, leaseMs: number) => {
      const names = { ...lockOf(n.toString(16).padStart(16, '0')), leaseMs };
      return [acquired(names), release({ ...names, ...RELEASED })];
    };
    const long = Array.from({ length: 3000 }, (_, n) => hold(n, 86_400_000));
    const short = Array.from({ length: 3000 }, (_, n) => hold(3000 + n, 3000));
    bench.send('producer-a', { events: [...long, ...short].flat() });
    bench.wait(640_000);
    expect(bench.ledger.size()).toMatchObject({ ended: 3000, locks: 3000, evicted: { ended: 0 } });
  });
});

it('the ledger ends a lost hold after an hour if its client stays alive but never releases it', () => {
  const bench = new LedgerBench();
  bench.send('producer-a', { events: [acquired(), lost()] });
  const holdsAfter = (minutes: number) => {
    for (let minute = 0; minute < minutes; minute += 1) {
      bench.wait(60_000);
      bench.send('producer-a');
    }
    return bench.ledger.size().holds;
  };
  expect([holdsAfter(59), holdsAfter(3)]).toEqual([1, 0]);
});
