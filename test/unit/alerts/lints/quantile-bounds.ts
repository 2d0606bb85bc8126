import { parsePromql } from '../../../support/promql.js';
import { familyOf } from '../known-families.js';
import { expressions, type Lint, type Pack, withAlert } from './lint.js';

/** A quantile keeps `le`, and never exceeds the largest finite bucket: that one lies beyond the threshold. */
export const quantileBounds: Lint = {
  name: 'quantile-bounds',
  check: (pack) =>
    expressions(pack).flatMap(({ name, expr }) => faults(expr, pack).map((fault) => `${name}: ${fault}`)),
  broken: (pack) =>
    withAlert(pack, 'RedisLockHoldBeyondLease', {
      expr: 'resource:redis_lock_hold_lease_ratio:p99_5m > 10',
    }),
};

function faults(expr: string, { families, memory }: Pack): string[] {
  const tree = parsePromql(expr);
  const sums = tree
    .aggregations()
    // A single bucket is an ordinary counter.
    .filter(
      ({ body }) =>
        /_bucket\b(?!\{[^}]*\ble=(?:"|~"\d+\|\d+\.0"))/.test(body) && !body.includes('histogram_quantile'),
    );
  const limits = tree
    .binaries()
    .map((one) => ({ ...one, left: memory.find(({ record }) => record === one.left)?.expr ?? one.left }))
    .filter(({ op, left }) => op === '>' && left.startsWith('histogram_quantile'));
  return [
    ...sums.filter(({ by }) => !by?.includes('le')).map(({ op }) => `${op} drops le`),
    ...limits
      .filter(({ left, right }) => Number(right) >= topBucket(left, families))
      .map(({ right }) => `no bucket beyond ${right}`),
  ];
}

function topBucket(expr: string, families: Pack['families']): number {
  const [selector] = parsePromql(expr).selectors();
  // Recorded buckets have the name of their histogram in the middle.
  const name = selector?.name.replace(/^\w+:|:\w+$/g, '') ?? '';
  return Math.max(...(familyOf(name, families)?.buckets ?? []));
}
