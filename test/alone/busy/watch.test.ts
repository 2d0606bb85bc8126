// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readPattern } from '../../../exporter/libraries/patterns.js';
import type { WatchReason } from '../../../exporter/model/source-states.js';
import { singleServer } from '../../../exporter/redis/deployment.js';
import { connectNode, type TestSamplerOptions } from '../../redis/exporter/sources/sweep/start-sampler.js';
import { startWatch } from '../../redis/exporter/sources/watch/start-watch.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const LONG_MS = 600_000;

let server: RedisServer;
let redis: Redis;
let ended: (() => void)[] = [];
beforeAll(async () => {
  server = await startRedis({
    acl: [
      'watcher on >word ~lock:* &__redis__:invalidate +@all',
      'sweeper on >word resetchannels ~lock:* -@all +time +scan +pttl +type +getrange +evalsha +eval +info +client|setname',
    ],
  });
  redis = server.client();
});
beforeEach(async () => {
  await redis.flushall();
});
afterEach(() => {
  for (const end of ended) end();
  ended = [];
});
afterAll(() => server.stop());

async function watch(options: TestSamplerOptions & { limit?: number } = {}, until: WatchReason = 'ok') {
  const node = connectNode(server.port, options);
  const { seen, stop } = await startWatch(singleServer(node), { ...options, until });
  ended.push(stop);
  return { seen, node };
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

it('change notifications report a grant, two renewals and a release of a lock', async () => {
  const { seen } = await watch();
  await redis.set('lock:a', 'one', 'PX', LONG_MS, 'NX');
  await waitFor(() => seen.grants.length === 1, { what: 'the grant' });
  for (const renewals of [1, 2]) {
    await sleep(100);
    await redis.pexpire('lock:a', LONG_MS);
    await waitFor(() => seen.renewals.length === renewals, { what: 'the renewal' });
  }
  await sleep(100);
  await redis.del('lock:a');
  await waitFor(() => seen.ends.length === 1, { what: 'the release' });
  expect([seen.grants.length, seen.renewals.length]).toEqual([1, 2]);
  const [end] = seen.ends;
  expect(end).toMatchObject({ kind: 'release', renewals: 2 });
  await waitFor(() => seen.counts.released === 1, { what: 'the counts' });
  expect(seen.counts).toEqual({ renewals: 2, handovers: 0, released: 1, expired: 0 });
});

it('a lock that is held for 300 ms gets a hold time of more than 290 ms when it is measured from Redis’s change notifications', async () => {
  const { seen } = await watch();
  // A hold whose grant or release was read late has no length, so the lock is taken until one has.
  const holdOnce = async () => {
    const count = seen.ends.length + 1;
    await redis.set('lock:a', `owner-${count}`, 'PX', LONG_MS, 'NX');
    await waitFor(() => seen.grants.length === count, { what: 'the grant' });
    await sleep(300);
    await redis.del('lock:a');
    await waitFor(() => seen.ends.length === count, { what: 'the release' });
    return seen.ends.find(({ holdMs }) => holdMs !== undefined);
  };
  const { holdMs } = await waitFor(holdOnce, { what: 'a hold with a length' });
  expect(holdMs).toBeGreaterThan(290);
});

it('change notifications distinguish an expiry from a release, even if another holder takes the lock at once', async () => {
  const { seen } = await watch();
  for (const key of ['lock:crashed', 'lock:overrun']) await redis.set(key, 'one', 'PX', 4000);
  await redis.set('lock:free', 'one', 'PX', LONG_MS);
  await waitFor(() => seen.grants.length === 3, { what: 'the grants' });
  await redis.del('lock:free');
  await waitFor(async () => (await redis.set('lock:overrun', 'two', 'PX', LONG_MS, 'NX')) === 'OK', {
    what: 'the second holder',
    everyMs: 10,
  });
  await waitFor(() => seen.counts.expired === 2, { what: 'both expiries' });
  expect(seen.counts).toMatchObject({ released: 1, expired: 2 });
});

it('repeated acquires and releases by one Redisson thread count as separate holds, not as renewals', async () => {
  const { seen } = await watch();
  for (let hold = 0; hold < 5; hold += 1) {
    await redis
      .multi()
      .hset('lock:r', '285475da-9152-4c83-822a-67ee2f116a79:52', 1)
      .pexpire('lock:r', LONG_MS)
      .exec();
    await waitFor(() => seen.grants.length > hold, { what: 'the grant' });
    await redis.del('lock:r');
    await waitFor(() => seen.ends.length > hold, { what: 'the release' });
  }
  expect([seen.grants.length, seen.renewals.length]).toEqual([5, 0]);
});

describe('watching for lock changes resumes', () => {
  it.each([
    ['its subscriber connection is killed', 'pubsub'],
    ['its command connection is killed', 'normal'],
  ] as const)('after %s', async (_, type) => {
    const { seen } = await watch();
    await redis.call('CLIENT', 'KILL', 'TYPE', type, 'SKIPME', 'yes');
    await waitFor(() => seen.reasons.join() === 'starting,ok,starting,ok', {
      what: 'another start',
    });
    await redis.set('lock:a', 'one', 'PX', 30_000);
    await waitFor(() => seen.grants.length === 1, { what: 'the grant' });
  });
});

it('watching stops, and turns CLIENT TRACKING off, when the rate of changes exceeds its limit', async () => {
  const { seen } = await watch({ limit: 5 });
  for (let change = 0; change < 60; change += 1) await redis.set('lock:a', `${change}`, 'PX', 1000);
  await waitFor(() => seen.reason === 'too_many_changes', { what: 'the stop' });
  await waitFor(async () => /tracking_clients:0/.test(await redis.info('clients')), {
    what: 'tracking to end',
  });
});

it('without the ACL permissions for change notifications, the exporter does not keep retrying on one connection', async () => {
  const connection = { user: 'sweeper', readPassword: () => 'word' };
  const { seen } = await watch({ connection }, 'refused');
  // Redis merges repeated refusals into one entry, whose first field is their count.
  const refusals = async () => ((await redis.call('ACL', 'LOG')) as unknown[][]).map(([, count]) => count);
  const before = await refusals();
  await sleep(1500);
  expect([seen.reason, await refusals()]).toEqual(['refused', before]);
});

it.each([
  ['a new prefix', ['job:*']],
  ['a prefix that covers a watched one', ['job:daily*', 'job:*', 'j*']],
])(
  'starts watching %s at runtime without interrupting the holds that it already follows',
  async (_, later) => {
    const { watch, seen, stop } = await startWatch(singleServer(connectNode(server.port)), { later });
    ended.push(stop);
    await redis.set('lock:a', 'one', 'PX', LONG_MS, 'NX');
    await waitFor(() => seen.grants.length === 1, { what: 'the grant' });
    for (const [at, pattern] of later.entries()) {
      const { sweeps } = seen;
      watch.setFound([pattern, ...later.slice(0, at)].map(readPattern));
      await waitFor(() => seen.sweeps > sweeps, { what: `the watch of ${pattern}` });
      await redis.set(pattern.replace('*', '1'), 'two', 'PX', LONG_MS, 'NX');
      await waitFor(() => seen.grants.length === at + 2, { what: 'the grant of the new lock' });
    }
    await redis.del('lock:a');
    await waitFor(() => seen.ends.length === 1, { what: 'the release' });
    expect(seen.ends[0]).toMatchObject({ kind: 'release', key: 'lock:a', holdMs: expect.any(Number) });
    expect(seen.reasons.filter((reason) => reason !== 'starting')).toEqual(['ok']);
  },
);

it('narrows the watch from all keys to a few prefixes without a gap, and reports no expiry for a key it stopped watching', async () => {
  const later = Array.from({ length: 40 }, (_, at) => `p${at}:*`);
  const { watch, seen, stop } = await startWatch(singleServer(connectNode(server.port)), { later });
  ended.push(stop);
  const find = async (patterns: readonly string[]) => {
    const { sweeps } = seen;
    watch.setFound(patterns.map(readPattern));
    await waitFor(() => seen.sweeps > sweeps, { what: 'the new prefixes' });
  };
  await find(later);
  await redis.set('p39:a', 'one', 'PX', 2000);
  await redis.set('lock:a', 'two', 'PX', 4000);
  await waitFor(() => seen.grants.length === 2, { what: 'the grants' });
  await find(['p0:*']);
  await redis.del('p39:a');
  await waitFor(() => seen.ends.length > 0, { what: 'an end' });
  expect(seen.ends).toMatchObject([{ kind: 'expired', key: 'lock:a' }]);
  expect(await redis.info('stats')).toContain('tracking_total_prefixes:2');
  expect(seen.reasons.filter((reason) => reason !== 'starting')).toEqual(['ok']);
});
