/** The rate is averaged over this window, so that short bursts are tolerated. */
const WINDOW_MS = 10_000;

/** Checks the rate of changes against a limit. */
export class ChangeRate {
  readonly #limit: number;
  #startMs = Number.NEGATIVE_INFINITY;
  #changes = 0;

  /** @param limit changes per second */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Counts changes, and returns whether the current window has too many. */
  isExceeded(changes: number, nowMs: number): boolean {
    if (nowMs - this.#startMs > WINDOW_MS) {
      this.#startMs = nowMs;
      this.#changes = 0;
    }
    this.#changes += changes;
    return this.#changes > (this.#limit * WINDOW_MS) / 1000;
  }
}
