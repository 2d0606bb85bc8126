import {
  applyFieldOverrides,
  cacheFieldDisplayNames,
  type DataFrame,
  type DataTransformerConfig,
  type FieldConfigSource,
  type GrafanaTheme2,
  rangeUtil,
  type TimeRange,
} from '@grafana/data';
import type { Panel } from '@grafana/schema';
import type { Task } from '../../task.js';
import { listFieldOptions } from './field-options.js';
import { type Target, toFrames, valueFields } from './frames.js';
import { computeIntervals } from './intervals.js';
import { queryInstant, queryRange } from './prometheus.js';
import { transform } from './transformations.js';
import { type Choice, interpolate } from './variables.js';

/** What the panels of a dashboard have in common. */
export interface Context {
  readonly task: Task;
  readonly choice: Choice;
  readonly range: TimeRange;
  readonly theme: GrafanaTheme2;
}

/** The data of one panel, ready to be drawn. */
export interface PanelData {
  readonly frames: DataFrame[];
  readonly range: TimeRange;
  readonly fieldConfig: FieldConfigSource;
}

/** Runs the queries of a panel, then applies its transformations and field options, in Grafana's order. */
export async function loadPanelData(panel: Panel, widthPx: number, context: Context): Promise<PanelData> {
  const { task, choice, theme } = context;
  const range = panel.timeFrom ? last(panel.timeFrom) : context.range;
  const { stepMs, replacements } = computeIntervals(
    range,
    panel.maxDataPoints ?? widthPx,
    task.scrapeInterval,
    panel.interval,
  );
  const all = new Map([...choice.inQueries, ...replacements]);
  const targets = (panel.targets ?? []) as unknown as readonly Target[];
  const results = targets.map(async (target) => {
    const expr = interpolate(target.expr, all);
    const series = target.instant
      ? await queryInstant(expr, range.to.valueOf())
      : await queryRange(expr, range, stepMs);
    const valueName = targets.length === 1 ? 'Value' : `Value #${target.refId}`;
    return toFrames({ ...target, expr }, series, { stepMs, valueName });
  });
  const transformations = (panel.transformations ?? []) as readonly DataTransformerConfig[];
  const data = await transform((await Promise.all(results)).flat(), transformations);
  const fieldConfig = panel.fieldConfig as FieldConfigSource;
  const frames = applyFieldOverrides({
    data,
    fieldConfig,
    fieldConfigRegistry: listFieldOptions(fieldConfig),
    replaceVariables: (text) => interpolate(text, all),
    theme,
    timeZone: 'browser',
  }).filter(hasValues);
  // Tables and legends read the names from this cache.
  cacheFieldDisplayNames(frames);
  return { frames, range, fieldConfig };
}

/** The time range that ends now, such as the last `24h`. */
export function last(duration: string): TimeRange {
  return rangeUtil.convertRawToRange({ from: `now-${duration}`, to: 'now' });
}

function hasValues(frame: DataFrame): boolean {
  return valueFields(frame).some(({ values }) =>
    values.some((value) => value !== null && value !== undefined),
  );
}
