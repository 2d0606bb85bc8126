import type { CellLink } from './links.js';
import { mappings, type Steps, thresholds, type Words } from './meaning.js';
import { DATA_SOURCE, type PanelSpec, type QuerySource } from './panel-source.js';

/** A unit by its id in Grafana. The data are in the base unit; Grafana scales them. `locale`: 1,325, never "1 K". */
export type GrafanaUnit =
  | 's'
  | 'percentunit'
  | 'locale'
  | 'none'
  | 'ops'
  | 'opm'
  | 'bytes'
  | 'Bps'
  | 'dateTimeAsIso'
  | 'time:MMM D, HH:mm'
  | 'suffix:×'
  | 'suffix:cores';

/** Definition of a panel whose queries share one unit. */
export interface WithQueries extends PanelSpec {
  readonly queries: readonly QuerySource[];
  readonly unit: GrafanaUnit;
  readonly steps?: Steps;
  readonly decimals?: number;
  readonly words?: Words;
  /** Where a click on a number or a line leads. */
  readonly link?: Omit<CellLink, 'label'>;
}

/** Fields common to all panel types. */
export function head(words: PanelSpec) {
  return { title: words.title, description: words.description, datasource: DATA_SOURCE };
}

/** Settings of every field of a panel. */
export function fieldDefaults(words: WithQueries, colour: 'thresholds' | 'palette-classic') {
  return {
    unit: words.unit,
    noValue: words.noData,
    ...(words.decimals === undefined ? {} : { decimals: words.decimals }),
    color: { mode: colour } as const,
    thresholds: thresholds(words.steps ?? [], words.words ? 'unknown' : 'plain'),
    ...(words.link ? { links: [{ ...words.link, targetBlank: false }] } : {}),
    mappings: mappings(words.noData, words.words),
  };
}
