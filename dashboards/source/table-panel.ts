import type { FieldOverride } from './grafana-types.js';
import type { CellLink } from './links.js';
import { type Meaning, mappings, type Steps, thresholds, type Words } from './meaning.js';
import { type GrafanaUnit, head } from './panel-parts.js';
import {
  dueOf,
  type PanelSource,
  type PanelWords,
  type QuerySource,
  refId,
  targets,
} from './panel-source.js';

/** One column of numbers, from one query. */
export interface Column extends QuerySource {
  readonly title: string;
  readonly unit: GrafanaUnit;
  readonly decimals?: number;
  readonly steps?: Steps;
  readonly words?: Words;
  /** Below the first step. Default: plain. */
  readonly base?: Meaning;
}

interface TableWords extends PanelWords {
  /** Labels that name a row, in their order; what the queries sum by. */
  readonly rows: readonly string[];
  /** Labels that only join the columns, or that links read. */
  readonly hidden?: readonly string[];
  readonly columns: readonly Column[];
  /** Rows are sorted by this many of the first columns, largest first. Default: 1. */
  readonly sortColumns?: number;
  /** Pixels that a column takes. Default: as much as is left. */
  readonly widths?: Readonly<Record<string, number>>;
  readonly links?: readonly CellLink[];
}

/** Narrower columns cut off their numbers. With Grafana's default of 150 the last ones are out of sight on a small screen. */
const COLUMN_PX = 60;

/** A table as of now, joined from one query for each column. */
export function table(words: TableWords): PanelSource {
  return {
    width: words.width,
    height: words.height ?? 8,
    due: dueOf(words.columns),
    panel: {
      ...head(words),
      type: 'table',
      targets: targets(words.columns, { instant: true, format: 'table' }),
      transformations: [{ id: 'merge', options: {} }, organised(words)],
      options: {
        cellHeight: 'sm',
        frameIndex: 0,
        showHeader: true,
        sortBy: words.columns
          .slice(0, words.sortColumns ?? 1)
          .map(({ title }) => ({ displayName: title, desc: true })),
      },
      fieldConfig: {
        defaults: {
          // Applies to label columns, and to columns without a unit of their own.
          unit: 'none',
          noValue: words.noData,
          custom: {
            align: 'auto',
            cellOptions: { type: 'auto' },
            filterable: false,
            inspect: false,
            minWidth: COLUMN_PX,
          },
        },
        overrides: [
          ...words.columns.map(columnOverride),
          ...widthOverrides(words.widths),
          ...(words.hidden ?? []).map(hiddenOverride),
          ...(words.links ?? []).map(linkOverride),
        ],
      },
    },
  };
}

/** The values of query B come in a field "Value #B"; with one query it is "Value". */
function organised({ rows, columns }: TableWords) {
  const fields = columns.map((_, index) => (columns.length === 1 ? 'Value' : `Value #${refId(index)}`));
  return {
    id: 'organize',
    options: {
      excludeByName: { Time: true },
      indexByName: Object.fromEntries([...rows, ...fields].map((name, index) => [name, index])),
      renameByName: Object.fromEntries(fields.map((name, index) => [name, columns[index]?.title ?? name])),
    },
  };
}

function columnOverride(column: Column): FieldOverride {
  const decimals = column.decimals === undefined ? [] : [{ id: 'decimals', value: column.decimals }];
  return {
    matcher: { id: 'byName', options: column.title },
    properties: [
      { id: 'unit', value: column.unit },
      // The text for "no rows at all" would fill every empty cell.
      { id: 'noValue', value: '–' },
      ...decimals,
      ...(column.words ? [{ id: 'custom.align', value: 'left' }] : []),
      { id: 'mappings', value: mappings('–', column.words) },
      {
        id: 'thresholds',
        value: thresholds(column.steps ?? [], column.base ?? (column.words ? 'unknown' : 'plain')),
      },
      { id: 'color', value: { mode: 'thresholds' } },
      { id: 'custom.cellOptions', value: { type: 'color-text' } },
    ],
  };
}

function widthOverrides(widths: TableWords['widths'] = {}): FieldOverride[] {
  return Object.entries(widths).map(([label, px]) => ({
    matcher: { id: 'byName', options: label },
    properties: [{ id: 'custom.width', value: px }],
  }));
}

/** Grafana has renamed this option, and ignores the name that it does not know. */
function hiddenOverride(label: string): FieldOverride {
  const properties = ['custom.hidden', 'custom.hideFrom.viz'].map((id) => ({ id, value: true }));
  return { matcher: { id: 'byName', options: label }, properties };
}

function linkOverride({ label, ...target }: CellLink): FieldOverride {
  const value = [{ ...target, targetBlank: !target.url.startsWith('/') }];
  return { matcher: { id: 'byName', options: label }, properties: [{ id: 'links', value }] };
}
