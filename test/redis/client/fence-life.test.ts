// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { LockClient } from '../../../client/index.js';
import { fenceKey } from '../../../lua/fence-key.js';
import { helperKey } from '../../../lua/forms/helper-keys.js';
import { startRedis } from '../../support/redis-server.js';
import { serverUs, storedFence } from '../lua/lock-store.js';

const [SHORT, MINUTE, HOUR] = [20_000, 60_000, 3_600_000];
const KEY = 'lock:order:1';
const FENCE = fenceKey(KEY);
const SHARERS = helperKey(FENCE, 'sharers');

/** Moves the expiries, the ends of entries and the latest grant into the past. */
const PASS_TIME = `
if redis.call('TYPE', KEYS[1]).ok == 'zset' then
  for _, entry in ipairs(redis.call('ZRANGE', KEYS[1], 0, -1)) do redis.call('ZINCRBY', KEYS[1], -ARGV[1], entry) end
end
local stored = redis.call('GET', KEYS[2])
if stored then redis.call('SETRANGE', KEYS[2], 17, string.format('%.0f', string.sub(stored, 18) - ARGV[1] * 1000)) end
for _, key in ipairs(KEYS) do redis.call('PEXPIRE', key, redis.call('PTTL', key) - ARGV[1]) end`;

let server: Awaited<ReturnType<typeof startRedis>>;
let redis: Redis;
let locks: LockClient;
let fixed: LockClient;
/** Each of its commands arrives twice. */
let resending: LockClient;

beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
  const options = { redis, commandTimeoutMs: MINUTE, onWarning() {} };
  locks = new LockClient(options);
  fixed = new LockClient({ ...options, fenceTtlMs: HOUR });
  const twice = server.client();
  const evalsha = (...words: string[]) =>
    twice.call('EVALSHA', ...words).then(() => twice.call('EVALSHA', ...words));
  resending = new LockClient({ ...options, redis: Object.assign(twice, { evalsha }) });
});
beforeEach(() => redis.flushall());
afterAll(async () => {
  await Promise.all([locks, fixed, resending].map((client) => client.close()));
  await server.stop();
});

const pass = (ms: number) => redis.eval(PASS_TIME, 3, KEY, FENCE, SHARERS, ms);
const expectLong = async () => expect(await redis.pttl(FENCE)).toBeGreaterThan(HOUR / 2);
async function expectShort(): Promise<void> {
  expect(await redis.pttl(FENCE)).toBeGreaterThan(0);
  for (const key of await redis.keys('redis-lock-fence:*'))
    expect(await redis.pttl(key)).toBeLessThanOrEqual(SHORT);
}

describe.each(['plain', 'fair', 'reentrant', 'multi'] as const)(
  'the key that stores the fencing token of a %s lock',
  (form) => {
    function take(more: { leaseMs?: number; holdAtLeastMs?: number } = {}, client = locks) {
      const options = { leaseMs: 5 * MINUTE, ...more };
      if (form === 'multi') return client.multi.acquire([KEY], { leaseMs: options.leaseMs });
      return (form === 'plain' ? client : client[form]).acquire(KEY, options);
    }
    const use = async (...args: Parameters<typeof take>) => (await take(...args)).release();

    it.each([20_000, 2 * HOUR])('has a short TTL after each release of a lease of %i ms', async (leaseMs) => {
      for (const client of [locks, locks, resending, locks]) {
        await use({ leaseMs }, client);
        await expectShort();
      }
    });

    it('has a short TTL after the release of a renewed lease with holdAtLeastMs', async () => {
      const lease = await take({ holdAtLeastMs: 4 * MINUTE }, resending);
      await pass(MINUTE);
      await lease.renew();
      await lease.release();
      await expectShort();
      expect(await redis.exists(KEY)).toBe(form === 'multi' ? 0 : 1);
    });

    it('keeps its long TTL for an hour after a lease expired, despite later releases, and then gets the short one', async () => {
      await take();
      await pass(6 * MINUTE);
      for (const client of [locks, resending, fixed, locks]) {
        await use({ leaseMs: 20_000 }, client);
        await use({ holdAtLeastMs: MINUTE }, client);
        await pass(2 * MINUTE);
        await expectLong();
      }
      for (let turn = 0; turn < 20; turn += 1) {
        const lease = await take();
        await pass(3 * MINUTE);
        await lease.renew();
        await lease.release();
      }
      await expectShort();
    });

    it('gets the one-hour TTL again when a second lease expires', async () => {
      await take();
      await pass(HOUR);
      await take();
      await pass(6 * MINUTE);
      await use();
      await expectLong();
    });

    it('keeps its long TTL after a renewed lease of several hours has expired', async () => {
      const lease = await take({ leaseMs: 3 * HOUR });
      await pass(2 * HOUR);
      await lease.renew();
      await pass(3 * HOUR + MINUTE);
      await use();
      await expectLong();
    });

    it('keeps an explicit fenceTtlMs when a client with default options later uses the lock', async () => {
      await use({}, fixed);
      await use();
      await expectLong();
    });

    it('lives until the server clock catches up with a stored token that is ahead of it', async () => {
      const aheadUs = (await serverUs(redis, KEY)) + 5 * HOUR * 1000;
      await redis.set(FENCE, storedFence(aheadUs, aheadUs));
      await use();
      await use({ holdAtLeastMs: MINUTE }, resending);
      expect(await redis.pttl(FENCE)).toBeGreaterThan(4.9 * HOUR);
    });
  },
);

describe('a reentrant lock that was entered twice', () => {
  const enter = (leaseMs: number) => locks.reentrant.acquire(KEY, { leaseMs, owner: 'job' });

  it('shortens the TTL of its fence key only on the last release', async () => {
    const [outer, inner] = [await enter(5 * MINUTE), await enter(HOUR)];
    await inner.release();
    await expectLong();
    await outer.release();
    await expectShort();
  });

  it('reports the later holder’s fencing token to an inner lease that expired and was removed by another client', async () => {
    const [outer, inner] = [await enter(HOUR), await enter(MINUTE)];
    await pass(2 * MINUTE);
    await fixed.reentrant.tryAcquire(KEY, { leaseMs: MINUTE });
    await outer.release();
    const fence = await locks.withLock(KEY, { leaseMs: MINUTE }, (lease) => lease.fence);
    await pass(10 * MINUTE);
    expect(await inner.release()).toMatchObject({ latestFence: fence });
  });
});

it('batched releases shorten the default TTL of fence keys, but not an explicit fenceTtlMs', async () => {
  const useMany = (client: LockClient) =>
    Promise.all([3, 2, 1, 0].map((id) => client.withLock(`lock:order:${id}`, { leaseMs: MINUTE }, () => {})));
  await useMany(locks);
  await expectShort();
  const long = new LockClient({ redis, commandTimeoutMs: MINUTE, fenceTtlMs: 5 * HOUR, onWarning() {} });
  await useMany(long);
  await long.close();
  for (const key of await redis.keys('*')) expect(await redis.pttl(key)).toBeGreaterThan(4.9 * HOUR);
});
