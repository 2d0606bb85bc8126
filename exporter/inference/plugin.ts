// Entry point of the inference: the part of the exporter that works out what happens to locks from Redis's change
// notifications, MONITOR and CLIENT LIST. `main.ts` loads it only when the settings need it.

import { asPart, type OnInternalError } from '../model/internal-errors.js';
import type { GivenUp } from '../model/source-states.js';
import type { Surroundings } from '../sources/redis-sources.js';
import { SharedStreams } from '../sources/watch/shared-streams.js';
import type { Store } from '../store/store.js';
import type { InferencePlugin } from '../store/stores.js';
import { DiscoveryManager } from './discovery/discovery-manager.js';
import { Overload } from './overload/overload.js';
import { connectInference, type SourceTools } from './sources.js';
import { StoreInference } from './store-inference.js';

export interface InferenceSurroundings extends Surroundings, Pick<SourceTools, 'startDrain'> {
  /**
   * Returns the total time for which the event loop has been busy, which is used to detect overload. Default 0, so that
   * the exporter never sheds load.
   */
  readonly busyMs?: () => number;
}

export function createInference(
  context: InferenceSurroundings & { readonly onInternalError: OnInternalError },
): InferencePlugin {
  const tools = { streams: new SharedStreams(), startDrain: context.startDrain };
  let running: readonly StoreInference[] = [];
  const overload = new Overload({
    clock: asPart('watch', context).clock,
    busyMs: context.busyMs ?? (() => 0),
    loads: () => running.map(({ load }) => load),
    onChange: () => {
      for (const { shedding } of running) shedding.update();
    },
  });
  const givesUp = (work: GivenUp) => overload.givesUp(work);
  const isPaused = () => givesUp('search');
  const discovery = new DiscoveryManager({ ...asPart('discovery', context), isPaused });
  return {
    attach: (state, events, onDiscoveryReport) =>
      new StoreInference(state, events, {
        connect: (redis, ports) => connectInference(redis, ports, tools),
        onDiscoveryReport,
        givesUp,
      }),
    setStores: (all, added) => {
      const addedDiscoveries = added.flatMap((store) => inferenceOf(store)?.discovery ?? []);
      const members = all.map((store) => ({ state: store.state, inference: inferenceOf(store) }));
      for (const { inference } of members) if (inference) inference.discovery.added = addedDiscoveries;
      running = members.flatMap(({ inference }) => inference ?? []);
      if (running.length > 0) overload.start();
      else overload.stop();
      return discovery.apply(members);
    },
  };
}

function inferenceOf({ state: { inference } }: Store): StoreInference | undefined {
  return inference instanceof StoreInference ? inference : undefined;
}
