import type { SourcePorts } from '../../sources/redis-sources.js';
import { SLOW_TICK_MS } from '../../sources/schedule.js';
import type { StoreState } from '../state.js';
import { waitedLocks } from '../troubles/running-holds.js';
import { locksOfSources } from '../troubles/sampled-store.js';
import { publishTroubles } from '../troubles/trouble-gauges.js';
import type { ClientEvents } from './client-events.js';
import type { KeyJoin } from './key-join.js';

/**
 * Applies each finished sample of `SCAN` and `PTTL`: publishes its gauges, and compares its keys with the holds that
 * lock clients report.
 */
export function samplePort(state: StoreState, keyJoin: KeyJoin): SourcePorts['port'] {
  const { metrics, hotKeys } = state;
  return {
    ...metrics,
    publishSample: (sample) => {
      metrics.publishSample(sample);
      const sampled = state.sampling && locksOfSources(state, state.sampling);
      publishTroubles(sampled, metrics);
      for (const lock of sampled ? waitedLocks(sampled) : []) hotKeys.waitedFor(lock);
      keyJoin.sampled();
    },
    withdrawSample: (reason) => {
      metrics.withdrawSample(reason);
      publishTroubles(undefined, metrics);
      keyJoin.sampleWithdrawn();
    },
  };
}

/**
 * The exporter reads from Redis the keys that lock clients report as held. This passes the results to the hot-lock
 * statistics and to the table of reported holds (`ledger`).
 */
export function heldKeysPort(
  { clock, ledger, hotKeys }: StoreState,
  clientEvents: ClientEvents,
): SourcePorts['heldPort'] {
  return {
    heldKeysRead: (readings) => {
      hotKeys.heldKeysRead(readings, clock.monoMs());
      clientEvents.publish(ledger.heldKeysRead(readings, clock.monoMs()));
    },
    heldSampleEnded: () => {
      hotKeys.heldSampleEnded(clock.monoMs());
      ledger.heldSampleEnded(clock.monoMs());
    },
    endingLocks: () => ledger.endingLocks(clock.monoMs()),
    mayEndSoon: () => ledger.mayEndWithin(SLOW_TICK_MS, clock.monoMs()),
    leaseEndsRead: (readings) => ledger.leaseEndsRead(readings),
  };
}
