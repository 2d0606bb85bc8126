// Runs again with other versions of Redis.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { closeClients, realClient } from './real-client.js';

let server: RedisServer;

beforeEach(async () => {
  server = await startRedis();
});

afterEach(async () => {
  await closeClients();
  await server.stop();
});

test('holdAtLeastMs keeps a second client out after the first has released the lock and closed', async () => {
  const [first, second] = [realClient(server), realClient(server)];
  const job = { leaseMs: 60_000, holdAtLeastMs: 30_000 };
  const lease = await first.client.acquire('lock:nightly', job);
  expect(await lease.release()).toEqual({ outcome: 'released' });
  await first.client.close();
  const late = await second.client.tryAcquire('lock:nightly', job);
  expect(late.outcome).toBe('contended');
  expect(late.outcome === 'contended' && late.leftMs).toBeLessThanOrEqual(30_000);
  expect(first.log.story).toEqual(['acquire acquired', 'release released']);
});

test('a waiting acquire gets the lock, with a higher fencing token, once holdAtLeastMs has passed', async () => {
  const { client } = realClient(server);
  const first = await client.acquire('lock:a', { leaseMs: 5000, holdAtLeastMs: 300 });
  await first.release();
  const second = await client.acquire('lock:a', { leaseMs: 5000, waitMs: 5000 });
  expect(second.fence).toBeGreaterThan(first.fence ?? Number.NaN);
  expect(await second.release()).toEqual({ outcome: 'released' });
  expect(await client.tryAcquire('lock:a', { leaseMs: 5000 })).toMatchObject({ outcome: 'acquired' });
});
