import { createTheme, rangeUtil, ThemeContext } from '@grafana/data';
import { GlobalStyles, PortalContainer } from '@grafana/ui';
import { createRoot } from 'react-dom/client';
import type { PanelReport, Task } from '../task.js';
import { rangeVariables } from './data/intervals.js';
import type { Context } from './data/panel-data.js';
import { queryInstant, queryLabelValues } from './data/prometheus.js';
import { registerTransformations } from './data/transformations.js';
import { chooseValues, interpolate } from './data/variables.js';
import { Grid } from './grid.js';
import { Header } from './header.js';
import { isRow, openRows } from './open-rows.js';
import { Progress } from './progress.js';

declare global {
  interface Window {
    /** Draws a dashboard. */
    drawDashboard(taskJson: string): Promise<void>;
    /** Resolves when everything is painted, also after a change of the window's size. */
    panelReports(): Promise<PanelReport[]>;
  }
}

const PADDING_PX = 16;

window.drawDashboard = async (taskJson) => {
  const task: Task = JSON.parse(taskJson, restoreThresholds);
  const { dashboard } = task;
  const theme = createTheme({ colors: { mode: task.theme } });
  const from = task.from ?? dashboard.time?.from ?? 'now-6h';
  const range = rangeUtil.convertRawToRange({ from, to: 'now' });
  const choice = await chooseValues(dashboard.templating?.list ?? [], task.variables, {
    labelValues: queryLabelValues,
    queryResult: async (expr) => {
      const series = await queryInstant(interpolate(expr, rangeVariables(range)), range.to.valueOf());
      return series.map(({ labels }) => labels);
    },
  });
  const context: Context = { task, choice, range, theme };
  const panels = dashboard.panels ?? [];
  const items = task.openRows ? openRows(panels) : panels;
  const progress = new Progress(items.filter((item) => !isRow(item)).length);
  window.panelReports = () => progress.reports();
  document.body.style.background = theme.colors.background.canvas;
  createRoot(document.body.appendChild(document.createElement('div'))).render(
    <ThemeContext.Provider value={theme}>
      <GlobalStyles />
      <Header context={context} />
      <div style={{ padding: PADDING_PX }}>
        <Grid context={context} items={items} progress={progress} width={innerWidth - 2 * PADDING_PX} />
      </div>
      <PortalContainer />
    </ThemeContext.Provider>,
  );
};

/** JSON has no -Infinity, where the lowest threshold begins: files of dashboards have null there. */
function restoreThresholds(key: string, value: unknown): unknown {
  const [first] = key === 'steps' && Array.isArray(value) ? value : [];
  if (first?.value === null) first.value = Number.NEGATIVE_INFINITY;
  return value;
}

registerTransformations();
