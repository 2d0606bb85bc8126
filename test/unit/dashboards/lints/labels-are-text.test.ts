import type { QueryPanel } from '../../../../dashboards/source/grafana-types.js';
import { queryPanels } from '../../../support/panel-queries.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

/**
 * A label column inherits the table's options. With a numeric unit, Grafana shows the resource 007 as 7 and links to
 * that. With the table's `noValue`, an alert without a resource reads "None, if the rules are loaded".
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ type }) => type === 'table')
    .flatMap((panel) => {
      const { unit, noValue } = optionsOfLabels(panel);
      return [
        ...(unit === 'string' ? [] : ['labels are read as numbers']),
        ...(noValue === '–' ? [] : ['a missing label is not a dash']),
      ].map((fault) => `${dashboard.uid} / ${panel.title}: ${fault}`);
    });

function optionsOfLabels({ fieldConfig: { defaults, overrides } }: QueryPanel): Record<string, unknown> {
  const own = overrides
    .filter(({ matcher }) => matcher.id === 'byType' && matcher.options === 'string')
    .flatMap(({ properties }) => properties.map(({ id, value }) => [id, value]));
  return { ...defaults, ...Object.fromEntries(own) };
}

const tableWith = (defaults: object) =>
  panelWith({ type: 'table', fieldConfig: { defaults, overrides: [] } });

describeLint('tables show labels as text, and a missing label as a dash', lint, [
  {
    what: 'a numeric unit for labels',
    dashboard: tableWith({ unit: 'none', noValue: '–' }),
    fault: 'read as numbers',
  },
  {
    what: 'the text of an empty table in an empty cell',
    dashboard: tableWith({ unit: 'string', noValue: 'No lock is seen' }),
    fault: 'not a dash',
  },
]);
