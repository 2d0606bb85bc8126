import {
  HOT_BUSY_RULE,
  hotTotal,
  settled,
  UNREPORTED_RULE,
  unfiltered,
} from '../../exporter/model/across-exporters.js';
import {
  counted,
  duration,
  EXPORTERS_ONLY,
  increases,
  increasesOnce,
  indent,
  JOB,
  orZero,
  quantile,
  RESOURCE,
  RESOURCE_AT,
  rates,
  STORE,
} from './promql.js';
import type { RecordingRule, RuleGroup, RuleOptions } from './rule.js';
import { THRESHOLDS } from './thresholds.js';
import { verdictRule } from './verdict-rule.js';

const PAGE_WINDOW = 5 * 60;
/** A new sidecar shows its first count this late: `--first-increment-hold`, and a scrape. */
const FIRST_COUNT_DELAY = 75;
const HOUR = 60 * 60;
const HOURS_A_DAY = 24;
const LOCKS = { by: `${RESOURCE}, lock`, select: unfiltered };
/** Readers share a lock, so their times can add up to more than the whole. */
const BUSY = `clamp_max(${hotTotal('hot_busy_ratio', LOCKS)}, 1)`;

/** Rules for dashboards, in one group: what many panels ask for, worked out once. No alert depends on them. */
export function recordingRules({ job }: RuleOptions): RuleGroup<RecordingRule> {
  const rules = [
    ...failureRules(),
    ...eventRules(),
    ...leaseRules(),
    ...hotRules(),
    verdictRule(job),
    {
      record: 'job:redis_lock_samples:sum',
      expr: `sum by (${JOB}) (scrape_samples_post_metric_relabeling{job="${job}",${EXPORTERS_ONLY}})`,
    },
  ];
  return { name: 'redis-lock-recording', rules };
}

function failureRules(): RecordingRule[] {
  const levels = [
    ['resource_mode', `${RESOURCE}, mode`],
    ['resource', RESOURCE],
    ['store', STORE],
    ['job', JOB],
  ] as const;
  return levels.map(([level, by]) => ({
    record: `${level}:redis_lock_acquire_failures:ratio_rate5m`,
    expr: failureRatio(by),
  }));
}

/** Here, unlike in the alerts, a quiet resource has no value, and one without failures is 0. */
function failureRatio(by: string): string {
  const failures = rates(counted('failedCalls'), PAGE_WINDOW, by);
  const calls = rates('acquire_total', PAGE_WINDOW, by);
  return `(\n  ${orZero(failures, calls).replaceAll('\n', '\n  ')}\n)\n/\n(${calls} > 0)`;
}

function increaseOf(counter: string, window: number, by = RESOURCE): string {
  const isLoss = counter === 'lost_total' || counter === 'release_not_owned_total';
  return isLoss ? increasesOnce(counter, window) : increases(counter, window, by);
}

function eventRules(): RecordingRule[] {
  const increase = (family: string) => ({
    record: `resource:redis_lock_${family}:increase15m`,
    expr: increaseOf(`${family}_total`, 15 * 60),
  });
  return [
    increase('lost'),
    { record: UNREPORTED_RULE, expr: unreportedLosses() },
    increase('overlaps'),
    increase('release_not_owned'),
    {
      record: 'resource:redis_lock_acquire:rate5m',
      expr: rates('acquire_total', PAGE_WINDOW),
    },
  ];
}

/** The window of the reports is wider, because a client may report the same loss sooner or later. */
function unreportedLosses(): string {
  const { eventWindow } = THRESHOLDS.durations;
  const wider = duration(2 * eventWindow);
  const clients = `on (${RESOURCE_AT}) last_over_time(redis_lock_resource_source_info{source="client"}[${wider}])`;
  const seen = (counter: string) =>
    `round(increase(redis_lock_${counter}[${duration(eventWindow)}] offset ${duration(FIRST_COUNT_DELAY)}))`;
  const reported = `sum by (${RESOURCE}) (round(increase(redis_lock_lost_total[${wider}])) and ${clients})`;
  // An overrun is another proof of the same loss, so the larger count is taken. Its label only keeps the two apart.
  const counts = [
    reported,
    `sum by (${RESOURCE_AT}) (${seen('lost_total')} unless ${clients})`,
    `label_replace(${seen('overruns_total')}, "proof", "overrun", "", "")`,
  ];
  return `max by (${RESOURCE}) (\n  ${indent(counts.join('\nor\n'))}\n)\n-\n${reported}`;
}

function leaseRules(): RecordingRule[] {
  const p99 = (name: string, selector: string) => ({
    record: `resource:redis_lock_${name}:p99_rate5m`,
    expr: quantile(0.99, selector, PAGE_WINDOW),
  });
  const mean = (family: string) =>
    `${rates(`${family}_sum`, PAGE_WINDOW)}\n/\n(${rates(`${family}_count`, PAGE_WINDOW)} > 0)`;
  return [
    p99('acquire_wait_seconds', 'acquire_wait_seconds_bucket'),
    p99('hold_seconds', 'hold_seconds_bucket'),
    p99('hold_lease_ratio', 'hold_lease_ratio_bucket{renewed="false"}'),
    p99('lease_peak_use_ratio', 'lease_peak_use_ratio_bucket'),
    { record: 'resource:redis_lock_renewals:rate5m', expr: rates('renewals_total', PAGE_WINDOW) },
    { record: 'resource:redis_lock_renewals_per_hold:mean5m', expr: mean('renewals_per_hold') },
    // Seconds held per second: of a resource with one lock its busy share, else the mean number of locks held.
    { record: 'resource:redis_lock_busy:share_rate5m', expr: rates('hold_seconds_sum', PAGE_WINDOW) },
  ];
}

function hotRules(): RecordingRule[] {
  return [
    { record: HOT_BUSY_RULE, expr: settled(BUSY) },
    { record: 'resource_lock:redis_lock_hot_attempts:sum', expr: settled(hotTotal('hot_attempts', LOCKS)) },
  ];
}

/**
 * A few daily series for the quarterly review, kept longer than the raw data. Evaluated once an hour: the hourly rules
 * come first, the daily ones add them up, so that few read a day of raw samples. Query them with
 * `last_over_time(…[2h])`.
 * @param hour seconds that an hour takes here; a live proof has shorter ones, and days of 24 of them
 */
export function dailyRules(hour = HOUR): RuleGroup<RecordingRule> {
  // Half an hour less than a day: Prometheus 2 counts a value at the very start of a window, Prometheus 3 does not.
  const day = duration((HOURS_A_DAY - 0.5) * hour);
  const hourly = (family: string, counter: string, level = 'resource', by = RESOURCE) => ({
    record: `${level}:redis_lock_${family}:increase1h`,
    expr: increaseOf(counter, hour, by),
  });
  const daily = (family: string) => ({
    record: `resource:redis_lock_${family}:increase1d`,
    expr: `sum_over_time(resource:redis_lock_${family}:increase1h[${day}])`,
  });
  // An increment between the last scrape of one hour and the first of the next is in neither, and here every single one matters.
  const wholeDay = (family: string) => ({
    record: daily(family).record,
    expr: increaseOf(`${family}_total`, HOURS_A_DAY * hour),
  });
  const counters = Object.entries({ acquire: daily, lost: wholeDay, overlaps: wholeDay, release: daily });
  const rules = [
    ...counters.flatMap(([family, ofDay]) => [hourly(family, `${family}_total`), ofDay(family)]),
    hourly('hold_seconds_bucket', 'hold_seconds_bucket', 'resource_le', `${RESOURCE}, le`),
    {
      record: 'resource:redis_lock_hold_seconds:p99_1d',
      expr: `histogram_quantile(0.99, sum_over_time(resource_le:redis_lock_hold_seconds_bucket:increase1h[${day}]))`,
    },
    ...peakHours(hour, day),
  ];
  return { name: 'redis-lock-daily', interval: duration(hour), rules };
}

function peakHours(hour: number, day: string): RecordingRule[] {
  const peak = (name: string, expr: string) => [
    { record: `resource:redis_lock_${name}:avg1h`, expr },
    {
      record: `resource:redis_lock_${name}:peak_hour1d`,
      expr: `max_over_time(resource:redis_lock_${name}:avg1h[${day}])`,
    },
  ];
  // A lock has a series only while it is hot, so its other minutes count as idle.
  const minutes = `[${duration(hour)}:${duration(hour / 60)}]`;
  const held = `sum_over_time(${BUSY}${minutes})`;
  const monitored = `count_over_time(group by (${STORE}) (redis_lock_store_info)${minutes})`;
  const busyLock = `max by (${RESOURCE}) (\n  ${indent(held)}\n)\n/ on (${STORE}) group_left ()\n(${monitored} > 0)`;
  return [...peak('busy', rates('hold_seconds_sum', hour)), ...peak('hot_busy_ratio', busyLock)];
}
