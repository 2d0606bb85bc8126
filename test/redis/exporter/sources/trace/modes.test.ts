import type { Cluster, Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { loadConfig } from '../../../../../exporter/config/load.js';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
import { createLog } from '../../../../../exporter/model/log.js';
import type { TraceAnswer } from '../../../../../exporter/model/traced-events.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import { connectSources, type RedisSources } from '../../../../../exporter/sources/redis-sources.js';
import { SharedServers } from '../../../../../exporter/sources/shared-servers.js';
import { Quota } from '../../../../../exporter/store/limits.js';
import { startCluster } from '../../../../support/redis-cluster.js';
import { startSentinel } from '../../../../support/redis-sentinel.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { recordTrace } from '../../../../support/trace-port.js';
import { waitFor } from '../../../../support/wait-for.js';

const LIMIT = ['client-output-buffer-limit', 'normal 32mb 0 0'] as const;
const LONG_MS = 600_000;

const stops: (() => Promise<void>)[] = [];
const faults: unknown[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
  expect(faults.splice(0)).toEqual([]);
});

function stopLater<T extends { stop(): Promise<void> }>(part: T): T {
  stops.push(() => part.stop());
  return part;
}

/** Starts the samplers of one store, and returns when the watch works. */
async function trace(url: string, ...flags: string[]) {
  const argv = [`--redis-url=${url}`, '--key-prefix=mutex:', '--sample-schedule=* * * * * *', ...flags];
  const reading = loadConfig({ argv, env: {}, readFile: () => '' });
  if (!reading.ok) throw new Error(reading.problems.join());
  const clock = systemClock();
  const { port, seen } = recordTrace();
  const watched: ObservedEvent[] = [];
  const answers = new Map<ObservedEvent, TraceAnswer>();
  const warnings: string[] = [];
  const sampling: RedisSources = connectSources(reading.config.settings, {
    clock,
    servers: new SharedServers({ keys: new Quota(), unread: new Quota() }),
    random: Math.random,
    readFile: () => '',
    log: createLog('warn', (line) => void (line.includes('trac') && warnings.push(line)), clock),
    onInternalError: (fault) => void faults.push(fault),
    emit: (event) => {
      const answer = sampling.tracing.observed(event);
      answers.set(event, answer);
      seen.events.push(...answer.confirmed);
      watched.push(event);
    },
    trace: port,
    heldKeys: new Ledger({}, 'test').heldKeys,
    heldPort: { heldKeysRead() {}, heldSampleEnded() {}, endingLocks: () => [], leaseEndsRead() {} },
    port: {
      publishSample() {},
      withdrawSample() {},
      sampleError() {},
      sampleSkipped() {},
      watchChanged() {},
      watchWasBlind() {},
    },
  });
  const { stop } = stopLater({ stop: () => sampling.stop().then(sampling.close) });
  sampling.start();
  await waitFor(() => sampling.watch.isComplete, { what: 'the watch' });
  const until = (mode: string, reason = 'ok') =>
    waitFor(() => seen.states.at(-1)?.mode === mode && seen.states.at(-1)?.reason === reason, {
      what: `the state ${mode} ${reason}`,
    });
  const eventOf = (kind: string, key: string) =>
    seen.events.find((event) => event.kind === kind && event.key === key);
  const untilEvent = (kind: string, key: string) =>
    waitFor(() => eventOf(kind, key), { what: `${kind} of ${key}` });
  return { seen, watched, warnings, answers, stop, until, eventOf, untilEvent };
}

async function standalone() {
  const server = stopLater(await startRedis());
  const redis = server.client();
  await redis.config('SET', ...LIMIT);
  return { server, redis, url: `redis://127.0.0.1:${server.port}` };
}

async function lock(redis: Redis | Cluster, name: string, lockTimeout: number): Promise<Mutex> {
  const mutex = new Mutex(redis as Redis, name, { lockTimeout, refreshInterval: 0, acquireTimeout: LONG_MS });
  await mutex.acquire();
  return mutex;
}

const monitors = async (redis: Redis) => String(await redis.client('LIST')).match(/flags=O/g)?.length ?? 0;

/** Lets locks expire until one is followed, because a stalled machine can hide an expiry from the watch. */
async function overrun(store: Awaited<ReturnType<typeof trace>>, redis: Redis) {
  let round = 0;
  return waitFor(
    async () => {
      const name = `job:${round++}`;
      const key = `mutex:${name}`;
      const late = await lock(redis, name, 600);
      const isEnd = (event: ObservedEvent) => event.key === key && event.kind !== 'acquire';
      const end = await waitFor(() => store.watched.find(isEnd), { what: 'the end of the lease' });
      return end.kind === 'expired' && store.answers.get(end)?.isFollowed ? { late, name, key } : undefined;
    },
    { what: 'an expiry' },
  );
}

describe('after-expiry', () => {
  it('opens no MONITOR for locks that are released in time', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=after-expiry');
    await store.until('after-expiry');
    const mutex = await lock(redis, 'job:1', LONG_MS);
    await waitFor(() => store.watched.length > 0, { what: 'the grant' });
    await mutex.release();
    await waitFor(() => store.watched.length > 1, { what: 'the release' });
    expect(await redis.info('commandstats')).not.toContain('cmdstat_monitor');
  });

  it('finds a late holder and the next one, and then closes the stream', async () => {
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

  it('does not call a holder lost that never comes back', async () => {
    const { redis, url } = await standalone();
    const store = await trace(url, '--trace=after-expiry', '--trace-window=1s', '--trace-share=100%');
    await store.until('after-expiry');
    await overrun(store, redis);
    const isLast = ({ kind }: { kind: string }) => kind === 'wait_ended';
    await waitFor(() => store.seen.events.some(isLast), { what: 'the end of the wait' });
    await waitFor(async () => (await monitors(redis)) === 0, { what: 'the end of the window' });
    expect(store.seen.events.map(({ kind }) => kind)).not.toContain('lost');
  });

  it('names the missing limit before any expiry, and starts once it is set', async () => {
    const { redis, url } = await standalone();
    await redis.config('SET', LIMIT[0], 'normal 0 0 0');
    const store = await trace(url, '--trace=after-expiry');
    await store.until('off', 'no_server_limit');
    await redis.config('SET', ...LIMIT);
    await store.until('after-expiry');
    expect(store.warnings).toEqual([expect.stringContaining('CONFIG SET client-output-buffer-limit')]);
    expect(await redis.info('commandstats')).not.toContain('cmdstat_monitor');
  });
});

describe('always', () => {
  it('knows the locks from before its stream, skips other databases, and closes at the end', async () => {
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

  it('goes on watching when MONITOR is refused', async () => {
    const { redis, url } = await standalone();
    await redis.call('ACL', 'SETUSER', 'default', '-monitor');
    const store = await trace(url, '--trace=always');
    await store.until('off', 'refused');
    await lock(redis, 'job:1', LONG_MS);
    await waitFor(() => store.watched.length > 0, { what: 'the grant' });
    expect(store.warnings).toEqual([expect.stringContaining('monitor')]);
    expect([...store.answers.values()].at(-1)).toMatchObject({ tracedSinceUs: undefined });
  });

  it('falls back beyond its budget, and returns', async () => {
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

  it('follows a failover of Sentinels', async () => {
    const sentinel = stopLater(await startSentinel());
    await sentinel.setDownAfter(LONG_MS);
    const url = `redis+sentinel://127.0.0.1:${sentinel.sentinels[0]?.port}/${sentinel.masterName}`;
    const store = await trace(url, '--trace=always', '--trace-accept-risk');
    await untilTraced(store, await sentinel.master(), 'before');
    await untilTraced(store, await sentinel.failover(), 'after');
    await store.until('always');
  });

  it('has one stream on each master of a cluster', async () => {
    const { masters } = stopLater(await startCluster());
    const store = await trace(
      `redis+cluster://127.0.0.1:${masters[0]?.port}`,
      '--trace=always',
      '--trace-accept-risk',
    );
    await store.until('always');
    // The slots of these tags are in the first, second and last third.
    for (const [index, master] of masters.entries()) await untilTraced(store, master, 'bca'.charAt(index));
    for (const master of masters)
      await waitFor(async () => (await monitors(master.client())) === 1, { what: 'one stream' });
  });
});
