/** Bytes of MONITOR output that discovery causes by reading one key: three or four lines. */
const STREAM_BYTES_PER_KEY = 250;
/** Share of `--trace-budget` that discovery may use. */
const BUDGET_SHARE = 0.1;
const SAVED_MS = 2000;

/**
 * Rate limit for the keys that discovery reads from one server while the exporter keeps MONITOR open. The reads appear
 * in MONITOR's output, so a fast scan of a few thousand keys would exceed `--trace-budget` (bytes per second), and the
 * exporter would take a quiet server for a busy one.
 */
export class ReadPace {
  readonly #monoMs: () => number;
  readonly #budgetBytesPerS: () => number | undefined;
  /** Reads must wait until this monotonic time. The further it is in the past, the more reads may follow at once. */
  #throttledUntilMs = Number.NEGATIVE_INFINITY;

  /** @param budgetBytesPerS returns `--trace-budget`, or undefined for no limit when MONITOR is not kept open */
  constructor(monoMs: () => number, budgetBytesPerS: () => number | undefined) {
    this.#monoMs = monoMs;
    this.#budgetBytesPerS = budgetBytesPerS;
  }

  get isSpent(): boolean {
    return this.#throttledUntilMs > this.#monoMs();
  }

  /**
   * Whether the rate limit lets a full SCAN continue. SCAN may use only half of the accumulated allowance; the rest is
   * reserved for keys that Redis reports as changed.
   */
  get hasSpare(): boolean {
    return this.#throttledUntilMs < this.#monoMs() - SAVED_MS / 2;
  }

  spend(keys: number): void {
    const costMs =
      (keys * STREAM_BYTES_PER_KEY * 1000) / (BUDGET_SHARE * (this.#budgetBytesPerS() ?? Infinity));
    this.#throttledUntilMs = Math.max(this.#throttledUntilMs, this.#monoMs() - SAVED_MS) + costMs;
  }
}
