import { expect, it } from 'vitest';
import { html, relativeTo } from '../../../../exporter/web/html.js';
import { table } from '../../../../exporter/web/table.js';

const ROWS = [
  { name: 'b', holds: 1 },
  { name: 'c', holds: null },
  { name: 'a', holds: 7 },
];
type Row = (typeof ROWS)[number];

function page(sort?: string, limit = 3): string {
  const columns = [
    { title: 'Lock', cell: ({ name }: Row) => name, by: ({ name }: Row) => name },
    { title: 'Holds, P99', kind: 'number' as const, cell: () => '', by: ({ holds }: Row) => holds },
  ];
  return table(ROWS, columns, { limit, sorting: { name: 'hot', view: { store: 's', sort } } }).text;
}
const order = (text: string) =>
  [...text.matchAll(/data-title="Lock">(\w)/g)].map(([, name]) => name).join('');

it.each([
  [undefined, 'bca'],
  ['hot.lock', 'abc'],
  ['-hot.lock', 'cba'],
  ['hot.holds-p99', 'abc'],
  ['-hot.holds-p99', 'bac'],
  ['held.lock', 'bca'],
])(
  'a web UI table sorts by the column that the sort parameter names, or else in default order, with unknown values last (sort=%s)',
  (sort, expected) => {
    expect(order(page(sort))).toBe(expected);
  },
);

it('a web UI table sorts before it applies its row limit, and its header links to the reverse order', () => {
  expect(order(page('hot.holds-p99', 1))).toBe('a');
  expect(page('hot.holds-p99')).toContain(
    'aria-sort="descending"><a href="/?store=s&amp;sort=-hot.holds-p99#hot">',
  );
});

it('relativeTo makes the web UI’s links relative, and leaves text that looks like a link unchanged', () => {
  const { text } = html`<a href="/lock/1">${' href="/x'}</a><form action="/search"><a href="https://x/">`;
  expect(relativeTo('../', text)).toBe(
    '<a href="../lock/1"> href=&quot;/x</a><form action="../search"><a href="https://x/">',
  );
});
