import type { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { makeRedlock } from '../../peers/redlock.js';
import { createLock, IoredisAdapter } from '../../peers/redlock-universal.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpPost } from '../../support/http.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

let server: RedisServer;
let redis: Redis;
let exporter: ExporterProcess;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
  const flags = ['--redis-url', server.url, '--locks-of', 'redis-semaphore', '--first-increment-hold', '0s'];
  // Only watching can see what happens before the next sweep, in an hour.
  exporter = await startExporterProcess([...flags, '--sample-schedule', '0 0 * * * *']);
  await waitFor(async () => (await exporter.value('redis_lock_watching', { reason: 'ok' })) === 1, {
    what: 'the watch',
  });
});
afterAll(async () => {
  await exporter.process.kill('SIGKILL');
  await server.stop();
});

/** Leases of holds that are released in time, and of those that overrun. */
const [LONG_MS, SHORT_MS] = [600_000, 4000];
const LEASES_MS = [LONG_MS, SHORT_MS, LONG_MS, SHORT_MS, LONG_MS];

async function entriesOf(key: string): Promise<number> {
  return JSON.parse((await httpPost(`${exporter.localUrl}/api/v1/timeline`, { key })).body).entries.length;
}

/** Takes a lock with each lease; answers how often it was lost before the release. */
async function use(
  key: string,
  take: (leaseMs: number) => Promise<{ release(): Promise<unknown> }>,
): Promise<number> {
  let lost = 0;
  for (const [hold, leaseMs] of LEASES_MS.entries()) {
    const lock = await take(leaseMs);
    await waitFor(async () => (await entriesOf(key)) > 2 * hold, {
      what: 'the grant to be seen',
      everyMs: 100,
    });
    if (leaseMs === SHORT_MS)
      await waitFor(async () => (await redis.exists(key)) === 0, { what: 'the expiry', everyMs: 100 });
    const isOurs = await lock.release().then(
      (answer) => answer !== false,
      () => false,
    );
    if (!isOurs) lost += 1;
    await waitFor(async () => (await entriesOf(key)) > 2 * hold + 1, {
      what: 'the end to be seen',
      everyMs: 100,
    });
  }
  return lost;
}

it('counts every expired and every released lock of three third-party libraries, without changes to the application', async () => {
  const redlock = await makeRedlock([redis], { retryCount: 0 });
  const losses = await Promise.all([
    use('lock:stock:1', (leaseMs) => redlock.acquire(['lock:stock:1'], leaseMs)),
    use('lock:cart:1', async (ttl) => {
      const universal = createLock({ adapter: new IoredisAdapter(redis), key: 'lock:cart:1', ttl });
      const handle = await universal.acquire();
      return { release: () => universal.release(handle) };
    }),
    use('mutex:price:1', async (leaseMs) => {
      const mutex = new Mutex(redis, 'price:1', { lockTimeout: leaseMs, refreshInterval: 0 });
      await mutex.acquire();
      const release = async () => {
        const isOurs = (await redis.get('mutex:price:1')) === mutex.identifier;
        await mutex.release();
        return isOurs;
      };
      return { release };
    }),
  ]);
  expect(losses).toEqual([2, 2, 2]);
  const expired = async () => (await exporter.value('redis_lock_observed_expired_total')) ?? 0;
  await waitFor(async () => (await expired()) >= 6, { what: 'all losses to be counted' });
  expect([await expired(), await exporter.value('redis_lock_hold_seconds_count')]).toEqual([6, 9]);
  expect(await exporter.value('redis_lock_lost_total')).toBeUndefined();
  const [, where] = /A lock expired.*\n(.*)/.exec(await (await fetch(exporter.localUrl)).text()) ?? [];
  for (const resource of ['cart', 'price', 'stock']) expect(where).toContain(`>${resource}</a>`);
});
