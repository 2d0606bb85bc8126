import { queryPanels } from '../../../support/panel-queries.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

/**
 * If thresholds give the colours, which is the default, Grafana's state timeline draws each value as its threshold step
 * and ignores the value mappings. Good and bad states then look alike.
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ type }) => type === 'state-timeline')
    .filter(({ fieldConfig }) => (Object(fieldConfig.defaults).color?.mode ?? 'thresholds') === 'thresholds')
    .map(({ title }) => `${dashboard.uid} / ${title}: thresholds hide its states`);

describeLint('state timelines are not coloured by thresholds, which would hide their states', lint, [
  {
    what: 'a timeline coloured by thresholds',
    dashboard: panelWith({
      type: 'state-timeline',
      fieldConfig: { defaults: { color: { mode: 'thresholds' } }, overrides: [] },
    }),
    fault: 'thresholds hide its states',
  },
]);
