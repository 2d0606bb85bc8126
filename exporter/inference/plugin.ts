// The entry of the inference. `main.ts` loads it when the settings need it.

import { asPart, type OnInternalError } from '../model/internal-errors.js';
import type { Surroundings } from '../sources/redis-sources.js';
import type { Store } from '../store/store.js';
import type { InferencePlugin } from '../store/stores.js';
import { DiscoveryManager } from './discovery/discovery-manager.js';
import { connectInference, type SourceTools } from './sources.js';
import { StoreInference } from './store-inference.js';
import { SharedStreams } from './watch/shared-streams.js';

export type InferenceSurroundings = Surroundings & Pick<SourceTools, 'startDrain'>;

export function createInference(
  context: InferenceSurroundings & { readonly onInternalError: OnInternalError },
): InferencePlugin {
  const tools = { streams: new SharedStreams(), startDrain: context.startDrain };
  const discovery = new DiscoveryManager(asPart('discovery', context));
  return {
    attach: (state, events, onDiscoveryReport) =>
      new StoreInference(state, events, {
        connect: (redis, ports) => connectInference(redis, ports, tools),
        onDiscoveryReport,
      }),
    setStores: (all, added) => {
      const addedDiscoveries = added.flatMap((store) => inferenceOf(store)?.discovery ?? []);
      const members = all.map((store) => ({ state: store.state, inference: inferenceOf(store) }));
      for (const { inference } of members) if (inference) inference.discovery.added = addedDiscoveries;
      return discovery.apply(members);
    },
  };
}

function inferenceOf({ state: { inference } }: Store): StoreInference | undefined {
  return inference instanceof StoreInference ? inference : undefined;
}
