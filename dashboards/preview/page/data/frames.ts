import { createDataFrame, type DataFrame, type Field, FieldType } from '@grafana/data';
import type { Series } from './prometheus.js';

/** A query of a panel, as far as Grafana's data source for Prometheus reads it. */
export interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly legendFormat?: string;
  readonly format?: 'time_series' | 'table' | 'heatmap';
  readonly instant?: boolean;
}

/** Converts the result of a query into the frames that its format asks for. `valueName` is for tables. */
export function toFrames(
  target: Target,
  series: readonly Series[],
  { stepMs, valueName }: { stepMs: number; valueName: string },
): DataFrame[] {
  // Grafana keeps the column of an empty query.
  if (series.length === 0 && target.format !== 'table') return [];
  switch (target.format) {
    case 'table':
      return [toTable(target, series, valueName)];
    case 'heatmap':
      return [toBuckets(target, series, stepMs)];
    default:
      return series.map((one) => toTimeSeries(target, one, stepMs));
  }
}

/** The fields of a frame but its times. */
export function valueFields(frame: DataFrame): Field[] {
  return frame.fields.filter(({ type }) => type !== FieldType.time);
}

function toTimeSeries(target: Target, { labels, times, values }: Series, stepMs: number): DataFrame {
  const name = legendOf(target, labels);
  return createDataFrame({
    refId: target.refId,
    fields: [
      timeField(times, stepMs),
      {
        name: 'Value',
        type: FieldType.number,
        labels: { ...labels },
        values: [...values],
        config: name === undefined ? {} : { displayNameFromDS: name },
      },
    ],
  });
}

/** With its interval, so that graphs can tell a gap from two neighbours. */
function timeField(times: readonly number[], stepMs: number) {
  return { name: 'Time', type: FieldType.time, values: [...times], config: { interval: stepMs } };
}

/** The name of a series. Undefined leaves it to Grafana, which names series by the labels that differ. */
function legendOf({ legendFormat, expr }: Target, labels: Series['labels']): string | undefined {
  if (legendFormat && legendFormat !== '__auto')
    return legendFormat.replace(/\{\{\s*(\w+)\s*\}\}/g, (_, label) => labels[label] ?? '');
  return Object.keys(labels).length === 0 ? expr : undefined;
}

/** One row per point: its time, its labels, its value. */
function toTable({ refId }: Target, series: readonly Series[], valueName: string): DataFrame {
  const labels = new Set(series.flatMap((one) => Object.keys(one.labels)));
  const column = (textOf: (one: Series) => string) =>
    series.flatMap((one) => one.times.map(() => textOf(one)));
  return createDataFrame({
    refId,
    fields: [
      { name: 'Time', type: FieldType.time, values: series.flatMap(({ times }) => times) },
      ...[...labels].sort().map((label) => ({
        name: label,
        type: FieldType.string,
        values: column((one) => one.labels[label] ?? ''),
      })),
      { name: valueName, type: FieldType.number, values: series.flatMap(({ values }) => values) },
    ],
  });
}

/** One field per bucket from the lowest up. Prometheus counts lower buckets again in each one. */
function toBuckets({ refId }: Target, series: readonly Series[], stepMs: number): DataFrame {
  const ascending = [...series].sort((a, b) => upperBound(a) - upperBound(b));
  const times = [...new Set(series.flatMap((one) => one.times))].sort((a, b) => a - b);
  let below = times.map(() => 0);
  const fields = ascending.map((bucket) => {
    const values = new Map(bucket.times.map((time, index) => [time, bucket.values[index]]));
    const counts = times.map((time, index) => values.get(time) ?? below[index] ?? 0);
    const own = counts.map((count, index) => count - (below[index] ?? 0));
    below = counts;
    return {
      name: bucket.labels.le ?? '',
      type: FieldType.number,
      labels: { ...bucket.labels },
      values: own,
    };
  });
  return createDataFrame({ refId, fields: [timeField(times, stepMs), ...fields] });
}

function upperBound({ labels }: Series): number {
  return labels.le === '+Inf' ? Number.POSITIVE_INFINITY : Number(labels.le);
}
