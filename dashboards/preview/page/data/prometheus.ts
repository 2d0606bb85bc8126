import type { TimeRange } from '@grafana/data';

/** One series, with times in milliseconds. */
export interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly times: readonly number[];
  readonly values: readonly number[];
}

/** A series in the JSON of Prometheus: `value` for an instant query, `values` for a range. */
interface ResultSeries {
  readonly metric: Record<string, string>;
  readonly value?: Point;
  readonly values?: readonly Point[];
}

type Point = readonly [seconds: number, value: string];

/** The command's server forwards these paths to Prometheus. */
const API = 'prometheus/api/v1';

/** Runs a query over a range. Its points lie on multiples of the step, as in Grafana. */
export function queryRange(expr: string, range: TimeRange, stepMs: number): Promise<Series[]> {
  const seconds = (time: number) => `${(Math.floor(time / stepMs) * stepMs) / 1000}`;
  return query('query_range', {
    query: expr,
    start: seconds(range.from.valueOf()),
    end: seconds(range.to.valueOf()),
    step: `${stepMs / 1000}`,
  });
}

/** Runs a query for one moment. */
export function queryInstant(expr: string, atMs: number): Promise<Series[]> {
  return query('query', { query: expr, time: `${atMs / 1000}` });
}

/** The values of a label among the series of a selector. */
export function queryLabelValues(selector: string, label: string): Promise<string[]> {
  return ask(`label/${label}/values?${new URLSearchParams({ 'match[]': selector })}`);
}

async function query(path: string, parameters: Record<string, string>): Promise<Series[]> {
  const { result } = await ask<{ result: ResultSeries[] }>(path, new URLSearchParams(parameters));
  return result.map(({ metric, value, values = value ? [value] : [] }) => ({
    labels: metric,
    times: values.map(([seconds]) => seconds * 1000),
    values: values.map(([, text]) => toNumber(text)),
  }));
}

/** Queries are posted, as Grafana does, because the longest do not fit into a URL. */
async function ask<T>(path: string, body?: URLSearchParams): Promise<T> {
  const response = await fetch(`${API}/${path}`, body && { method: 'POST', body });
  const answer = await response.json();
  if (answer.status !== 'success') throw new Error(answer.error);
  return answer.data;
}

/** JavaScript has another name for infinity than Prometheus. */
function toNumber(text: string): number {
  return Number(text.replace('Inf', 'Infinity'));
}
