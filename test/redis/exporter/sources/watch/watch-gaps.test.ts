import type { Redis } from 'ioredis';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { REPORTING_MARK } from '../../../../../contract/token-mark.js';
import { singleServer } from '../../../../../exporter/redis/deployment.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { connectNode } from '../sweep/start-sampler.js';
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

describe.each(['tracking with REDIRECT', 'tracking over RESP3', 'notifications'] as const)(
  'watching locks by %s',
  (way) => {
    it('counts EXPIRE 0, and UNLINK of a hash without a TTL, as releases', async () => {
      const { seen } = await watch(way);
      await grant(seen, 'one');
      await redis.hset('lock:h', 'job', 1);
      await waitFor(() => seen.grants.length === 2, { what: 'the hash' });
      expect(await redis.info('clients')).toContain(`tracking_clients:${way === 'notifications' ? 0 : 1}`);
      await redis.multi().expire('lock:a', 0).unlink('lock:h').exec();
      expect(await countsOf(seen)).toMatchObject({ released: 2, expired: 0 });
    });

    it.each(['FLUSHALL', 'FLUSHDB'])(
      'reports held locks as dropped by %s, even if another holder takes one at once',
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

    it('keeps following its holds when another database is flushed', async () => {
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
      ['as released if its lease has not ended', { agedMs: 0, released: 1 }],
      ['as neither released nor expired if its lease has ended since', { agedMs: LONG_MS, released: 0 }],
    ])(
      'counts a lock deleted during a subscriber disconnect %s, and starts a scan',
      async (_, { agedMs, released }) => {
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
      },
    );

    it('forgets all followed locks when it stops because key changes exceed the watch limit', async () => {
      const { seen, view } = await watch(way, { limit: 1 });
      await grant(seen, 'one');
      for (let at = 0; at < 30; at += 1) await redis.set(`lock:${at}`, 'x');
      await waitFor(() => seen.reason === 'too_many_changes', { what: 'the stop' });
      expect([...view.values()]).toEqual([]);
    });

    it('counts a release, not an expiry, when ShedLock shortens the TTL to lockAtLeastFor', async () => {
      const { seen, view } = await watch(way);
      await grant(seen, SHEDLOCK);
      await redis.set('lock:a', SHEDLOCK, 'PX', LONG_MS / 2, 'XX');
      await waitFor(() => seen.ends.length === 1, { what: 'the release' });
      await redis.pexpire('lock:a', 50);
      await waitFor(() => view.get('lock:a') === undefined, { what: 'the expiry' });
      expect(await countsOf(seen)).toMatchObject({ released: 1, expired: 0 });
      expect(seen.ends).toMatchObject([{ kind: 'release' }]);
    });
  },
);

describe('watching locks by keyspace notifications', () => {
  it('counts an evicted lock as neither released nor expired', async () => {
    const { seen, view } = await watch('notifications');
    await grant(seen, 'one');
    await redis.config('SET', 'maxmemory-policy', 'allkeys-lru');
    await redis.config('SET', 'maxmemory', '1');
    await waitFor(async () => (await redis.exists('lock:a')) === 0, { what: 'the eviction' });
    await redis.config('SET', 'maxmemory', '0');
    await waitFor(() => view.get('lock:a') === undefined, { what: 'the lock to be forgotten' });
    expect(await countsOf(seen)).toMatchObject({ released: 0, expired: 0 });
  });

  it('does not treat a key miss as a change that must be read', async () => {
    const { seen } = await watch('notifications');
    await redis.exists('lock:missing');
    await countsOf(seen);
    expect(await redis.info('stats')).toContain('keyspace_misses:1\r');
  });

  it('needs only the documented ACL permission for channels', async () => {
    const { seen } = await watch('notifications', { rights: ['resetchannels', '&__keyspace@0__:lock:*'] });
    await grant(seen, 'one');
    expect(seen.reasons).toEqual(['starting', 'ok']);
  });

  it.each(['EA', 'Kg$x'])(
    'does not start if notify-keyspace-events lacks needed flags: %s',
    async (flags) => {
      const { seen } = await watch('notifications', { flags, until: 'refused' });
      expect(seen.reasons).toEqual(['starting', 'refused']);
    },
  );

  it('stops with the reason "refused" when a known lock ends without a notification, although the user declared them enabled', async () => {
    const { seen, view, watch: live } = await watch('declared notifications', { flags: '' });
    const part = new KeyspacePart();
    part.beginRound();
    const found = { state: 'there', leftMs: 100, type: 'string', owner: null } as const;
    view.see(part, 'lock:a', found, { monoMs: performance.now(), serverUs: (Date.now() + LONG_MS) * 1000 });
    live.swept();
    await waitFor(() => seen.reason === 'refused', { what: 'the doubt' });
    expect(seen.ends).toEqual([]);
  });

  it('works without CONFIG GET if the user declares that notifications are enabled', async () => {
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

it('CLIENT TRACKING watches twenty key prefixes at once', async () => {
  const prefixes = Array.from({ length: 20 }, (_, at) => `p${at}:`);
  const { seen } = await watch('tracking with REDIRECT', { prefixes });
  await grant(seen, 'one', 'p19:a');
  expect(seen.reasons).toEqual(['starting', 'ok']);
});

describe('a key pattern that begins with *', () => {
  it('is watched under the prefix of a matching lock that a scan has found', async () => {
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

  it('is fully watched if watching all keys is allowed, and other keys cause no event', async () => {
    const { seen } = await watch('tracking with REDIRECT', { patterns: ['*:job:*'], mayWatchAllKeys: true });
    await redis.set('session:1', 'secret');
    await grant(seen, 'one', 'shop:job:2');
    expect(seen.events.all.map(({ key }) => key)).toEqual(['shop:job:2']);
  });
});
