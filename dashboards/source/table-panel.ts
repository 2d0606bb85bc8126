import type { FieldOverride } from './grafana-types.js';
import type { CellLink } from './links.js';
import { type Meaning, mappings, type Steps, thresholds, type Words } from './meaning.js';
import { type GrafanaUnit, head } from './panel-parts.js';
import { dueOf, type PanelSource, type PanelSpec, type QuerySource, refId, targets } from './panel-source.js';

/** One column of numbers, from one query. */
export interface Column extends QuerySource {
  readonly title: string;
  readonly unit: GrafanaUnit;
  readonly decimals?: number;
  readonly steps?: Steps;
  readonly words?: Words;
  /**
   * Colour of values below the first threshold in `steps`. Default: `plain`, or `unknown` if the column has `words`.
   */
  readonly base?: Meaning;
}

interface TableSpec extends PanelSpec {
  /** The labels that identify a row, in column order. The queries must aggregate by these labels. */
  readonly rows: readonly string[];
  /** Labels that are not displayed, because they are needed only to join the queries or to build links. */
  readonly hidden?: readonly string[];
  readonly columns: readonly Column[];
  /** Rows are sorted by this many of the first columns, largest first. Default: 1. */
  readonly sortColumns?: number;
  /** Pixels that a column takes. Default: as much as is left. */
  readonly widths?: Readonly<Record<string, number>>;
  readonly links?: readonly CellLink[];
}

/** Minimum column width. Less would cut off numbers, and Grafana's default of 150 pushes columns off a small screen. */
const COLUMN_PX = 60;

/** Text of an empty cell. Without it, Grafana would show `noData`, the text that is meant for an empty table. */
const EMPTY_CELL = '–';

/** Applies to all label columns, which are the only ones that contain strings. */
const LABEL_OVERRIDE: FieldOverride = {
  matcher: { id: 'byType', options: 'string' },
  properties: [{ id: 'noValue', value: EMPTY_CELL }],
};

/** A table as of now, joined from one query for each column. */
export function table(words: TableSpec): PanelSource {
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
          // The unit of the label columns. With any other, Grafana shows 007 as 7, and also puts that into links.
          unit: 'string',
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
          LABEL_OVERRIDE,
          ...words.columns.map(columnOverride),
          ...widthOverrides(words.widths),
          ...(words.hidden ?? []).map(hiddenOverride),
          ...(words.links ?? []).map(linkOverride),
        ],
      },
    },
  };
}

/**
 * Orders the columns and gives them their titles. Grafana calls query B's column "Value #B", and a lone one "Value".
 */
function organised({ rows, columns }: TableSpec) {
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
      { id: 'noValue', value: EMPTY_CELL },
      ...decimals,
      ...(column.words ? [{ id: 'custom.align', value: 'left' }] : []),
      { id: 'mappings', value: mappings(EMPTY_CELL, column.words) },
      {
        id: 'thresholds',
        value: thresholds(column.steps ?? [], column.base ?? (column.words ? 'unknown' : 'plain')),
      },
      { id: 'color', value: { mode: 'thresholds' } },
      { id: 'custom.cellOptions', value: { type: 'color-text' } },
    ],
  };
}

function widthOverrides(widths: TableSpec['widths'] = {}): FieldOverride[] {
  return Object.entries(widths).map(([label, px]) => ({
    matcher: { id: 'byName', options: label },
    properties: [{ id: 'custom.width', value: px }],
  }));
}

/** Hides a column. The option's name depends on the version of Grafana, so both are set; the unknown one is ignored. */
function hiddenOverride(label: string): FieldOverride {
  const properties = ['custom.hidden', 'custom.hideFrom.viz'].map((id) => ({ id, value: true }));
  return { matcher: { id: 'byName', options: label }, properties };
}

function linkOverride({ label, ...target }: CellLink): FieldOverride {
  const value = [{ ...target, targetBlank: !target.url.startsWith('/') }];
  return { matcher: { id: 'byName', options: label }, properties: [{ id: 'links', value }] };
}
