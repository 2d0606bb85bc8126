import { CATALOGUE } from '../../exporter/metrics/catalogue/catalogue.js';
import { type FamilySpec, METRIC_PREFIX } from '../../exporter/metrics/catalogue/spec.js';

/**
 * The name of one of our metrics, without `redis_lock_`. A name that is not in the catalogue makes the generator throw.
 */
export type FamilyName = string;

/** Labels that identify a scrape target. A target without the label `cluster` or `namespace` fits `.*` as well. */
const TARGET = ['job', 'instance', 'cluster', 'namespace'] as const;

function matchersOf(labels: readonly string[]): string[] {
  return labels.map((label) => `${label}=~"$${label}"`);
}

/**
 * Builds the selector of a metric, filtered by the dashboard's variables: always by those in `TARGET`, and by `store`
 * and `resource` if the metric has these labels. `more` are further matchers.
 */
export function family(name: FamilyName, ...more: string[]): string {
  return selector(METRIC_PREFIX + name, specOf(name).labels, more);
}

/**
 * Builds a selector without the dashboard's variables, for the right side of a join whose left side is already
 * filtered.
 */
export function lookup(name: FamilyName, ...more: string[]): string {
  return specOf(name).name + (more.length > 0 ? `{${more.join(',')}}` : '');
}

/** {@link family} for the series of a histogram's buckets. */
export function buckets(name: FamilyName, ...more: string[]): string {
  return selector(`${METRIC_PREFIX}${name}_bucket`, specOf(name).labels, more);
}

/** A selector of the scrape itself or of the process: `up`, `process_resident_memory_bytes`. */
export function target(name: string, ...more: string[]): string {
  return selector(name, [], more);
}

/** Builds the selector of a recording rule, which has no label `instance`. A test checks that the rule exists. */
export function recorded(name: `resource${string}`, ...more: string[]): string {
  return `${name}{${[...matchersOf(['job', 'cluster', 'namespace', 'store', 'resource']), ...more].join(',')}}`;
}

/** {@link lookup} for a recording rule. */
export function lookupRecorded(name: `resource${string}`, ...more: string[]): string {
  return name + (more.length > 0 ? `{${more.join(',')}}` : '');
}

/**
 * Selects this project's firing alerts. Each matcher ends in `|`, so that it also matches a missing label. An alert
 * without an instance, store or resource thus stays visible when the user filters by one. `more` are further matchers.
 */
export function alerts(...more: string[]): string {
  const own = ['alertname=~"RedisLock.*"', 'alertstate="firing"', 'cluster=~"$cluster|"'];
  const bridged = ['namespace', 'job', 'instance', 'store', 'resource'].map(
    (label) => `${label}=~"$${label}|"`,
  );
  return `ALERTS{${[...own, ...bridged, ...more].join(',')}}`;
}

/** The finite upper bounds of a histogram's buckets. Empty for other metrics. */
export function bucketBounds(name: FamilyName): readonly number[] {
  const spec = specOf(name);
  return spec.type === 'histogram' ? spec.buckets : [];
}

/** The largest finite bucket: a quantile that reaches it may in truth be anything above. */
export function largestBucket(name: FamilyName): number {
  const spec = specOf(name);
  return spec.type === 'histogram' ? Math.max(...spec.buckets) : Number.POSITIVE_INFINITY;
}

function selector(name: string, labels: readonly string[], more: readonly string[]): string {
  const own = ['store', 'resource'].filter((label) => labels.includes(label));
  return `${name}{${[...matchersOf([...TARGET, ...own]), ...more].join(',')}}`;
}

/** @throws Error for a name that is not in the catalogue. */
function specOf(name: FamilyName): FamilySpec {
  const spec = CATALOGUE.find((row) => row.name === METRIC_PREFIX + name);
  if (!spec) throw new Error(`no family is called ${METRIC_PREFIX}${name}`);
  return spec;
}
