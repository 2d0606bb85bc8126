import { type Settings, selectionOf } from '../config/settings.js';
import { type FoundSelection, type ListedResources, LiveSelection } from '../libraries/live-selection.js';
import { LockReader } from '../libraries/lock-reader.js';
import { asPart, type OnInternalError } from '../model/internal-errors.js';
import { type ConnectionContext, connectRedis } from '../redis/connect.js';
import type { Deployment } from '../redis/deployment.js';
import { ignoreFailure } from '../redis/errors.js';
import { BlockWatch } from './blocked/block-watch.js';
import type { HeldKeys } from './client/held-keys.js';
import type { HeldSamplePort } from './held/held-sampler.js';
import type { LeaseEndPort } from './held/held-watches.js';
import { HolderNames } from './holder-names.js';
import type { EmitEvent } from './keys/hold-follower.js';
import { KeyspaceView } from './keys/keyspace.js';
import { type NotedDatabases, NoteSearch } from './notes/note-search.js';
import { NoteStream } from './notes/note-stream.js';
import { nameWithWork } from './other-exporters.js';
import type { cronSchedule } from './schedule.js';
import type { SharedServers } from './shared-servers.js';
import type { SamplePort } from './sweep/sample.js';
import type { Sampler } from './sweep/sampler.js';
import { makeSweep, type Sweeping } from './sweep/setup.js';
import { UnusedKeys } from './sweep/unused-keys.js';
import type { LiveWatch } from './watch/watch.js';

// Builds and connects the sources of one store. A store is the exporter's state for one monitored Redis database, and a
// source is a component that reads from that database, such as the periodic SCAN (`sweep` in identifiers).

/** The empty key selection for `--sample-mode held`, which reads only keys that clients report and uses no patterns. */
const NO_KEYS = { keyPrefixes: [], keyPatterns: [], locksOf: [] };

/** The callbacks through which the sources report to their store and query it. */
export interface SourcePorts extends Pick<ConnectionContext, 'onIncident' | 'onInterrupted'> {
  /** Called each time that Redis replies on a new connection. */
  readonly onConnected?: () => void;
  readonly emit: EmitEvent;
  readonly port: SamplePort;
  readonly heldKeys: HeldKeys;
  readonly heldPort: HeldSamplePort & LeaseEndPort;
  /** Builds the sources that use change notifications and MONITOR. Returns undefined if the store does not use them. */
  readonly connectFollowers: (redis: SampledRedis) => Followers | undefined;
  readonly shortestLeaseMs: (resource: string) => number | undefined;
  /** Whether a lock of this library was seen. */
  readonly usesLibrary: (id: string) => boolean;
  /** Counts an entry that a full table has dropped. */
  readonly countDropped: (table: 'interrupted') => void;
}

/** The connections and the known keys of the periodic SCAN, which the other sources share. */
export interface SampledRedis
  extends Pick<LiveSelection, 'patterns' | 'lockKeys'>,
    Pick<SourcesContext, 'clock' | 'log' | 'onInternalError' | 'emit'> {
  readonly settings: Settings;
  readonly deployment: Deployment;
  readonly connectionName: string | undefined;
  readonly view: KeyspaceView;
  readonly selection: LiveSelection;
  readonly sweepSoon: () => void;
}

/** The sources that track locks between two scans, through change notifications and MONITOR. */
export interface Followers {
  readonly watch: LiveWatch;
  /** Gets each change of the known keys, and passes it on to the store. */
  readonly emit: EmitEvent;
  start(): void;
  stop(): Promise<void>;
}

/** External dependencies of the sources: the means to connect to Redis, the clock and the scheduler. */
export interface Surroundings extends ConnectionContext {
  /** Schedules the periodic SCAN. Default {@link cronSchedule}, which reads the machine's clock. */
  readonly scheduleSweeps?: typeof cronSchedule;
  /** Returns the total time for which the event loop has been busy. Default 0, so that no work is ever given up. */
  readonly busyMs?: () => number;
}

interface SourcesContext extends Surroundings, SourcePorts {
  readonly servers: SharedServers;
  /** Without it, the other databases are not checked for loss notes. */
  readonly databases?: NotedDatabases;
  readonly onInternalError: OnInternalError;
}

/** The readers of one store's Redis, and the lock keys that they know. */
export interface RedisSources {
  readonly sampler: Pick<Sampler, 'state' | 'sweptKeys' | 'find' | 'findKeys'>;
  readonly blocks: Pick<BlockWatch, 'refusals' | 'deadQueues' | 'granted'>;
  /** Knows the watched keys, and the stalls and failovers of their masters. Undefined in a sidecar. */
  readonly watch: LiveWatch | undefined;
  readonly names: HolderNames;
  /**
   * Reads the Redis stream in which lock clients record lost locks. Undefined with `--sample-mode held`, which sidecars
   * and shards use.
   */
  readonly notes: Pick<NoteStream, 'state' | 'read' | 'retry'> | undefined;
  /** The same stream with `--sample-mode held`, which reads it only for the losses of its own silent holders. */
  readonly ownNotes: RedisSources['notes'];
  /** Defined if the loss notes of other databases are looked for. */
  readonly noteSearch: Pick<NoteSearch, 'isWorking' | 'retry'> | undefined;
  readonly view: KeyspaceView;
  readonly holdsReported: Sweeping['holdsReported'];
  /** Whether the settings select this key. */
  selects(name: string): boolean;
  /** Whether the user selected this key, or gave a rule for it. */
  isNamedByUser(name: string): boolean;
  /**
   * The resource of a key, if `--discover` has merged it with keys that differ in only one word. Otherwise undefined.
   */
  joinedResourceOf(name: string): string | undefined;
  /** The resource of a key, by the present settings. */
  resourceOf(name: string): string;
  /**
   * Passes the open holds to `next`, the sources that replace these. Call it before `next` starts. If `next` is
   * undefined, the holds are reported as having ended in an unknown way.
   */
  handOver(next: RedisSources | undefined): void;
  /**
   * Updates the resources that have a policy or a team, which affects the resource names of keys seen from now on.
   * Returns false if an already known key would now belong to another resource.
   */
  nameResources(resources: ListedResources): boolean;
  /**
   * Applies the key selection that `--discover` has found. Locks that stay selected are tracked without interruption.
   */
  setFound(found: FoundSelection): void;
  start(): void;
  /** Waits for the running samples. Never rejects. */
  stop(): Promise<void>;
  /** Closes all connections permanently. Safe to repeat. */
  close(): void;
}

/** Builds the sources for `--sample-mode`. Starts connecting, but reads nothing before `start()`. */
export function connectSources(settings: Settings, context: SourcesContext): RedisSources {
  const connectionName = context.connectionName && nameWithWork(context.connectionName, settings);
  const { deployment, lastError } = connectRedis(settings, { ...context, connectionName });
  const { clock, log, onInternalError, heldKeys } = context;
  const selection = new LiveSelection(selectionOf(settings));
  const { recognizer, patterns, lockKeys } = selection;
  const unused = new UnusedKeys(settings.sampleMode === 'held' ? NO_KEYS : settings, {
    clock,
    log,
    state: () => sweep.sampler.state(),
  });
  const classifyKey = (key: Buffer) => heldKeys.resourceOf(unused.see(key)) ?? selection.classify(key);
  const emit: EmitEvent = (event) => (followers ?? context).emit(event);
  const view = new KeyspaceView(classifyKey, emit, new LockReader(recognizer), {
    shortestLeaseMs: context.shortestLeaseMs,
    reportOf: (key) => heldKeys.reportOf(key, { readsOnlyHeld: settings.sampleMode === 'held' }),
    onTooMany: () => context.countDropped('interrupted'),
  });
  const server = context.servers.join(settings);
  const keys = context.servers.keys.join(() => view.size, settings.sampleMaxKeys);
  const shared = { deployment, view, patterns, lockKeys, clock, log, onInternalError };

  const sweep: Sweeping = makeSweep(settings, {
    ...context,
    ...asPart('sweep', shared),
    duty: server.duty,
    maxKeys: () => keys.limit(),
    isFound: settings.discover ? (name) => !selection.isGiven(name) : undefined,
    lastError,
    onSwept: () => followers?.watch.swept(),
    onChange: () => {
      // Report a command timeout as an incident here, because a server that hangs causes no connection error.
      if (sweep.sampler.state().reason === 'command_timeout') context.onIncident?.('outage');
      unused.check();
    },
  });
  const names = new HolderNames({
    ...asPart('connections', shared),
    connectionName,
    isTraced: settings.trace !== 'off',
  });
  deployment.onReady(() => {
    names.connected();
    context.onConnected?.();
    // A quick reconnect shows no outage, but may have led to another server. Reading the run id reports that now, and the
    // next sample reuses the reply.
    if (sweep.sampler.state().status !== 'ok') return;
    deployment
      .knownNodes()
      .then(({ masters }) => Promise.all(masters.map((node) => node.readServerInfo())), ignoreFailure)
      .catch(onInternalError);
  });
  const followers = context.connectFollowers({
    ...shared,
    settings,
    selection,
    connectionName,
    emit: context.emit,
    sweepSoon: () => sweep.sampler.sampleSoon(),
  });
  const blocks = new BlockWatch({
    ...asPart('blocked', shared),
    random: context.random,
    isReadable: () => sweep.sampler.state().status === 'ok',
    usesLibrary: (id) =>
      settings.sampleMode !== 'held' && (settings.locksOf.includes(id) || context.usesLibrary(id)),
    selects: (name) => lockKeys.matches(name),
  });
  const stream = new NoteStream(deployment, clock);
  const notes = settings.sampleMode === 'held' ? undefined : stream;
  const hasOthers = notes && !settings.isDatabaseNamed && settings.redisUrl.address.kind !== 'cluster';
  const noteSearch =
    hasOthers && context.databases
      ? new NoteSearch({
          ...asPart('client', { clock, log, onInternalError }),
          home: deployment,
          connect: () =>
            connectRedis(
              { ...settings, sampleFrom: 'master' },
              { ...context, connectionName, onIncident() {}, onInterrupted() {} },
            ).deployment,
          isReady: () => notes.state === 'ok' && sweep.sampler.state().status === 'ok',
          databases: context.databases,
        })
      : undefined;
  const running = [sweep, followers, blocks, noteSearch];
  return {
    sampler: sweep.sampler,
    watch: followers?.watch,
    blocks,
    notes,
    ownNotes: notes ? undefined : stream,
    noteSearch,
    names,
    view,
    holdsReported: sweep.holdsReported,
    selects: (name) => lockKeys.matches(name),
    isNamedByUser: selection.isNamedByUser,
    joinedResourceOf: (name) => selection.joinedResourceOf(name),
    resourceOf: (name) => selection.classify(Buffer.from(name, 'latin1')),
    handOver: (next) => {
      for (const { name } of view.all()) if (!next?.selects(name)) view.vanish(name);
      next?.view.inherit(view);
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
      followers?.watch.setFound(selection.foundToWatch);
      if (sweep.sampler.state().status === 'ok') sweep.sampler.sampleSoon();
    },
    start: () => {
      for (const source of running) source?.start();
    },
    stop: async () => {
      unused.stop();
      await Promise.all(running.map((source) => source?.stop()));
    },
    close: () => {
      server.leave();
      keys.leave();
      deployment.close();
    },
  };
}
