import { parsePromql } from '../../../support/promql.js';
import { describeLint, graphOf, type Lint, queriesOf } from '../lint.js';

/** Scraped buckets, or a rule that keeps them. */
const BUCKETS = /_bucket$|_le:\w+_bucket:/;

/** Without `le` there is nothing left to take a quantile of: the panel would be empty for ever. */
const lint: Lint = (dashboard) =>
  queriesOf(dashboard).flatMap(({ where, expr }) => [
    ...parsePromql(expr)
      .aggregations()
      .filter(({ body }) => ofBuckets(body))
      .filter(({ by, without }) => (by ? !by.includes('le') : !without || without.includes('le')))
      .filter(({ op }) => op === 'sum')
      .map(({ body }) => `${where}: le is lost over ${body.slice(0, 60)}`),
    ...parsePromql(expr)
      .selectors()
      .filter(({ name, within }) => within.includes('histogram_quantile') && !BUCKETS.test(name))
      .filter(({ within }) => within.indexOf('histogram_quantile') <= 2)
      .map(({ name }) => `${where}: a quantile of ${name}, which has no buckets`),
  ]);

/** Directly over the rate of buckets, not over a quantile of them. */
function ofBuckets(body: string): boolean {
  return parsePromql(body)
    .selectors()
    .some(({ name, within }) => BUCKETS.test(name) && within.length === 1);
}

const RATE = 'rate(redis_lock_hold_seconds_bucket[$__rate_interval])';

describeLint('histogram quantiles read bucket series and keep the le label', lint, [
  {
    what: 'a sum by labels other than le',
    dashboard: graphOf(`histogram_quantile(0.99, sum by (store) (${RATE}))`),
    fault: 'le is lost',
  },
  {
    what: 'a sum without le',
    dashboard: graphOf(`histogram_quantile(0.99, sum without (le) (${RATE}))`),
    fault: 'le is lost',
  },
  {
    what: 'a sum over all labels',
    dashboard: graphOf(`histogram_quantile(0.99, sum(${RATE}))`),
    fault: 'le is lost',
  },
  {
    what: 'a quantile of a count',
    dashboard: graphOf(
      'histogram_quantile(0.99, sum by (le) (rate(redis_lock_hold_seconds_count[$__rate_interval])))',
    ),
    fault: 'has no buckets',
  },
]);
