// Entry point of the inference: the trace (MONITOR), discovery, and the check of open connections (CLIENT LIST).
// `main.ts` loads it only when the settings ask for one of them.

import { serverKey } from '../config/redis-url.js';
import { asPart, type OnInternalError } from '../model/internal-errors.js';
import type { Surroundings } from '../sources/redis-sources.js';
import type { Store } from '../store/store.js';
import type { InferencePlugin } from '../store/stores.js';
import { DiscoveryManager } from './discovery/discovery-manager.js';
import { connectInference } from './sources.js';
import { StoreInference } from './store-inference.js';
import type { StartDrain } from './trace/drain-worker.js';

export interface InferenceSurroundings extends Surroundings {
  /** Opens the MONITOR socket and reads from it. By default this runs in a worker thread. */
  readonly startDrain?: StartDrain | undefined;
}

/** @param isPaused whether the search for locks is suspended, because the exporter is short of CPU */
export function createInference(
  context: InferenceSurroundings & { readonly onInternalError: OnInternalError },
  isPaused: () => boolean,
): InferencePlugin {
  const discovery = new DiscoveryManager({ ...asPart('discovery', context), isPaused });
  return {
    attach: (watch, onDiscoveryReport) =>
      new StoreInference(watch, {
        connect: (redis, ports) => connectInference(redis, ports, context.startDrain),
        onDiscoveryReport,
      }),
    setStores: (all, added) => {
      const addedDiscoveries = added.flatMap((store) => inferenceOf(store)?.discovery ?? []);
      const members = all.map((store) => ({ state: store.state, inference: inferenceOf(store) }));
      for (const { state, inference } of members) {
        if (!inference) continue;
        const server = serverKey(state.settings.redisUrl);
        const others = all.filter(
          (one) => one.state !== state && serverKey(one.settings.redisUrl) === server,
        );
        inference.discovery.added = addedDiscoveries;
        inference.discovery.isMonitoredElsewhere = (key) =>
          others.some((one) => one.state.sampling?.selects(key));
      }
      return discovery.apply(members);
    },
  };
}

function inferenceOf({ state: { inference } }: Store): StoreInference | undefined {
  return inference instanceof StoreInference ? inference : undefined;
}
