// A real Prometheus with days of written samples, and with what the recording rules would have made of them.

import { groupBy } from '../../exporter/model/basics.js';
import { type PrometheusServer, startPrometheus } from './prometheus-server.js';
import { remoteWrite, type WrittenSeries } from './remote-write.js';

/** Unix seconds from `start` to `end`. */
export type Steps = Readonly<Record<'start' | 'end' | 'step', number>>;

interface QueryData {
  readonly result: readonly { metric: Record<string, string>; values: [number, string][] }[];
  readonly stats: { readonly samples: Readonly<Record<'totalQueryableSamples' | 'peakSamples', number>> };
}

const SERIES_PER_WRITE = 50;

/** Starts a Prometheus that accepts samples of the last 16 days, which is half of its block. */
export function startHistory(): Promise<PrometheusServer> {
  const blocks = ['min', 'max'].map((end) => `--storage.tsdb.${end}-block-duration=32d`);
  return startPrometheus({
    config: {},
    args: ['--web.enable-remote-write-receiver', '--query.timeout=10m', ...blocks],
  });
}

export async function writeHistory(url: string, series: readonly WrittenSeries[]): Promise<void> {
  for (let at = 0; at < series.length; at += SERIES_PER_WRITE)
    await remoteWrite(url, series.slice(at, at + SERIES_PER_WRITE));
}

export function timesOf({ start, end, step }: Steps): number[] {
  return Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, at) => start + at * step);
}

/** Samples at these times. The series goes stale where its values end. */
export function samplesOf(
  steps: Steps,
  valueAt: (atS: number) => number | undefined,
): WrittenSeries['samples'] {
  const times = timesOf(steps);
  const values = times.map((atS) => valueAt(atS));
  return times.flatMap((atS, at) =>
    (values[at] ?? values[at - 1]) === undefined ? [] : [[atS * 1000, values[at] ?? 'stale'] as const],
  );
}

/** An instant or a range query, with its statistics. @throws Error with Prometheus's own words */
export async function askHistory(
  url: string,
  query: string,
  when: Steps | { time: number },
): Promise<QueryData> {
  const body = new URLSearchParams({ query, stats: 'all' });
  for (const [name, value] of Object.entries(when)) body.set(name, String(value));
  const response = await fetch(`${url}/api/v1/${'time' in when ? 'query' : 'query_range'}`, {
    method: 'POST',
    body,
  });
  if (!response.ok) throw new Error(`${await response.text()} for ${query}`);
  return ((await response.json()) as { data: QueryData }).data;
}

/** The series that a rule would have recorded. Prometheus itself runs rules only in real time. */
export async function replayRule(
  url: string,
  rule: { readonly record: string; readonly expr: string; readonly labels?: object },
  steps: Steps,
  isRunning: (labels: Record<string, string>, atS: number) => boolean = () => true,
): Promise<WrittenSeries[]> {
  const lines = await askLines(url, rule.expr, steps, { ...rule.labels, __name__: rule.record });
  return lines.map(({ labels, byTime }) => ({
    labels,
    samples: samplesOf(steps, (atS) => (isRunning(labels, atS) ? byTime.get(atS) : undefined)),
  }));
}

/**
 * The results of a range query, without their metric's name and with these labels added. Results that then have the same
 * labels are joined, because `a or b` has the name of `a` at some times and that of `b` at others.
 */
export async function askLines(url: string, query: string, steps: Steps, added: object = {}) {
  const { result } = await askHistory(url, query, steps);
  const lines = result.map(({ metric: { __name__, ...own }, values }) => ({
    labels: { ...own, ...added } as Record<string, string>,
    values,
  }));
  return [...groupBy(lines, ({ labels }) => JSON.stringify(labels)).values()].map((parts) => ({
    labels: parts[0].labels,
    byTime: new Map(parts.flatMap(({ values }) => values.map(([atS, text]) => [atS, Number(text)]))),
  }));
}
