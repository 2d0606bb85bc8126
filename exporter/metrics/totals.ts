import { COUNT_NAMES, COUNTS, type Count, type Counts, isCounted, LEASE_USE } from '../model/counts.js';
import type { EVENT_FAMILIES } from './catalogue/events.js';
import type { CounterFamily, FamiliesOf } from './families.js';

type CountedMetric = (typeof COUNTS)[keyof typeof COUNTS]['metrics'][number];
type Families = FamiliesOf<typeof EVENT_FAMILIES> & Readonly<Record<CountedMetric, CounterFamily>>;

/** Stands for the resource in counts of a whole store or process. */
export const WHOLE_STORE = '';

/** The counters of one resource. */
export interface ResourceTotals extends Counts {
  holds?: number;
  /** Holds in each bucket of `lease_peak_use_ratio`, not cumulated. */
  leaseUse?: readonly number[];
  /** `calls` and `failedCalls` of each mode. */
  byMode?: Record<string, Counts>;
}

/** Reads the true values of each resource's counters, also of those that `/metrics` still holds back. */
export function readTotals(families: Families): Map<string, ResourceTotals> {
  const all = new Map<string, ResourceTotals>();
  const totalsOf = (resource = WHOLE_STORE) => {
    const totals = all.get(resource) ?? {};
    all.set(resource, totals);
    return totals;
  };
  for (const name of COUNT_NAMES) {
    for (const { labels, value } of COUNTS[name].metrics.flatMap((metric) =>
      samplesOf(families[metric], COUNTS[name]),
    )) {
      const totals = totalsOf(labels.resource);
      const parts: Counts[] = [totals];
      if (labels.mode !== undefined) {
        const ofMode = { ...totals.byMode?.[labels.mode] };
        totals.byMode = { ...totals.byMode, [labels.mode]: ofMode };
        parts.push(ofMode);
      }
      for (const counts of parts) counts[name] = (counts[name] ?? 0) + value;
    }
  }
  for (const [[resource], holds] of families.hold_seconds.entries())
    totalsOf(resource).holds = holds.countAt(Number.POSITIVE_INFINITY);
  for (const [[resource], { buckets }] of families[LEASE_USE.metric].entries())
    totalsOf(resource).leaseUse = [...buckets];
  return all;
}

/** A series that does not belong to the count still shows that the count is measured, so it gives 0. */
function samplesOf(family: CounterFamily, count: Count) {
  const names = family.spec.labels.filter((label) => label !== 'store');
  return Array.from(family.entries(), ([values, { value }]) => {
    const labels = Object.fromEntries(names.map((label, at) => [label, values[at]]));
    return { labels, value: isCounted(count, labels) ? value : 0 };
  });
}
