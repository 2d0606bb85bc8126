import type { Clock, Timer } from '../../contract/clock.js';

/** How often the event loop is measured while something is held, in ms. A delay may be understated by as much. */
export const LOOP_SAMPLE_MS = 20;
/** Maximum stored peaks. Beyond it, the smallest are merged. */
const MAX_PEAKS = 64;

interface Peak {
  readonly atMs: number;
  readonly delayMs: number;
}

/**
 * Worst delay of the event loop since any moment, for all holds together. One timer runs while a lock is held. A late
 * wake-up shows how long the loop was stalled, whether by a busy callback, SIGSTOP or a sleeping machine. Understates a
 * delay by at most `LOOP_SAMPLE_MS`.
 *
 * Peaks are stored in descending order. A new peak replaces earlier, smaller ones, so the first peak at or after a moment
 * is the worst since then.
 */
export class LoopDelay {
  readonly #clock: Clock;
  readonly #isNeeded: () => boolean;
  readonly #onWake: () => void;
  #peaks: Peak[] = [];
  #dueMs = 0;
  #timer: Timer | undefined;

  /**
   * @param isNeeded called at each wake-up; false stops measuring until `start()`
   * @param onWake called at each wake-up
   */
  constructor(clock: Clock, isNeeded: () => boolean, onWake: () => void) {
    this.#onWake = onWake;
    this.#clock = clock;
    this.#isNeeded = isNeeded;
  }

  /** Starts measuring. Cheap if already started. */
  start(nowMs: number): void {
    if (this.#timer === undefined) this.#arm(nowMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#peaks = [];
  }

  /** Worst delay since `sinceMs`, in ms; a stall that ends right now counts, though no timer has fired yet. */
  worstSince(sinceMs: number, nowMs: number): number {
    const running = this.#timer === undefined ? 0 : Math.max(0, nowMs - this.#dueMs);
    const peak = this.#peaks.find((candidate) => candidate.atMs >= sinceMs)?.delayMs ?? 0;
    return Math.min(Math.max(running, peak), Math.max(0, nowMs - sinceMs));
  }

  #arm(nowMs: number): void {
    this.#dueMs = nowMs + LOOP_SAMPLE_MS;
    this.#timer = this.#clock.setTimer(this.#onTimer, LOOP_SAMPLE_MS);
  }

  readonly #onTimer = (): void => {
    const nowMs = this.#clock.monoMs();
    this.#add({ atMs: nowMs, delayMs: Math.max(0, nowMs - this.#dueMs) });
    if (this.#isNeeded()) this.#arm(nowMs);
    else this.stop();
    this.#onWake();
  };

  #add(peak: Peak): void {
    let last = this.#peaks.at(-1);
    while (last !== undefined && last.delayMs <= peak.delayMs) {
      this.#peaks.pop();
      last = this.#peaks.at(-1);
    }
    this.#peaks.push(peak);
    // Dropping the second last peak keeps the worst delay exact, and understates short spans the least.
    if (this.#peaks.length > MAX_PEAKS) this.#peaks.splice(-2, 1);
  }
}
