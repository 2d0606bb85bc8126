import { indent, keysOnce, PARTIAL } from '../../exporter/model/across-exporters.js';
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

/**
 * As `increases`, for losses, which a sidecar and the exporter beside Redis may both count. It is the larger of two sums:
 * over the exporters that get reports, and over the others, which may have replaced each other within the window.
 */
export function increasesOnce(counter: string, window: number): string {
  const counts = `increase(redis_lock_${counter}[${duration(window)}])`;
  const reporters = `last_over_time(redis_lock_resource_source_info{source=~"client|application"}[${duration(window)}])`;
  const sumOf = (operator: string) =>
    `sum by (${RESOURCE}) (${counts} ${operator} on (${RESOURCE_AT}) ${reporters})`;
  return `${sumOf('and')}\n>\n${sumOf('unless')}\nor\n${sumOf('unless')}\nor\n${sumOf('and')}`;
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
  return `redis_lock_${gauge}\nor\n(${whileDown})`;
}

/** Locks of each resource with one of these troubles. */
export function troubled(reasons: string, bridge: number, job: string): string {
  const locks = lasting(`troubled_keys{reason=~"${reasons}"}`, bridge, job);
  return `max by (${RESOURCE}) (\n  ${indent(locks)}\n) > 0`;
}

/** The keys of each resource that a gauge counts, over all its reasons and exporters. */
export function sampledKeys(gauge: string, window: number): string {
  const keys = `sum by (${RESOURCE_AT}) (\n  ${indent(gauge)}\n)`;
  return keysOnce(keys, RESOURCE, `last_over_time(${PARTIAL}[${duration(window)}])`);
}

/**
 * One sum divided by another. Without traffic it has no value; without the numerator's series it is 0.
 * Both sides must have the same labels.
 */
export function ratio(numerator: string, denominator: string): string {
  return `(\n  ${indent(orZero(numerator, denominator))}\n)\n/\n(${denominator} > 0)`;
}

/** The expression, or 0 for each series of `other` that it lacks. */
export function orZero(expression: string, other: string): string {
  return `${expression}\nor\n0 * ${other}`;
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
