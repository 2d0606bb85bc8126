// Figures from the recording rules. They cost the same for any number of pods, and `Instance` does not change them.

import { RECORDED } from '../../exporter/model/across-exporters.js';
import { LEASE_USE } from '../../exporter/model/counts.js';
import { ONE_RESOURCE, share, sumBy } from './expressions.js';
import type { Variable } from './grafana-types.js';
import { recorded } from './metrics.js';
import { hiddenList } from './variables.js';

/** Distance of the points that {@link total} adds up. A fixed one makes the sum independent of how often rules run. */
export const TOTAL_STEP_S = 30;

/** Selects the stores of {@link unrecordedStores}. PromQL reads both sides of `or`, so a fallback needs this to be free. */
export const UNRECORDED = 'store=~"$unrecorded"';

/** The stores that had an older version's rules in the time shown. For these, scraped series fill in. */
export function unrecordedStores(): Variable {
  const withOlderRules = `${recorded(RECORDED.held)} unless ${recorded(RECORDED.holds)}`;
  return hiddenList('unrecorded', 'store', `last_over_time((${withOlderRules})[$__range:1m])`);
}

/** The least step of a graph with {@link perPoint}. Prometheus evaluates rules once a minute by default. */
export const RULE_STEP = '1m';

/** One point of a graph, from all samples since the point before, so that a long time range skips none. */
export function perPoint(how: 'avg' | 'max', selector: string, offset = ''): string {
  return `${how}_over_time(${selector}[$__interval]${offset})`;
}

/** The number of events in a time, from their recorded rate. */
export function total(selector: string, range: string, offset = ''): string {
  return `${TOTAL_STEP_S} * sum_over_time(${selector}[${range}:${TOTAL_STEP_S}s]${offset})`;
}

/** The share of each resource's calls that got no lock. @param reasons a matcher */
export function failureShare(reasons: string, range: '$__interval' | '$__range'): string {
  const sum = (selector: string) => sumBy(ONE_RESOURCE, `sum_over_time(${selector}[${range}])`);
  // Older rules recorded the calls without their failures, which would look like 0 %. The calls by mode came with them.
  return share(sum(recorded(RECORDED.failures, reasons)), sum(recorded(RECORDED.callsByMode)));
}

/** The P99 of each resource's lease use in the time shown. */
export function leaseUseShown(): string {
  return `histogram_quantile(${LEASE_USE.quantile}, sum_over_time(${recorded(RECORDED.leaseUse)}[$__range])) >= 0`;
}
