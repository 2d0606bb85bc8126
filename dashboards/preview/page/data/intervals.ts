import { rangeUtil, type TimeRange } from '@grafana/data';
import type { Replacements } from './variables.js';

/** Distance of the points of a graph, and the variables that depend on it. */
export interface Intervals {
  readonly stepMs: number;
  readonly replacements: Replacements;
}

/** Computes `$__interval`, `$__rate_interval` and `$__range` as Grafana's data source for Prometheus does. */
export function computeIntervals(
  range: TimeRange,
  maxPoints: number,
  scrapeInterval: string,
  minStep = scrapeInterval,
): Intervals {
  const { intervalMs: stepMs } = rangeUtil.calculateInterval(range, Math.round(maxPoints), minStep);
  const scrapeMs = rangeUtil.intervalToMs(scrapeInterval);
  const rateMs = Math.max(stepMs + scrapeMs, 4 * scrapeMs);
  const replacements = new Map([
    ['__interval', `${stepMs}ms`],
    ['__interval_ms', `${stepMs}`],
    ['__rate_interval', `${rateMs}ms`],
    ...rangeVariables(range),
  ]);
  return { stepMs, replacements };
}

/** `$__range` and its forms, which the queries of variables can use too. */
export function rangeVariables(range: TimeRange): Replacements {
  const rangeMs = range.to.valueOf() - range.from.valueOf();
  return new Map([
    ['__range', `${Math.round(rangeMs / 1000)}s`],
    ['__range_s', `${Math.round(rangeMs / 1000)}`],
    ['__range_ms', `${rangeMs}`],
  ]);
}
