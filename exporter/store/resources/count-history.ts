import { PEAK_USE_RATIO } from '../../metrics/catalogue/spec.js';
import { type ModeTotals, type ResourceTotals, WHOLE_STORE } from '../../metrics/totals.js';
import { sum, sumBy } from '../../model/basics.js';
import { COUNT_NAMES, type CountName, type Counts, callOutcomes, LEASE_USE } from '../../model/counts.js';
import type { Source } from '../../model/events.js';
import { type CountedFigures, type FigureStep, followsHolds, STEP_MS, STEPS } from '../../model/figures.js';
import { VERDICT_COUNTERS, type VerdictCounter } from '../../model/verdict.js';
import type { Coverage } from './coverage.js';

/**
 * The counters whose last increase is saved, so that it still affects the verdict (whether a resource is shown as safe)
 * after a restart. Unmonitored time is left out, because the restarted exporter judges only the period after any such
 * gap.
 */
const SAVED_COUNTERS = VERDICT_COUNTERS.filter(({ count }) => count !== 'unwatchedS');

type Totals = ReadonlyMap<string, ResourceTotals>;

interface Step {
  readonly atMs: number;
  readonly totals: Totals;
}

/** Counter increases in each 30 s step of the last 15 minutes, the oldest first. */
export interface RecentCounts {
  readonly periodMs: number;
  readonly steps: ReadonlyMap<string, readonly ResourceTotals[]>;
}

interface HistoryContext {
  readonly store: string;
  readonly readTotals: () => Totals;
  readonly coverage: Pick<Coverage, 'shown'>;
  readonly kindOf: (resource: string) => string;
}

/**
 * History of the Prometheus counters over the last 15 minutes. They are copied every 30 s, so there is no cost per
 * event, and the cardinality limit of the metrics bounds the size.
 */
export class CountHistory {
  readonly #context: HistoryContext;
  /** The increases in each finished step, the oldest first. */
  #finished: Step[] = [];
  /** The start of the running step, and the counters at that time. */
  #running: Step;

  constructor(context: HistoryContext, nowMs: number) {
    this.#context = context;
    this.#running = { atMs: nowMs, totals: new Map() };
  }

  /** Length of the period that the history covers. */
  periodMs(nowMs: number): number {
    return nowMs - (this.#finished[0] ?? this.#running).atMs;
  }

  /** Finishes the running step once it has lasted `STEP_MS`. Call it every second. */
  tick(nowMs: number): void {
    const lastMs = this.#running.atMs;
    const due = Math.floor((nowMs - lastMs) / STEP_MS);
    if (due < 1) return;
    const totals = this.#readTotals();
    // Several steps may be due if the process was paused.
    for (let step = Math.max(1, due - STEPS); step <= due; step += 1) {
      this.#finished.push(this.#runningUntil(totals));
      this.#running = { atMs: lastMs + step * STEP_MS, totals };
    }
    this.#finished = this.#finished.slice(1 - STEPS);
  }

  /** The counters' increases in each 30 s step, for each resource and for the whole database. */
  recent(nowMs: number, listed = this.#context.coverage.shown()): RecentCounts {
    const all = this.#steps();
    const stepsOf = (resource: string) => all.map(({ totals }) => totals.get(resource) ?? {});
    const steps = new Map([[WHOLE_STORE, stepsOf(WHOLE_STORE)]]);
    for (const [resource, record] of listed) {
      const isShown = record.showsUnpublished && !record.hasUntimedHolds(nowMs);
      steps.set(resource, isShown ? stepsOf(resource).map(withUnpublished) : stepsOf(resource));
    }
    return { periodMs: this.periodMs(nowMs), steps };
  }

  /**
   * For each resource, the `SAVED_COUNTERS` that rose in the last 15 minutes, each with the start of the last 30 s step
   * in which it rose.
   */
  lastRisen(): ReadonlyMap<string, readonly (readonly [CountName, monoMs: number])[]> {
    const all = this.#steps();
    const risenOf = (resource: string, { count }: VerdictCounter) => {
      const step = all.findLast(({ totals }) => totals.get(resource)?.[count]);
      return step ? [[count, step.atMs] as const] : [];
    };
    return new Map(
      this.#context.coverage
        .shown()
        .map(([resource]) => [resource, SAVED_COUNTERS.flatMap((counter) => risenOf(resource, counter))]),
    );
  }

  #readTotals(): Totals {
    const totals = new Map(this.#context.readTotals());
    for (const [name, { inTime, hasClient }] of this.#context.coverage.shown())
      totals.set(name, {
        ...totals.get(name),
        releasedInTime: inTime.here + (hasClient ? 0 : inTime.elsewhere),
      });
    return totals;
  }

  #steps(): Step[] {
    return [...this.#finished, this.#runningUntil(this.#readTotals())];
  }

  #runningUntil(end: Totals): Step {
    const { atMs, totals: start } = this.#running;
    return {
      atMs,
      totals: new Map([...end].map(([name, own]) => [name, increase(start.get(name) ?? {}, own)])),
    };
  }

  /**
   * For each resource: how it is monitored, and for how long without a gap. The verdict needs only this part of {@link
   * figures}, and it is much cheaper to compute on every scrape.
   */
  followed(nowMs: number): Pick<CountedFigures, 'store' | 'resource' | 'sources' | 'followedMs'>[] {
    const { store, coverage } = this.#context;
    return coverage.shown().map(([resource, { sources = [], watchedSinceMs = nowMs }]) => ({
      store,
      resource,
      sources,
      followedMs: Math.min(this.periodMs(nowMs), nowMs - watchedSinceMs),
    }));
  }

  figures(nowMs: number, listed = this.#context.coverage.shown()): CountedFigures[] {
    const { store, kindOf } = this.#context;
    const { periodMs, steps: allSteps } = this.recent(nowMs, listed);
    return listed.map(([resource, record]) => {
      const { sources = [], reportsElsewhere, watchedSinceMs = nowMs, delivery, grantedMs } = record;
      const isUncounted = record.isUncounted && !record.hasClient;
      const isUntimed = record.hasUntimedHolds(nowMs);
      const steps = allSteps.get(resource) ?? [];
      const released = sumOf(steps, 'released');
      return {
        store,
        resource,
        sources,
        reportsElsewhere,
        periodMs,
        followedMs: Math.min(periodMs, nowMs - watchedSinceMs),
        ...knownCounts(steps, sources, kindOf(resource)),
        ...(record.isMarked && delivery.isUnheard && { isUnheard: true }),
        ...(reportsElsewhere && !delivery.isUnheard && { renewals: sumOf(steps, 'renewals') || null }),
        // If the resource's lock clients do not report here, use the count of all releases seen in Redis. It also
        // includes holds that were too short for their token to be read.
        ...(record.showsUnpublished &&
          released > sumOf(steps, 'releasedInTime') && { releasedInTime: released }),
        ...(isUntimed && { holds: null, renewals: null }),
        ...(isUncounted && {
          isUncounted,
          holds: sumOf(steps, 'holds') || null,
          renewals: null,
          releasedInTime: null,
        }),
        ...(followsHolds(sources) &&
          !isUncounted &&
          grantedMs > -Infinity && { sinceGrantMs: nowMs - grantedMs }),
        leaseUseP99: leaseUseP99(leaseUseOf(steps)),
        steps: steps.map(
          ({ holds = 0, released = 0, lost = 0, overruns = 0, expired = 0 }): FigureStep => [
            isUntimed ? released : holds,
            Math.max(lost, overruns),
            expired,
          ],
        ),
      };
    });
  }
}

export function sumOf(
  steps: readonly ResourceTotals[],
  name: CountName | 'holds' | 'releasedInTime',
): number {
  return sumBy(steps, (step) => step[name] ?? 0);
}

/** Number of holds in each bucket of {@link PEAK_USE_RATIO}, plus one overflow bucket. */
export function leaseUseOf(steps: readonly ResourceTotals[]): number[] {
  return [...PEAK_USE_RATIO, Infinity].map((_, at) => sumBy(steps, (step) => step.leaseUse?.[at] ?? 0));
}

function withUnpublished(step: ResourceTotals): ResourceTotals {
  const both = [step, step.unpublished ?? {}];
  return {
    ...step,
    holds: sumOf(both, 'holds'),
    renewals: sumOf(both, 'renewals'),
    leaseUse: leaseUseOf(both),
  };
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

function increaseOfMode(start: ModeTotals, end: ModeTotals): ModeTotals {
  const counts: ModeTotals = increaseOfCounts(start, end);
  if (!counts.failedCalls) return counts;
  const reasons = Object.entries(end.failedBy ?? {});
  counts.failedBy = Object.fromEntries(
    reasons.map(([reason, calls]) => [reason, grown(calls, start.failedBy?.[reason])]),
  );
  return counts;
}

function increase(start: ResourceTotals, end: ResourceTotals): ResourceTotals {
  const modes = Object.entries(end.byMode ?? {});
  return Object.assign(increaseOfCounts(start, end), {
    holds: grown(end.holds ?? 0, start.holds),
    // This total falls when a lock client first reports here, which must not be taken for a restart from 0.
    releasedInTime: Math.max(0, (end.releasedInTime ?? 0) - (start.releasedInTime ?? 0)),
    leaseUse: end.leaseUse?.map((holds, at) => grown(holds, start.leaseUse?.[at])) ?? [],
    unpublished: end.unpublished && increase(start.unpublished ?? {}, end.unpublished),
    byMode: Object.fromEntries(
      modes.map(([mode, counts]) => [mode, increaseOfMode(start.byMode?.[mode] ?? {}, counts)]),
    ),
  });
}

/**
 * Sums each counter over the time steps. A sum of 0 becomes `null` (unknown) if the way in which the resource is
 * monitored now (`sources`) cannot detect such events.
 */
function knownCounts(steps: readonly ResourceTotals[], sources: readonly Source[], kind: string) {
  const has = (...wanted: Source[]) => wanted.some((source) => sources.includes(source));
  const exists = (name: CountName) => steps.at(-1)?.[name] !== undefined;
  const count = (name: CountName | 'holds' | 'releasedInTime', isSeen: boolean) =>
    sumOf(steps, name) || (isSeen ? 0 : null);
  const seesCalls = exists('calls') && has('client', 'trace_always');
  // Report acquire calls as unknown if neither a lock client nor continuous MONITOR counts them now, and none has
  // failed. Showing the old count with 0 failures would suggest that none has failed since.
  const calls = seesCalls || sumOf(steps, 'failedCalls') > 0 ? count('calls', seesCalls) : null;
  const unmatched = sumOf(steps, 'unmatched');
  const beyondLease = sum(leaseUseOf(steps).slice(PEAK_USE_RATIO.findIndex((bound) => bound >= 1) + 1));
  const none = followsHolds(sources) ? 0 : null;
  return {
    calls,
    ...(calls !== null && {
      outcomes: callOutcomes(
        (name) => sumOf(steps, name),
        (one) => one === kind,
      ),
    }),
    holds: count('holds', followsHolds(sources)),
    releases: Math.max(sumOf(steps, 'released'), sumOf(steps, 'holds')) || none,
    releasedInTime: count('releasedInTime', followsHolds(sources)),
    allExpired:
      Math.max(beyondLease, sumOf(steps, 'ranOut'), sumOf(steps, 'expired'), sumOf(steps, 'allExpired')) ||
      none,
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
  let left = LEASE_USE.quantile * sum(buckets);
  if (left === 0) return null;
  for (const [at, holds] of buckets.entries()) {
    left -= holds;
    if (left <= 0) return { above: PEAK_USE_RATIO[at - 1] ?? 0, atMost: PEAK_USE_RATIO[at] ?? null };
  }
  return null;
}
