// Limits how much MONITOR may run in windows. A window is a period in which MONITOR is open around the expiry of a
// lock, to see whether its holder still sends commands.

/** A window opens only if it can last this long. */
const MIN_WINDOW_MS = 2000;
/** The budget counts as spent when it pays for less than this time, because a window closes only at the next tick. */
const CLOSING_MS = 200;
const SAVING_MS = 3_600_000;
/**
 * The first wait: the window time that every expiry gets before any expiry gets more. It is 30 s, plus the time by
 * which a window opens ahead of the expiry.
 */
export const FIRST_WAIT_MS = 31_000;

/**
 * The most urgent reason for a window:
 * - `first`: an expiry has not had its first wait yet.
 * - `longer`: all awaited holders have had their first wait.
 * - `guess`: all awaited keys are probably meant to expire, and not to be released.
 */
export type WindowNeed = 'first' | 'longer' | 'guess';

/**
 * A token bucket, in ms of Redis's CPU time or in ms of open windows. It gains `share` ms for each ms that passes,
 * holds up to an hour's gain, and starts full. Half of it is reserved for first waits, so that long waits for crashed
 * holders cannot use up the time needed to catch holders that are only late.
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

  /**
   * Whether the budget allows a new window. Unless the need is `first`, it must pay for all of `FIRST_WAIT_MS`.
   * Otherwise a window that was closed to protect the reserve would reopen as soon as a little had been saved.
   */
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
    // The balance has a lower limit, because the MONITOR streams of other exporters are charged too, and may never
    // close.
    this.#savedMs = Math.max(-MIN_WINDOW_MS, Math.min(this.#maxMs, savedMs));
  }
}
