import {
  type DataFrame,
  type DisplayValue,
  type Field,
  FieldColorModeId,
  type GrafanaTheme2,
  getActiveThreshold,
  getFieldDisplayName,
} from '@grafana/data';
import { LegendDisplayMode, type VizLegendOptions } from '@grafana/schema';
import { VizLayout, VizLegend } from '@grafana/ui';
import { useCallback, useMemo } from 'react';
import type uPlot from 'uplot';
import { valueFields } from '../data/frames.js';
import type { PanelProps } from './panel-props.js';
import { RowsPlot } from './rows-plot.js';

/** A value of a series for as long as it stayed the same. */
interface State {
  readonly value: unknown;
  readonly display: DisplayValue;
  readonly from: number;
  to: number;
}

const PADDING_PX = 4;

/** The states of each series over time, one row per series. */
export function StateTimelinePanel({ panel, data, theme, width, height }: PanelProps) {
  const legendOptions = panel.options?.legend as VizLegendOptions;
  const { showLegend, placement } = legendOptions;
  // The first series is at the top, while rows count from the bottom.
  const rows = useMemo(() => toRows(data.frames, theme).reverse(), [data, theme]);
  const names = useMemo(() => rows.map(({ name }) => name), [rows]);
  const draw = useCallback(
    (plot: uPlot) => {
      rows.forEach(({ states }, row) => {
        for (const state of states) drawState(plot, row, state, theme);
      });
    },
    [rows, theme],
  );
  const colours = new Map(
    rows.flatMap(({ states }) => states).map(({ display }) => [display.text, display.color]),
  );
  const items = [...colours].map(([label, color]) => ({ label, color, yAxis: 1 }));
  const legend = (
    <VizLayout.Legend placement={placement}>
      <VizLegend displayMode={LegendDisplayMode.List} items={items} placement={placement} />
    </VizLayout.Legend>
  );
  return (
    <VizLayout height={height} legend={showLegend ? legend : null} width={width}>
      {(plotWidth, plotHeight) => (
        <RowsPlot
          draw={draw}
          height={plotHeight}
          nameAt={0.5}
          range={data.range}
          rows={names}
          theme={theme}
          width={plotWidth}
        />
      )}
    </VizLayout>
  );
}

function toRows(frames: DataFrame[], theme: GrafanaTheme2): { name: string; states: readonly State[] }[] {
  return frames.flatMap((frame) =>
    valueFields(frame).map((field) => ({
      name: getFieldDisplayName(field, frame, frames),
      states: toStates(byThresholds(field, theme) ?? field, frame.fields[0]),
    })),
  );
}

/** Where thresholds give the colours, Grafana replaces each number by its step, and so skips the value mappings. */
function byThresholds(field: Field, theme: GrafanaTheme2): Field | undefined {
  const { color, thresholds } = field.config;
  const isByThresholds = (color?.mode ?? FieldColorModeId.Thresholds) === FieldColorModeId.Thresholds;
  if (!isByThresholds || !thresholds?.steps.length) return undefined;
  const stepOf = (value: number) => getActiveThreshold(value, thresholds.steps);
  return {
    ...field,
    values: field.values.map((value) => (value === null ? null : stepOf(value))),
    display: (value) => {
      const step = value as ReturnType<typeof stepOf> | null;
      if (step === null) return { text: '', numeric: Number.NaN };
      const text = `${Number.isFinite(step.value) ? step.value : '-∞'}+`;
      return { text, numeric: Number.NaN, color: theme.visualization.getColorByName(step.color) };
    },
  };
}

/** Joins equal neighbours. A missing point ends a state. */
function toStates(field: Field, time: Field<number> | undefined): State[] {
  const states: State[] = [];
  const intervalMs = time?.config.interval ?? 0;
  time?.values.forEach((from, index) => {
    const value = field.values[index];
    const state = states.at(-1);
    const to = from + intervalMs;
    if (state && state.value === value && state.to >= from) state.to = to;
    else
      states.push({ value, from, to, display: field.display?.(value) ?? { text: `${value}`, numeric: 0 } });
  });
  return states;
}

function drawState(
  { ctx, bbox, valToPos }: uPlot,
  row: number,
  { from, to, display }: State,
  theme: GrafanaTheme2,
): void {
  const left = Math.max(valToPos(from, 'x', true), bbox.left);
  const width = Math.min(valToPos(to, 'x', true), bbox.left + bbox.width) - left;
  const top = valToPos(row + 0.95, 'y', true);
  const height = valToPos(row + 0.05, 'y', true) - top;
  ctx.save();
  ctx.globalAlpha = 0.7;
  ctx.fillStyle = display.color ?? theme.colors.text.disabled;
  ctx.fillRect(left, top, width, height);
  ctx.globalAlpha = 1;
  ctx.fillStyle = theme.colors.text.primary;
  ctx.font = `${theme.typography.fontSize * devicePixelRatio}px ${theme.typography.fontFamily}`;
  ctx.textAlign = 'left';
  ctx.textBaseline = 'middle';
  if (ctx.measureText(display.text).width + 2 * PADDING_PX < width)
    ctx.fillText(display.text, left + PADDING_PX, top + height / 2);
  ctx.restore();
}
