import { COUNTS, matchersOf } from '../../exporter/model/counts.js';
import { sumBy } from './expressions.js';
import { family, target } from './metrics.js';

/** Reasons that are a failure of service. */
export const FAILED = matchersOf(COUNTS.failedCalls).join(', ');

/** Losses that were not given up on purpose by a hold's own limit. */
export const UNWANTED = matchersOf(COUNTS.lost).join(', ');

/** Holds that were never extended: for these, hold time divided by lease must stay below 1. */
export const FIXED_LEASE = 'renewed="false"';

/** 1 or 0 for each target that was an exporter within a day. Applications may be scraped under the same job. */
export function exporterTargets(): string {
  return `${target('up')} and on (cluster, namespace, job, instance) last_over_time(${family('exporter_build_info')}[1d])`;
}

/** How many of a set fulfil a condition: 0 where the set is there and none does, nothing where the set is not there. */
export function countWhere(set: string, condition: string): string {
  return `count(${set} ${condition}) or 0 * count(${set})`;
}

/** The first of `count` rows by `expression`, to be joined with `and`: only for tables as of now. */
export function among(count: number, expression: string): string {
  return `and on (store, resource) topk(${count}, ${expression})`;
}

/**
 * Sampled age: seconds since the last good sample of each store. Sidecars and shards, which sample the locks of their
 * clients only, count where no exporter sweeps the store.
 */
export function sampleAge(): string {
  const latest = family('sample_timestamp_seconds');
  const sweeps = `on (cluster, namespace, job, instance, store) ${family('store_info', 'mode="sweep"')}`;
  return `time() - (max by (store) (${latest} and ${sweeps}) or max by (store) (${latest}))`;
}

/** Acquires per second, the whole of every share. */
export function attempts(by: readonly string[] = []): string {
  return sumBy(by, `rate(${family('acquire_total')}[$__rate_interval])`);
}
