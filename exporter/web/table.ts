import { type Html, html, type Part } from './html.js';
import { overviewUrl, type View } from './parts.js';

export interface HtmlColumn<Row> {
  readonly title: string;
  readonly kind?: 'number' | 'wide' | 'long';
  readonly cell: (row: Row) => Part;
  /** The value by which the column sorts: numbers with the highest first, texts from A. Unknown values come last. */
  readonly by?: (row: Row) => number | string | null | undefined;
}

export interface TableOptions {
  /** Rows that are shown, after sorting. Default: all. */
  readonly limit?: number;
  /** Makes the titles links that sort. `name` is the table's id on its page. */
  readonly sorting?: { readonly name: string; readonly view: View } | undefined;
}

/** A table whose rows become cards on a narrow screen, where each cell shows the title of its column. */
export function table<Row>(
  rows: readonly Row[],
  columns: readonly (HtmlColumn<Row> | false)[],
  { limit, sorting }: TableOptions = {},
): Html {
  const shown = columns.filter((column) => column !== false);
  const cells = (row: Row) =>
    shown.map(({ title, kind, cell }) => html`<td class="${kind}" data-title="${title}">${cell(row)}</td>`);
  return html`<div class="card"${sorting && html` id="${sorting.name}"`}><table class="list${sorting && ' sorts'}">
<thead><tr>${shown.map((column) => heading(column, sorting))}</tr></thead>
<tbody>${sorted(rows, shown, sorting)
    .slice(0, limit)
    .map((row) => html`<tr>${cells(row)}</tr>\n`)}</tbody>
</table></div>`;
}

/** The value of the parameter `sort` for a column. A leading `-` reverses the order. */
function sortName(name: string, title: string): string {
  return `${name}.${title.toLowerCase().replace(/\W+/g, '-').replace(/-$/, '')}`;
}

function heading<Row>({ title, kind, by }: HtmlColumn<Row>, sorting: TableOptions['sorting']): Html {
  if (!sorting || !by) return html`<th class="${kind}">${title}</th>`;
  const { name, view } = sorting;
  const own = sortName(name, title);
  const isReversed = view.sort === `-${own}`;
  const isSorted = view.sort === own || isReversed;
  const isDown = (kind === 'number') !== isReversed;
  const link = overviewUrl({ ...view, sort: view.sort === own ? `-${own}` : own }, name);
  return html`<th class="${kind} sort"${isSorted && html` aria-sort="${isDown ? 'descending' : 'ascending'}"`}><a href="${link}">${title}${isSorted && (isDown ? ' ↓' : ' ↑')}</a></th>`;
}

function sorted<Row>(
  rows: readonly Row[],
  columns: readonly HtmlColumn<Row>[],
  sorting: TableOptions['sorting'],
): readonly Row[] {
  const { name = '', view: { sort = '' } = {} } = sorting ?? {};
  const { by } = columns.find(({ title }) => sortName(name, title) === sort.replace(/^-/, '')) ?? {};
  if (by === undefined) return rows;
  const sign = sort.startsWith('-') ? -1 : 1;
  return rows.toSorted((one, other) => {
    const [a = null, b = null] = [by(one), by(other)];
    if (a === null || b === null) return Number(a === null) - Number(b === null);
    return sign * (typeof a === 'string' ? a.localeCompare(String(b)) : Math.sign(Number(b) - a) || 0);
  });
}
