import { LEASE_RATIO } from '../metrics/catalogue/spec.js';
import { type ResourceTotals, WHOLE_STORE } from '../metrics/totals.js';
import { COUNT_NAMES, type CountName, type Counts, LEASE_USE } from '../model/counts.js';
import type { Source } from '../model/events.js';
import { type CountedFigures, type FigureStep, followsHolds, STEP_MS, STEPS } from '../model/figures.js';

type Totals = ReadonlyMap<string, ResourceTotals>;

/** The increase of the counters in each step of the last 15 minutes, the oldest first. */
export interface RecentCounts {
  readonly periodMs: number;
  readonly steps: ReadonlyMap<string, readonly ResourceTotals[]>;
}

interface HistoryContext {
  readonly store: string;
  readonly readTotals: () => Totals;
  /** Whether the resource's locks have the token of a client that does not report here. */
  readonly reportsElsewhere: (resource: string) => boolean;
}

/**
 * The last 15 minutes of each resource. It copies the counters once per step, so an event costs nothing here, and the
 * cardinality limit of the metrics bounds its size.
 */
export class ResourceHistory {
  readonly #context: HistoryContext;
  /** The counters at the start of each step, the oldest first. */
  #marks: { readonly atMs: number; readonly totals: Totals }[];
  #sources = new Map<string, Source[]>();
  /** When each resource last had no source that sees every hold. */
  readonly #blindAtMs = new Map<string, number>();

  constructor(context: HistoryContext, nowMs: number) {
    this.#context = context;
    this.#marks = [{ atMs: nowMs, totals: new Map() }];
  }

  /** The present sources of each resource that was seen, and is still selected. */
  get sources(): ReadonlyMap<string, readonly Source[]> {
    return this.#sources;
  }

  /**
   * Call it every second, with the present sources of all resources.
   * @param isSweeping all selected keys are read, so a resource without a source is no longer selected, and is left out
   */
  tick(
    nowMs: number,
    sources: readonly (readonly [resource: string, source: Source])[],
    { isSweeping = false } = {},
  ): void {
    this.#sources = new Map([...this.#sources.keys()].map((resource) => [resource, []]));
    for (const [resource, source] of sources)
      this.#sources.set(resource, [...(this.#sources.get(resource) ?? []), source]);
    for (const [resource, own] of this.#sources) if (!followsHolds(own)) this.#blindAtMs.set(resource, nowMs);
    if (isSweeping) this.#sources = new Map([...this.#sources].filter(([, own]) => own.length > 0));
    const lastMs = this.#marks.at(-1)?.atMs ?? nowMs;
    const due = Math.floor((nowMs - lastMs) / STEP_MS);
    if (due < 1) return;
    const totals = this.#context.readTotals();
    // After a pause of the process several steps are due.
    for (let step = Math.max(1, due - STEPS); step <= due; step += 1)
      this.#marks.push({ atMs: lastMs + step * STEP_MS, totals });
    this.#marks = this.#marks.slice(-STEPS);
  }

  /** The counts of each step, for each resource and for the store. */
  recent(nowMs: number): RecentCounts {
    const all = [...this.#marks.map(({ totals }) => totals), this.#context.readTotals()];
    const stepsOf = (resource: string) =>
      all.slice(1).map((end, at) => increase(all[at]?.get(resource) ?? {}, end.get(resource) ?? {}));
    return {
      periodMs: nowMs - (this.#marks[0]?.atMs ?? nowMs),
      steps: new Map([WHOLE_STORE, ...this.#sources.keys()].map((resource) => [resource, stepsOf(resource)])),
    };
  }

  figures(nowMs: number, { periodMs, steps: allSteps } = this.recent(nowMs)): CountedFigures[] {
    const { store, reportsElsewhere } = this.#context;
    return [...this.#sources].map(([resource, sources]) => {
      const steps = allSteps.get(resource) ?? [];
      const blindAtMs = this.#blindAtMs.get(resource) ?? Number.NEGATIVE_INFINITY;
      return {
        ...{ store, resource, sources, reportsElsewhere: reportsElsewhere(resource), periodMs },
        followedMs: followsHolds(sources) ? Math.min(periodMs, nowMs - blindAtMs) : 0,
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

/** Holds in each bucket of {@link LEASE_RATIO}, and beyond the last. */
export function leaseUseOf(steps: readonly ResourceTotals[]): number[] {
  return [...LEASE_RATIO, Infinity].map((_, at) =>
    steps.reduce((sum, step) => sum + (step.leaseUse?.[at] ?? 0), 0),
  );
}

/** A counter that was withdrawn and created again has started from 0. */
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

/** A count of 0 is shown only if a present source would have seen more. */
function knownCounts(steps: readonly ResourceTotals[], sources: readonly Source[]) {
  const has = (...wanted: Source[]) => wanted.some((source) => sources.includes(source));
  const exists = (name: CountName) => steps.at(-1)?.[name] !== undefined;
  const count = (name: CountName | 'holds', isSeen: boolean) => sumOf(steps, name) || (isSeen ? 0 : null);
  const seesCalls = exists('calls') && has('client', 'trace_always');
  // Calls from an earlier part of the period would make it look as if none had failed since.
  const calls = seesCalls || sumOf(steps, 'failedCalls') > 0 ? count('calls', seesCalls) : null;
  return {
    calls,
    failedCalls: count('failedCalls', calls !== null),
    holds: count('holds', followsHolds(sources)),
    renewals: count('renewals', followsHolds(sources)),
    notOwned: count('notOwned', has('client', 'trace')),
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
