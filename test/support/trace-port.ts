import { systemClock } from '../../contract/clock.js';
import type { TracePort } from '../../exporter/inference/trace/events.js';
import { LargeValues } from '../../exporter/inference/trace/large-values.js';
import type { TraceState } from '../../exporter/model/source-states.js';
import type { TracedEvent } from '../../exporter/model/traced-events.js';

/** A process that is never short of CPU. */
export const NO_SHEDDING = {
  changed() {},
  givesUp: () => false,
  uncounted: new Set<string>(),
  unfollowed: new Set<string>(),
};

/** A store's side of tracing that keeps all it receives. Expiries of the resource `cron` are by design, and those of `throttle` seem so. */
export function recordTrace() {
  const seen = {
    events: [] as TracedEvent[],
    states: [] as TraceState[],
    unfollowed: [] as string[],
    openMs: 0,
    bytes: 0,
    cpuMs: 0,
    evicted: 0,
  };
  const port: TracePort = {
    largeValues: new LargeValues(systemClock()),
    emit: (event) => void seen.events.push(event),
    traceChanged: (state) => void seen.states.push(state),
    countStream: (openMs, bytes) => {
      seen.openMs += openMs;
      seen.bytes += bytes;
    },
    countCpu: (ms) => {
      seen.cpuMs += ms;
    },
    countUnfollowed: (reason) => void seen.unfollowed.push(reason),
    countEvicted: () => {
      seen.evicted += 1;
    },
    claimWindow: (resource) => (resource === 'throttle' ? 'guess' : 'lock'),
    needsNoWindow: (resource) => resource === 'cron',
  };
  return { port, seen };
}
