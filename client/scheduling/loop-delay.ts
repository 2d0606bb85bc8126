import type { Clock, Timer } from '../../contract/clock.js';

/**
 * The event loop is measured `perLease` times in the shortest lease that is held, within these limits. That is precise
 * enough to tell a pause of half the lease from slow work, and lets a process with a long lease sleep.
 */
const SAMPLES = { perLease: 20, minMs: 20, maxMs: 250 };
/** Maximum stored peaks. Beyond it, the smallest are merged. */
const MAX_PEAKS = 64;

interface Peak {
  readonly atMs: number;
  readonly delayMs: number;
}

/**
 * Worst delay of the event loop since any moment, for all holds together. One timer runs while a lock is held. A late
 * wake-up shows how long the loop was stalled, whether by a busy callback, SIGSTOP or a sleeping machine. Understates a
 * delay by at most the time between two wake-ups.
 *
 * Peaks are stored in descending order. A new peak replaces earlier, smaller ones, so the first peak at or after a moment
 * is the worst since then.
 */
export class LoopDelay {
  readonly #clock: Clock;
  readonly #shortestLeaseMs: () => number | undefined;
  readonly #onWake: () => void;
  #peaks: Peak[] = [];
  #dueMs = 0;
  #timer: Timer | undefined;

  /**
   * @param shortestLeaseMs called at each wake-up; undefined if nothing is held, which stops measuring until `start()`
   * @param onWake called at each wake-up
   */
  constructor(clock: Clock, shortestLeaseMs: () => number | undefined, onWake: () => void) {
    this.#onWake = onWake;
    this.#clock = clock;
    this.#shortestLeaseMs = shortestLeaseMs;
  }

  /** Starts measuring, or measures sooner if this lease needs it. Cheap if neither applies. */
  start(nowMs: number, leaseMs: number): void {
    if (this.#timer !== undefined && this.#dueMs <= nowMs + intervalOf(leaseMs)) return;
    this.#timer?.cancel();
    this.#arm(nowMs, leaseMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#peaks = [];
  }

  /** Worst delay since `sinceMs`, in ms; a stall that ends right now counts, though no timer has fired yet. */
  worstSince(sinceMs: number, nowMs: number): number {
    const running = this.#timer === undefined ? 0 : Math.max(0, nowMs - this.#dueMs);
    let worstMs = running;
    // A stall may have begun before `sinceMs`, and only its rest counts.
    for (const { atMs, delayMs } of this.#peaks)
      worstMs = Math.max(worstMs, Math.min(delayMs, atMs - sinceMs));
    return Math.min(worstMs, Math.max(0, nowMs - sinceMs));
  }

  #arm(nowMs: number, leaseMs: number): void {
    const intervalMs = intervalOf(leaseMs);
    this.#dueMs = nowMs + intervalMs;
    this.#timer = this.#clock.setTimer(this.#onTimer, intervalMs);
  }

  readonly #onTimer = (): void => {
    const nowMs = this.#clock.monoMs();
    this.#add({ atMs: nowMs, delayMs: Math.max(0, nowMs - this.#dueMs) });
    const leaseMs = this.#shortestLeaseMs();
    if (leaseMs === undefined) this.stop();
    else this.#arm(nowMs, leaseMs);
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

function intervalOf(leaseMs: number): number {
  return Math.min(SAMPLES.maxMs, Math.max(SAMPLES.minMs, Math.floor(leaseMs / SAMPLES.perLease)));
}
