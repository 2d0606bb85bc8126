/** A window opens only if it can last this long. */
const MIN_WINDOW_MS = 2000;
/** A window is closed at the next tick, which must still be within the budget. */
const CLOSING_MS = 200;
const SAVING_MS = 3_600_000;
/** The time that each expiry gets before any gets more: 30 s, and the lead with which a window opens. */
export const FIRST_WAIT_MS = 31_000;

/** `first`: an expiry has not had its first wait yet. `longer`: all awaited holders have had theirs. */
export type WindowNeed = 'first' | 'longer';

/**
 * Budget of time with MONITOR open. It grows by a share of all time, up to an hour's share or one window, and starts full.
 * Half of it is reserved for first waits, so that dead holders, which never come back, cannot use the time of late ones.
 */
export class TimeShare {
  readonly #share: number;
  readonly #maxMs: number;
  #savedMs: number;

  constructor(share: number, windowMs: number) {
    this.#share = share;
    this.#maxMs = this.#savedMs = Math.max(share * SAVING_MS, windowMs + MIN_WINDOW_MS);
  }

  /** A window that was closed at the reserve does not open again for each moment that has been saved since. */
  allowsOpening(need: WindowNeed): boolean {
    return this.#availableMs(need) >= (need === 'first' ? MIN_WINDOW_MS : FIRST_WAIT_MS);
  }

  isSpent(need: WindowNeed): boolean {
    return this.#availableMs(need) <= CLOSING_MS;
  }

  /** @param openMs the part of `elapsedMs` in which a window was open */
  pass(elapsedMs: number, openMs: number): void {
    this.#savedMs = Math.min(this.#maxMs, this.#savedMs + elapsedMs * this.#share - openMs);
  }

  #availableMs(need: WindowNeed): number {
    return this.#savedMs - (need === 'first' ? 0 : this.#maxMs / 2);
  }
}
