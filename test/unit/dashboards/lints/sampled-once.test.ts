import { AT_EXPORTER, PARTIAL } from '../../../../exporter/model/across-exporters.js';
import { parsePromql } from '../../../support/promql.js';
import { familyOf } from '../families.js';
import { describeLint, graphOf, type Lint, queriesOf } from '../lint.js';

/** Several exporters may sample one Redis: a sum over them counts a key twice. The largest is taken first. */
const lint: Lint = (dashboard) =>
  queriesOf(dashboard).flatMap(({ where, expr }) =>
    parsePromql(expr)
      .selectors()
      .filter(({ name, within }) => isSampled(name) && !isOneByOne(within) && !addsOnlySidecars(name, expr))
      .map(({ name }) => `${where}: ${name} is counted once for each exporter`),
  );

/** Of Redis, not of the sampling itself: errors and durations are each exporter's own. */
function isSampled(name: string): boolean {
  const family = familyOf(name);
  if (!family?.sources.length || family.sources.includes('client')) return false;
  return family.type === 'gauge' || family.labels.includes('resource');
}

/** The largest or smallest is taken first, or each exporter stays by itself. */
function isOneByOne(within: readonly string[]): boolean {
  const outer = within.find((name) => !['rate', 'increase', 'floor', 'min_over_time'].includes(name));
  return outer !== undefined && ['max', 'min', 'changes', 'avg_over_time'].includes(outer);
}

/** Each sidecar samples the keys of its own pod, so these do add up. */
function addsOnlySidecars(name: string, expr: string): boolean {
  const sums = parsePromql(expr)
    .aggregations()
    .filter(({ op, body }) => op === 'sum' && body.startsWith(name));
  return sums.length > 0 && sums.every(({ body }) => body.endsWith(`and on (${AT_EXPORTER}) ${PARTIAL}`));
}

describeLint(
  'dashboard queries count sampled metrics once when several exporters sample the same Redis',
  lint,
  [
    {
      what: 'a sum of a sampled gauge',
      dashboard: graphOf('sum by (store) (redis_lock_keys)'),
      fault: 'redis_lock_keys is counted once for each exporter',
    },
    {
      what: 'a sum of a sampled counter’s rate',
      dashboard: graphOf('sum(rate(redis_lock_observed_expired_total[$__rate_interval]))'),
      fault: 'is counted once',
    },
    {
      what: 'an average of a sampled gauge',
      dashboard: graphOf('avg(redis_lock_oldest_hold_seconds)'),
      fault: 'is counted once',
    },
  ],
);
