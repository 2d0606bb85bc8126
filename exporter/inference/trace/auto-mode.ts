import { MAX_CPU, type TraceCost } from '../../model/source-states.js';
import { coreText } from '../../text/plain.js';
import { overBudget, type Stopped } from './stopped.js';
import { MEAN_MS, RECENT_INTERVALS, type StreamCost } from './stream-cost.js';

/** No larger stream stays open for good, however cheap it is for Redis, because traffic costs money. */
const MAX_LASTING_BYTES_PER_S = 5e6;
/** A stream that stays open may use this share of `--trace-budget`, which leaves room for its peaks. */
const LASTING_BUDGET_SHARE = 0.5;
/** For this time after a lasting stream was too costly, it returns only if it is below this share of its limits. */
const MARGIN = { ms: 600_000, share: 0.8 };
/** An overload lasts this long after its last sign, so that windows do not open and close every second. */
const OVERLOAD_MS = 5000;

/** Decides from the cost of a stream what `--trace auto` may do on one server. Times are monotonic. */
export class AutoMode {
  /** False until the present connection has shown the load. */
  isMeasured = false;
  /** Whether the stream may stay open. */
  isCheap = false;
  /** Whether it costs at most twice as much as that allows, and keeps to `--trace-budget`. */
  isNearlyCheap = false;
  /** Why no window may be open; undefined if one may. */
  overload: Stopped | undefined;
  readonly #userBytesPerS: number;
  #overloadMs = Number.NEGATIVE_INFINITY;
  #costlyMs = Number.NEGATIVE_INFINITY;

  /** @param budgetBytesPerS `--trace-budget`, if the user has set it */
  constructor(budgetBytesPerS = Number.POSITIVE_INFINITY) {
    this.#userBytesPerS = budgetBytesPerS * LASTING_BUDGET_SHARE;
  }

  /** Call it after each sample. */
  judge(cost: StreamCost, nowMs: number): void {
    const overload = overloadOf(cost.recent());
    const isCheap = overload === undefined && this.#fits(cost, nowMs);
    // At its start the exporter reads many keys itself, so one interval does not show a busy server.
    this.isMeasured ||= cost.intervals >= (isCheap ? 1 : RECENT_INTERVALS);
    if (!this.isMeasured) return;
    if (overload) this.#overloadMs = nowMs;
    this.overload = nowMs - this.#overloadMs < OVERLOAD_MS ? (overload ?? this.overload) : undefined;
    if (this.isCheap && !isCheap) this.#costlyMs = nowMs;
    this.isCheap = isCheap;
    this.isNearlyCheap = useOf(cost.mean()) <= 2 && cost.recent().bytesPerS <= this.#userBytesPerS;
  }

  #fits(cost: StreamCost, nowMs: number): boolean {
    const awayMs = this.isCheap ? Infinity : nowMs - this.#costlyMs;
    // A server that shows nothing of its traffic may be busy, so it gets only windows.
    if (!cost.knowsTraffic || awayMs < MEAN_MS) return false;
    const recent = cost.recent();
    // An open stream may use a whole minute's budget, even in the first seconds. A closed one must also fit right now.
    const costs = this.isCheap ? [cost.mean(MEAN_MS)] : [recent, cost.isYoung ? recent : cost.mean()];
    const use = Math.max(...costs.map(useOf), recent.bytesPerS / this.#userBytesPerS);
    return use <= (awayMs < MARGIN.ms ? MARGIN.share : 1);
  }
}

/** The cost against the limits of a stream that stays open; at most 1 if it fits. */
function useOf({ share, bytesPerS }: TraceCost): number {
  return Math.max(share / MAX_CPU.mean, bytesPerS / MAX_LASTING_BYTES_PER_S);
}

function overloadOf({ share, total }: ReturnType<StreamCost['recent']>): Stopped | undefined {
  const advice = 'With --trace after-expiry, only --trace-budget decides';
  if (share > MAX_CPU.added) return overBudget(`MONITOR adds about ${coreText(share)}. ${advice}`);
  if (total > MAX_CPU.total) return overBudget(`with MONITOR it uses about ${coreText(total)}. ${advice}`);
  return undefined;
}
