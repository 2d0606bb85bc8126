import { parsePromql } from '../../../support/promql.js';
import { familyOf } from '../known-families.js';
import { expressions, type Lint, type Pack, withAlert } from './lint.js';

const RATES = ['rate', 'irate', 'increase'];
/** These compare the buckets of a histogram without the error of `increase`; see `observations`. */
const OF_BUCKETS = ['delta', 'resets'];
/** These pass on each series with its own values, so a rate around them still sees each restart. */
const KEEP_VALUES = ['label_replace', 'last_over_time'];

/** A counter alone says nothing, and falls with each restart; a sum before the rate makes a spike of it. */
export const countersInRates: Lint = {
  name: 'counters-in-rates',
  check: (pack) =>
    expressions(pack).flatMap(({ name, expr }) => bare(expr, pack).map((fault) => `${name}: ${fault}`)),
  broken: (pack) =>
    withAlert(pack, 'RedisLockLost', {
      expr: 'increase(sum by (cluster, namespace, job, store) (redis_lock_lost_total)[5m:]) > 0',
    }),
};

function bare(expr: string, { families }: Pack): string[] {
  return parsePromql(expr)
    .selectors()
    .flatMap(({ name, within }) => {
      const family = familyOf(name, families);
      // The time of a sample does not depend on its value.
      if (within[0] === 'timestamp') return [];
      const counts = family?.type === 'counter' || family?.type === 'histogram';
      const reader = within.find((wrapper) => !KEEP_VALUES.includes(wrapper));
      if (family?.type === 'histogram' && OF_BUCKETS.includes(reader ?? '')) return [];
      if (counts && !RATES.includes(reader ?? '')) return [`${name} is not right inside rate or increase`];
      return family?.type === 'gauge' && RATES.includes(within[0] ?? '') ? [`${name} is no counter`] : [];
    });
}
