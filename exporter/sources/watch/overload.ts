import type { Clock, Timer } from '../../../contract/clock.js';
import { MS_PER_SECOND, sumBy } from '../../model/basics.js';
import { GIVEN_UP, type GivenUp } from '../../model/source-states.js';
import { msToMultiple, SLOW_TICK_MS } from '../schedule.js';

/** The load that one monitored database puts on the exporter. */
export interface Load {
  /** How far the processing of change notifications or MONITOR output is behind Redis, whichever lags more. */
  readonly lagMs: number;
  /** Bytes of MONITOR output that are not processed yet. */
  readonly backlogBytes: number;
  /** Total number of lock changes since the exporter started. */
  readonly changes: number;
}

interface OverloadOptions {
  readonly clock: Clock;
  /**
   * Returns the total time for which the event loop has been busy. It includes time in which a CPU limit throttled the
   * process.
   */
  readonly busyMs: () => number;
  readonly loads: () => readonly Load[];
  readonly onChange: () => void;
}

/** One kind of work that is currently suspended. */
interface Suspension {
  readonly sinceMs: number;
  /** Lock changes per second at the time when the work was suspended. */
  readonly rate: number;
}

const ORDER = Object.keys(GIVEN_UP) as readonly GivenUp[];
/**
 * The exporter is overloaded if it lags by `lagMs` while its event loop is busy for `busyShare` of the time. Lag alone
 * is not enough, because a slow Redis causes lag too. While the backlog shrinks, as after a pause, a lag of up to
 * `catchingUpMs` is tolerated. A lag that has fallen by more than `gainMs` counts as recovering.
 */
const OVERLOADED = { busyShare: 0.85, lagMs: 750, catchingUpMs: 3000, gainMs: 250 };
/**
 * Number of consecutive checks that must find an overload before each kind of work is suspended. A single pause of the
 * process, however long, counts as one check.
 */
const CHECKS_TO_SUSPEND: Readonly<Record<GivenUp, number>> = {
  search: 2,
  stream: 1,
  counts: 3,
  following: 16,
};
/**
 * At this lag, `counts` (counting the holds of the busiest resources) is suspended after a single check, because short
 * leases would soon expire before their keys are read.
 */
const URGENT_LAG_MS = 1200;
/**
 * Suspended work resumes once the event loop has been less busy than `busyShare` for `ms`, and the change rate is below
 * `rateShare` of the rate at which the work was suspended.
 */
const CALM = { ms: 5000, busyShare: 0.6, rateShare: 0.6 };
/**
 * Backoff for resuming work although the change rate has not fallen, because a temporarily slow machine may have caused
 * the overload. It doubles each time the overload returns.
 */
const RETRY_MS = { first: 120_000, longest: 1_800_000 };
/** The change rate is a moving average over about this many checks. */
const RATE_CHECKS = 4;

/**
 * Decides how much work the exporter suspends when it is short of CPU, so that it stays responsive. It suspends one
 * kind of work at a time, in the order of `GIVEN_UP`, and resumes them in reverse order. It always keeps serving
 * scrapes and processing lock clients' events and loss reports.
 */
export class Overload {
  readonly #options: OverloadOptions;
  readonly #suspensions: Suspension[] = [];
  #last: Omit<Load, 'lagMs'> & { readonly atMs: number; readonly busyMs: number };
  #rate = 0;
  /**
   * Number of consecutive checks that found an overload; `#firstLagMs` is the lag at the first of them. The count
   * restarts when the lag has fallen.
   */
  #overloadedChecks = 0;
  #firstLagMs = 0;
  /** When the exporter last had no spare CPU, or last suspended or resumed work. */
  #calmSinceMs: number;
  #retryMs = RETRY_MS.first;
  /** When work was last resumed as a retry, although the change rate had not fallen. */
  #retriedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(options: OverloadOptions) {
    this.#options = options;
    this.#calmSinceMs = options.clock.monoMs();
    this.#last = { atMs: this.#calmSinceMs, busyMs: options.busyMs(), changes: 0, backlogBytes: 0 };
  }

  givesUp(work: GivenUp): boolean {
    return ORDER.indexOf(work) < this.#suspensions.length;
  }

  /** Starts the checks. Safe to repeat. */
  start(): void {
    if (this.#timer === undefined) this.#checkLater();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #checkLater(): void {
    const { clock } = this.#options;
    this.#timer = clock.setTimer(() => this.#check(), msToMultiple(clock.monoMs(), SLOW_TICK_MS));
  }

  #check(): void {
    this.#checkLater();
    const nowMs = this.#options.clock.monoMs();
    const { isOverloaded, isCalm, lagMs } = this.#measure(nowMs);
    const isGaining = lagMs < this.#firstLagMs - OVERLOADED.gainMs;
    this.#overloadedChecks = isOverloaded ? (isGaining ? 0 : this.#overloadedChecks) + 1 : 0;
    if (this.#overloadedChecks === 1) this.#firstLagMs = lagMs;
    if (!isCalm) this.#calmSinceMs = nowMs;
    const [next, last] = [ORDER[this.#suspensions.length], this.#suspensions.at(-1)];
    const isUrgent = next === 'counts' && lagMs >= URGENT_LAG_MS;
    if (next && this.#overloadedChecks >= (isUrgent ? 1 : CHECKS_TO_SUSPEND[next])) this.#suspend(nowMs);
    else if (last && nowMs - this.#calmSinceMs >= CALM.ms) this.#resumeIfDue(last, nowMs);
  }

  #measure(atMs: number): {
    readonly isOverloaded: boolean;
    readonly isCalm: boolean;
    readonly lagMs: number;
  } {
    const loads = this.#options.loads();
    const before = this.#last;
    const now = {
      atMs,
      busyMs: this.#options.busyMs(),
      changes: sumBy(loads, ({ changes }) => changes),
      backlogBytes: sumBy(loads, ({ backlogBytes }) => backlogBytes),
    };
    const elapsedMs = Math.max(1, atMs - before.atMs);
    const busyShare = (now.busyMs - before.busyMs) / elapsedMs;
    const mostLagMs = now.backlogBytes < before.backlogBytes ? OVERLOADED.catchingUpMs : OVERLOADED.lagMs;
    const rate = (Math.max(0, now.changes - before.changes) * MS_PER_SECOND) / elapsedMs;
    const lagMs = Math.max(0, ...loads.map((load) => load.lagMs));
    this.#last = now;
    this.#rate += (rate - this.#rate) / RATE_CHECKS;
    return {
      isOverloaded: busyShare >= OVERLOADED.busyShare && lagMs >= mostLagMs,
      lagMs,
      isCalm: busyShare < CALM.busyShare,
    };
  }

  #suspend(nowMs: number): void {
    const sinceRetryMs = nowMs - this.#retriedMs;
    if (sinceRetryMs < RETRY_MS.first) this.#retryMs = Math.min(RETRY_MS.longest, 2 * this.#retryMs);
    else if (this.#suspensions.length === 0) this.#retryMs = RETRY_MS.first;
    this.#retriedMs = Number.NEGATIVE_INFINITY;
    this.#suspensions.push({ sinceMs: nowMs, rate: this.#rate });
    this.#changed(nowMs);
  }

  #resumeIfDue({ sinceMs, rate }: Suspension, nowMs: number): void {
    const hasFallen = this.#rate < CALM.rateShare * rate;
    if (!hasFallen && nowMs - sinceMs < this.#retryMs) return;
    if (!hasFallen) this.#retriedMs = nowMs;
    this.#suspensions.pop();
    this.#changed(nowMs);
  }

  #changed(nowMs: number): void {
    this.#overloadedChecks = 0;
    this.#calmSinceMs = nowMs;
    this.#options.onChange();
  }
}
