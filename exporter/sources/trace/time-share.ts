/** A window opens only if it can last this long. */
const MIN_WINDOW_MS = 2000;
const SAVING_MS = 3_600_000;

/** Budget of time with MONITOR open. It grows by a share of all time, up to an hour's share or one window, and starts full. */
export class TimeShare {
  readonly #share: number;
  readonly #windowMs: number;
  readonly #maxMs: number;
  #savedMs: number;

  constructor(share: number, windowMs: number) {
    this.#share = share;
    this.#windowMs = windowMs;
    this.#maxMs = this.#savedMs = Math.max(share * SAVING_MS, windowMs + MIN_WINDOW_MS);
  }

  get allowsWindow(): boolean {
    return this.#savedMs >= MIN_WINDOW_MS;
  }

  get isSpent(): boolean {
    return this.#savedMs <= 0;
  }

  /** How long to wait for the next holder. Once time was spent, it leaves half, so that dead holders never take it all. */
  get waitMs(): number {
    const isPlenty = this.#savedMs >= this.#maxMs - MIN_WINDOW_MS;
    return isPlenty ? this.#windowMs : Math.min(this.#windowMs, Math.max(MIN_WINDOW_MS, this.#savedMs / 2));
  }

  /** @param openMs the part of `elapsedMs` in which a window was open */
  pass(elapsedMs: number, openMs: number): void {
    this.#savedMs = Math.min(this.#maxMs, this.#savedMs + elapsedMs * this.#share - openMs);
  }
}
