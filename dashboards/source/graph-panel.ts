import { NAMED } from './common-queries.js';
import type { FieldOverride } from './grafana-types.js';
import { COLOURS, type Meaning, thresholds } from './meaning.js';
import { fieldDefaults, head, type WithQueries } from './panel-parts.js';
import { dueOf, leastStep, type PanelSource, type QuerySource, refId, targets } from './panel-source.js';

interface GraphSpec extends WithQueries {
  /** Areas on top of each other, for parts of a whole. */
  readonly stacked?: boolean;
  /** Draws stacked bars, each with the increase since the previous bar. See `perBar`. */
  readonly bars?: boolean;
  /** Time between two bars: `1d`. Default: as many as stay legible. */
  readonly barEvery?: string;
  /** Least time between two points of a line. */
  readonly minStep?: string;
  /** The axis extends at least to this value, so that a small value does not look large. */
  readonly softMax?: number;
  /** Always shows this much time, whatever is chosen at the top: `90d`. */
  readonly timeFrom?: string;
  /** Colours of lines by their names. */
  readonly meanings?: Readonly<Record<string, Meaning>>;
}

/** More bars than this are illegible at half the width of a small screen. */
const BARS = 60;
/** Minimum width, in grid columns, at which the legend shows the last value as well as the maximum. */
const WIDE = 8;

/**
 * Builds a time series panel, with the largest series first in the legend. Only the thresholds in `steps` are dashed.
 * Missing values leave a gap in the line, so that "no traffic" does not look like 0.
 */
export function timeseries(words: GraphSpec): PanelSource {
  const isFilled = words.stacked || words.bars;
  // Bars get a small default maximum, because Grafana's axis would run to 100 when all of them are 0.
  const softMax = words.softMax ?? (words.bars ? 4 : undefined);
  const interval = words.barEvery ?? words.minStep ?? leastStep(words.queries);
  return {
    width: words.width,
    height: words.height ?? 8,
    due: dueOf(words.queries),
    panel: {
      ...head(words),
      type: 'timeseries',
      ...(words.timeFrom === undefined ? {} : { timeFrom: words.timeFrom }),
      ...(words.bars ? { maxDataPoints: words.barEvery ? 1000 : BARS } : {}),
      ...(interval === undefined ? {} : { interval }),
      targets: targets(words.queries, { instant: false, format: 'time_series' }),
      options: {
        legend: {
          ...legendOrder(words),
          displayMode: 'table',
          placement: 'bottom',
          showLegend: true,
          sortDesc: true,
        },
        tooltip: { mode: isByResource(words) ? 'single' : 'multi', sort: 'desc' },
      },
      fieldConfig: {
        defaults: {
          ...fieldDefaults(words, 'thresholds'),
          thresholds: thresholds(words.steps ?? [], 'line'),
          color: lineColour(words),
          ...(words.bars ? { decimals: 0 } : {}),
          min: 0,
          custom: {
            ...(softMax === undefined ? {} : { axisSoftMax: softMax }),
            // Draw each bar to the left of its timestamp, because it shows the increase before that time.
            ...(words.bars ? { barAlignment: -1 } : {}),
            drawStyle: words.bars ? 'bars' : 'line',
            fillOpacity: words.bars ? 90 : isFilled ? 60 : 0,
            lineWidth: words.bars ? 0 : 2,
            showPoints: words.bars ? 'never' : 'auto',
            spanNulls: false,
            stacking: { mode: isFilled ? 'normal' : 'none', group: 'A' },
            thresholdsStyle: { mode: words.steps && !words.bars ? 'dashed' : 'off' },
          },
        },
        overrides: [...queryColours(words.queries), ...nameColours(words.meanings), SATURATED],
      },
    },
  };
}

/** `sortBy` takes Grafana's name of a calculation, not its id. */
function legendOrder({ bars, width }: GraphSpec): { calcs: string[]; sortBy: string } {
  if (bars) return { calcs: ['sum'], sortBy: 'Total' };
  return { calcs: width < WIDE ? ['max'] : ['lastNotNull', 'max'], sortBy: 'Max' };
}

function isByResource({ queries }: GraphSpec): boolean {
  return queries.some(({ legend }) => legend === NAMED);
}

/**
 * Chooses how lines are coloured. Lines of resources are coloured by a hash of their name, so that a resource has the
 * same colour in all graphs. Other lines use the palette in order, because two hashes may give the same colour.
 */
function lineColour(words: GraphSpec) {
  if (isByResource(words)) return { mode: 'palette-classic-by-name' } as const;
  const [first, ...others] = words.queries;
  const isOneLine = others.length === 0 && !first?.legend?.includes('{{');
  return isOneLine
    ? ({ mode: 'fixed', fixedColor: COLOURS.line } as const)
    : ({ mode: 'palette-classic' } as const);
}

function queryColours(queries: readonly QuerySource[]): FieldOverride[] {
  return queries.flatMap(({ meaning }, index) =>
    meaning ? [{ matcher: { id: 'byFrameRefID', options: refId(index) }, properties: [fixed(meaning)] }] : [],
  );
}

function nameColours(meanings: GraphSpec['meanings'] = {}): FieldOverride[] {
  return Object.entries(meanings).map(([name, meaning]) => ({
    matcher: { id: 'byName', options: name },
    properties: [fixed(meaning)],
  }));
}

function fixed(meaning: Meaning) {
  return { id: 'color', value: { mode: 'fixed', fixedColor: COLOURS[meaning] } };
}

/** Draws red points on a quantile's line where it has reached the largest bucket, so that its true value is unknown. */
const SATURATED: FieldOverride = {
  matcher: { id: 'byRegexp', options: '/beyond the largest bucket/' },
  properties: [
    fixed('bad'),
    { id: 'custom.drawStyle', value: 'points' },
    { id: 'custom.pointSize', value: 8 },
  ],
};
