import { NOTES_TTL_MS } from '../../../contract/loss-notes.js';
import { BUDGET_MS, REFILL_MS } from '../../../lua/note-script.js';
import { BoundedMap } from '../../model/bounded-map.js';

const MAX_RESOURCES = 1000;
/** The exporter's times of notes are less exact than Redis's, so a budget counts as used up a little early. */
const MARGIN_MS = 3 * REFILL_MS;

/** Repeats the arithmetic of each resource's budget of loss notes, to know when losses may have left no note. */
export class NoteBudgets {
  /** Monotonic times at which each budget is whole again, and at which it was last used up. */
  readonly #budgets = new BoundedMap<string, { wholeMs: number; spentMs: number }>(MAX_RESOURCES);

  noted(resource: string, writtenMs: number): void {
    const budget = this.#budgets.get(resource) ?? { wholeMs: -Infinity, spentMs: -Infinity };
    budget.wholeMs = Math.max(budget.wholeMs, writtenMs) + REFILL_MS;
    if (budget.wholeMs - writtenMs > BUDGET_MS - MARGIN_MS) budget.spentMs = writtenMs;
    this.#budgets.set(resource, budget);
  }

  /** The resources that have used up their budget in the time for which notes are kept. */
  spent(nowMs: number): string[] {
    return [...this.#budgets].flatMap(([resource, { spentMs }]) =>
      nowMs - spentMs < NOTES_TTL_MS ? resource : [],
    );
  }
}
