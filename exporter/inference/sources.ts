// Creates the three sources from which the exporter infers what happens to the locks of one store (monitored database):
// the watch (change notifications), the trace (MONITOR) and the connection watch (CLIENT LIST).

import { discovers } from '../config/settings.js';
import type { Observation } from '../model/events.js';
import { asPart } from '../model/internal-errors.js';
import type { WatchPort } from '../model/source-states.js';
import { DeposedMaster } from '../sources/failover/deposed-master.js';
import type { Followers, SampledRedis } from '../sources/redis-sources.js';
import type { WatchShedding } from '../sources/watch/follower.js';
import { makeWatch } from '../sources/watch/setup.js';
import type { SharedStreams } from '../sources/watch/shared-streams.js';
import type { LiveWatch } from '../sources/watch/watch.js';
import { ConnectionWatch } from './connections/connection-watch.js';
import type { TimingNeed } from './connections/node-connections.js';
import type { ShownHolds } from './holds/shown-holds.js';
import type { StartDrain } from './trace/drain-worker.js';
import type { KeyUses, TracePort, Tracing } from './trace/events.js';
import { makeTracing } from './trace/tracing.js';

/** Callbacks through which the sources report to their store and query its state. */
export interface InferencePorts {
  readonly watch: WatchPort;
  readonly trace: TracePort;
  /** Is notified of how clients use keys, as seen in MONITOR, so that `--discover` can learn which keys are locks. */
  readonly uses?: KeyUses;
  /**
   * Holds already known from MONITOR or a lock client, whose keys the watch need not read. Default: the watch reads
   * every changed key.
   */
  readonly shown?: ShownHolds;
  readonly shedding: WatchShedding;
  readonly timingNeed: () => TimingNeed;
  /**
   * Counts an expired lock for which the exporter did not check whether its holder is still connected, because too many
   * checks were pending.
   */
  readonly countUnchecked: () => void;
}

/** Dependencies that the sources of all stores in the process share. */
export interface SourceTools {
  readonly streams: SharedStreams;
  /** Opens the MONITOR socket and reads from it. By default this runs in a worker thread. */
  readonly startDrain?: StartDrain | undefined;
}

/** The watch, the trace and the connections of one store. */
export interface InferenceSources extends Followers {
  readonly watch: LiveWatch;
  readonly tracing: Tracing;
  /** Undefined without `--watch-connections`. */
  readonly connections: ConnectionWatch | undefined;
  /**
   * Monotonic time since which the watch has seen every change of this key. Undefined unless the key is watched and
   * selected by the user's own settings, without `--discover`.
   */
  watchedSinceMs(name: string): number | undefined;
}

/** Creates the sources of one store. They send nothing to Redis before `start()`. */
export function connectInference(
  redis: SampledRedis,
  ports: InferencePorts,
  tools: SourceTools,
): InferenceSources {
  const { settings, selection, emit, connectionName, sweepSoon, ...shared } = redis;
  const { timingNeed, shown, shedding } = ports;
  const isWatching = settings.sampleMode === 'watch';
  let deposed: DeposedMaster | undefined;
  const watch = makeWatch(settings, {
    ...asPart('watch', shared),
    port: ports.watch,
    needsCloseTiming: () => timingNeed() === 'decisive' || connections?.countsClosely === true,
    readPolicy: shown,
    shedding,
    streamOf: tools.streams.of(settings, shared.clock),
    sweepSoon,
    onDeposed: ({ address, ...old }, options) => {
      const node = shared.deployment.connectTo?.(address);
      deposed?.close();
      const onStranded = (hold: Observation) => tracing.awaitStranded(hold);
      deposed = node && new DeposedMaster({ ...options, ...old, node, log: shared.log, emit, onStranded });
    },
  });
  const tracing = makeTracing(settings, {
    ...asPart('trace', shared),
    patterns: () => selection.allPatterns,
    port: ports.trace,
    givesUp: shedding.givesUp,
    startDrain: tools.startDrain,
    uses: discovers(settings) ? ports.uses : undefined,
    recognizer: selection.recognizer,
    watches: (key) => watch.watches(key),
  });
  const connections =
    isWatching && settings.watchConnections
      ? new ConnectionWatch({
          ...asPart('connections', shared),
          connectionName,
          timingNeed,
          onTooMany: ports.countUnchecked,
        })
      : undefined;
  const running = [isWatching ? watch : undefined, tracing, connections];
  return {
    watch,
    tracing,
    connections,
    watchedSinceMs: (name) => (selection.isGiven(name) ? watch.watchedSinceMs(name) : undefined),
    emit: (event) => {
      if (event.kind === 'acquire') shown?.read(event, shared.view.get(event.key));
      if (deposed) deposed.holds.fromNew(event);
      else emit(event);
    },
    swept: () => watch.swept(),
    selectionChanged: () => watch.setFound(selection.foundToWatch),
    start: () => {
      for (const source of running) source?.start();
    },
    stop: async () => {
      deposed?.close();
      await Promise.all(running.map((source) => source?.stop()));
    },
  };
}
