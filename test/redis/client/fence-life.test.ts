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

describe.each(['plain', 'fair', 'reentrant', 'multi'] as const)('the fence key of a %s lock', (form) => {
  function take(more: { leaseMs?: number; holdAtLeastMs?: number } = {}, client = locks) {
    const options = { leaseMs: 5 * MINUTE, ...more };
    if (form === 'multi') return client.multi.acquire([KEY], { leaseMs: options.leaseMs });
    return (form === 'plain' ? client : client[form]).acquire(KEY, options);
  }
  const use = async (...args: Parameters<typeof take>) => (await take(...args)).release();

  it.each([20_000, 2 * HOUR])('is short after each release of a lease of %i ms', async (leaseMs) => {
    for (const client of [locks, locks, resending, locks]) {
      await use({ leaseMs }, client);
      await expectShort();
    }
  });

  it('is short after renewals, and with holdAtLeastMs', async () => {
    const lease = await take({ holdAtLeastMs: 4 * MINUTE }, resending);
    await pass(MINUTE);
    await lease.renew();
    await lease.release();
    await expectShort();
    expect(await redis.exists(KEY)).toBe(form === 'multi' ? 0 : 1);
  });

  it('stays for an hour after an expiry, whoever comes and goes, and no longer', async () => {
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

  it('gets a new hour from a second expiry', async () => {
    await take();
    await pass(HOUR);
    await take();
    await pass(6 * MINUTE);
    await use();
    await expectLong();
  });

  it('outlives a renewed lease of hours', async () => {
    const lease = await take({ leaseMs: 3 * HOUR });
    await pass(2 * HOUR);
    await lease.renew();
    await pass(3 * HOUR + MINUTE);
    await use();
    await expectLong();
  });

  it('keeps an explicit fenceTtlMs, also beside a default client', async () => {
    await use({}, fixed);
    await use();
    await expectLong();
  });

  it('stays until the clock has passed the fence', async () => {
    const aheadUs = (await serverUs(redis, KEY)) + 5 * HOUR * 1000;
    await redis.set(FENCE, storedFence(aheadUs, aheadUs));
    await use();
    await use({ holdAtLeastMs: MINUTE }, resending);
    expect(await redis.pttl(FENCE)).toBeGreaterThan(4.9 * HOUR);
  });
});

describe('with several entries of a reentrant lock', () => {
  const enter = (leaseMs: number) => locks.reentrant.acquire(KEY, { leaseMs, owner: 'job' });

  it('the last release shortens the life', async () => {
    const [outer, inner] = [await enter(5 * MINUTE), await enter(HOUR)];
    await inner.release();
    await expectLong();
    await outer.release();
    await expectShort();
  });

  it('one that expired keeps its proof, whoever removed it', async () => {
    const [outer, inner] = [await enter(HOUR), await enter(MINUTE)];
    await pass(2 * MINUTE);
    await fixed.reentrant.tryAcquire(KEY, { leaseMs: MINUTE });
    await outer.release();
    const fence = await locks.withLock(KEY, { leaseMs: MINUTE }, (lease) => lease.fence);
    await pass(10 * MINUTE);
    expect(await inner.release()).toMatchObject({ latestFence: fence });
  });
});

it('joint commands shorten only the default life', async () => {
  const useMany = (client: LockClient) =>
    Promise.all([3, 2, 1, 0].map((id) => client.withLock(`lock:order:${id}`, { leaseMs: MINUTE }, () => {})));
  await useMany(locks);
  await expectShort();
  const long = new LockClient({ redis, commandTimeoutMs: MINUTE, fenceTtlMs: 5 * HOUR, onWarning() {} });
  await useMany(long);
  await long.close();
  for (const key of await redis.keys('*')) expect(await redis.pttl(key)).toBeGreaterThan(4.9 * HOUR);
});
