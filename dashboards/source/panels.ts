import { COLOURS, type Words } from './meaning.js';
import { fieldDefaults, head, type WithQueries } from './panel-parts.js';
import { dueOf, leastStep, type PanelSource, targets } from './panel-source.js';

/** How observations spread over the buckets of a histogram, over time. */
export function heatmap(words: Omit<WithQueries, 'steps'>): PanelSource {
  return {
    width: words.width,
    height: words.height ?? 8,
    due: dueOf(words.queries),
    panel: {
      ...head(words),
      type: 'heatmap',
      targets: targets(words.queries, { instant: false, format: 'heatmap' }),
      options: {
        calculate: false,
        cellGap: 1,
        cellValues: { unit: 'locale' },
        color: {
          exponent: 0.5,
          fill: 'dark-orange',
          mode: 'scheme',
          reverse: false,
          scale: 'exponential',
          scheme: 'Blues',
          steps: 64,
        },
        exemplars: { color: 'rgba(255,0,255,0.7)' },
        filterValues: { le: 1e-9 },
        legend: { show: true },
        rowsFrame: { layout: 'auto' },
        showValue: 'never',
        // The first versions of Grafana 10 read "show", later ones "mode".
        tooltip: { mode: 'single', show: true, yHistogram: true },
        yAxis: { axisPlacement: 'left', reverse: false, unit: words.unit },
      },
      fieldConfig: { defaults: fieldDefaults(words, 'palette-classic'), overrides: [] },
    },
  };
}

interface TimelineSpec extends WithQueries {
  readonly words: Words;
  /** Least time between two points. */
  readonly minStep?: string;
  /** Hides the legend, for a panel of little height whose bars are already labelled. */
  readonly hidesLegend?: true;
}

/** A state over time, one line for each series. */
export function timeline(words: TimelineSpec): PanelSource {
  const interval = words.minStep ?? leastStep(words.queries);
  return {
    width: words.width,
    height: words.height ?? 6,
    due: dueOf(words.queries),
    panel: {
      ...head(words),
      type: 'state-timeline',
      ...(interval === undefined ? {} : { interval }),
      targets: targets(words.queries, { instant: false, format: 'time_series' }),
      options: {
        alignValue: 'left',
        legend: { calcs: [], displayMode: 'list', placement: 'bottom', showLegend: !words.hidesLegend },
        mergeValues: true,
        rowHeight: 0.9,
        showValue: 'auto',
        tooltip: { mode: 'single', sort: 'none' },
      },
      fieldConfig: {
        defaults: {
          ...fieldDefaults(words, 'thresholds'),
          // With colours by thresholds, Grafana merges values by their step and ignores the mappings.
          color: { mode: 'fixed', fixedColor: COLOURS.unknown },
          custom: { fillOpacity: 70, lineWidth: 0 },
        },
        overrides: [],
      },
    },
  };
}
