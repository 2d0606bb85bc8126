import { indent } from '../../exporter/model/across-exporters.js';
import { COUNTS, type CountName, matchersOf } from '../../exporter/model/counts.js';

/** Labels that every aggregation keeps, so that routing and inhibition go on matching. */
export const JOB = 'cluster, namespace, job';
export const INSTANCE = `${JOB}, instance`;
export const STORE = `${JOB}, store`;
export const RESOURCE = `${STORE}, resource`;
/**
 * Labels of one resource at one exporter. A sidecar samples the locks of its pod, and another exporter all of them
 * without knowing their clients, so values are compared within one exporter before the exporters are joined.
 */
export const RESOURCE_AT = `${RESOURCE}, instance`;

/** Matcher that leaves out applications, which may export some of our counters under the exporters' job. */
export const EXPORTERS_ONLY = 'role!="application"';

/** The series of a count that has one metric, without the prefix. */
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

/** `sum by (…) (increase(redis_lock_X[window]))`: what comes from events is summed over exporters, after the increase. */
export function increases(counter: string, window: number, by = RESOURCE): string {
  return `sum by (${by}) (increase(redis_lock_${counter}[${duration(window)}]))`;
}

/** The exporters that read a resource in Redis while its lock clients report to others: to sidecars or shards. */
export function besideSidecars(window: number): string {
  const clients = bridged('resource_source_info{source="client"}', window);
  return `(${bridged('resource_info', window)} and on (${RESOURCE}) ${clients} unless on (${RESOURCE_AT}) ${clients})`;
}

/** As `increases`, per second. */
export function rates(counter: string, window: number, by = RESOURCE): string {
  return `sum by (${by}) (rate(redis_lock_${counter}[${duration(window)}]))`;
}

/** A gauge over the last `bridge` seconds, so that a failed scrape does not end `for`. */
export function bridged(gauge: string, bridge: number): string {
  return `max_over_time(redis_lock_${gauge}[${duration(bridge)}])`;
}

/** A gauge that is bridged only while its exporter is not scraped. A plain window would make a short state outlast `for`. */
export function lasting(gauge: string, bridge: number, job: string): string {
  const whileDown = `${bridged(gauge, bridge)} unless on (cluster, namespace, instance) up{job=${JSON.stringify(job)}} == 1`;
  return `redis_lock_${gauge}\nor (${whileDown})`;
}

/** The q-quantile of a histogram over a window, per resource. `selector` names its buckets. */
export function quantile(q: number, selector: string, window: number): string {
  return `histogram_quantile(${q}, ${rates(selector, window, `${RESOURCE}, le`)})`;
}

/** Policies of resources, as they were within the last `window`. `labels` is a matcher such as `kind="leader"`. */
export function policy(labels: string, window: number): string {
  return `on (${RESOURCE}) ${policyInfo(labels, window)}`;
}

/** The series that {@link policy} joins. */
export function policyInfo(labels: string, window: number): string {
  return `last_over_time(redis_lock_resource_info{${labels}}[${duration(window)}])`;
}

export { indent };

/** The resources that somebody wrote down, or that the exporter knows to be locks. Nobody is paged for others. */
export function listed(window: number): string {
  return `on (${RESOURCE}) ${bridged('resource_listed', window)}`;
}

/** The P99 of a histogram, for the resources in which `count` rose by at least `floor`. */
export function p99AtLeast(buckets: string, count: string, window: number, floor: number): string {
  return `${quantile(0.99, buckets, window)}\nand ${increases(count, window)} >= ${floor}`;
}
