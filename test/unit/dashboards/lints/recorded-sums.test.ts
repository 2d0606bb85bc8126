import { parsePromql } from '../../../support/promql.js';
import { isCumulative } from '../families.js';
import { describeLint, graphOf, type Lint, queriesOf } from '../lint.js';

/** The dashboards that show all resources of all pods, and the counters of rare events that each may read. */
const MAY_READ: Readonly<Record<string, RegExp>> = {
  'redis-lock-overview': /_(lost|overruns|overlaps|release_not_owned|release_unmatched)_total$/,
  'redis-lock-capacity': /_observed_unreported_expired_total$/,
};

/** The errors of a failover match no series on most days. */
const SELDOM = /^readonly\|/;

const lint: Lint = (dashboard) =>
  queriesOf(dashboard).flatMap(({ where, expr }) =>
    parsePromql(expr)
      .selectors()
      .filter(({ name }) => isCumulative(name) && MAY_READ[dashboard.uid]?.test(name) === false)
      .filter(({ matchers }) => !matchers.some(({ value }) => SELDOM.test(value)))
      .map(({ name }) => `${where}: reads ${name} of every pod`),
  );

describeLint('the overview and capacity dashboards read sums over all pods from recording rules', lint, [
  {
    what: 'a query of raw histogram buckets',
    dashboard: { ...graphOf('rate(redis_lock_hold_seconds_bucket[5m])'), uid: 'redis-lock-overview' },
    fault: 'of every pod',
  },
]);
