// Entry point of the watch. `stores.ts` loads it only when the settings need it, so a sidecar never does.

import type { Clock } from '../../../contract/clock.js';
import { Overload } from '../../sources/watch/overload.js';
import { connectWatch } from '../../sources/watch/setup.js';
import { SharedStreams } from '../../sources/watch/shared-streams.js';
import type { RedisEvents } from '../events/redis-events.js';
import type { StoreState } from '../state.js';
import { StoreWatch } from './store-watch.js';

/** The watches of all stores. They share their subscriptions, and give up work together. */
export class Watches {
  readonly overload: Overload;
  readonly #streams = new SharedStreams();
  #running: readonly StoreWatch[] = [];

  constructor(clock: Clock, busyMs = () => 0) {
    const loads = () => this.#running.map(({ load }) => load);
    const onChange = () => {
      for (const { shedding } of this.#running) shedding.update();
    };
    this.overload = new Overload({ clock, busyMs, loads, onChange });
  }

  attach(state: StoreState, events: RedisEvents): StoreWatch {
    return new StoreWatch(state, events, {
      connect: (redis, ports) => connectWatch(redis, ports, this.#streams),
      givesUp: (work) => this.overload.givesUp(work),
    });
  }

  setRunning(watches: readonly StoreWatch[]): void {
    this.#running = watches;
    if (watches.length > 0) this.overload.start();
    else this.overload.stop();
  }
}
