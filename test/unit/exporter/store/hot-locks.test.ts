import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HotKeys, type HotKeysOptions } from '../../../../exporter/store/hot/hot-locks.js';
import { SpaceSaving } from '../../../../exporter/store/hot/space-saving.js';
import { seededRandom } from '../../../support/clocks.js';
import { acquired, lost, release, renewal } from '../sources/client/events.js';

const OPTIONS: HotKeysOptions = { windowMs: 60_000, capacity: 64, shown: 2 };
const lockOf = (n: number) => n.toString(16).padStart(16, '0');
const hold = (n: number) => ({ lock: lockOf(n), owner: lockOf(n) });

function createCounts(capacity: number): SpaceSaving<object> {
  return new SpaceSaving(capacity, () => ({}));
}

describe('the Space-Saving top-k counter', () => {
  const countAll = (keys: Iterable<number>) => {
    const [counts, truth] = [createCounts(1024), new Map<number, number>()];
    for (const key of keys) {
      counts.add(`${key}`, 1);
      truth.set(key, (truth.get(key) ?? 0) + 1);
    }
    return { counts, truth };
  };

  it('finds the true top ten of 200,000 keys under a Zipf load', () => {
    const random = seededRandom(7);
    // Inverse of the continuous Zipf distribution with exponent 1.
    const draws = Array.from({ length: 600_000 }, () => Math.floor(200_000 ** random()));
    const { counts, truth } = countAll(draws);
    const ten = [...truth].sort((a, b) => b[1] - a[1]).slice(0, 10);
    const found = counts.top(10).map(({ key }) => Number(key));
    expect(found.sort()).toEqual(ten.map(([key]) => key).sort());
  });

  it('stays within its error bound under a uniform load', () => {
    const random = seededRandom(8);
    const { counts, truth } = countAll(Array.from({ length: 200_000 }, () => Math.floor(random() * 200_000)));
    expect(counts.top(1024)).toHaveLength(1024);
    for (const { key, count, error } of counts.top(1024)) {
      const right = truth.get(Number(key)) ?? 0;
      expect(error).toBeLessThanOrEqual(counts.errorBound);
      expect(count).toBeGreaterThanOrEqual(right);
      expect(count - error).toBeLessThanOrEqual(right);
    }
  });

  it('never undercounts, and keeps every key whose count exceeds the error bound, for any weighted stream', async () => {
    const stream = fc.array(fc.tuple(fc.integer({ min: 0, max: 30 }), fc.integer({ min: 1, max: 9 })), {
      maxLength: 300,
    });
    await fc.assert(
      fc.property(stream, fc.integer({ min: 1, max: 12 }), (adds, capacity) => {
        const [counts, truth] = [createCounts(capacity), new Map<number, number>()];
        for (const [key, weight] of adds) {
          counts.add(`${key}`, weight);
          truth.set(key, (truth.get(key) ?? 0) + weight);
        }
        for (const [key, right] of truth) {
          const counter = counts.find(`${key}`);
          if (right > counts.errorBound) expect(counter).toBeDefined();
          if (counter === undefined) continue;
          expect(counter.count).toBeGreaterThanOrEqual(right);
          expect(counter.count - counter.error).toBeLessThanOrEqual(right);
        }
        const tops = counts.top(capacity).map(({ count }) => count);
        expect(tops).toEqual([...tops].sort((a, b) => b - a));
      }),
    );
  });
});

describe('hot lock tracking', () => {
  it('counts the acquire attempts of a lock, and the share that found it held', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired({ ...hold(1), attempts: 3 }), 1000);
    hot.applyEvent({ ...acquired(hold(1)), outcome: 'contended' } as never, 2000);
    hot.tick(60_000);
    expect(hot.report()).toMatchObject({ attempts: 4, errorBound: 4 / 64, endedMonoMs: 60_000 });
    expect(hot.report().locks).toMatchObject([
      { lock: lockOf(1), attempts: 4, attemptsError: 0, contendedRatio: 0.75 },
    ]);
  });

  it('computes the busy ratio from held time, clipping running holds to the window', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired({ ...hold(1), leaseMs: 60_000 }), 0);
    hot.applyEvent(release({ ...hold(1), holdMs: 15_000 }), 15_000);
    hot.applyEvent(acquired({ ...hold(1), leaseMs: 60_000 }), 45_000);
    hot.tick(60_000);
    expect(hot.report().locks).toMatchObject([{ busyRatio: 0.5, headroomRatio: 0.5, meanHoldMs: 15_000 }]);
    hot.applyEvent(release({ ...hold(1), holdMs: 45_000 }), 90_000);
    hot.tick(120_000);
    expect(hot.report().locks).toMatchObject([{ busyRatio: 0.5, meanHoldMs: 45_000 }]);
  });

  it('stops counting busy time when the last lease of a silent holder ends', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired({ ...hold(1), leaseMs: 6000 }), 0);
    hot.applyEvent(acquired({ ...hold(2), leaseMs: 6000 }), 0);
    hot.applyEvent(renewal({ ...hold(2), outcome: 'renewed', leaseMs: 6000 }), 6000);
    hot.applyEvent(renewal({ lock: lockOf(1), owner: lockOf(9), outcome: 'renewed' }), 6000);
    hot.tick(60_000);
    const ratios = () =>
      Object.fromEntries(hot.report().locks.map(({ lock, busyRatio }) => [Number(lock), busyRatio]));
    expect(ratios()).toEqual({ 1: 0.1, 2: 0.2 });
    hot.tick(120_000);
    expect(ratios()).toEqual({});
  });

  it('stops counting busy time when the lock is lost, even if the work continues', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired({ ...hold(1), leaseMs: 60_000 }), 0);
    hot.applyEvent(lost(hold(1)), 6000);
    hot.applyEvent(release({ ...hold(1), holdMs: 30_000 }), 30_000);
    hot.tick(60_000);
    expect(hot.report().locks).toMatchObject([{ busyRatio: 0.1, meanHoldMs: 30_000 }]);
  });

  it('lets a lock that evicts another from the full table inherit only its attempt count, which is also reported as the error margin', () => {
    const hot = new HotKeys(0, { ...OPTIONS, capacity: 1 });
    hot.applyEvent(acquired({ ...hold(1), attempts: 20 }), 0);
    hot.applyEvent(acquired({ ...hold(2), attempts: 10, resource: 'cart' }), 0);
    hot.applyEvent(release({ ...hold(2), holdMs: 15_000 }), 15_000);
    hot.applyEvent(acquired({ ...hold(3), attempts: 30, leaseMs: 60_000 }), 30_000);
    hot.tick(60_000);
    const [hottest] = hot.report().locks;
    expect(hottest).toMatchObject({ lock: lockOf(3), resource: 'stock', attempts: 40, attemptsError: 10 });
    expect(hottest).toMatchObject({ contendedRatio: 29 / 30, busyRatio: 0.5, meanHoldMs: null });
  });

  it('counts the busy time of a hold whose acquire and release arrive in the same batch', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired(hold(1)), 30_000);
    hot.applyEvent(release({ ...hold(1), holdMs: 6000 }), 30_000);
    hot.tick(60_000);
    expect(hot.report().locks).toMatchObject([{ busyRatio: 0.1 }]);
  });

  it('takes busy time from the hold times that clients measured, not from when their batches arrive', () => {
    const hot = new HotKeys(0, OPTIONS);
    // Held for 92 of each 230 ms; a batch every 250 ms brings what happened since the one before.
    const reports = Array.from({ length: 250 }, (_, at) => [
      { atMs: at * 230, event: acquired({ ...hold(1), owner: lockOf(at) }) },
      { atMs: at * 230 + 92, event: release({ ...hold(1), owner: lockOf(at), holdMs: 92 }) },
    ]).flat();
    for (const { atMs, event } of reports) hot.applyEvent(event, Math.ceil(atMs / 250) * 250);
    hot.tick(60_000);
    expect(hot.report().locks[0]?.busyRatio).toBeCloseTo((250 * 92) / 60_000, 2);
  });

  it('carries every held lock into the next window as fully busy, with zero attempts', () => {
    const hot = new HotKeys(0, OPTIONS);
    for (let lock = 1; lock <= 20; lock += 1)
      hot.applyEvent(acquired({ ...hold(lock), attempts: lock, leaseMs: 600_000 }), 0);
    hot.tick(60_000);
    hot.tick(120_000);
    const { locks, attempts } = hot.report();
    expect(locks).toHaveLength(20);
    expect(locks.every((lock) => lock.busyRatio === 1 && lock.attempts === 0)).toBe(true);
    expect(attempts).toBe(0);
  });

  it('selects each window’s hottest locks for /metrics as soon as that window ends, without lagging a window behind', () => {
    const hot = new HotKeys(0, OPTIONS);
    const shown = [[1, 2], [3, 4], [5], [1, 2]].map((hottest, window) => {
      for (const n of [...hottest, ...hottest, ...hottest, 1, 1, 2, 6]) {
        hot.applyEvent(acquired(hold(n)), window * 60_000 + 1);
      }
      hot.tick((window + 1) * 60_000);
      expect(hot.hottest()).toEqual(hot.report().locks.slice(0, 2));
      return hot.hottest().map(({ lock }) => Number(lock));
    });
    expect(shown).toMatchObject([
      [1, 2],
      [3, 4],
      [5, expect.anything()],
      [1, 2],
    ]);
  });
});

it('computes the end of the current hot-lock window, even after several idle windows', () => {
  const hot = new HotKeys(1_000, { windowMs: 60_000, capacity: 4, shown: 2 });
  expect(hot.endsMonoMs).toBe(61_000);
  hot.tick(200_000);
  expect(hot.endsMonoMs).toBe(241_000);
});

it('stops counting a hot lock as busy once a sample finds its key gone, even without a reported release', () => {
  const hotKeys = new HotKeys(0, OPTIONS);
  const look = (at: number, owner: string | undefined) => {
    const common = { lock: lockOf(1), resource: 'stock', serverUs: at * 1000, serverId: 's1' };
    const seen =
      owner === undefined ? ({ state: 'gone' } as const) : { state: 'there' as const, leftMs: 1, owner };
    hotKeys.heldKeysRead([{ ...common, ...seen }], at);
    hotKeys.heldSampleEnded(at);
  };
  hotKeys.applyEvent(acquired({ ...hold(1), leaseMs: 3_600_000 }), 0);
  for (const at of [5000, 10_000]) look(at, lockOf(1));
  look(15_000, undefined);
  hotKeys.tick(60_000);
  expect(hotKeys.report().locks).toMatchObject([{ busyRatio: 0.25 }]);
  hotKeys.tick(120_000);
  expect(hotKeys.report().locks).toEqual([]);
});

describe('hot lock tracking with out-of-order reports from two holders of one key', () => {
  const grant = (owner: number, atMs: number) =>
    acquired({ owner: lockOf(owner), serverUs: atMs * 1000, leaseMs: 100_000 });
  const end = (owner: number, holdMs: number) =>
    release({ owner: lockOf(owner), outcome: 'released', lost: false, holdMs });

  it.each([
    [
      'a grant arrives before the previous holder’s release',
      [grant(1, 400), grant(2, 700), end(2, 300), end(1, 300)],
      600,
    ],
    [
      'a running hold is reported before an earlier, completed one',
      [grant(2, 1000), grant(1, 400), end(1, 600)],
      59_600,
    ],
  ])('computes the true busy time when %s', (_, events, heldMs) => {
    const hot = new HotKeys(0, OPTIONS);
    for (const event of events) hot.applyEvent(event, 1000);
    hot.tick(60_000);
    expect(hot.report().locks[0]?.busyRatio).toBeCloseTo(heldMs / 60_000, 6);
  });

  it('counts a hold once when its release arrives long after the next grant', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(grant(1, 0), 0);
    hot.applyEvent(grant(2, 6000), 6200);
    hot.applyEvent(end(2, 6000), 12_000);
    hot.applyEvent(end(1, 6000), 20_000);
    hot.tick(60_000);
    expect(hot.report().locks[0]?.busyRatio).toBeCloseTo(0.2, 6);
  });
});

describe('the figures of a hot lock', () => {
  const timedOut = (more: object) =>
    Object.assign(acquired(hold(1)), { outcome: 'timeout', reason: 'deadline', attempts: 3 }, more);

  it('leave out readers, and keep the writers that they starve', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(acquired({ ...hold(1), form: 'read', leaseMs: 60_000 }), 0);
    hot.applyEvent(timedOut({ form: 'write' }), 9000);
    hot.applyEvent(release({ ...hold(1), form: 'read', holdMs: 59_000 }), 59_000);
    hot.tick(60_000);
    expect(hot.hottest()).toMatchObject([{ busyRatio: 0, holds: 0, gaveUpCalls: 1, longestHoldMs: 0 }]);
  });

  it('leave out a call that met its deadline in an outage of Redis', () => {
    const hot = new HotKeys(0, OPTIONS);
    hot.applyEvent(timedOut({ isNeverRefused: true }), 0);
    hot.tick(60_000);
    expect(hot.report().locks).toMatchObject([{ gaveUpCalls: 0, refusedAttempts: 0 }]);
  });
});
