import { afterEach, beforeEach, expect, it } from 'vitest';
import { LockClient } from '../../../../client/index.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { PATIENCE_MS, within } from '../../../support/wait-for.js';

let server: RedisServer;

beforeEach(async () => {
  server = await startRedis();
});
afterEach(async () => {
  await server.stop();
});

it('an in-flight release to a frozen Redis still times out after the client is closed', async () => {
  const locks = new LockClient({ redis: server.client(), commandTimeoutMs: 2000, onWarning: () => {} });
  const lease = await locks.acquire('lock:a', { leaseMs: 60_000 });
  const other = await locks.acquire('lock:b', { leaseMs: 60_000 });
  await server.pause();
  const released = lease.release();
  await locks.close({ workMs: 0, timeoutMs: 50 });
  await expect(within(released, PATIENCE_MS, 'the release to end')).resolves.toMatchObject({
    outcome: 'unknown',
  });
  await within(other.release(), PATIENCE_MS, 'the other release to end');
  expect(locks.stats.held).toBe(0);
  await server.resume();
});

it('close() aborts 3,000 in-flight acquires, and leaves no lock in Redis', async () => {
  const redis = server.client();
  const locks = new LockClient({ redis, onWarning: () => {} });
  await redis.ping();
  const acquires = Array.from({ length: 3000 }, (_, at) =>
    locks.tryAcquire(`lock:a:${at}`, { leaseMs: 60_000 }),
  );
  await locks.close({ workMs: 20_000 });
  const outcomes = new Set((await Promise.all(acquires)).map(({ outcome }) => outcome));
  expect(outcomes).toEqual(new Set(['aborted']));
  expect(await server.client().keys('lock:*')).toEqual([]);
});
