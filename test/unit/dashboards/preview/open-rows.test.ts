import { expect, it } from 'vitest';
import { type Item, openRows } from '../../../../dashboards/preview/page/open-rows.js';

const panel = (title: string, y: number, h: number) => ({
  type: 'stat',
  title,
  gridPos: { x: 0, y, w: 24, h },
});
const row = (title: string, y: number, panels: object[]) => ({
  ...panel(title, y, 1),
  type: 'row',
  collapsed: panels.length > 0,
  panels,
});

it('openRows() places the panels of a collapsed row below it, and moves later panels down', () => {
  const items = [
    panel('first', 0, 4),
    row('details', 4, [panel('a', 5, 8), panel('b', 13, 2)]),
    row('open', 5, []),
    panel('last', 6, 3),
  ] as unknown as Item[];
  expect(openRows(items).map(({ title, gridPos }) => [title, gridPos?.y])).toEqual([
    ['first', 0],
    ['details', 4],
    ['a', 5],
    ['b', 13],
    ['open', 15],
    ['last', 16],
  ]);
});
