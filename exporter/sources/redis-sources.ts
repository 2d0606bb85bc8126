import { discovers, type Settings, selectionOf } from '../config/settings.js';
import { ConnectionWatch } from '../inference/connections/connection-watch.js';
import type { TimingNeed } from '../inference/connections/node-connections.js';
import { nameWithWork } from '../inference/connections/other-exporters.js';
import { DeposedMaster } from '../inference/failover/deposed-master.js';
import type { StartDrain } from '../inference/trace/drain-worker.js';
import type { KeyUses, TracePort, Tracing } from '../inference/trace/events.js';
import { makeTracing } from '../inference/trace/tracing.js';
import { makeWatch } from '../inference/watch/setup.js';
import type { LiveWatch, WatchPort } from '../inference/watch/watch.js';
import { type FoundSelection, LiveSelection } from '../libraries/live-selection.js';
import { LockReader } from '../libraries/lock-reader.js';
import type { Observation } from '../model/events.js';
import { asPart, type OnInternalError } from '../model/internal-errors.js';
import { type ConnectionContext, connectRedis } from '../redis/connect.js';
import { BlockWatch } from './blocked/block-watch.js';
import type { HeldKeys } from './client/held-keys.js';
import { HolderNames } from './holder-names.js';
import type { EmitEvent } from './keys/hold-follower.js';
import { KeyspaceView } from './keys/keyspace.js';
import type { cronSchedule } from './schedule.js';
import type { SharedServers } from './shared-servers.js';
import type { HeldSamplePort } from './sweep/held-sampler.js';
import type { LeaseEndPort } from './sweep/held-watches.js';
import type { SamplePort } from './sweep/sample.js';
import type { Sampler } from './sweep/sampler.js';
import { makeSweep, type Sweeping } from './sweep/setup.js';
import { UnusedKeys } from './sweep/unused-keys.js';

/** Mode `held` does not select keys by pattern. */
const NO_KEYS = { keyPrefixes: [], keyPatterns: [], locksOf: [] };

/** Connects the sources to their store. */
export interface SourcePorts {
  readonly emit: EmitEvent;
  readonly port: SamplePort & WatchPort;
  readonly heldKeys: HeldKeys;
  readonly heldPort: HeldSamplePort & LeaseEndPort;
  readonly trace: TracePort;
  /** With `--discover`, learns from the trace which keys are locks. */
  readonly uses?: KeyUses;
  readonly shortestLeaseMs: (resource: string) => number | undefined;
  /** Whether a lock of this library was seen. */
  readonly usesLibrary: (id: string) => boolean;
  /** Default `decisive`. */
  readonly timingNeed?: () => TimingNeed;
  /** Counts an entry for which a table had no room. */
  readonly countDropped: (table: 'interrupted' | 'connections') => void;
}

/** Everything by which the sources reach Redis and the time. */
export interface Surroundings extends ConnectionContext {
  /** Opens and reads the socket of the trace. Default: a worker thread does. */
  readonly startDrain?: StartDrain;
  /** Schedules the sweeps. Default {@link cronSchedule}, which reads the machine's clock. */
  readonly scheduleSweeps?: typeof cronSchedule;
}

interface SourcesContext extends Surroundings, SourcePorts {
  readonly servers: SharedServers;
  readonly onInternalError: OnInternalError;
}

/** The sweep, the watch and the trace of one store. They share its connections and its view of the lock keys. */
export interface RedisSources {
  readonly sampler: Pick<Sampler, 'state' | 'sweptKeys' | 'find' | 'findKeys'>;
  readonly watch: LiveWatch;
  readonly tracing: Tracing;
  /** Undefined without `--watch-connections`. */
  readonly connections: ConnectionWatch | undefined;
  readonly blocks: Pick<BlockWatch, 'refusals' | 'deadQueues' | 'granted'>;
  readonly names: HolderNames;
  readonly view: KeyspaceView;
  /** Whether the settings select this key. */
  selects(name: string): boolean;
  /** Whether the user selected this key, or gave a rule for it. */
  isNamedByUser(name: string): boolean;
  /** The resource of a key whose name is one of many siblings. Undefined for any other key. */
  joinedResourceOf(name: string): string | undefined;
  /** The resource of a key, by the present settings. */
  resourceOf(name: string): string;
  /** Since when every change of this key is read. Undefined unless the user's own settings have it watched. */
  watchedSinceMs(name: string): number | undefined;
  /** Passes the open holds to the sources that replace these, before those start. Without any, their ends are unknown. */
  handOver(next: RedisSources | undefined): void;
  /** Names further keys by these listed resources. Returns false if a known key now belongs to another resource. */
  nameResources(resources: readonly string[]): boolean;
  /** Also samples the locks that `--discover` has found. Those that are followed already have no gap. */
  setFound(found: FoundSelection): void;
  start(): void;
  /** Waits for the running samples. Never rejects. */
  stop(): Promise<void>;
  /** Closes all connections permanently. Safe to repeat. */
  close(): void;
}

/** Builds the sources for `--sample-mode` and `--trace`. Starts connecting, but reads nothing before `start()`. */
export function connectSources(settings: Settings, context: SourcesContext): RedisSources {
  const connectionName = context.connectionName && nameWithWork(context.connectionName, settings);
  const { deployment, lastError } = connectRedis(settings, { ...context, connectionName });
  const { clock, log, onInternalError, heldKeys, timingNeed = (): TimingNeed => 'decisive' } = context;
  const selection = new LiveSelection(selectionOf(settings));
  const { recognizer, patterns, lockKeys } = selection;
  const unused = new UnusedKeys(settings.sampleMode === 'held' ? NO_KEYS : settings, {
    clock,
    log,
    state: () => sweep.sampler.state(),
  });
  const classifyKey = (key: Buffer) => heldKeys.resourceOf(unused.see(key)) ?? selection.classify(key);
  let deposed: DeposedMaster | undefined;
  const emit: EmitEvent = (event) => (deposed ? deposed.holds.fromNew(event) : context.emit(event));
  const view = new KeyspaceView(classifyKey, emit, new LockReader(recognizer), {
    shortestLeaseMs: context.shortestLeaseMs,
    onTooMany: () => context.countDropped('interrupted'),
  });
  const server = context.servers.join(settings, clock);
  const keys = context.servers.keys.join(() => view.size, settings.sampleMaxKeys);
  const shared = { deployment, view, patterns, lockKeys, clock, log, onInternalError };

  const sweep: Sweeping = makeSweep(settings, {
    ...context,
    ...asPart('sweep', shared),
    duty: server.duty,
    maxKeys: () => keys.limit(),
    isFound: settings.discover ? (name) => !selection.isGiven(name) : undefined,
    lastError,
    onSwept: () => watch.swept(),
    onChange: () => unused.check(),
  });
  const watch = makeWatch(settings, {
    ...asPart('watch', shared),
    port: context.port,
    needsCloseTiming: () => timingNeed() === 'decisive' || connections?.countsClosely === true,
    streamOf: server.streamOf,
    sweepSoon: () => sweep.sampler.sampleSoon(),
    onDeposed: ({ address, ...old }, options) => {
      const node = deployment.connectTo?.(address);
      deposed?.close();
      const onStranded = (hold: Observation) => tracing.awaitStranded(hold);
      deposed = node && new DeposedMaster({ ...options, ...old, node, log, emit: context.emit, onStranded });
    },
  });
  const tracing = makeTracing(settings, {
    ...asPart('trace', shared),
    patterns: () => selection.allPatterns,
    port: context.trace,
    startDrain: context.startDrain,
    uses: discovers(settings) ? context.uses : undefined,
    recognizer,
    watches: (key) => watch.watches(key),
  });

  const isWatching = settings.sampleMode === 'watch';
  const connections =
    isWatching && settings.watchConnections
      ? new ConnectionWatch({
          ...asPart('connections', shared),
          connectionName,
          timingNeed,
          onTooMany: () => context.countDropped('connections'),
        })
      : undefined;
  const blocks = new BlockWatch({
    ...asPart('blocked', shared),
    random: context.random,
    isReadable: () => sweep.sampler.state().status === 'ok',
    usesLibrary: (id) =>
      settings.sampleMode !== 'held' && (settings.locksOf.includes(id) || context.usesLibrary(id)),
    selects: (name) => lockKeys.matches(name),
  });
  const running = [sweep, isWatching ? watch : undefined, tracing, connections, blocks];
  return {
    sampler: sweep.sampler,
    watch,
    tracing,
    connections,
    blocks,
    names: new HolderNames({ ...asPart('connections', shared), isTraced: settings.trace !== 'off' }),
    view,
    selects: (name) => lockKeys.matches(name),
    isNamedByUser: selection.isNamedByUser,
    joinedResourceOf: (name) => selection.joinedResourceOf(name),
    resourceOf: (name) => selection.classify(Buffer.from(name, 'latin1')),
    watchedSinceMs: (name) => (selection.isGiven(name) ? watch.watchedSinceMs(name) : undefined),
    handOver: (next) => {
      for (const { name } of view.all()) if (!next?.selects(name)) view.vanish(name);
      next?.view.inherit(view);
      next?.watch.inherit(watch);
    },
    nameResources: (resources) => {
      const before = selection.classify;
      selection.setResources(resources);
      return [...view.values()].every(({ name }) => {
        const key = Buffer.from(name, 'latin1');
        return before(key) === selection.classify(key);
      });
    },
    setFound: (found) => {
      const selected = [...view.all()].filter(({ name }) => lockKeys.matches(name));
      selection.setFound(found);
      for (const { name } of selected) if (!lockKeys.matches(name)) view.vanish(name);
      watch.setFound(selection.foundToWatch);
      if (sweep.sampler.state().status === 'ok') sweep.sampler.sampleSoon();
    },
    start: () => {
      for (const source of running) source?.start();
    },
    stop: async () => {
      unused.stop();
      deposed?.close();
      await Promise.all(running.map((source) => source?.stop()));
    },
    close: () => {
      server.leave();
      keys.leave();
      deployment.close();
    },
  };
}
