import { indent, unfiltered } from '../../exporter/model/across-exporters.js';
import { COUNTS, type CountName, matchersOf } from '../../exporter/model/counts.js';

/** Labels that every aggregation keeps, so that routes and joins go on matching. */
export const JOB = 'cluster, namespace, job';
export const INSTANCE = `${JOB}, instance`;
export const STORE = `${JOB}, store`;
export const RESOURCE = `${STORE}, resource`;
/**
 * Labels that identify one resource at one exporter. Use them to compare values within each exporter before
 * aggregating, because exporters see different things: a sidecar samples only the locks of its pod, and the central
 * exporter samples all locks but does not know their clients.
 */
export const RESOURCE_AT = `${RESOURCE}, instance`;

/** Matcher that leaves out applications, which may export some of our counters under the exporters' job. */
export const EXPORTERS_ONLY = 'role!="application"';

/** Returns the selector, without `redis_lock_`, for an entry of `COUNTS` that consists of a single metric. */
export function counted(name: CountName): string {
  const matchers = matchersOf(COUNTS[name]);
  return `${COUNTS[name].metrics[0]}${matchers.length > 0 ? `{${matchers.join(',')}}` : ''}`;
}

export const LOSSES = counted('lost');

/** Seconds as Prometheus writes them: 300 → `5m`, 90 → `90s`, 1.5 → `1500ms`. */
export function duration(seconds: number): string {
  const ms = Math.max(1, Math.round(seconds * 1000));
  for (const [unit, size] of [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['m', 60_000],
    ['s', 1000],
  ] as const) {
    if (ms % size === 0 && (unit !== 'd' || ms > size)) return `${ms / size}${unit}`;
  }
  return `${ms}ms`;
}

/** Builds `sum by (…) (increase(redis_lock_X[window]))`: the increase at each exporter, summed over all exporters. */
export function increases(counter: string, window: number, by = RESOURCE): string {
  return `sum by (${by}) (increase(redis_lock_${counter}[${duration(window)}]))`;
}

/** A part of a histogram. Both limits must be bounds of its buckets. */
interface Band {
  readonly above: number;
  readonly upTo?: number;
  readonly matchers?: readonly string[];
}

/**
 * Counts a histogram's observations in one band. The result is 0 exactly if there were none.
 *
 * It uses `delta`, because `increase` extrapolates a bucket that began near 0 less far than the others. Their difference
 * would then show an observation that never was. After a restart, `delta` can only count too few.
 */
export function observations(histogram: string, band: Band, window: number, by = RESOURCE): string {
  const { above, upTo, matchers = [] } = band;
  const change = (series: string) => `delta(${series}[${duration(window)}])`;
  // Prometheus 3 stores the bound 10 as 10.0.
  const bucket = (bound: number) =>
    unfiltered(
      `${histogram}_bucket`,
      ...matchers,
      Number.isInteger(bound) ? `le=~"${bound}|${bound}.0"` : `le="${bound}"`,
    );
  const all = upTo === undefined ? unfiltered(`${histogram}_count`, ...matchers) : bucket(upTo);
  return `sum by (${by}) (\n  ${change(all)}\n  - ignoring (le) ${change(bucket(above))}\n)`;
}

/** Selects the exporters that see a resource only in Redis, while its lock clients report to sidecars or shards. */
export function centralExporters(window: number): string {
  const clients = bridged('resource_source_info{source="client"}', window);
  return `(${bridged('resource_info', window)} and on (${RESOURCE}) ${clients} unless on (${RESOURCE_AT}) ${clients})`;
}

/** As `increases`, per second. */
export function rates(counter: string, window: number, by = RESOURCE): string {
  return `sum by (${by}) (rate(redis_lock_${counter}[${duration(window)}]))`;
}

/** The maximum of a gauge over the last `bridge` seconds, so that a failed scrape does not reset an alert's `for`. */
export function bridged(gauge: string, bridge: number): string {
  return `max_over_time(redis_lock_${gauge}[${duration(bridge)}])`;
}

/**
 * The current value of a gauge, falling back to {@link bridged} only while scrapes of its exporter fail. Always using
 * `bridged` would stretch a brief state until it satisfies an alert's `for`.
 */
export function lasting(gauge: string, bridge: number, job: string): string {
  const whileDown = `${bridged(gauge, bridge)} unless on (cluster, namespace, instance) up{job=${JSON.stringify(job)}} == 1`;
  return `redis_lock_${gauge}\nor (${whileDown})`;
}

/** The q-quantile of a histogram over a window, per resource. `selector` names its buckets. */
export function quantile(q: number, selector: string, window: number): string {
  return `histogram_quantile(${q}, ${rates(selector, window, `${RESOURCE}, le`)})`;
}

/**
 * Builds the right side of `and` or `unless` that matches resources by their settings within the last `window`.
 * `labels` is a matcher such as `kind="leader"`.
 */
export function policy(labels: string, window: number): string {
  return `on (${RESOURCE}) ${policyInfo(labels, window)}`;
}

/** The series that {@link policy} joins. */
export function policyInfo(labels: string, window: number): string {
  return `last_over_time(redis_lock_resource_info{${labels}}[${duration(window)}])`;
}

export { indent };

/**
 * Builds the right side of `and` that matches the resources which are configured, or which the exporter knows to be
 * locks. Alerts use it to avoid paging for other keys.
 */
export function listed(window: number): string {
  return `on (${RESOURCE}) ${bridged('resource_listed', window)}`;
}

/** The P99 of a histogram, for the resources in which `count` rose by at least `floor`. */
export function p99AtLeast(buckets: string, count: string, window: number, floor: number): string {
  return `${quantile(0.99, buckets, window)}\nand ${increases(count, window)} >= ${floor}`;
}
