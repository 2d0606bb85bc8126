import type { PromTarget, QueryPanel, Variable } from './grafana-types.js';
import type { DashboardUid } from './links.js';
import type { Meaning } from './meaning.js';

/**
 * The condition under which a query must return data:
 * - `alive`: whenever an exporter is scraped.
 * - `load`: once clients take locks.
 * - `trouble`: only during a problem, which the demo does not always have.
 * - `minutes`: after a few full minutes of load.
 * - `daily`: with the daily recording rules.
 * - `weeks`: when there is data from the week before.
 */
export type Due = 'alive' | 'load' | 'trouble' | 'minutes' | 'daily' | 'weeks';

/** One query of a panel. */
export interface QuerySource {
  readonly expr: string;
  /** Legend format of its lines, such as `{{store}} {{resource}}`. */
  readonly legend?: string;
  /** When the query must return data. Default `load`. */
  readonly due?: Due;
  /** Colour of its lines in a graph. Default: that of the graph. */
  readonly meaning?: Meaning;
  /**
   * For a gauge in a graph: which of the values within a step is drawn. Default `max`. `last` suits a gauge that keeps
   * rising during an incident.
   */
  readonly drawn?: 'min' | 'max' | 'last';
}

/** Texts that every panel has. */
export interface PanelSpec {
  readonly title: string;
  /** Describes the healthy state, and what to do otherwise. */
  readonly description: string;
  /** Shown instead of "No data". */
  readonly noData: string;
  /** Width in columns of Grafana's grid, which has 24. */
  readonly width: number;
  /** Height in rows of the grid. The default depends on the panel type. */
  readonly height?: number;
}

/** A panel before it has an id and a position. */
export interface PanelSource {
  readonly width: number;
  readonly height: number;
  readonly panel: WithoutPosition<QueryPanel>;
  /** When each query must return data, by its `refId`. */
  readonly due: ReadonlyMap<string, Due>;
}

type WithoutPosition<Panel> = Panel extends QueryPanel ? Omit<Panel, 'id' | 'gridPos'> : never;

/** Panels, which flow from left to right. */
export interface Section {
  /** The heading. Without one the panels follow those before. */
  readonly title?: string;
  /** Only the heading is shown until somebody opens the section. */
  readonly collapsed?: boolean;
  readonly panels: readonly PanelSource[];
}

/** One dashboard. */
export interface DashboardSource {
  /** `redis-lock-overview`; also the name of its file. Never changes: links and alerts name it. */
  readonly uid: DashboardUid;
  readonly description: string;
  /** Start of the default time range, such as `now-6h`. */
  readonly from: string;
  readonly refresh: string;
  /** Hidden variables of this dashboard, in addition to the variables that all dashboards have. */
  readonly hiddenVariables?: readonly Variable[];
  readonly sections: readonly Section[];
}

/** The data source of all queries. It refers to a variable, so that the user can choose any Prometheus. */
export const DATA_SOURCE = { type: 'prometheus', uid: `\${datasource}` } as const;

/** Whether a query is an instant or a range query, and the format of its result. */
export interface QueryMode {
  readonly instant: boolean;
  readonly format: PromTarget['format'];
}

/** Subquery resolution for {@link worstOfStep}. It equals the longest scrape interval that our documentation allows. */
const FINE_STEP = '30s';

/**
 * Whether a query reads all samples since the graph's previous point. If not, it can skip short incidents when zoomed
 * out.
 */
function coversStep(expr: string): boolean {
  return /\$__(rate_)?interval/.test(expr);
}

/** The worst value that a query had since the point before. */
function worstOfStep(expr: string, worst: 'min' | 'max'): string {
  return `${worst}_over_time((${expr})[$__interval:${FINE_STEP}])`;
}

/** The minimum step of a graph, so that each range of {@link worstOfStep} contains at least one value. */
export function leastStep(queries: readonly QuerySource[]): string | undefined {
  return queries.every(({ expr }) => coversStep(expr)) ? undefined : FINE_STEP;
}

/** The queries of a panel as Grafana has them: A, B, C … */
export function targets(queries: readonly QuerySource[], mode: QueryMode): readonly PromTarget[] {
  return queries.map(({ expr, legend = '__auto', drawn = 'max' }, index) => ({
    refId: refId(index),
    datasource: DATA_SOURCE,
    expr: mode.instant || drawn === 'last' || coversStep(expr) ? expr : worstOfStep(expr, drawn),
    editorMode: 'code',
    legendFormat: legend,
    format: mode.format,
    instant: mode.instant,
    range: !mode.instant,
  }));
}

/** When each query of a panel must give data. */
export function dueOf(queries: readonly QuerySource[]): ReadonlyMap<string, Due> {
  return new Map(queries.map(({ due = 'load' }, index) => [refId(index), due]));
}

/** The name of a query within its panel. */
export function refId(index: number): string {
  return String.fromCharCode('A'.charCodeAt(0) + index);
}
