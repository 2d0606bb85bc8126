import { cacheFieldDisplayNames } from '@grafana/data';
import type { VizLegendOptions } from '@grafana/schema';
import { preparePlotFrame, TimeSeries, type UPlotConfigBuilder } from '@grafana/ui';
import { useLayoutEffect } from 'react';
import type uPlot from 'uplot';
import type { Mark } from '../data/annotations.js';
import type { PanelProps } from './panel-props.js';

const SPAN_OPACITY = 0.1;

/** Lines and bars over time, by Grafana's component. */
export function TimeSeriesPanel({ panel, data, marks, width, height }: PanelProps) {
  return (
    <TimeSeries
      frames={data.frames}
      height={height}
      legend={panel.options?.legend as VizLegendOptions}
      preparePlotFrame={joinWithNames}
      timeRange={data.range}
      timeZone="browser"
      width={width}
    >
      {(config) => <Marks config={config} marks={marks} />}
    </TimeSeries>
  );
}

/** Colours come from the names of series. Grafana's own panel keeps them in the join, but the published one drops them. */
const joinWithNames: typeof preparePlotFrame = (...args) => {
  const joined = preparePlotFrame(...args);
  if (joined) cacheFieldDisplayNames([joined]);
  return joined;
};

/** Adds the annotations to a graph. */
function Marks({ config, marks }: { config: UPlotConfigBuilder; marks: readonly Mark[] }) {
  // The graph reads its hooks when it is created, which is in a later effect.
  useLayoutEffect(() => {
    config.addHook('draw', (plot: uPlot) => {
      for (const mark of marks) drawMark(plot, mark);
    });
  }, [config, marks]);
  return null;
}

/** A tinted span with a line at each end, cut off where the graph ends. */
function drawMark({ ctx, bbox, valToPos }: uPlot, { from, to, colour }: Mark): void {
  const left = valToPos(from, 'x', true);
  const right = valToPos(to, 'x', true);
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
  ctx.clip();
  ctx.fillStyle = colour;
  for (const x of new Set([left, right])) ctx.fillRect(x, bbox.top, devicePixelRatio, bbox.height);
  ctx.globalAlpha = SPAN_OPACITY;
  ctx.fillRect(left, bbox.top, right - left, bbox.height);
  ctx.restore();
}
