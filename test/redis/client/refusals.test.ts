// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

let server: RedisServer;
let admin: Redis;

beforeEach(async () => {
  const disk = makeTempDir('disk');
  server = await startRedis({ args: ['--dir', disk.path, '--save', '3600', '1'] });
  admin = server.client();
  disk.remove();
});

afterEach(async () => {
  await closeClients();
  await server.stop();
});

/** Makes Redis refuse writes, as it does when a snapshot could not be written. */
async function failSnapshot(): Promise<void> {
  await admin.bgsave();
  await waitFor(async () => /rdb_last_bgsave_status:err/.test(await admin.info('persistence')), {
    what: 'the snapshot to fail',
  });
}

test('while Redis cannot save to disk, calls report MISCONF, and waiters get their locks after it recovers', async () => {
  const { client, log } = realClient(server);
  const waiting = realClient(server);
  const lease = await client.acquire('lock:a', { leaseMs: 60_000 });
  await failSnapshot();
  const refusal = { outcome: 'error', reason: 'other', redisCode: 'MISCONF' };
  expect(await client.tryAcquire('lock:b', { leaseMs: 60_000 })).toMatchObject(refusal);
  expect(log.last('acquire')).toMatchObject(refusal);
  expect(await lease.renew()).toMatchObject(refusal);
  expect(lease.isValid()).toBe(true);
  expect(await lease.release()).toMatchObject(refusal);
  expect(log.last('release')).toMatchObject(refusal);
  const other = waiting.client.acquire('lock:a', { leaseMs: 1000, waitMs: 20_000 });
  const free = waiting.client.acquire('lock:b', { leaseMs: 1000, waitMs: 20_000 });
  await admin.config('SET', 'stop-writes-on-bgsave-error', 'no');
  expect((await other).isValid()).toBe(true);
  expect((await free).isValid()).toBe(true);
});

test('an acquire that gets MISCONF until its wait ends throws AcquireFailedError with that code', async () => {
  const { client } = realClient(server);
  await admin.set('any', 'write');
  await failSnapshot();
  await expect(client.acquire('lock:a', { leaseMs: 1000, waitMs: 100 })).rejects.toMatchObject({
    name: 'AcquireFailedError',
    redisCode: 'MISCONF',
    message: expect.stringContaining('Redis failed: MISCONF'),
  });
});

test('tryAcquire reports out_of_memory when Redis has reached maxmemory', async () => {
  const { client } = realClient(server);
  await admin.config('SET', 'maxmemory', '1');
  expect(await client.tryAcquire('lock:a', { leaseMs: 1000 })).toMatchObject({
    outcome: 'error',
    reason: 'out_of_memory',
    redisCode: 'OOM',
  });
});
