import { asPart } from '../model/internal-errors.js';
import type { SampledRedis } from '../sources/redis-sources.js';
import type { TimingNeed } from '../store/watch/late-holders.js';
import { ConnectionWatch } from './connections/connection-watch.js';
import type { StartDrain } from './trace/drain-worker.js';
import type { Tracing } from './trace/events.js';
import { makeTracing, type TracingPorts } from './trace/tracing.js';

/** Callbacks through which the sources report to their store and query its state. */
export interface InferencePorts extends TracingPorts {
  readonly timingNeed: () => TimingNeed;
  /** Counts an expired lock whose holder's connections were not checked, because too many checks were pending. */
  readonly countUnchecked: () => void;
}

export interface InferenceSources {
  readonly tracing: Tracing | undefined;
  readonly connections: ConnectionWatch | undefined;
  start(): void;
  stop(): Promise<unknown>;
}

/** Creates the readers of MONITOR and CLIENT LIST for one store. They send nothing to Redis before `start()`. */
export function connectInference(
  redis: SampledRedis,
  ports: InferencePorts,
  startDrain?: StartDrain,
): InferenceSources {
  const { settings } = redis;
  const tracing = makeTracing(redis, ports, startDrain);
  const connections =
    settings.sampleMode === 'watch' && settings.watchConnections
      ? new ConnectionWatch({
          ...asPart('connections', redis),
          pages: settings.watchConnections === true,
          timingNeed: ports.timingNeed,
          onTooMany: ports.countUnchecked,
        })
      : undefined;
  return {
    tracing,
    connections,
    start: () => {
      tracing?.start();
      connections?.start();
    },
    stop: () => Promise.all([tracing?.stop(), connections?.stop()]),
  };
}
