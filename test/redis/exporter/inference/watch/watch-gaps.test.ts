import type { Redis } from 'ioredis';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { REPORTING_MARK } from '../../../../../contract/token-mark.js';
import { singleServer } from '../../../../../exporter/redis/deployment.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { connectNode } from '../../sources/sweep/start-sampler.js';
import { type Seen, startWatch, type TestWatchOptions } from './start-watch.js';

const LONG_MS = 600_000;
const SHEDLOCK = 'ADDED:2026-12-24T13:00:00.000Z@host-1';

let server: RedisServer;
let redis: Redis;
beforeEach(async () => {
  server = await startRedis();
  redis = server.client();
});
afterEach(() => server.stop());

/** The user's missing rights decide how Redis names changes. */
const WAYS = {
  'tracking with REDIRECT': [],
  'tracking over RESP3': ['-client|id'],
  notifications: ['-client|tracking'],
  'declared notifications': ['-client|tracking', '-config'],
};

async function watch(
  way: keyof typeof WAYS,
  options: TestWatchOptions & { flags?: string; rights?: string[] } = {},
) {
  const { flags = 'KEAm', rights = ['allchannels'] } = options;
  await redis.config('SET', 'notify-keyspace-events', flags);
  await redis.call('ACL', 'SETUSER', 'watcher', 'on', '>word', '~*', '+@all', ...rights, ...WAYS[way]);
  const node = connectNode(server.port, {
    connection: { user: 'watcher', readPassword: () => 'word', commandTimeoutMs: 60_000 },
  });
  const areNotificationsOn = way === 'declared notifications';
  const started = await startWatch(singleServer(node), { areNotificationsOn, ...options });
  onTestFinished(started.stop);
  return started;
}

async function grant(seen: Seen, token: string, key = 'lock:a'): Promise<void> {
  const before = seen.grants.length;
  await redis.set(key, token, 'PX', LONG_MS);
  await waitFor(() => seen.grants.slice(before).some((one) => one.key === key), {
    what: `the grant of ${key}`,
  });
}

/** Returns the counts of all that has happened: a renewal of another lock is counted after it. */
async function countsOf(seen: Seen) {
  await grant(seen, 'last', 'lock:last');
  await redis.pexpire('lock:last', 2 * LONG_MS);
  await waitFor(() => seen.counts.renewals > 0, { what: 'the counts' });
  return seen.counts;
}

describe.each(['tracking with REDIRECT', 'tracking over RESP3', 'notifications'] as const)('by %s', (way) => {
  it('a release by EXPIRE 0 and the release of a hash without expiry are releases', async () => {
    const { seen } = await watch(way);
    await grant(seen, 'one');
    await redis.hset('lock:h', 'job', 1);
    await waitFor(() => seen.grants.length === 2, { what: 'the hash' });
    expect(await redis.info('clients')).toContain(`tracking_clients:${way === 'notifications' ? 0 : 1}`);
    await redis.multi().expire('lock:a', 0).unlink('lock:h').exec();
    expect(await countsOf(seen)).toMatchObject({ released: 2, expired: 0 });
  });

  it.each(['FLUSHALL', 'FLUSHDB'])(
    '%s drops a held lock, also if another takes it at once',
    async (flush) => {
      const { seen, isChecked } = await watch(way);
      await grant(seen, 'one');
      await grant(seen, 'one', 'lock:b');
      await isChecked();
      await redis.multi().call(flush).set('lock:a', 'two', 'PX', LONG_MS).exec();
      await waitFor(() => seen.events.of('dropped').length === 2, { what: 'both drops' });
      expect(seen.events.of('dropped').map(({ cause }) => cause)).toEqual(['flush', 'flush']);
      expect(await countsOf(seen)).toMatchObject({ released: 0, expired: 0 });
    },
  );

  it('a flush of another database leaves the holds as they are', async () => {
    const { seen, isChecked } = await watch(way);
    await grant(seen, 'one');
    await isChecked();
    await redis.multi().select(1).flushdb().select(0).exec();
    await waitFor(() => seen.sweeps === 1, { what: 'the flush to be noticed' });
    await isChecked();
    await redis.del('lock:a');
    await waitFor(() => seen.ends.length === 1, { what: 'the release' });
    expect(seen.events.of('dropped', 'unwatched')).toEqual([]);
    expect(seen.counts.released).toBe(1);
  });

  it.each([
    ['counts within its lease', { agedMs: 0, released: 1 }],
    ['is no expiry if its lease has passed since', { agedMs: LONG_MS, released: 0 }],
  ])('a release while the listener was cut %s, and a sweep follows', async (_, { agedMs, released }) => {
    const { seen, view, isChecked } = await watch(way);
    await grant(seen, 'one');
    await isChecked();
    // The lock is aged before the cut, because the next stream reads it at once.
    Object.assign(view.get('lock:a') ?? {}, {
      lastSeen: { monoMs: performance.now(), serverUs: (Date.now() - agedMs) * 1000 },
    });
    await redis.multi().call('CLIENT', 'KILL', 'TYPE', 'pubsub').del('lock:a').exec();
    await waitFor(() => seen.sweeps === 1, { what: 'the sweep' });
    await grant(seen, 'two');
    expect(await countsOf(seen)).toMatchObject({ released, expired: 0 });
  });

  it('a watch that stops leaves no lock behind whose end nobody would see', async () => {
    const { seen, view } = await watch(way, { limit: 1 });
    await grant(seen, 'one');
    for (let at = 0; at < 30; at += 1) await redis.set(`lock:${at}`, 'x');
    await waitFor(() => seen.reason === 'too_many_changes', { what: 'the stop' });
    expect([...view.values()]).toEqual([]);
  });

  it('ShedLock releases a lock by bringing its expiry forward to lockAtLeastFor', async () => {
    const { seen, view } = await watch(way);
    await grant(seen, SHEDLOCK);
    await redis.set('lock:a', SHEDLOCK, 'PX', LONG_MS / 2, 'XX');
    await waitFor(() => seen.ends.length === 1, { what: 'the release' });
    await redis.pexpire('lock:a', 50);
    await waitFor(() => view.get('lock:a') === undefined, { what: 'the expiry' });
    expect(await countsOf(seen)).toMatchObject({ released: 1, expired: 0 });
    expect(seen.ends).toMatchObject([{ kind: 'release' }]);
  });
});

describe('by notifications', () => {
  it('an evicted lock was neither released nor has it expired', async () => {
    const { seen, view } = await watch('notifications');
    await grant(seen, 'one');
    await redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await redis.config('SET', 'maxmemory', '1');
    await waitFor(async () => (await redis.exists('lock:a')) === 0, { what: 'the eviction' });
    await redis.config('SET', 'maxmemory', '0');
    await waitFor(() => view.get('lock:a') === undefined, { what: 'the lock to be forgotten' });
    expect(await countsOf(seen)).toMatchObject({ released: 0, expired: 0 });
  });

  it('the reading of a missing key is no change', async () => {
    const { seen } = await watch('notifications');
    await redis.exists('lock:missing');
    await countsOf(seen);
    expect(await redis.info('stats')).toContain('keyspace_misses:1\r');
  });

  it('the documented right to the channels is enough', async () => {
    const { seen } = await watch('notifications', { rights: ['resetchannels', '&__keyspace@0__:lock:*'] });
    await grant(seen, 'one');
    expect(seen.reasons).toEqual(['starting', 'ok']);
  });

  it.each(['EA', 'Kg$x'])('that say too little (%s) nothing is watched', async (flags) => {
    const { seen } = await watch('notifications', { flags, until: 'refused' });
    expect(seen.reasons).toEqual(['starting', 'refused']);
  });

  it('that were declared and never come, the watch says so at the first end of a lock', async () => {
    const { seen, view, watch: live } = await watch('declared notifications', { flags: '' });
    const part = new KeyspacePart();
    part.beginRound();
    const found = { state: 'there', leftMs: 100, type: 'string', owner: null } as const;
    view.see(part, 'lock:a', found, { monoMs: performance.now(), serverUs: (Date.now() + LONG_MS) * 1000 });
    live.swept();
    await waitFor(() => seen.reason === 'refused', { what: 'the doubt' });
    expect(seen.ends).toEqual([]);
  });

  it('a server that refuses CONFIG GET is watched if they are declared', async () => {
    const { seen } = await watch('declared notifications');
    await grant(seen, 'one');
    await redis.del('lock:a');
    expect(await countsOf(seen)).toMatchObject({ released: 1 });
  });
});

it('a hold too short to be read counts as one release of unknown length and owner', async () => {
  const { seen } = await watch('tracking with REDIRECT');
  // A hold that the machine delays is read, or its end is unknown.
  const shortOnes = () => seen.ends.filter(({ owner }) => owner === undefined);
  let holds = 0;
  await waitFor(
    async () => {
      holds += 1;
      await redis.set(`lock:${holds}`, `${REPORTING_MARK}one`, 'PX', LONG_MS);
      await redis.del(`lock:${holds}`);
      return shortOnes().length > 0;
    },
    { what: 'a short hold' },
  );
  expect(shortOnes()[0]).toMatchObject({ kind: 'release', holdMs: undefined, reports: 'unknown' });
  expect(new Set(seen.ends.map(({ key }) => key)).size).toBe(seen.ends.length);
});

it('twenty prefixes are watched', async () => {
  const prefixes = Array.from({ length: 20 }, (_, at) => `p${at}:`);
  const { seen } = await watch('tracking with REDIRECT', { prefixes });
  await grant(seen, 'one', 'p19:a');
  expect(seen.reasons).toEqual(['starting', 'ok']);
});

describe('a pattern that begins with *', () => {
  it('is watched under the prefix of a lock that a sweep has found', async () => {
    const patterns = ['*:job:*'];
    const {
      seen,
      view,
      watch: live,
    } = await watch('tracking with REDIRECT', { prefixes: [], patterns, until: 'patterns' });
    const found = { state: 'there', leftMs: null, type: 'string', owner: null } as const;
    const part = new KeyspacePart();
    part.beginRound();
    view.see(part, 'shop:job:1', found, { monoMs: 0, serverUs: 0 });
    live.swept();
    await waitFor(() => seen.reason === 'learned', { what: 'the watch' });
    await grant(seen, 'one', 'shop:job:2');
    expect([live.watches('shop:job:3'), live.watches('shop:session:3')]).toEqual([true, false]);
  });

  it('is watched whole if Redis may name every key', async () => {
    const { seen } = await watch('tracking with REDIRECT', { patterns: ['*:job:*'], mayWatchAllKeys: true });
    await redis.set('session:1', 'secret');
    await grant(seen, 'one', 'shop:job:2');
    expect(seen.events.all.map(({ key }) => key)).toEqual(['shop:job:2']);
  });
});
