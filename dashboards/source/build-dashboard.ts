import { annotations } from './annotations.js';
import type { ClassicDashboard, GridPosition, HeadingPanel, QueryPanel } from './grafana-types.js';
import { DASHBOARD_TITLES, type DashboardUid, links } from './links.js';
import { panelId } from './panel-ids.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { variables } from './variables.js';

/** Number of columns in Grafana's layout grid. */
const COLUMNS = 24;

/** A dashboard as file provisioning takes it. The same source always gives the same dashboard. */
export function buildDashboard(source: DashboardSource): ClassicDashboard {
  return {
    uid: source.uid,
    title: DASHBOARD_TITLES[source.uid],
    description: source.description,
    tags: ['redis-lock'],
    schemaVersion: 39,
    version: 1,
    editable: false,
    graphTooltip: 1,
    timezone: 'browser',
    time: { from: source.from, to: 'now' },
    refresh: source.refresh,
    timepicker: {},
    templating: { list: [...variables(source.uid), ...(source.hiddenVariables ?? [])] },
    annotations: { list: annotations() },
    links: links(source.uid),
    panels: placed(source),
  };
}

/** Assigns grid positions: left to right, wrapping when a panel does not fit. */
function placed({ uid, sections }: DashboardSource): readonly (QueryPanel | HeadingPanel)[] {
  const panels: (QueryPanel | HeadingPanel)[] = [];
  let y = 0;
  for (const section of sections) {
    const isOpen = !section.collapsed;
    const { title } = section;
    const top = title === undefined ? y : y + 1;
    const flown = flow(uid, section.panels, top);
    if (title !== undefined) panels.push(heading(title, panelId(uid, title), y, isOpen ? [] : flown.panels));
    if (isOpen) panels.push(...flown.panels);
    y = isOpen ? flown.bottom : top;
  }
  return panels;
}

function flow(uid: DashboardUid, sources: readonly PanelSource[], top: number) {
  const panels: QueryPanel[] = [];
  let y = top;
  for (const line of lines(sources)) {
    let x = 0;
    for (const { panel, width, height } of line) {
      panels.push(withPosition(panel, panelId(uid, panel.title), { x, y, w: width, h: height }));
      x += width;
    }
    y += Math.max(...line.map(({ height }) => height));
  }
  return { panels, bottom: y };
}

function lines(panels: readonly PanelSource[]): PanelSource[][] {
  const result: PanelSource[][] = [];
  let freeColumns = 0;
  for (const panel of panels) {
    if (panel.width > freeColumns) {
      result.push([]);
      freeColumns = COLUMNS;
    }
    result.at(-1)?.push(panel);
    freeColumns -= panel.width;
  }
  return result;
}

function withPosition(panel: PanelSource['panel'], id: number, gridPos: GridPosition): QueryPanel {
  return { id, gridPos, ...panel };
}

/** Builds the row panel that heads a section. Grafana expects the panels of a collapsed section inside that row. */
function heading(title: string, id: number, y: number, closed: readonly QueryPanel[]): HeadingPanel {
  const gridPos = { x: 0, y, w: COLUMNS, h: 1 };
  return { id, gridPos, type: 'row', title, collapsed: closed.length > 0, panels: closed };
}
