import {
  COUNT_NAMES,
  COUNTS,
  type Count,
  type CountName,
  type Counts,
  isCounted,
  LEASE_USE,
} from '../model/counts.js';
import type { EVENT_FAMILIES } from './catalogue/events.js';
import type { CounterFamily, FamiliesOf } from './families.js';

type CountedMetric = (typeof COUNTS)[keyof typeof COUNTS]['metrics'][number];
type Families = FamiliesOf<typeof EVENT_FAMILIES> & Readonly<Record<CountedMetric, CounterFamily>>;

/** The map key for counters that have no label `resource`, because they cover a whole Redis or the whole process. */
export const WHOLE_STORE = '';

/** The counters of one resource's holds. */
export interface HoldTotals extends Pick<Counts, 'renewals'> {
  /** Number of holds whose duration is known. */
  holds?: number;
  /** Holds in each bucket of `lease_peak_use_ratio`, not cumulated. */
  leaseUse?: readonly number[];
}

/** The counters of one resource. */
export interface ResourceTotals extends Counts, HoldTotals {
  releasedInTime?: number;
  /** Holds seen in Redis whose lock clients report to another exporter. They are not on this exporter's `/metrics`. */
  unpublished?: HoldTotals | undefined;
  byMode?: Record<string, ModeTotals>;
}

/** The counts of the calls of one acquire mode. */
export interface ModeTotals extends Counts {
  /** `failedCalls` by their label `reason`. */
  failedBy?: Record<string, number>;
}

/** Reads the true values of each resource's counters, even of new ones that `/metrics` still shows as 0. */
export function readTotals(
  families: Families,
  unpublished: ReadonlyMap<string, HoldTotals>,
): Map<string, ResourceTotals> {
  const all = new Map<string, ResourceTotals>();
  const totalsOf = (resource = WHOLE_STORE) => {
    const totals = all.get(resource) ?? {};
    all.set(resource, totals);
    return totals;
  };
  for (const name of COUNT_NAMES)
    for (const metric of COUNTS[name].metrics) addCount(name, families[metric], totalsOf);
  for (const [[resource], holds] of families.hold_seconds.entries())
    totalsOf(resource).holds = holds.countAt(Number.POSITIVE_INFINITY);
  for (const [[resource], { buckets }] of families[LEASE_USE.metric].entries())
    totalsOf(resource).leaseUse = [...buckets];
  for (const [resource, totals] of unpublished) totalsOf(resource).unpublished = totals;
  return all;
}

/** Adds the value of each series of one metric to the total `name` of that series' resource. */
function addCount(
  name: CountName,
  family: CounterFamily,
  totalsOf: (resource?: string) => ResourceTotals,
): void {
  const count: Count = COUNTS[name];
  const names = family.spec.labels.filter((label) => label !== 'store');
  const labels: Partial<Record<(typeof names)[number], string | undefined>> = {};
  for (const [values, series] of family.entries()) {
    names.forEach((label, at) => {
      labels[label] = values[at];
    });
    // A series that the label filter excludes adds 0. The total is then 0 (measured) instead of absent (not measured).
    const value = isCounted(count, labels) ? series.value : 0;
    const totals = totalsOf(labels.resource);
    totals[name] = (totals[name] ?? 0) + value;
    if (labels.mode === undefined) continue;
    totals.byMode ??= {};
    const ofMode = totals.byMode[labels.mode] ?? {};
    ofMode[name] = (ofMode[name] ?? 0) + value;
    totals.byMode[labels.mode] = ofMode;
    if (name !== 'failedCalls' || labels.reason === undefined || value === 0) continue;
    ofMode.failedBy ??= {};
    ofMode.failedBy[labels.reason] = value;
  }
}
