import { expect, test } from 'vitest';
import { LeaseLostError } from '../../../client/index.js';
import { makeBench } from './lock-bench.js';

const HOUR_MS = 3_600_000;

/** The machine sleeps: the wall clock and Redis go on, monotonic time stands still. */
function sleepThrough({ clock, server }: ReturnType<typeof makeBench>, key: string): void {
  clock.jumpWall(HOUR_MS);
  server.delete(key);
}

test('a lease that ended while the machine slept is not valid, and Redis confirms the loss', async () => {
  const bench = makeBench();
  const { grant, clock, log } = bench;
  const lease = await grant('lock:a', { leaseMs: 10_000 });
  const { signal } = lease;
  sleepThrough(bench, 'lock:a');
  expect(lease.isValid()).toBe(false);
  expect(lease.remainingMs()).toBe(0);
  expect(signal.aborted).toBe(false);
  await clock.settle();
  expect(signal.reason).toBeInstanceOf(LeaseLostError);
  expect(log.story).toEqual(['acquire acquired', 'check expired', 'lost by deadline']);
  expect(log.last('lost')).toMatchObject({ sinceGrantMs: HOUR_MS, loopDelayMs: HOUR_MS });
});

test('the signal aborts within 250 ms after the machine wakes, although nobody checks the lease', async () => {
  const bench = makeBench();
  const { signal } = await bench.grant('lock:a', { leaseMs: 10_000 });
  sleepThrough(bench, 'lock:a');
  await bench.clock.advance(250);
  expect(signal.aborted).toBe(true);
});

test('a forward wall clock jump past the lease invalidates it only until Redis confirms the lock', async () => {
  const { grant, clock, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 10_000 });
  await clock.advance(100);
  clock.jumpWall(HOUR_MS);
  expect(lease.isValid()).toBe(false);
  await clock.settle();
  expect(lease.isValid()).toBe(true);
  expect(lease.remainingMs()).toBe(9900);
  expect(lease.loss).toBeUndefined();
  expect(log.story).toEqual(['acquire acquired', 'check held']);
});

test('a wall clock jump backward, or forward by less than the remaining lease, triggers no check in Redis', async () => {
  const { grant, clock, server } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 10_000 });
  clock.jumpWall(5000);
  expect(lease.isValid()).toBe(true);
  clock.jumpWall(-HOUR_MS);
  expect(lease.isValid()).toBe(true);
  await clock.advance(1000);
  expect(server.commands).toEqual(['acquire lock:a']);
});

test('after a machine sleep shorter than the lease, the client checks the lock and the watchdog renews it at once', async () => {
  const { grant, clock, server, log } = makeBench();
  const lease = await grant('lock:a', { leaseMs: 9000, watchdog: true });
  await clock.advance(2000);
  // Redis went on for 6.9 s, which the wall clock overstates a little.
  server.age('lock:a', 6900);
  clock.jumpWall(7100);
  expect(lease.isValid()).toBe(false);
  await clock.advance(1);
  expect(log.story).toEqual(['acquire acquired', 'check held', 'renew renewed']);
  expect(lease.remainingMs()).toBeGreaterThan(8900);
});

test('after a machine sleep, a lease stays invalid while its check fails, and the check is retried', async () => {
  const bench = makeBench();
  const { grant, clock, server, log } = bench;
  const lease = await grant('lock:a', { leaseMs: 10_000 });
  server.fates.push({ kind: 'fail', error: new Error('Connection is closed.') });
  sleepThrough(bench, 'lock:a');
  expect(lease.isValid()).toBe(false);
  await clock.advance(400);
  expect(lease.isValid()).toBe(false);
  expect(lease.loss).toBeUndefined();
  await clock.advance(200);
  expect(log.story).toEqual([
    'acquire acquired',
    'check error (connection)',
    'check expired',
    'lost by deadline',
  ]);
});
