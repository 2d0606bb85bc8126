import { fieldDefaults, head, type WithQueries } from './panel-parts.js';
import { dueOf, type PanelSource, targets } from './panel-source.js';

interface StatSpec extends WithQueries {
  /** Shows the name of each series instead of its value. */
  readonly names?: boolean;
  /** Shows each series on a line, with its name. */
  readonly lists?: boolean;
  /** Shows each query on a line, without a name. */
  readonly sentences?: boolean;
  /** Font size of a sentence, which then wraps. Default: as large as fits on one line. */
  readonly textPx?: number;
}

/** Builds a stat panel with the current value of each query. A value is coloured only if `steps` or `words` say so. */
export function stat(words: StatSpec): PanelSource {
  const hasNames = words.lists || (words.queries.length > 1 && !words.sentences);
  return {
    width: words.width,
    height: words.height ?? 4,
    due: dueOf(words.queries),
    panel: {
      ...head(words),
      type: 'stat',
      targets: targets(words.queries, { instant: true, format: 'time_series' }),
      options: {
        colorMode: 'value',
        graphMode: 'none',
        justifyMode: 'auto',
        orientation: words.lists || words.sentences ? 'horizontal' : 'auto',
        percentChangeColorMode: 'standard',
        reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
        showPercentChange: false,
        ...(words.textPx === undefined ? {} : { text: { titleSize: words.textPx, valueSize: words.textPx } }),
        textMode: words.names ? 'name' : hasNames ? 'value_and_name' : 'value',
        wideLayout: true,
      },
      fieldConfig: { defaults: fieldDefaults(words, 'thresholds'), overrides: [] },
    },
  };
}

/**
 * Adds the fallback line "Seen: 0" to a query that lists problems, but only if `measured` has a series. The tile can
 * then distinguish "no problem seen" from "not measured", in which case it is empty.
 * @param label the label that the legend uses as the name of a line
 */
export function orNoneSeen(lines: string, label: string, measured: string): string {
  return `${lines}\nor on () label_replace(0 * group(${measured}), "${label}", "Seen", "", "")`;
}
