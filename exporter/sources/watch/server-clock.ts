import { US_PER_MS } from '../../model/basics.js';

/** Converts this machine's monotonic time to Redis's clock, which is known only to within a round trip. */
export class ServerClock {
  /** Bounds of how far Redis's clock is ahead. */
  #leastUs = Number.NEGATIVE_INFINITY;
  #mostUs = Number.POSITIVE_INFINITY;

  /**
   * Narrows the bounds with a reply whose timestamp `serverUs` was taken between `sentMs` and `answeredMs`. If the
   * reply contradicts the bounds, one of the clocks has jumped or drifted, and the bounds are reset.
   */
  learn(serverUs: number, sentMs: number, answeredMs: number): void {
    const [leastUs, mostUs] = [serverUs - answeredMs * US_PER_MS, serverUs - sentMs * US_PER_MS];
    const hasMoved = leastUs > this.#mostUs || mostUs < this.#leastUs;
    this.#leastUs = hasMoved ? leastUs : Math.max(this.#leastUs, leastUs);
    this.#mostUs = hasMoved ? mostUs : Math.min(this.#mostUs, mostUs);
  }

  earliestUsAt(monoMs: number): number {
    return Math.round(monoMs * US_PER_MS + this.#leastUs);
  }

  latestUsAt(monoMs: number): number {
    return Math.round(monoMs * US_PER_MS + this.#mostUs);
  }

  monoMsAt(serverUs: number): number {
    return (serverUs - (this.#leastUs + this.#mostUs) / 2) / US_PER_MS;
  }
}
