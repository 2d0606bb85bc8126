import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type Lease, LeaseLostError } from '../../../../client/index.js';
import { FakeClock } from '../../../support/clocks.js';
import { startRedis } from '../../../support/redis-server.js';
import { closeClients, realClient } from '../../client/real-client.js';

const KEY = 'lock:stock:1';
const LONG = { leaseMs: 60_000, waitMs: 60_000 };
let server: Awaited<ReturnType<typeof startRedis>>;

beforeAll(async () => {
  server = await startRedis();
});
afterEach(async () => {
  await closeClients();
  await server.client().flushall();
});
afterAll(() => server.stop());

const newClient = () => realClient(server, { commandTimeoutMs: 10_000 }).client;
const mustNotRun = () => expect.unreachable('the inner work ran');

describe('work that has lost its lock', () => {
  test.each(['reentrant', 'read', 'write', 'fair'] as const)('cannot re-enter its %s lock', async (form) => {
    const locks = newClient()[form];
    const work = locks.withLock(KEY, { ...LONG, leaseMs: 1000 }, async ({ signal }) => {
      if (!signal.aborted) await once(signal, 'abort');
      expect(await locks.tryAcquire(KEY, LONG)).toMatchObject({ outcome: 'aborted', cause: signal.reason });
      await locks.withLock('lock:stock:2', LONG, () => {});
      await locks.withLock(KEY, LONG, mustNotRun);
    });
    await expect(work).rejects.toThrow(LeaseLostError);
    expect(await locks.withLock(KEY, LONG, () => 'again')).toBe('again');
  });

  test.each([
    ['reentrant', 'nobody'],
    ['reentrant', 'came and went'],
    ['reentrant', 'holds'],
    ['read', 'came and went'],
  ] as const)(
    'detects the loss when it re-enters its %s lock, and reports an overlap only if another client took the key (other client: %s)',
    async (form, other) => {
      const locks = newClient()[form];
      const work = locks.withLock(KEY, LONG, async (owner) => {
        const nested = { ...LONG, ...(form === 'reentrant' && { owner }) };
        await server.client().del(KEY);
        const lease = other === 'nobody' ? undefined : await newClient().write.acquire(KEY, LONG);
        if (other === 'came and went') await lease?.release();
        await Promise.all([1, 2].map(() => locks.withLock(KEY, nested, mustNotRun)));
      });
      await expect(work).rejects.toMatchObject({ by: 'check', overlapped: other !== 'nobody' });
    },
  );

  test('cannot re-enter with an explicit owner until it has released the lost lease', async () => {
    const { reentrant } = newClient();
    const options = { ...LONG, owner: 'task-1' };
    const first = await reentrant.acquire(KEY, options);
    await server.client().del(KEY);
    await expect(reentrant.acquire(KEY, options)).rejects.toThrow(LeaseLostError);
    await first.release();
    expect((await reentrant.acquire(KEY, options)).fence).toBeGreaterThan(Number(first.fence));
  });
});

test('a nested reentrant lock on the same key in a different Redis is not mistaken for a lost lock', async () => {
  const other = await startRedis();
  const { client } = realClient(other, { commandTimeoutMs: 10_000 });
  const enter = () => client.reentrant.withLock(KEY, { leaseMs: 60_000 }, () => 'ran');
  expect(await newClient().reentrant.withLock(KEY, LONG, enter)).toBe('ran');
  await other.stop();
});

test.each([0, 60_000])(
  'after close() with workMs %i, running work can re-enter its own lock but cannot take another',
  async (workMs) => {
    const client = newClient();
    const { reentrant } = client;
    await reentrant.withLock(KEY, LONG, async (owner) => {
      const nested = { ...LONG, owner };
      const kept = await reentrant.acquire(KEY, nested);
      const inFlight = reentrant.withLock(KEY, nested, () => 'debit');
      const closing = client.close({ workMs });
      if (workMs === 0) await closing;
      expect([await inFlight, await reentrant.withLock(KEY, nested, () => 'credit')]).toEqual([
        'debit',
        'credit',
      ]);
      expect(await reentrant.tryAcquire('lock:stock:2', LONG)).toEqual({
        outcome: 'aborted',
        reason: 'closed',
      });
      expect(kept.isValid()).toBe(true);
      await kept.release();
    });
    expect(await reentrant.tryAcquire(KEY, LONG)).toEqual({ outcome: 'aborted', reason: 'closed' });
    expect(await server.client().exists(KEY)).toBe(0);
  },
);

test('a retry with the same owner gets the reentrant lock that a hung attempt lost, and the hung attempt fails', async () => {
  const { reentrant } = newClient();
  const options = { ...LONG, owner: 'task-1' };
  let resume = () => {};
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const leases: Lease[] = [];
  const hung = reentrant.withLock(KEY, options, async (lease) => {
    leases.push(lease);
    await lease.renew(1);
    await resumed;
    await reentrant.withLock(KEY, options, mustNotRun);
  });
  await expect.poll(() => leases[0]?.loss).toBeDefined();
  await reentrant.acquire(KEY, options);
  resume();
  await expect(hung).rejects.toThrow(LeaseLostError);
});

test('a long renewal of an inner reentrant lease also extends the default maxHoldMs of the outer lease', async () => {
  const clock = new FakeClock();
  const { client, redis } = realClient(server, { clock, commandTimeoutMs: 600_000 });
  const hourMs = 3_600_000;
  const options = { leaseMs: hourMs, watchdog: true };
  await client.reentrant.withLock(KEY, options, async (outer) => {
    const pass = async (hours: number) => {
      for (let step = 0; step < hours * 3; step += 1)
        await clock.advance(hourMs / 3).then(() => redis.info('server'));
    };
    await pass(2);
    await client.reentrant.withLock(KEY, { ...options, owner: outer }, (inner) => inner.renew(24 * hourMs));
    await pass(23);
    expect(outer.isValid()).toBe(true);
  });
});
