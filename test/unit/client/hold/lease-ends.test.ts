import { describe, expect, test } from 'vitest';
import { FORGET_AFTER_MS } from '../../../../client/hold/hold.js';
import { makeBench } from '../lock-bench.js';

const KEY = 'lock:stock:1';
const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];

describe('the built-in default of maxHoldMs', () => {
  test.each([
    [false, 'deadline'],
    [true, 'max_hold'],
  ])('does not shorten a lease that renew() has extended (watchdog: %s)', async (watchdog, by) => {
    const { grant, clock } = makeBench();
    const lease = await grant(KEY, { leaseMs: HOUR_MS, watchdog });
    await clock.advance(1000);
    expect(await lease.renew(DAY_MS)).toEqual({ outcome: 'renewed', remainingMs: DAY_MS });
    await clock.advance(DAY_MS - 1);
    expect(lease.isValid()).toBe(true);
    await clock.advance(1);
    expect(lease.loss?.by).toBe(by);
  });

  test('does not limit the number of manual renewals', async () => {
    const { grant, clock, warnings } = makeBench();
    const lease = await grant(KEY, { leaseMs: 100 });
    for (let round = 0; round < 30; round += 1) {
      await clock.advance(50);
      expect(await lease.renew()).toEqual({ outcome: 'renewed', remainingMs: 100 });
    }
    expect(warnings).toEqual([]);
  });

  test.each([
    [HOUR_MS, DAY_MS],
    [3 * HOUR_MS, 30 * HOUR_MS],
  ])('ends the renewals of a lease of %i ms after %i ms', async (leaseMs, limitMs) => {
    const { grant, clock } = makeBench();
    const lease = await grant(KEY, { leaseMs, watchdog: true });
    await clock.advance(limitMs - 1);
    expect(lease.isValid()).toBe(true);
    await clock.advance(1);
    expect(lease.loss?.by).toBe('max_hold');
  });
});

test('a maxHoldMs set in the client’s defaults limits manual renewals, without a warning', async () => {
  const { grant, clock, warnings } = makeBench({ defaults: { maxHoldMs: 1000 } });
  const lease = await grant(KEY, { leaseMs: 100 });
  expect(await lease.renew(3000)).toEqual({ outcome: 'renewed', remainingMs: 1000 });
  await clock.advance(1000);
  expect([lease.loss?.by, warnings]).toEqual(['max_hold', []]);
});

describe('leases that expire without a release', () => {
  test('are removed from the client with one warning, and a later release still reports the new holder', async () => {
    const { grant, client, clock, server, log, warnings } = makeBench();
    const [lease] = [await grant(), await grant('lock:mail:1')];
    await clock.advance(1000 + FORGET_AFTER_MS + 100);
    expect([client.stats.held, clock.pendingTimers]).toEqual([0, 0]);
    expect(warnings).toEqual([
      { code: 'lease_not_released', message: expect.stringContaining('holdAtLeastMs') },
    ]);
    server.steal(KEY);
    expect(await lease.release()).toEqual({ outcome: 'stolen', latestFence: server.lastFence });
    expect(log.last('release')).toMatchObject({ lost: true, latestFence: server.lastFence });
    expect(client.stats.held).toBe(0);
  });

  test.each([500, 1000])('delay a close() called after %i ms only until they expire', async (afterMs) => {
    const { grant, client, clock, log } = makeBench();
    await grant();
    await clock.advance(afterMs);
    const closing = client.close({ workMs: 60_000 });
    await clock.advance(1000 - afterMs);
    expect(log.closedWithin).toBeDefined();
    await closing;
    expect(log.story).toEqual(['acquire acquired', 'lost by deadline']);
  });

  test('cause no warning if their work is still running, or if they are released right after a long stall', async () => {
    const { grant, client, clock, warnings } = makeBench();
    void client.withLock('lock:job:1', { leaseMs: 1000 }, () => new Promise(() => {}));
    const lease = await grant();
    clock.stall(60_000);
    await clock.settle();
    await lease.release();
    await clock.advance(FORGET_AFTER_MS);
    expect([client.stats.held, warnings]).toEqual([1, []]);
  });
});
