import { loadConfig } from '../../../../exporter/config/load.js';
import type { InferenceSources } from '../../../../exporter/inference/sources.js';
import { StoreInference } from '../../../../exporter/inference/store-inference.js';
import type { Conclusion } from '../../../../exporter/inference/trace/events.js';
import { emitTraced } from '../../../../exporter/inference/trace/observations.js';
import { LockReader } from '../../../../exporter/libraries/lock-reader.js';
import { LockRecognizer } from '../../../../exporter/libraries/recognizer.js';
import type { ObservedEvent, Stall } from '../../../../exporter/model/events.js';
import { createLog } from '../../../../exporter/model/log.js';
import type { StreamMode, TracedEvent } from '../../../../exporter/model/traced-events.js';
import type { SweptKey } from '../../../../exporter/sources/client/held-keys.js';
import { KeyspaceView } from '../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../exporter/sources/keys/known-key.js';
import type {
  Followers,
  RedisSources,
  SampledRedis,
  SourcePorts,
} from '../../../../exporter/sources/redis-sources.js';
import { MemoryLimits } from '../../../../exporter/store/limits.js';
import { createAnswers } from '../../../../exporter/store/queries/answers.js';
import type { Server } from '../../../../exporter/store/state.js';
import { Store } from '../../../../exporter/store/store.js';
import { StoreWatch } from '../../../../exporter/store/watch/store-watch.js';
import type { LiveKey } from '../../../../lua/exporter/sampling-scripts.js';
import { FakeClock, seededRandom } from '../../../support/clocks.js';
import { atOnce } from '../../../support/observed-events.js';
import { makeMetrics, sampleReport } from '../metrics/page-reader.js';

export const START_MS = 1_796_000_000_000;

export interface TestStoreOptions {
  argv?: string[];
  /** The settings file. */
  config?: string;
  clock?: FakeClock;
  seed?: number;
  firstIncrementHoldMs?: number;
  resourceCap?: number;
  memory?: MemoryLimits;
  server?: Server;
  notes?: RedisSources['notes'];
  selects?: RedisSources['selects'];
  sampledKeys?: () => SweptKey[];
  onInternalError?: (error: unknown) => void;
}

/** A Redisson lock as Redis returns it. */
export function redisson(holder: string, leftMs: number | null): LiveKey {
  return {
    state: 'there',
    type: 'hash',
    leftMs,
    owner: null,
    reply: [Buffer.from(holder), Buffer.from('1')],
  };
}

/** A store named `orders` whose Redis and ticks are played by the test. A key's resource is its first segment. */
export function makeStore(options: TestStoreOptions = {}) {
  const { argv = [], config = '', clock = new FakeClock(START_MS), sampledKeys = () => [], server } = options;
  const reading = loadConfig({
    argv: ['--store', 'orders', '--config', 'x.yml', ...argv],
    env: {},
    readFile: () => config || '{}',
  });
  if (!reading.ok) throw new Error(reading.problems.join('; '));
  const metrics = makeMetrics({
    clock,
    store: 'orders',
    firstIncrementHoldMs: options.firstIncrementHoldMs ?? 0,
    ...(options.resourceCap !== undefined && { resourceCap: options.resourceCap }),
  });
  const lines: Record<string, unknown>[] = [];
  const redis = {
    isWatched: true,
    status: 'ok',
    failoverMs: undefined as number | undefined,
    stall: undefined as Stall | undefined,
  };
  const trace = { mode: 'off', sinceUs: undefined as number | undefined, follows: false, reach: 'whole' };
  const tracing = {
    state: () => ({ mode: trace.mode, reason: 'ok' }),
    reach: () => trace.reach,
    cost: () => undefined,
    awaitHolder: () => {},
    awaitStranded: () => {},
    partiesOf: () => undefined,
    observed: () => ({ tracedSinceUs: trace.sinceUs, isFollowed: trace.follows, confirmed: [] }),
  };
  const liveWatch = {
    isComplete: true,
    watches: () => redis.isWatched,
    openHolds: () => [],
    lastStallOf: () => redis.stall,
    lastFailoverOf: () =>
      redis.failoverMs === undefined
        ? undefined
        : { fromMs: redis.failoverMs - 30_000, untilMs: redis.failoverMs },
    watchedSinceMs: () => 0,
  };
  const sources = { tracing, connections: undefined as object | undefined, start() {} };
  let ports: SourcePorts | undefined;
  const store = new Store(reading.config.settings, {
    clock,
    random: seededRandom(options.seed ?? 1),
    log: createLog('info', (line) => lines.push(JSON.parse(line)), clock),
    metrics,
    onInternalError:
      options.onInternalError ??
      ((error) => {
        throw error;
      }),
    memory: options.memory ?? new MemoryLimits(),
    ...(server && { serverOf: () => server }),
    // The test plays the trace too, so the inference is there whatever the settings say.
    attachWatch: (state, events) => {
      const connect = () => ({ watch: liveWatch, start() {} }) as unknown as Followers;
      const watch = new StoreWatch(state, events, { connect, givesUp: () => false });
      state.inference = new StoreInference(watch, {
        connect: () => sources as unknown as InferenceSources,
        onDiscoveryReport() {},
      });
      return watch;
    },
    attachInference: () => undefined,
    connect: (settings, given) => {
      ports = given;
      const sampler = { state: () => redis, sweptKeys: sampledKeys };
      const followers = given.connectFollowers({
        selection: { isGiven: () => true },
      } as unknown as SampledRedis);
      const names = { named: (event: unknown) => event, ofProcess: () => undefined };
      return {
        sampler,
        watch: followers?.watch,
        names,
        blocks: { refusals: () => [], deadQueues: () => [], granted() {} },
        resourceOf: (name: string) => name.split(':')[0],
        selects: options.selects ?? (() => true),
        [settings.sampleMode === 'held' ? 'ownNotes' : 'notes']: options.notes,
        view: { restore() {}, all: () => [], values: () => [], find() {} },
        setFound() {},
        holdsReported() {},
        isNamedByUser: () => true,
        start: () => followers?.start(),
        async stop() {},
        close() {},
      } as unknown as RedisSources;
    },
  });
  const resourceOf = (key: Buffer) => key.toString().split(':')[0] ?? '';
  const view = new KeyspaceView(
    resourceOf,
    (event) => ports?.emit(event),
    new LockReader(new LockRecognizer()),
  );
  const part = new KeyspacePart();
  part.beginRound();
  const now = () => ({ monoMs: clock.monoMs(), serverUs: clock.wallMs() * 1000, serverId: 's1' });
  const nameOf = (key: string) => Buffer.from(key).toString('latin1');
  /** The watch reads a key; without content it is gone. */
  const watch = (key: string, live?: LiveKey) =>
    view.follow(part, nameOf(key), live ?? { state: 'gone' }, atOnce(now()));
  return {
    store,
    clock,
    metrics,
    lines,
    redis,
    trace,
    sources,
    view,
    watch,
    answers: createAnswers(store, clock),
    sampled: () => ports?.port.publishSample(sampleReport()),
    /** The tracer concludes this from a stream. */
    conclude: (event: Conclusion, streamMode: StreamMode) =>
      emitTraced(event, { streamMode, serverId: 's1' }, (traced) => applySeen(store, traced)),
    /** A sweep finds these keys, and no other. */
    sweep: (keys: Record<string, LiveKey>) => {
      part.beginRound();
      for (const [key, live] of Object.entries(keys)) view.see(part, nameOf(key), live, now());
      part.end = { kind: 'done', serverUs: now().serverUs, isExplained: true };
      view.endSweeps(clock.monoMs(), 1000);
    },
    /** A watched lock is granted for a second, and expires. */
    expire: async (key: string, holder = '285475da-9152-4c83-822a-67ee2f116a79:52') => {
      watch(key, redisson(holder, 1000));
      await clock.advance(1050);
      watch(key);
    },
  };
}

export function inferenceOf(store: Store): StoreInference {
  return store.state.inference as StoreInference;
}

/** Passes an event to the store as its source would. */
export function applySeen(store: Store, event: ObservedEvent | TracedEvent): void {
  if ('streamMode' in event) inferenceOf(store).traced.apply(event);
  else store.redisEvents.apply(event);
}
