import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../../simulation/chance.js';
import { SECOND, type VirtualClock } from '../../simulation/clock.js';
import type { Pod } from '../pod.js';
import type { App, Traffic } from './apps.js';

/** A pod, and the way to stop it together with its sidecar. */
export interface StartedPod {
  readonly pod: Pod;
  stop(): Promise<void>;
}

/** Time for the first pods to start, and between two steps of a rolling deploy. */
const READY_MS = 20 * SECOND;

/** The pods of one application, from their start through rolling deploys to their end. */
export class Deployment {
  readonly #app: App;
  readonly #clock: VirtualClock;
  readonly #startPod: () => Promise<StartedPod>;
  readonly #ready: StartedPod[] = [];
  readonly #onStart: ((pod: Pod) => unknown)[] = [];

  constructor(app: App, clock: VirtualClock, startPod: () => Promise<StartedPod>) {
    this.#app = app;
    this.#clock = clock;
    this.#startPod = startPod;
  }

  async run(): Promise<void> {
    const { replicas, fromMs, untilMs, deployMs } = this.#app;
    for (let atMs = fromMs; atMs < untilMs; atMs += deployMs) {
      await this.#until(atMs);
      for (let replica = 0; replica < replicas; replica += 1) {
        const started = await this.#startPod();
        this.#ready.push(started);
        for (const act of this.#onStart) act(started.pod);
        if (this.#ready.length > replicas) void this.#ready.shift()?.stop();
        await sleep(this.#clock, READY_MS);
      }
    }
    await this.#until(untilMs);
    for (const started of this.#ready.splice(0)) void started.stop();
  }

  trafficOf(chance: Chance): Traffic {
    const pods = () => this.#ready.map(({ pod }) => pod);
    return {
      chance,
      pods,
      anyPod: () => chance.pick(pods()),
      inEachPod: (act) => void this.#onStart.push(act),
      every: (everyMs, firstMs, act, runs = Infinity) =>
        void this.#repeat(firstMs, (run) => (run + 1 < runs ? everyMs : Infinity), act),
      atRandom: (meanGapMs, act) => void this.#repeat(READY_MS, () => chance.gap(meanGapMs), act),
      inNewPod: async (work) => {
        const { pod, stop } = await this.#startPod();
        await work(pod);
        await stop();
      },
    };
  }

  async #repeat(
    firstMs: number,
    gapMs: (run: number) => number,
    act: (run: number) => unknown,
  ): Promise<void> {
    const { fromMs, untilMs } = this.#app;
    for (
      let [run, atMs] = [0, fromMs + firstMs];
      atMs < untilMs;
      [run, atMs] = [run + 1, atMs + gapMs(run)]
    ) {
      await this.#until(atMs);
      act(run);
    }
  }

  #until(atMs: number): Promise<void> {
    return sleep(this.#clock, atMs - this.#clock.monoMs());
  }
}
