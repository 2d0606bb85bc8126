import { keysOnce } from '../../exporter/model/across-exporters.js';
import { buckets, type FamilyName, largestBucket } from './metrics.js';

/** Labels that one line of a graph is about. */
export type By = readonly string[];

/** Labels that identify a resource in graphs. */
export const BY_RESOURCE = ['store', 'resource'] as const;

/** Staging may use the names of production, so joins include the cluster and the namespace. */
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

/** Additions within the rate interval: for the cells of a heatmap, whose colours are only compared with each other. */
export function increase(selector: string): string {
  return `increase(${selector}[$__rate_interval])`;
}

/**
 * Additions since the bar before. The sum of all bars is the true number, which `increase` over the rate interval is not: that
 * interval is longer than a step, so that each addition would be in several bars.
 */
export function perBar(selector: string): string {
  return `${rate(selector)} * $__interval_ms / 1000`;
}

/** Additions within the whole time shown. */
export function increaseShown(selector: string): string {
  return `increase(${selector}[$__range])`;
}

/** A sum, after the rate: a restart of one exporter is then no spike. */
export function sumBy(by: By, expression: string): string {
  return aggregate('sum', by, expression);
}

/** The largest, by labels. */
export function maxBy(by: By, expression: string): string {
  return aggregate('max', by, expression);
}

/** 1 for each combination of the labels that has a result. */
export function groupBy(by: By, expression: string): string {
  return aggregate('group', by, expression);
}

/**
 * Deduplicates a series of a resource that several exporters sample from the same Redis. It names the labels to keep,
 * because exporters may differ in any other: Prometheus often copies all labels of a pod.
 */
export function sampledOnce(selector: string): string {
  return maxBy(['cluster', 'namespace', 'job', ...BY_RESOURCE], selector);
}

/** As {@link sampledOnce} for a number of keys, of which each sidecar samples its own. */
export function sampledKeys(selector: string, ...labels: string[]): string {
  return keysOnce(selector, [...ONE_RESOURCE, ...labels].join(', '));
}

/**
 * A quantile over the buckets of a family. Without any observation there is no result instead of NaN: nothing
 * compares with NaN.
 */
export function quantile(q: number, name: FamilyName, by: By = [], ...more: string[]): string {
  return `histogram_quantile(${q}, ${sumBy([...by, 'le'], rate(buckets(name, ...more)))}) >= 0`;
}

/** {@link quantile} only where it sits at the largest bucket: what is true may be anything above. */
export function saturatedQuantile(q: number, name: FamilyName, by: By = [], ...more: string[]): string {
  return quantile(q, name, by, ...more).replace(/>= 0$/, `>= ${largestBucket(name)}`);
}

/**
 * A share of time. It may come out above 1, because Prometheus extrapolates rates, a new counter holds back its first
 * increments, and readers share a lock.
 */
export function timeShare(expression: string): string {
  return `clamp_max(${expression}, 1)`;
}

/** A share with equal labels on both sides; no result where there was no traffic, 0 where nothing was found. */
export function share(part: string, whole: string): string {
  return `(${part}\n  or 0 * ${whole})\n/ (${whole} > 0)`;
}
