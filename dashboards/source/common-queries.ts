import { sumBy } from './expressions.js';
import { family, lookup, target } from './metrics.js';

/** Legend of a resource's line. All graphs use the same one, because Grafana derives the line's colour from it. */
export const NAMED = '{{resource}} ({{store}})';

/**
 * `up` of the targets that were an exporter within the last day. It leaves out applications scraped under the same job.
 */
export function exporterTargets(up = target('up')): string {
  return `${up} and on (cluster, namespace, job, instance) last_over_time(${lookup('exporter_build_info')}[1d])`;
}

/**
 * Counts the series of `set` that meet a condition. The result is 0 if none does, and empty if `set` has no series.
 * @param condition such as `== 0`
 */
export function countWhere(set: string, condition: string): string {
  return `sum(${set} ${condition.replace(' ', ' bool ')})`;
}

/**
 * Seconds since the last successful sample of each Redis. Sidecars and shards sample only the locks of their own
 * clients, so they are used only if that Redis has had no central exporter for a day.
 */
export function sampleAge(): string {
  const latest = family('sample_timestamp_seconds');
  const sweeps = `on (cluster, namespace, job, instance, store) ${lookup('store_info', 'mode="sweep"')}`;
  return `time() - (max by (store) (${latest} and ${sweeps}) or max by (store) (${latest}) unless on (store) ${centralWithin('1d')})`;
}

function centralWithin(range: string): string {
  return `last_over_time(${family('store_info', 'mode="sweep"')}[${range}])`;
}

/** For each monitored Redis that had a central exporter within a day: 1 if it is missing now, otherwise 0. */
export function isCentralMissing(): string {
  const stores = (series: string) => `group by (cluster, namespace, job, store) (${series})`;
  return `(0 * ${stores(centralWithin('90s'))} or ${stores(centralWithin('1d'))} and ${stores(family('store_info'))})`;
}

/** Calls to acquire per second. This is the denominator of ratios such as the failure rate. */
export function attempts(by: readonly string[] = []): string {
  return sumBy(by, `rate(${family('acquire_total')}[$__rate_interval])`);
}
