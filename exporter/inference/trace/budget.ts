/** A window opens only if it can last this long. */
const MIN_WINDOW_MS = 2000;
/** A window is closed at the next tick, which must still be within the budget. */
const CLOSING_MS = 200;
const SAVING_MS = 3_600_000;
/** The time that each expiry gets before any gets more: 30 s, and the lead with which a window opens. */
export const FIRST_WAIT_MS = 31_000;

/**
 * The most urgent reason for a window. `first`: an expiry has not had its first wait yet. `longer`: all awaited holders
 * have had theirs. `guess`: only keys are awaited that are probably meant to expire.
 */
export type WindowNeed = 'first' | 'longer' | 'guess';

/**
 * Budget of the trace, in ms of Redis's CPU time or of open windows. It grows by a share of all time, up to an hour's
 * share, and starts full. Half of it is reserved for first waits, so that dead holders, which never come back, cannot
 * use the time of late ones.
 */
export class Budget {
  readonly #share: number;
  readonly #maxMs: number;
  readonly #price: () => number;
  #savedMs: number;

  /**
   * @param price returns how much of the budget one ms of a window uses now
   * @param leastMs the budget can save this much, however small its share is
   */
  constructor(share: number, price: () => number, leastMs = 0) {
    this.#share = share;
    this.#price = price;
    this.#maxMs = this.#savedMs = Math.max(share * SAVING_MS, leastMs + MIN_WINDOW_MS);
  }

  /** A window that was closed at the reserve does not open again for each moment that has been saved since. */
  allowsOpening(need: WindowNeed): boolean {
    return this.paysFor(need, need === 'first' ? MIN_WINDOW_MS : FIRST_WAIT_MS);
  }

  isSpent(need: WindowNeed): boolean {
    return !this.paysFor(need, CLOSING_MS);
  }

  paysFor(need: WindowNeed, windowMs: number): boolean {
    return this.#savedMs - (need === 'first' ? 0 : this.#maxMs / 2) >= windowMs * this.#price();
  }

  pass(elapsedMs: number, spentMs: number): void {
    const savedMs = this.#savedMs + elapsedMs * this.#share - spentMs;
    // The debt is bounded, because the streams of others can spend without end.
    this.#savedMs = Math.max(-MIN_WINDOW_MS, Math.min(this.#maxMs, savedMs));
  }
}
