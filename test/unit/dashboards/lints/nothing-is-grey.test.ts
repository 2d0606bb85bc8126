import { COLOURS } from '../../../../dashboards/source/meaning.js';
import { queryPanels } from '../../../support/panel-queries.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

interface Mapping {
  readonly type: string;
  readonly options: { readonly match?: string; readonly result?: { readonly color?: string } };
}

/**
 * Grafana gives a missing number the colour of the lowest threshold, which is green: what nobody evaluates would look safe. Each
 * number and each column says that nothing is grey.
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard).flatMap(({ type, title, fieldConfig: { defaults, overrides } }) => {
    const where = `${dashboard.uid} / ${title}`;
    if (type === 'stat') return isGrey(defaults.mappings) ? [] : [`${where}: nothing is not grey`];
    if (type !== 'table') return [];
    return overrides
      .filter(({ properties }) => properties.some(({ id }) => id === 'unit'))
      .filter(({ properties }) => !isGrey(properties.find(({ id }) => id === 'mappings')?.value))
      .map(({ matcher }) => `${where} / ${matcher.options}: nothing is not grey`);
  });

function isGrey(mappings: unknown): boolean {
  return ((mappings ?? []) as readonly Mapping[]).some(
    ({ type, options }) =>
      type === 'special' && options.match === 'null' && options.result?.color === COLOURS.unknown,
  );
}

const column = { matcher: { id: 'byName', options: 'Lost' }, properties: [{ id: 'unit', value: 'locale' }] };

describeLint('stat panels and table columns show missing values in grey', lint, [
  {
    what: 'a stat with no colour for null',
    dashboard: panelWith({ type: 'stat', fieldConfig: { defaults: { mappings: [] }, overrides: [] } }),
    fault: 'nothing is not grey',
  },
  {
    what: 'a column with no colour for null',
    dashboard: panelWith({ type: 'table', fieldConfig: { defaults: {}, overrides: [column] } }),
    fault: 'Lost: nothing is not grey',
  },
]);
