import { expect, it } from 'vitest';
import { chooseHot } from '../../../../exporter/model/hot-choice.js';
import { HotKeys } from '../../../../exporter/store/hot/hot-locks.js';
import { acquired, release } from '../sources/client/events.js';
import { simulatedStore } from './simulated-store.js';

const hold = (n: number) => ({
  lock: n.toString(16).padStart(16, '0'),
  owner: n.toString(16).padStart(16, '0'),
});

it('picks the top hot locks by busy time, hold count and refusals, skips leader locks, and lists the busiest first', () => {
  const lock = (name: string, busyRatio: number, holds: number, more = {}) => ({
    name,
    busyRatio,
    holds,
    attempts: null,
    ...more,
  });
  const locks = [
    ...Array.from({ length: 20 }, (_, n) => lock(`order ${n}`, 0.06, 40 - n)),
    lock('refused', 0.01, 1, { refusedAttempts: 500 }),
    lock('leader', 1, 0, { isHeldByDesign: true }),
    lock('export', 0.95, 3),
  ];
  expect(chooseHot(locks, 3).map(({ name }) => name)).toEqual(['export', 'order 0', 'refused']);
});

it('ranks a lock with a few long holds hottest, even when short-lived keys overflow the hot lock table', () => {
  const hot = new HotKeys(0, { windowMs: 60_000, capacity: 64, shown: 2 });
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    if (nowMs % 20_000 === 0) hot.applyEvent(acquired({ ...hold(0), leaseMs: 60_000 }), nowMs);
    if (nowMs % 20_000 === 19_000) hot.applyEvent(release({ ...hold(0), holdMs: 19_000 }), nowMs);
    hot.applyEvent(acquired({ ...hold(1 + nowMs), attempts: 3 }), nowMs);
    hot.applyEvent(release({ ...hold(1 + nowMs), holdMs: 5 }), nowMs);
  }
  hot.tick(60_000);
  expect(hot.hottest()[0]).toMatchObject({ lock: hold(0).lock, busyRatio: 0.95, isSaturated: false });
});

it('marks a busy lock as saturated once the trace shows refused attempts, or a sample shows waiters', () => {
  const hot = new HotKeys(0);
  for (const n of [1, 2, 3]) hot.applyEvent(acquired({ ...hold(n), leaseMs: 60_000 }), 0);
  for (const atMs of [100, 200, 300]) hot.applyRefused(hold(1).lock, 'stock', atMs);
  hot.waitedFor(hold(2).lock);
  hot.tick(60_000);
  expect(hot.report().locks).toMatchObject([
    { lock: hold(1).lock, isSaturated: true, refusedAttempts: 3, contendedRatio: 0.75 },
    { isSaturated: true },
    { isSaturated: false },
  ]);
});

it('counts a hold that began before the exporter started as busy time, unless it is a leader lock', async () => {
  const { server, clock, end } = simulatedStore();
  for (const resource of ['export', 'scheduler'])
    server.take(`lock:${resource}:1`, 'a'.repeat(32), 3_600_000);
  const { answers } = simulatedStore('reveal-keys: true\nresources: { scheduler: { kind: leader } }', end());
  await clock.advance(121_000);
  expect(answers().hot(10).locks).toMatchObject([{ key: 'lock:export:1', busyRatio: 1 }]);
});
