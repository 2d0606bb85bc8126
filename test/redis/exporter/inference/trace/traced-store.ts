import type { Cluster, Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { expect } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { loadConfig } from '../../../../../exporter/config/load.js';
import { connectInference, type InferenceSources } from '../../../../../exporter/inference/sources.js';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { Quota } from '../../../../../exporter/model/quota.js';
import type { TraceAnswer } from '../../../../../exporter/model/traced-events.js';
import { NOT_TRACED } from '../../../../../exporter/model/traced-events.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import { connectSources, type RedisSources } from '../../../../../exporter/sources/redis-sources.js';
import { SharedServers } from '../../../../../exporter/sources/shared-servers.js';
import { connectWatch } from '../../../../../exporter/sources/watch/setup.js';
import { SharedStreams } from '../../../../../exporter/sources/watch/shared-streams.js';
import { seededRandom } from '../../../../support/ids.js';
import { startRedis } from '../../../../support/redis-server.js';
import { NO_SHEDDING, recordTrace } from '../../../../support/trace-port.js';
import { waitFor } from '../../../../support/wait-for.js';

export const LONG_MS = 600_000;

const stops: (() => Promise<void>)[] = [];
const faults: unknown[] = [];

/** For `afterEach`. */
export async function stopAll(): Promise<void> {
  for (const stop of stops.splice(0).reverse()) await stop();
  expect(faults.splice(0)).toEqual([]);
}

export function stopLater<T extends { stop(): Promise<void> }>(part: T): T {
  stops.push(() => part.stop());
  return part;
}

/** Starts the samplers of one store, and returns when the watch works. */
export async function trace(url: string, ...flags: string[]) {
  const argv = [`--redis-url=${url}`, '--key-prefix=mutex:', '--sample-schedule=* * * * * *', ...flags];
  const reading = loadConfig({ argv, env: {}, readFile: () => '' });
  if (!reading.ok) throw new Error(reading.problems.join());
  const clock = systemClock();
  const { port, seen } = recordTrace();
  const watched: ObservedEvent[] = [];
  const answers = new Map<ObservedEvent, TraceAnswer>();
  const warnings: string[] = [];
  let inferred!: InferenceSources;
  const sampling: RedisSources = connectSources(reading.config.settings, {
    clock,
    servers: new SharedServers(new Quota()),
    shortestLeaseMs: () => undefined,
    countDropped: () => {},
    usesLibrary: () => false,
    random: seededRandom,
    readFile: () => '',
    log: createLog('warn', (line) => void (line.includes('trac') && warnings.push(line)), clock),
    onInternalError: (fault) => void faults.push(fault),
    emit: (event) => {
      const answer = inferred.tracing?.observed(event) ?? NOT_TRACED;
      answers.set(event, answer);
      seen.events.push(...answer.confirmed);
      watched.push(event);
    },
    connectFollowers: (redis) => {
      const followers = connectWatch(
        redis,
        {
          port: { watchChanged() {}, watchWasBlind() {} },
          shedding: NO_SHEDDING,
          needsCloseTiming: () => true,
          onStranded: (hold) => inferred.tracing?.awaitStranded(hold),
        },
        new SharedStreams(),
      );
      inferred = connectInference(redis, {
        port,
        watches: (key) => followers.watch.watches(key),
        givesUp: () => false,
        timingNeed: () => 'decisive',
        countUnchecked() {},
      });
      return followers;
    },
    heldKeys: new Ledger({}, 'test').heldKeys,
    heldPort: { heldKeysRead() {}, heldSampleEnded() {}, endingLocks: () => [], leaseEndsRead() {} },
    port: {
      publishSample() {},
      withdrawSample() {},
      sampleError() {},
      sampleSkipped() {},
    },
  });
  const { stop } = stopLater({
    stop: () => Promise.all([sampling.stop(), inferred.stop()]).then(sampling.close),
  });
  sampling.start();
  inferred.start();
  await waitFor(() => sampling.watch?.isComplete, { what: 'the watch' });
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

export async function standalone(args: readonly string[] = []) {
  const server = stopLater(await startRedis({ args }));
  const redis = server.client();
  return { server, redis, url: `redis://127.0.0.1:${server.port}` };
}

export async function lock(redis: Redis | Cluster, name: string, lockTimeout: number): Promise<Mutex> {
  const mutex = new Mutex(redis as Redis, name, { lockTimeout, refreshInterval: 0, acquireTimeout: LONG_MS });
  await mutex.acquire();
  return mutex;
}

export const monitors = async (redis: Redis) =>
  String(await redis.client('LIST')).match(/flags=O/g)?.length ?? 0;

/** Lets locks expire until one is followed, because a stalled machine can hide an expiry from the watch. */
export async function overrun(store: Awaited<ReturnType<typeof trace>>, redis: Redis | Cluster) {
  let round = 0;
  return waitFor(
    async () => {
      const name = `{b}:${round++}`;
      const key = `mutex:${name}`;
      const late = await lock(redis, name, 600);
      const isEnd = (event: ObservedEvent) => event.key === key && event.kind !== 'acquire';
      const end = await waitFor(() => store.watched.find(isEnd), { what: 'the end of the lease' });
      return end.kind === 'expired' && store.answers.get(end)?.isFollowed ? { late, name, key } : undefined;
    },
    { what: 'an expiry' },
  );
}
