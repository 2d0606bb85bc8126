import { NAMED } from '../../../../dashboards/source/common-queries.js';
import type { QueryPanel } from '../../../../dashboards/source/grafana-types.js';
import { queryPanels } from '../../../support/panel-queries.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

/** Lines get their colours from a palette. That of a resource comes from its name, which is the same in every graph. */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ type }) => type === 'timeseries')
    .flatMap((panel) => faultsOf(panel).map((fault) => `${dashboard.uid} / ${panel.title}: ${fault}`));

function faultsOf({ targets, fieldConfig: { defaults, overrides } }: QueryPanel): string[] {
  const mode: string = Object(defaults).color?.mode ?? '';
  const coloured = overrides
    .filter(({ properties }) => properties.some(({ id }) => id === 'color'))
    .map(({ matcher }) => matcher.options);
  const legends = targets
    .filter(
      ({ refId, legendFormat }) => !coloured.includes(refId) && !legendFormat.includes('largest bucket'),
    )
    .map(({ legendFormat }) => legendFormat);
  const ofResources = legends.filter((legend) => legend.includes('{{resource}}'));
  const areSeveral = legends.length > 1 || legends.some((legend) => legend.includes('{{'));
  const faults = [
    [areSeveral && !mode.startsWith('palette-'), 'lines share a colour'],
    [ofResources.length > 0 && mode !== 'palette-classic-by-name', 'resources are not coloured by name'],
    [
      ofResources.some((legend) => ![NAMED, `${NAMED}, refused`].includes(legend)),
      'a resource has another name than elsewhere',
    ],
  ] as const;
  return faults.filter(([bad]) => bad).map(([, text]) => text);
}

function graph(mode: string, legendFormat: string) {
  return panelWith({
    fieldConfig: { defaults: { color: { mode } }, overrides: [] },
    targets: [{ refId: 'A', legendFormat }],
  });
}

describeLint(
  'lines in a graph have distinct colours, and a resource has the same colour in every graph',
  lint,
  [
    { what: 'shades of one colour', dashboard: graph('shades', '{{reason}}'), fault: 'share a colour' },
    {
      what: 'resources coloured by position',
      dashboard: graph('palette-classic', NAMED),
      fault: 'not coloured by name',
    },
    {
      what: 'a prefix in a resource’s legend',
      dashboard: graph('palette-classic-by-name', `busy: ${NAMED}`),
      fault: 'another name',
    },
  ],
);
