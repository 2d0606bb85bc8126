import { stringify } from 'csv-stringify/sync';
import stringWidth from 'string-width';
import { sum } from '../model/basics.js';

export interface Column<Row> {
  /** The column's title, which may contain line breaks. Titles are aligned to the bottom of the header. */
  readonly title: string;
  /** The text of a cell; empty where nothing is known. A column without any text is left out. */
  readonly text: (row: Row) => string;
  readonly align?: 'right';
  /** The column may be narrowed down to this width when the table is too wide. */
  readonly minWidth?: number;
}

const GAP = '  ';

/** Formats rows under a header. @param width of the terminal; undefined: as wide as the texts */
export function tableLines<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  width = Number.POSITIVE_INFINITY,
): string[] {
  const filled = columns
    .map((column) => ({ ...column, head: column.title.split('\n'), cells: rows.map(column.text) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''));
  const widths = filled.map(({ head, cells }) =>
    [...head, ...cells].reduce((most, cell) => Math.max(most, stringWidth(cell)), 0),
  );
  narrow(widths, filled, width - GAP.length * (filled.length - 1));
  const line = (cells: readonly string[]) =>
    filled
      .map(({ align }, at) => pad(cells[at] ?? '', widths[at] ?? 0, align))
      .join(GAP)
      .trimEnd();
  const height = Math.max(1, ...filled.map(({ head }) => head.length));
  return [
    ...Array.from({ length: height }, (_, row) =>
      line(filled.map(({ head }) => head.at(row - height) ?? '')),
    ),
    ...rows.map((_, row) => line(filled.map(({ cells }) => cells[row] || '-'))),
  ];
}

/** Shrinks the widest column that can shrink, until the table fits or all columns are at their minimum. */
function narrow(
  widths: number[],
  columns: readonly Pick<Column<never>, 'minWidth'>[],
  available: number,
): void {
  for (let excess = sum(widths) - available; excess > 0; excess -= 1) {
    const spare = widths.map((width, at) => (width > (columns[at]?.minWidth ?? width) ? width : 0));
    const widest = Math.max(...spare);
    if (widest === 0) return;
    widths[spare.indexOf(widest)] = widest - 1;
  }
}

function pad(text: string, width: number, align?: 'right'): string {
  const short = shorten(text, width);
  const gap = ' '.repeat(Math.max(0, width - stringWidth(short)));
  return align === 'right' ? gap + short : short + gap;
}

/** Truncates in the middle, because names differ at their ends. */
export function shorten(text: string, width: number): string {
  if (stringWidth(text) <= width) return text;
  const characters = [...text];
  const tail = fitting(characters.toReversed(), Math.floor((width - 1) / 2))
    .reverse()
    .join('');
  return `${fitting(characters, width - 1 - stringWidth(tail)).join('')}…${tail}`;
}

function fitting(characters: readonly string[], width: number): string[] {
  let used = 0;
  const end = characters.findIndex((character) => {
    used += stringWidth(character);
    return used > width;
  });
  return characters.slice(0, end < 0 ? undefined : end);
}

type CsvRow = readonly (string | number | boolean | null)[];

/** Formats rows as CSV (RFC 4180). Text that resembles a formula is escaped with a leading apostrophe. */
export function csvText(head: CsvRow, rows: readonly CsvRow[]): string {
  return stringify([head, ...rows], {
    record_delimiter: 'windows',
    escape_formulas: true,
    // Some spreadsheets also split at a semicolon or a tab.
    quoted_match: /[;\t\r\n]/,
    cast: { boolean: String },
  });
}

export function csvLine(row: CsvRow): string {
  return csvText(row, []);
}
