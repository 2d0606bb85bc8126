import type { Redis } from 'ioredis';
import type { Mutex } from 'redis-semaphore';
import { afterEach, describe, expect, it } from 'vitest';
import { type RedisCluster, startCluster } from '../../../../support/redis-cluster.js';
import { startSentinel } from '../../../../support/redis-sentinel.js';
import type { RedisServer } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { callsOf, NO_LEASE } from './start-monitor.js';
import { LONG_MS, lock, monitors, overrun, standalone, stopAll, stopLater, trace } from './traced-store.js';

const LIMIT = ['client-output-buffer-limit', 'normal 32mb 0 0'] as const;
const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

afterEach(stopAll);

/** Moves the slot of a key, with all its keys, from the first master to the second. Returns a connection to the second. */
async function moveSlot({ masters }: RedisCluster, key: string): Promise<Redis> {
  const [source, target, third] = masters.map((master) => master.client()) as [Redis, Redis, Redis];
  const slot = await source.cluster('KEYSLOT', key);
  const [sourceId, targetId] = [await source.cluster('MYID'), await target.cluster('MYID')];
  await target.cluster('SETSLOT', slot, 'IMPORTING', sourceId);
  await source.cluster('SETSLOT', slot, 'MIGRATING', targetId);
  const keys = await source.cluster('GETKEYSINSLOT', slot, 100);
  if (keys.length > 0)
    await source.call('MIGRATE', '127.0.0.1', `${masters[1]?.port}`, '', 0, LONG_MS, 'KEYS', ...keys);
  for (const node of [target, source, third]) await node.cluster('SETSLOT', slot, 'NODE', targetId);
  return target;
}

describe('--trace after-expiry', () => {
  it('opens no MONITOR for locks that are released in time', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=after-expiry');
    await store.until('after-expiry');
    const probes = await callsOf(redis, 'monitor');
    const mutex = await lock(redis, 'job:1', LONG_MS);
    await waitFor(() => store.watched.length > 0, { what: 'the grant' });
    await mutex.release();
    await waitFor(() => store.watched.length > 1, { what: 'the release' });
    expect([await callsOf(redis, 'monitor'), await monitors(redis)]).toEqual([probes, 0]);
  });

  it('reports a late release as a loss, names the next holder, and then stops MONITOR', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=after-expiry');
    await store.until('after-expiry');
    const { late, name, key } = await overrun(store, redis);
    await waitFor(() => store.seen.bytes > 0, { what: 'the stream' });
    await lock(redis, name, LONG_MS);
    await late.release();
    expect(await store.untilEvent('release', key)).toMatchObject({ outcome: 'stolen' });
    const lost = { streamMode: 'after-expiry', proof: 'token', endedBy: 'expired', next: { key } };
    expect(store.eventOf('lost', key)).toMatchObject(lost);
    await waitFor(async () => (await monitors(redis)) === 0, { what: 'the end of the window' });
  });

  it('reports no loss if the holder of an expired lock never sends another command', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=after-expiry', '--trace-window=1s', '--trace-share=100%');
    await store.until('after-expiry');
    await overrun(store, redis);
    const isLast = ({ kind }: { kind: string }) => kind === 'wait_ended';
    await waitFor(() => store.seen.events.some(isLast), { what: 'the end of the wait' });
    await waitFor(async () => (await monitors(redis)) === 0, { what: 'the end of the window' });
    expect(store.seen.events.map(({ kind }) => kind)).not.toContain('lost');
  });

  it('warns of a missing output buffer limit before any expiry if Redis lacks WAIT, and starts once the limit is set', async () => {
    const { redis, url } = await standalone(NO_LEASE);
    const store = await trace(url, '--trace=after-expiry');
    await store.until('off', 'no_server_limit');
    await redis.config('SET', ...LIMIT);
    await store.until('after-expiry');
    expect(store.warnings).toEqual([expect.stringContaining('CONFIG SET client-output-buffer-limit')]);
    expect(await redis.info('commandstats')).not.toContain('cmdstat_monitor');
  });
});

describe.each(['after-expiry', 'always', 'auto'])(
  'with --trace %s, a late release is reported as a loss',
  (mode) => {
    const working = mode === 'auto' ? 'always' : mode;

    /** Repeats the late release, because nothing shows the moment from which the new stream looks for it. */
    async function untilLost(
      store: Awaited<ReturnType<typeof trace>>,
      key: string,
      redis: Redis,
      late: Mutex,
    ) {
      const send = () => redis.eval(RELEASE, 1, key, late.identifier);
      await waitFor(() => send().then(() => store.eventOf('lost', key)), { what: `the loss of ${key}` });
    }

    it.each(['command', 'kill'] as const)('after a Sentinel failover triggered by %s', async (how) => {
      const sentinel = stopLater(await startSentinel());
      if (how === 'command') await sentinel.setDownAfter(LONG_MS);
      const url = `redis+sentinel://127.0.0.1:${sentinel.sentinels[0]?.port}/${sentinel.masterName}`;
      const store = await trace(url, `--trace=${mode}`);
      await store.until(working);
      const { late, key } = await overrun(store, (await sentinel.master()).client());
      const next = await sentinel.failover(how);
      await untilLost(store, key, next.client(), late);
      expect(store.seen.events.filter(({ kind }) => kind === 'lost')).toHaveLength(1);
    });

    it('when the lock’s cluster slot moves after the expiry', async () => {
      const cluster = stopLater(await startCluster());
      const store = await trace(`redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`, `--trace=${mode}`);
      await store.until(working);
      const redis = cluster.client();
      const { late, key } = await overrun(store, redis);
      const target = await moveSlot(cluster, key);
      await untilLost(store, key, target, late);
      expect(store.eventOf('lost', key)).toMatchObject({ proof: 'token', endedBy: 'expired' });
    });

    // On a quiet server `auto` has the stream of `always`, so the slowest case is not repeated.
    if (mode === 'auto') return;

    it('when the lock’s cluster slot moves before the expiry, but a moved lock released in time is not reported as expired', async () => {
      const cluster = stopLater(await startCluster());
      const store = await trace(`redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`, `--trace=${mode}`);
      await store.until(working);
      const redis = cluster.client();
      const [timely, late] = [await lock(redis, '{b}:timely', 8000), await lock(redis, '{b}:late', 10_000)];
      await waitFor(() => store.watched.length > 1, { what: 'the grants' });
      const target = await moveSlot(cluster, 'mutex:{b}:late');
      await timely.release();
      await waitFor(async () => (await target.exists('mutex:{b}:late')) === 0, { what: 'the expiry' });
      await untilLost(store, 'mutex:{b}:late', target, late);
      expect(store.eventOf('ended', 'mutex:{b}:timely')).toBeUndefined();
    });
  },
);

describe('--trace always', () => {
  it('reports the release of a lock taken before MONITOR started, ignores other databases, and closes MONITOR on stop', async () => {
    const { server, redis, url } = await standalone();
    const other = server.client();
    await redis.select(2);
    const before = await lock(redis, 'job:1', LONG_MS);
    const store = await trace(`${url}/2`, '--trace=always');
    await store.until('always');
    await lock(other, 'job:2', LONG_MS);
    await lock(redis, 'job:3', LONG_MS);
    await before.release();
    expect(await store.untilEvent('release', 'mutex:job:1')).toMatchObject({ outcome: 'released' });
    await store.untilEvent('acquire', 'mutex:job:3');
    expect(store.eventOf('acquire', 'mutex:job:2')).toBeUndefined();
    await store.stop();
    await waitFor(async () => (await monitors(redis)) === 0, { what: 'the end of the stream' });
  });

  it('keeps using change notifications, and warns, when MONITOR is refused', async () => {
    const { redis, url } = await standalone();
    await redis.call('ACL', 'SETUSER', 'default', '-monitor');
    const store = await trace(url, '--trace=always');
    await store.until('off', 'refused');
    await lock(redis, 'job:1', LONG_MS);
    await waitFor(() => store.watched.length > 0, { what: 'the grant' });
    expect(store.warnings).toEqual([expect.stringContaining('monitor')]);
    expect([...store.answers.values()].at(-1)).toMatchObject({ tracedSinceUs: undefined });
  });

  it('falls back to after-expiry when traffic exceeds the budget, and returns to always afterwards', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=always', '--trace-budget=100kB');
    await store.until('always');
    await redis.set('picture', 'x'.repeat(500_000));
    await store.until('after-expiry', 'over_budget');
    await store.until('always');
    expect(store.warnings).toEqual([expect.stringContaining('falls back to after-expiry')]);
  });

  /** Takes locks until the trace shows one, because a stream that is replaced misses some. */
  async function untilTraced(store: Awaited<ReturnType<typeof trace>>, server: RedisServer, tag: string) {
    const redis = server.client();
    let round = 0;
    const isTraced = async () => {
      await (await lock(redis, `{${tag}}:${round++}`, LONG_MS)).release();
      return store.seen.events.some((event) => event.kind === 'release' && event.key.includes(`{${tag}}`));
    };
    await waitFor(isTraced, { what: `a release of ${tag}` });
  }

  it('traces the new master after a Sentinel failover', async () => {
    const sentinel = stopLater(await startSentinel());
    await sentinel.setDownAfter(LONG_MS);
    const url = `redis+sentinel://127.0.0.1:${sentinel.sentinels[0]?.port}/${sentinel.masterName}`;
    const store = await trace(url, '--trace=always');
    await untilTraced(store, await sentinel.master(), 'before');
    await untilTraced(store, await sentinel.failover(), 'after');
    await store.until('always');
  });

  it('runs one MONITOR on each master of a cluster', async () => {
    const { masters } = stopLater(await startCluster());
    const store = await trace(`redis+cluster://127.0.0.1:${masters[0]?.port}`, '--trace=always');
    await store.until('always');
    // The slots of these tags are in the first, second and last third.
    for (const [index, master] of masters.entries()) await untilTraced(store, master, 'bca'.charAt(index));
    for (const master of masters)
      await waitFor(async () => (await monitors(master.client())) === 1, { what: 'one stream' });
  });
});
