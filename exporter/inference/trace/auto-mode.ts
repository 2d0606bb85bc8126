import { MAX_CPU, type TraceCost } from '../../model/source-states.js';
import { coreText } from '../../text/plain.js';
import { overBudget, type Stopped } from './stopped.js';
import { MEAN_MS, RECENT_INTERVALS, type StreamCost } from './stream-cost.js';

/** Highest data rate of a continuous stream. It applies however little CPU Redis needs, because traffic costs money. */
const MAX_CONTINUOUS_BYTES_PER_S = 5e6;
/** A stream that stays open may use this share of `--trace-budget`, which leaves room for its peaks. */
const CONTINUOUS_BUDGET_SHARE = 0.5;
/**
 * After a continuous stream has become too costly, its cost must be below `share` of the limits for it to reopen within
 * the next `ms`.
 */
const HYSTERESIS = { ms: 600_000, share: 0.8 };
/**
 * Redis counts as overloaded for this long after the last sample that showed it, so that windows do not open and close
 * every second.
 */
const OVERLOAD_MS = 5000;

/**
 * Decides from the cost of MONITOR what `--trace auto` may do on one server: keep a continuous stream open, open
 * MONITOR only in short windows around the expiry of a lock, or not open it at all. Times are monotonic.
 */
export class AutoMode {
  /** False until enough samples of the server's load were taken over the current connection. */
  isMeasured = false;
  /** Whether the stream may stay open. */
  isCheap = false;
  /** Whether the stream costs at most twice the limit for `isCheap`, and stays within its share of `--trace-budget`. */
  isNearlyCheap = false;
  /** Why no window may be open; undefined if one may. */
  overload: Stopped | undefined;
  readonly #userBytesPerS: number;
  #overloadMs = Number.NEGATIVE_INFINITY;
  #costlyMs = Number.NEGATIVE_INFINITY;

  /** @param budgetBytesPerS `--trace-budget`, if the user has set it */
  constructor(budgetBytesPerS = Number.POSITIVE_INFINITY) {
    this.#userBytesPerS = budgetBytesPerS * CONTINUOUS_BUDGET_SHARE;
  }

  /** Updates the decision. Call it after each sample of the server's load. */
  judge(cost: StreamCost, nowMs: number): void {
    const overload = overloadOf(cost.recent());
    const isCheap = overload === undefined && this.#fits(cost, nowMs);
    // One interval is enough to call a stream cheap, but not to call it costly, because the exporter itself reads many
    // keys when it starts.
    this.isMeasured ||= cost.intervals >= (isCheap ? 1 : RECENT_INTERVALS);
    if (!this.isMeasured) return;
    if (overload) this.#overloadMs = nowMs;
    this.overload = nowMs - this.#overloadMs < OVERLOAD_MS ? (overload ?? this.overload) : undefined;
    if (this.isCheap && !isCheap) this.#costlyMs = nowMs;
    this.isCheap = isCheap;
    this.isNearlyCheap = shareOfLimits(cost.mean()) <= 2 && cost.recent().bytesPerS <= this.#userBytesPerS;
  }

  #fits(cost: StreamCost, nowMs: number): boolean {
    const awayMs = this.isCheap ? Infinity : nowMs - this.#costlyMs;
    // A server that shows nothing of its traffic may be busy, so it gets only windows.
    if (!cost.knowsTraffic || awayMs < MEAN_MS) return false;
    const recent = cost.recent();
    // An open stream is judged by its cost spread over a full minute, even if only seconds were measured. To open a
    // closed stream, the cost of the last few seconds must be within the limits too.
    const costs = this.isCheap ? [cost.mean(MEAN_MS)] : [recent, cost.isYoung ? recent : cost.mean()];
    const use = Math.max(...costs.map(shareOfLimits), recent.bytesPerS / this.#userBytesPerS);
    return use <= (awayMs < HYSTERESIS.ms ? HYSTERESIS.share : 1);
  }
}

/** Returns the cost as a fraction of the limits for a continuous stream. Above 1, a limit is exceeded. */
function shareOfLimits({ share, bytesPerS }: TraceCost): number {
  return Math.max(share / MAX_CPU.mean, bytesPerS / MAX_CONTINUOUS_BYTES_PER_S);
}

function overloadOf({ share, total }: ReturnType<StreamCost['recent']>): Stopped | undefined {
  const advice = 'With --trace after-expiry, only --trace-budget decides';
  if (share > MAX_CPU.added) return overBudget(`MONITOR adds about ${coreText(share)}. ${advice}`);
  if (total > MAX_CPU.total) return overBudget(`with MONITOR it uses about ${coreText(total)}. ${advice}`);
  return undefined;
}
