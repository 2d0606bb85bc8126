import { queryPanels } from '../../../support/panel-queries.js';
import { parsePromql } from '../../../support/promql.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

/**
 * The rate interval is longer than a step. A bar with the increase over it has what the bars before have too, so that their sum
 * is several times the truth.
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ type, fieldConfig }) => {
      const custom = fieldConfig.defaults.custom as { drawStyle?: string } | undefined;
      return type === 'timeseries' && custom?.drawStyle === 'bars';
    })
    .flatMap(({ title, targets }) =>
      targets
        .filter(({ expr }) =>
          parsePromql(expr)
            .selectors()
            // Inside `count`, an increase only chooses series, and is not drawn.
            .filter(({ within }) => !within.includes('count'))
            .some(({ within, range }) => within[0] === 'increase' && range !== '$__interval'),
        )
        .map(({ refId }) => `${dashboard.uid} / ${title} / ${refId}: bars count twice`),
    );

describeLint('bar graphs use increase() over $__interval, so that no event is counted twice', lint, [
  {
    what: 'an increase over the rate interval',
    dashboard: panelWith({
      fieldConfig: { defaults: { custom: { drawStyle: 'bars' } }, overrides: [] },
      targets: [{ refId: 'A', expr: 'increase(redis_lock_lost_total[$__rate_interval])' }],
    }),
    fault: 'bars count twice',
  },
]);
