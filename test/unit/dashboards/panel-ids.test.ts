import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { buildDashboard } from '../../../dashboards/source/build-dashboard.js';
import type { ClassicDashboard } from '../../../dashboards/source/grafana-types.js';
import { overview } from '../../../dashboards/source/overview.js';
import { shippedDashboards } from '../../support/panel-queries.js';

const LISTED = readFileSync(new URL('../../compatibility/panel-ids.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'));

function idsOf({ uid, panels }: ClassicDashboard): string[] {
  return panels
    .flatMap((panel) => (panel.type === 'row' ? [panel, ...panel.panels] : [panel]))
    .map(({ id, title }) => `${uid} ${id} ${title}`);
}

it('every panel has the id that test/compatibility/panel-ids.txt lists for it', () => {
  const current = LISTED.filter((line) => !line.endsWith(' (removed)'));
  expect(shippedDashboards().flatMap(idsOf).sort()).toEqual(current.sort());
});

it('no panel id is used twice, even if its first panel was removed', () => {
  const ids = LISTED.map((line) => line.split(' ', 2).join(' '));
  expect(ids.filter((id, index) => ids.indexOf(id) !== index)).toEqual([]);
});

it('a panel keeps its id when panels are reordered', () => {
  const source = overview();
  const sections = source.sections.map((one) => ({ ...one, panels: one.panels.toReversed() })).reverse();
  expect(idsOf(buildDashboard({ ...source, sections })).sort()).toEqual(idsOf(buildDashboard(source)).sort());
});

it('the generator rejects a title without an id, and names the file to change', () => {
  const sections = [{ title: 'New row', panels: [] }];
  expect(() => buildDashboard({ ...overview(), sections })).toThrow(/"New row" .* no id.*panel-ids\.ts/);
});
