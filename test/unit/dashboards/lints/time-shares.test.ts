import { queryPanels } from '../../../support/panel-queries.js';
import { parsePromql } from '../../../support/promql.js';
import { describeLint, graphOf, type Lint } from '../lint.js';

/**
 * Seconds for each second can come out above 1 after a start, and so can the busy shares of several pods. A panel that
 * shows percent caps them. CPU time can truly be more, so it is shown in cores.
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ fieldConfig }) => JSON.stringify(fieldConfig).includes('percentunit'))
    .flatMap(({ title, targets }) =>
      targets
        .filter(({ expr }) => hasUncappedShare(expr))
        .map(({ refId }) => `${dashboard.uid} / ${title} / ${refId}: may be above 100 %`),
    );

function hasUncappedShare(expr: string): boolean {
  return parsePromql(expr)
    .selectors()
    .filter(({ within }) => !within.includes('clamp_max') && !within.includes('group'))
    .some(({ name, within }) =>
      name.endsWith('_seconds_total')
        ? within.includes('rate')
        : name === 'redis_lock_hot_busy_ratio' && within.includes('sum'),
    );
}

const OPEN = 'rate(redis_lock_trace_open_seconds_total[$__rate_interval])';

describeLint('panels that show a share of time cap it at 100 %', lint, [
  { what: 'an uncapped rate of seconds', dashboard: graphOf(OPEN, 'percentunit'), fault: 'above 100 %' },
  {
    what: 'an uncapped sum of busy shares',
    dashboard: graphOf('sum by (lock) (redis_lock_hot_busy_ratio)', 'percentunit'),
    fault: 'above 100 %',
  },
]);
