// The series that `report` reads. The command and its recording rules share these tables.

import { AT_EXPORTER, HOT_BUSY_RULE, RECORDED, type Select } from './across-exporters.js';

/** Increase of one series over a period. */
export interface CountedSample {
  /** Metric name without `redis_lock_`, and with any histogram suffix, such as `hold_seconds_bucket`. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Metric families that a report reads, with the labels it needs besides those of the row. */
export const REPORT_FAMILIES: Readonly<Record<string, readonly string[]>> = {
  resource_source_info: ['source'],
  resource_info: ['kind'],
  acquire_total: ['mode'],
  acquire_failures_total: ['mode', 'reason'],
  release_total: [],
  release_not_owned_total: [],
  release_unmatched_total: [],
  acquire_wait_seconds_bucket: ['le'],
  hold_seconds_bucket: ['le'],
  hold_seconds_sum: [],
  hold_lease_ratio_bucket: ['le'],
  hold_lease_ratio_sum: ['renewed'],
  lease_peak_use_ratio_bucket: ['le'],
  renewals_total: [],
  lost_total: ['detected_by'],
  overruns_total: [],
  overlaps_total: [],
  abandoned_total: [],
  split_brains_total: [],
  fence_rejections_total: [],
  duplicate_executions_total: ['absorbed'],
  observed_unreported_expired_total: [],
  oldest_hold_seconds: [],
};

/**
 * Interval of the rules in {@link SIDECAR_RULES}. Each sample covers one interval, so samples can be summed over time.
 */
export const RECORD_S = 600;
/**
 * Subquery step of the rules in {@link SIDECAR_RULES}. A sample covers the time up to the last multiple of this step.
 */
export const RECORD_STEP_S = 15;

/**
 * Recording rules that aggregate the exporters which see only their own clients (sidecars and shards). Each rule covers
 * several metrics, whose names are in the label `family`.
 */
export const SIDECAR_RULES = {
  buckets: 'sidecars:redis_lock_buckets:increase10m',
  traffic: 'sidecars:redis_lock_traffic:increase10m',
  incidents: 'sidecars:redis_lock_incidents:increase10m',
  info: 'sidecars:redis_lock_info:count10m',
  peaks: 'sidecars:redis_lock_peaks:max10m',
} as const;
export type FamilyKind = keyof typeof SIDECAR_RULES;

const TRAFFIC = ['acquire_total', 'acquire_failures_total', 'release_total', 'renewals_total'];

/**
 * Returns which of the {@link SIDECAR_RULES} covers a metric. For `peaks` the report needs the highest value, for
 * `info` the number of scrapes, and for the others the increase.
 */
export function familyKind(name: string): FamilyKind {
  if (name.endsWith('_bucket')) return 'buckets';
  if (name.endsWith('_info')) return 'info';
  if (name.endsWith('_seconds')) return 'peaks';
  return name.endsWith('_sum') || TRAFFIC.includes(name) ? 'traffic' : 'incidents';
}

/** The figures of each hot lock over all exporters, which the dashboards read too. */
export const HOT_RULES = {
  busy: HOT_BUSY_RULE,
  attempts: RECORDED.hotAttempts,
  holds: RECORDED.hotHolds,
  contended: RECORDED.hotContended,
  longest: RECORDED.hotLongest,
  level: RECORDED.hotLevel,
  usualBusy: RECORDED.hotUsualBusy,
  gaveUp: RECORDED.hotGaveUp,
} as const;

/**
 * A marker rule that has a sample while {@link HOT_RULES} work. Without it, missing series could mean either that those
 * rules did not run or that no lock was hot.
 */
export const HOT_RECORDED_RULE = 'job:redis_lock_hot_recorded:group';

/**
 * The right side of `and` or `unless` that matches the series of sidecars and shards. It includes `pod`, because
 * Kubernetes gives the address in `instance` to another pod later.
 */
export function sidecars(select: Select, range: string): string {
  return `on (${AT_EXPORTER}, pod) last_over_time(${select('store_info', 'mode="held"')}[${range}])`;
}
