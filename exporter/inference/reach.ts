import type { InferenceReach } from '../store/inference-port.js';
import type { StoreState } from '../store/state.js';
import { lateHolderEvidence } from './holds/evidence.js';
import type { TraceReach } from './holds/trace-reach.js';
import type { InferenceSources } from './sources.js';
import { isSpent } from './trace/events.js';

/**
 * Builds the object through which the rest of the exporter asks what change notifications (`watch`), MONITOR (`trace`)
 * and CLIENT LIST (`connections`) can currently see of a key or resource.
 * @param sources returns these three sources; undefined while the exporter does not read Redis
 */
export function reachOf(
  state: StoreState,
  trace: TraceReach,
  sources: () => InferenceSources | undefined,
): InferenceReach {
  const { clock, coverage, history } = state;
  const watches = (key: string) => sources()?.watch.watches(key) ?? false;
  return {
    status: () => {
      const { watch, tracing, connections } = sources() ?? {};
      const cost = tracing?.cost();
      return {
        watchesAll: watch?.isComplete ?? false,
        trace: { mode: 'off', reason: 'ok', ...tracing?.state(), ...(cost && { cost }) },
        otherExporters: connections?.others,
      };
    },
    sourcesOf: (resource, key) => {
      const tracing = sources()?.tracing;
      const isWatched = watches(key);
      const limits = { isWatched, isSpent: isSpent(tracing?.reach()) };
      const traced = trace.sourcesOf(resource, tracing?.state().mode ?? 'off', limits);
      return isWatched ? [...traced, 'watch'] : traced;
    },
    watches,
    watchedSinceMs: (key) => sources()?.watchedSinceMs(key),
    lastFailoverOf: (key) => sources()?.watch.lastFailoverOf(key),
    lastStallOf: (key) => sources()?.watch.lastStallOf(key),
    partiesOf: (key) => sources()?.tracing.partiesOf(key),
    knowsCalls: (resource) => trace.knowsCalls(resource),
    knowsAttempts: (resource) => trace.knowsAttempts(resource),
    hasUnfollowed: (resource) => trace.hasUnfollowed(resource),
    seesForcedUnlocks: (resource) => trace.seesForcedUnlocks(resource),
    lateHolders: (resource) => {
      const record = coverage.of(resource);
      return lateHolderEvidence(record, {
        isTraceAsked: state.settings.trace !== 'off',
        isReplica: sources()?.watch.isOnReplica === true,
        windowReach: sources()?.tracing.reach(),
        isNormallyReleased: record.habits.isAnyReleased(clock.wallMs()),
        periodMs: history.periodMs(clock.monoMs()),
        connections: sources()?.connections,
        hasUnfollowed: trace.hasUnfollowed(resource),
      });
    },
  };
}
