import { US_PER_MS } from '../../model/basics.js';

/**
 * Average share of a Redis server's CPU time that `--discover` may use. It is well below the documented limit of 2 %,
 * because the exporter cannot measure all of its cost to Redis.
 */
const SHARE = 0.008;
/** Capacity and starting balance of the token bucket, in ms of Redis's CPU time. */
const MAX_SAVED_MS = 300;

/**
 * Token bucket for the CPU time that discovery may use on one Redis server. It refills at a constant rate. When it is
 * empty, discovery waits.
 */
export class TimeBudget {
  readonly #monoMs: () => number;
  #leftMs = MAX_SAVED_MS;
  #countedMs: number;

  constructor(monoMs: () => number) {
    this.#monoMs = monoMs;
    this.#countedMs = monoMs();
  }

  get isSpent(): boolean {
    return this.#left() <= 0;
  }

  /**
   * Whether a full SCAN may continue. SCAN stops when the bucket is half empty, to leave the rest for discovery's next
   * subscription to change notifications.
   */
  get hasSpare(): boolean {
    return this.#left() > MAX_SAVED_MS / 2;
  }

  /**
   * Whether the bucket is full enough for discovery to subscribe to change notifications again. The threshold is below
   * half, because full SCANs use up everything above half.
   */
  get isReadyForBurst(): boolean {
    return this.#left() > MAX_SAVED_MS / 3;
  }

  spend(costUs: number): void {
    this.#leftMs = this.#left() - costUs / US_PER_MS;
  }

  #left(): number {
    const nowMs = this.#monoMs();
    this.#leftMs = Math.min(MAX_SAVED_MS, this.#leftMs + (nowMs - this.#countedMs) * SHARE);
    this.#countedMs = nowMs;
    return this.#leftMs;
  }
}
