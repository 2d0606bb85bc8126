/** Largest share of a server's time that a CLI command may use. High, because it runs once and a user is waiting. */
export const COMMAND_DUTY_SHARE = 0.25;

/**
 * Limits the sampler's share of the server's time: after a scan that cost the server `c`, the next may start no
 * sooner than `c / share` after its start.
 *
 * Databases of one server divide the share. Each may use what the others leave unused, and at least an equal part.
 */
export class DutyBudget {
  readonly #share: number;
  readonly #others: () => readonly DutyBudget[];
  #freeAtMs = Number.NEGATIVE_INFINITY;
  #last: { readonly startedMs: number; readonly costMs: number; readonly periodMs: number } | undefined;

  /**
   * @param share above 0, at most 1
   * @param others budgets of the server's other databases
   */
  constructor(share: number, others: () => readonly DutyBudget[] = () => []) {
    this.#share = share;
    this.#others = others;
  }

  /** Ms from now until the budget is free again; 0 when it is. Monotonic time. */
  waitMs(nowMs: number): number {
    return Math.max(0, this.#freeAtMs - nowMs);
  }

  /** Records the server time that a scan cost, even if the scan failed. */
  spend(startedMs: number, costUs: number): void {
    const others = this.#others();
    const left = others.reduce((share, other) => share - other.#usedShare(startedMs), this.#share);
    const costMs = costUs / 1000;
    const pauseMs = costMs / Math.max(left, this.#share / (others.length + 1));
    const periodMs = Math.max(pauseMs, startedMs - (this.#last?.startedMs ?? startedMs));
    this.#freeAtMs = startedMs + pauseMs;
    this.#last = { startedMs, costMs, periodMs };
  }

  /**
   * Share of the server's time that this database uses: the cost of its last scan divided by the interval between
   * scans. The share falls once the next scan is overdue.
   */
  #usedShare(nowMs: number): number {
    if (this.#last === undefined) return 0;
    const { startedMs, costMs, periodMs } = this.#last;
    return costMs > 0 ? costMs / Math.max(periodMs, nowMs - startedMs) : 0;
  }
}
