import { buckets, type FamilyName, largestBucket } from './metrics.js';

/** The labels of a `by (…)` clause. A graph has one line for each combination of their values. */
export type By = readonly string[];

/** Labels that identify a resource in graphs. */
export const BY_RESOURCE = ['store', 'resource'] as const;

/**
 * Labels that identify a resource in joins. They include cluster and namespace, as staging may reuse production's
 * names.
 */
export const ONE_RESOURCE = ['cluster', 'namespace', ...BY_RESOURCE] as const;

/** The union of several results, with one on each line. Of series with the same labels, the first is kept. */
export function anyOf(...parts: string[]): string {
  return parts.join('\nor ');
}

/** A body of several lines is indented, so that it can be read in Grafana's editor. */
function aggregate(operator: string, by: By, body: string): string {
  const inner = body.includes('\n') ? `\n  ${body.replaceAll('\n', '\n  ')}\n` : body;
  return by.length === 0 ? `${operator}(${inner})` : `${operator} by (${by.join(', ')}) (${inner})`;
}

/** Per second, over a window that always spans at least four scrapes. */
export function rate(selector: string): string {
  return `rate(${selector}[$__rate_interval])`;
}

/** The increase within the rate interval. It suits the cells of a heatmap, where only relative values matter. */
export function increase(selector: string): string {
  return `increase(${selector}[$__rate_interval])`;
}

/**
 * The increase since the previous bar, so that all bars add up to the true total. {@link increase} would count each
 * increment in several bars, because the rate interval is longer than a step.
 */
export function perBar(selector: string): string {
  return `${rate(selector)} * $__interval_ms / 1000`;
}

/** The increase over the dashboard's whole time range. */
export function increaseShown(selector: string): string {
  return `increase(${selector}[$__range])`;
}

/** Builds `sum by (…)`. Apply it after `rate`, so that the restart of one exporter causes no spike. */
export function sumBy(by: By, expression: string): string {
  return aggregate('sum', by, expression);
}

/** Builds `max by (…)`. */
export function maxBy(by: By, expression: string): string {
  return aggregate('max', by, expression);
}

/** 1 for each combination of the labels that has a result. */
export function groupBy(by: By, expression: string): string {
  return aggregate('group', by, expression);
}

/**
 * Deduplicates a series that several exporters read from the same Redis. It uses `by` instead of `without`, because
 * exporters may differ in any other label: Prometheus often copies all labels of a pod.
 */
export function sampledOnce(selector: string): string {
  return maxBy(['cluster', 'namespace', 'job', ...BY_RESOURCE], selector);
}

/** A quantile of a histogram. Without observations the quantile is NaN, which `>= 0` turns into an empty result. */
export function quantile(q: number, name: FamilyName, by: By = [], ...more: string[]): string {
  return `histogram_quantile(${q}, ${sumBy([...by, 'le'], rate(buckets(name, ...more)))}) >= 0`;
}

/**
 * {@link quantile}, but only where it reaches the largest finite bucket. The true value may then be anything higher.
 */
export function saturatedQuantile(q: number, name: FamilyName, by: By = [], ...more: string[]): string {
  return quantile(q, name, by, ...more).replace(/>= 0$/, `>= ${largestBucket(name)}`);
}

/**
 * Caps a share of time at 1. It can exceed 1 because Prometheus extrapolates rates, a new counter shows its first
 * increments late, and the holds of a read lock overlap.
 */
export function timeShare(expression: string): string {
  return `clamp_max(${expression}, 1)`;
}

/**
 * Divides `part` by `whole`, which must have the same labels. Gives 0 if `part` is absent, and nothing if `whole` is 0.
 */
export function share(part: string, whole: string): string {
  return `(${part}\n  or 0 * ${whole})\n/ (${whole} > 0)`;
}
