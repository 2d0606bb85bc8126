import { LEASE_RATIO } from '../metrics/catalogue/spec.js';
import { type ResourceTotals, WHOLE_STORE } from '../metrics/totals.js';
import { COUNT_NAMES, type CountName, type Counts, LEASE_USE } from '../model/counts.js';
import type { Source } from '../model/events.js';
import { type CountedFigures, type FigureStep, followsHolds, STEP_MS, STEPS } from '../model/figures.js';
import { VERDICT_COUNTERS, type VerdictCounter } from '../model/verdict.js';
import type { Coverage } from './records/coverage.js';

/**
 * The counters that still affect the verdict (are the locks safe?) after a restart. Unmonitored time is left out,
 * because the period that the restarted exporter judges begins after any such gap.
 */
const SAVED_COUNTERS = VERDICT_COUNTERS.filter(({ count }) => count !== 'unwatchedS');

type Totals = ReadonlyMap<string, ResourceTotals>;

/** Counter increases in each 30 s step of the last 15 minutes, the oldest first. */
export interface RecentCounts {
  readonly periodMs: number;
  readonly steps: ReadonlyMap<string, readonly ResourceTotals[]>;
}

interface HistoryContext {
  readonly store: string;
  readonly readTotals: () => Totals;
  readonly coverage: Pick<Coverage, 'shown'>;
}

/**
 * History of the Prometheus counters over the last 15 minutes. They are copied every 30 s, so there is no cost per
 * event, and the cardinality limit of the metrics bounds the size.
 */
export class CountHistory {
  readonly #context: HistoryContext;
  /** The counters at the start of each step, the oldest first. */
  #marks: { readonly atMs: number; readonly totals: Totals }[];

  constructor(context: HistoryContext, nowMs: number) {
    this.#context = context;
    this.#marks = [{ atMs: nowMs, totals: new Map() }];
  }

  /** Length of the period that the history covers. */
  periodMs(nowMs: number): number {
    return nowMs - (this.#marks[0]?.atMs ?? nowMs);
  }

  /** Takes a snapshot of the counters if `STEP_MS` has passed since the last one. Call it every second. */
  tick(nowMs: number): void {
    const lastMs = this.#marks.at(-1)?.atMs ?? nowMs;
    const due = Math.floor((nowMs - lastMs) / STEP_MS);
    if (due < 1) return;
    const totals = this.#context.readTotals();
    // Several steps may be due if the process was paused.
    for (let step = Math.max(1, due - STEPS); step <= due; step += 1)
      this.#marks.push({ atMs: lastMs + step * STEP_MS, totals });
    this.#marks = this.#marks.slice(-STEPS);
  }

  /** The counters' increases in each 30 s step, for each resource and for the whole store. */
  recent(nowMs: number): RecentCounts {
    const all = [...this.#marks.map(({ totals }) => totals), this.#context.readTotals()];
    const stepsOf = (resource: string) =>
      all.slice(1).map((end, at) => increase(all[at]?.get(resource) ?? {}, end.get(resource) ?? {}));
    const resources = this.#context.coverage.shown().map(([resource]) => resource);
    return {
      periodMs: this.periodMs(nowMs),
      steps: new Map([WHOLE_STORE, ...resources].map((resource) => [resource, stepsOf(resource)])),
    };
  }

  /**
   * For each resource, the `SAVED_COUNTERS` that rose in the last 15 minutes, each with the start of the last 30 s step
   * in which it rose.
   */
  lastRisen(nowMs: number): ReadonlyMap<string, readonly (readonly [CountName, monoMs: number])[]> {
    const marks = [...this.#marks, { atMs: nowMs, totals: this.#context.readTotals() }];
    const risenOf = (resource: string, { count }: VerdictCounter) => {
      const valueAt = (at: number) => marks[at]?.totals.get(resource)?.[count] ?? 0;
      const step = this.#marks.findLast((_, at) => valueAt(at + 1) > valueAt(at));
      return step ? [[count, step.atMs] as const] : [];
    };
    return new Map(
      this.#context.coverage
        .shown()
        .map(([resource]) => [resource, SAVED_COUNTERS.flatMap((counter) => risenOf(resource, counter))]),
    );
  }

  figures(nowMs: number, { periodMs, steps: allSteps } = this.recent(nowMs)): CountedFigures[] {
    const { store, coverage } = this.#context;
    return coverage.shown().map(([resource, { sources = [], reportsElsewhere, watchedSinceMs = nowMs }]) => {
      const steps = allSteps.get(resource) ?? [];
      return {
        ...{ store, resource, sources, reportsElsewhere, periodMs },
        followedMs: Math.min(periodMs, nowMs - watchedSinceMs),
        ...knownCounts(steps, sources),
        leaseUseP99: leaseUseP99(leaseUseOf(steps)),
        steps: steps.map(
          ({ holds = 0, lost = 0, overruns = 0, expired = 0 }): FigureStep => [
            holds,
            Math.max(lost, overruns),
            expired,
          ],
        ),
      };
    });
  }
}

export function sumOf(steps: readonly ResourceTotals[], name: CountName | 'holds'): number {
  return steps.reduce((sum, step) => sum + (step[name] ?? 0), 0);
}

/** Number of holds in each bucket of {@link LEASE_RATIO}, plus one overflow bucket. */
export function leaseUseOf(steps: readonly ResourceTotals[]): number[] {
  return [...LEASE_RATIO, Infinity].map((_, at) =>
    steps.reduce((sum, step) => sum + (step.leaseUse?.[at] ?? 0), 0),
  );
}

/** Increase of a counter. A lower value means that the series was removed and started again from 0. */
function grown(to: number, from = 0): number {
  return to < from ? to : to - from;
}

function increaseOfCounts(start: Counts, end: Counts): Counts {
  const counts: Counts = {};
  for (const name of COUNT_NAMES) if (end[name] !== undefined) counts[name] = grown(end[name], start[name]);
  return counts;
}

function increase(start: ResourceTotals, end: ResourceTotals): ResourceTotals {
  const modes = Object.entries(end.byMode ?? {});
  return Object.assign(increaseOfCounts(start, end), {
    holds: grown(end.holds ?? 0, start.holds),
    leaseUse: end.leaseUse?.map((holds, at) => grown(holds, start.leaseUse?.[at])) ?? [],
    byMode: Object.fromEntries(
      modes.map(([mode, counts]) => [mode, increaseOfCounts(start.byMode?.[mode] ?? {}, counts)]),
    ),
  });
}

/**
 * Sums each counter over the time steps. A sum of 0 becomes `null` (unknown) if the way in which the resource is
 * monitored now (`sources`) cannot detect such events.
 */
function knownCounts(steps: readonly ResourceTotals[], sources: readonly Source[]) {
  const has = (...wanted: Source[]) => wanted.some((source) => sources.includes(source));
  const exists = (name: CountName) => steps.at(-1)?.[name] !== undefined;
  const count = (name: CountName | 'holds', isSeen: boolean) => sumOf(steps, name) || (isSeen ? 0 : null);
  const seesCalls = exists('calls') && has('client', 'trace_always');
  // Report acquire calls as unknown if neither a lock client nor continuous MONITOR counts them now, and none has
  // failed. Showing the old count with 0 failures would suggest that none has failed since.
  const calls = seesCalls || sumOf(steps, 'failedCalls') > 0 ? count('calls', seesCalls) : null;
  const unmatched = sumOf(steps, 'unmatched');
  return {
    calls,
    failedCalls: count('failedCalls', calls !== null),
    holds: count('holds', followsHolds(sources)),
    renewals: count('renewals', followsHolds(sources)),
    notOwned: count('notOwned', has('client', 'trace')),
    ...(unmatched > 0 && { unmatched, notOwned: unmatched + sumOf(steps, 'notOwned') }),
    lost: count('lost', has('client', 'trace')),
    overruns: count('overruns', exists('overruns') && has('watch')),
    expired: count('expired', has('watch')),
    unknownEnds: count('unknownEnds', has('watch')),
    duplicates: count('duplicates', exists('duplicates')),
  };
}

function leaseUseP99(buckets: readonly number[]): CountedFigures['leaseUseP99'] {
  let left = LEASE_USE.quantile * buckets.reduce((sum, holds) => sum + holds, 0);
  if (left === 0) return null;
  for (const [at, holds] of buckets.entries()) {
    left -= holds;
    if (left <= 0) return { above: LEASE_RATIO[at - 1] ?? 0, atMost: LEASE_RATIO[at] ?? null };
  }
  return null;
}
