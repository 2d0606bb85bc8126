import { shorten } from '../../text/plain-text.js';

export interface Column<Row> {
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
    .map((column) => ({ ...column, cells: rows.map(column.text) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''));
  const widths = filled.map(({ title, cells }) =>
    cells.reduce((most, cell) => Math.max(most, lengthOf(cell)), title.length),
  );
  narrow(widths, filled, width - GAP.length * (filled.length - 1));
  const line = (cells: readonly string[]) =>
    filled
      .map(({ align }, at) => pad(cells[at] || '-', widths[at] ?? 0, align))
      .join(GAP)
      .trimEnd();
  return [
    line(filled.map(({ title }) => title)),
    ...rows.map((_, row) => line(filled.map(({ cells }) => cells[row] ?? ''))),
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
  const gap = ' '.repeat(Math.max(0, width - lengthOf(short)));
  return align === 'right' ? gap + short : short + gap;
}

function lengthOf(text: string): number {
  return [...text].length;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
