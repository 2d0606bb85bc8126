import type { SampledNode } from '../../redis/deployment.js';
import { Info } from '../../redis/info.js';
import { streamBytesOf, streamRateOf } from './guards.js';
import { isRefusal, overBudget, type Stopped } from './stopped.js';

/** Totals of a server since its start. One that INFO does not show is undefined. */
export interface ServerTotals {
  /** An estimate of what MONITOR would have sent. */
  readonly streamBytes: number | undefined;
  /** The same as a present rate, which serves where the total is missing. */
  readonly streamBytesPerS?: number | undefined;
  readonly cpuMs: number | undefined;
}

/** Totals of the trace on one server. */
export interface TraceTotals {
  readonly bytes: number;
  readonly windowMs: number;
}

interface Sample extends ServerTotals {
  readonly atMs: number;
  readonly trace: TraceTotals;
}

export const SAMPLE_EVERY_MS = 1000;
/** Rates are means over this many intervals. A stream above the whole budget is closed within a second anyway. */
const INTERVALS = 3;
/** At its start the exporter reads many keys itself, so only this many busy intervals in a row show a busy server. */
const START_INTERVALS = 3;
const QUIET_BUDGET_SHARE = 0.5;
/** Shares of one core. A window can double Redis's CPU time. */
const MAX_CPU = { toOpen: 0.4, whileOpen: 0.85 };
/** How long a busy server must be quiet. It doubles whenever the server is busy again before it has been quiet as long. */
const QUIET_MS = { first: 120_000, longest: 1_920_000 };

/** Undefined if Redis does not answer. Never rejects. */
export async function readTotals({ redis }: SampledNode): Promise<ServerTotals | undefined> {
  const replies = await redis.batch([
    ['INFO', 'stats'],
    ['INFO', 'cpu'],
  ]);
  if (replies.some((reply) => reply instanceof Error && !isRefusal(reply))) return undefined;
  const [stats, cpu] = replies.map(Info.of);
  const [input, commands] = ['net_input_bytes', 'commands_processed'].map((name) =>
    stats?.number(`total_${name}`),
  );
  // The main thread formats the stream. Other threads have cores of their own.
  const [system, user] = ['sys', 'user'].map(
    (part) => cpu?.number(`used_cpu_${part}_main_thread`) ?? cpu?.number(`used_cpu_${part}`),
  );
  return {
    streamBytes: input === undefined || commands === undefined ? undefined : streamBytesOf(input, commands),
    streamBytesPerS: streamRateOf(stats),
    cpuMs: system === undefined || user === undefined ? undefined : (system + user) * 1000,
  };
}

/** Decides from the load of one server what `--trace auto` may do on it. Times are monotonic. */
export class AutoMode {
  isMeasured = false;
  /** Why no window may be open; undefined if one may. */
  overload: Stopped | undefined;
  readonly #budgetBytesPerS: number;
  /** The oldest first. */
  #samples: Sample[] = [];
  #startIntervals = START_INTERVALS;
  #busyMs = Number.NEGATIVE_INFINITY;
  #quietMs = QUIET_MS.first;

  constructor(budgetBytesPerS: number) {
    this.#budgetBytesPerS = budgetBytesPerS;
  }

  get knowsCpu(): boolean {
    return this.#samples.at(-1)?.cpuMs !== undefined;
  }

  /** From when on the stream may stay open. Negative infinity if the server has never been busy. */
  get quietFromMs(): number {
    return this.#busyMs + this.#quietMs;
  }

  /** The connection may now lead to another server, with other totals. */
  restart(): void {
    this.#samples = [];
    this.isMeasured = false;
  }

  add(totals: ServerTotals, trace: TraceTotals, atMs: number): void {
    const last = { ...totals, trace, atMs };
    // CONFIG RESETSTAT sets the totals back.
    const earlier = this.#samples.filter(({ streamBytes = 0 }) => streamBytes <= (totals.streamBytes ?? 0));
    const [first] = earlier.slice(-INTERVALS);
    this.#samples = [...earlier.slice(-INTERVALS), last];
    if (first === undefined) return;
    this.#judgeCpu(last);
    const perSecond = (bytes: number) => (bytes * 1000) / (atMs - first.atMs);
    // A server that shows nothing of its traffic may be busy, so it gets only windows.
    const estimate =
      last.streamBytes === undefined
        ? (last.streamBytesPerS ?? Infinity)
        : perSecond(last.streamBytes - (first.streamBytes ?? 0));
    const bytesPerS = Math.max(estimate, perSecond(trace.bytes - first.trace.bytes));
    const isBusy = this.overload !== undefined || bytesPerS > this.#budgetBytesPerS * QUIET_BUDGET_SHARE;
    this.#startIntervals = isBusy ? Math.max(0, this.#startIntervals - 1) : 0;
    if (this.#startIntervals > 0) {
      this.#samples = [last];
      this.overload = undefined;
      return;
    }
    this.isMeasured = true;
    if (isBusy) this.wasBusy(atMs);
  }

  wasBusy(nowMs: number): void {
    const tracedMs = nowMs - this.quietFromMs;
    if (tracedMs >= 0)
      this.#quietMs =
        tracedMs < this.#quietMs ? Math.min(QUIET_MS.longest, 2 * this.#quietMs) : QUIET_MS.first;
    this.#busyMs = nowMs;
  }

  /** Only the time since the last window shows what Redis uses without one. */
  #judgeCpu(last: Sample): void {
    const earlier = this.#samples.slice(0, -1);
    const closed = earlier.find(({ trace }) => trace.windowMs === last.trace.windowMs);
    const since = closed ?? earlier.at(-1);
    if (last.cpuMs === undefined || since?.cpuMs === undefined) return;
    const share = (last.cpuMs - since.cpuMs) / (last.atMs - since.atMs);
    const cause = `it uses ${Math.round(share * 100)}% of a core, and MONITOR can double that. With --trace after-expiry, only --trace-budget decides`;
    if (share >= (closed ? MAX_CPU.toOpen : MAX_CPU.whileOpen)) this.overload = overBudget(cause);
    else if (closed) this.overload = undefined;
  }
}
