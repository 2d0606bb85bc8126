import { type PromqlBinary, parsePromql } from '../../../support/promql.js';
import { type Lint, withAlert } from './lint.js';

/**
 * A ratio or quantile that alerts has a floor of traffic; a divisor is `> 0`; a numerator that may lack its series is
 * 0 then. What divides a family by itself can't lack it.
 */
export const guards: Lint = {
  name: 'guards',
  check: ({ alerts, memory, recordings }) => [
    ...memory.flatMap(({ record, expr }) => floor(record, expr)),
    ...alerts.flatMap(({ alert, expr }) => [...floor(alert, expr), ...division(alert, expr)]),
    ...recordings.flatMap(({ record, expr }) => division(record, expr)),
  ],
  broken: (pack) =>
    withAlert(pack, 'RedisLockAcquireFailing', {
      expr: 'sum by (store) (rate(redis_lock_acquire_failures_total[5m])) / sum by (store) (rate(redis_lock_acquire_total[5m])) > 0.5',
    }),
};

/** A ratio with a floor is only compared with a limit, for which a missing series is as good as 0. */
const FLOOR = />= [1-9]/;

function floor(name: string, expr: string): string[] {
  const tree = parsePromql(expr);
  // A maximum is true of a single observation too.
  const judged = tree.binaries().some(isRatio) || /histogram_quantile\((?!1,)/.test(expr);
  const floors = tree.binaries().filter(({ op, right }) => op === '>=' && /^\d+$/.test(right));
  // A share of scrapes does not depend on traffic.
  return judged && !expr.includes('count_over_time') && floors.length === 0
    ? [`${name}: a ratio or quantile without a floor of traffic`]
    : [];
}

function division(name: string, expr: string): string[] {
  const divisions = parsePromql(expr).binaries().filter(isRatio);
  return divisions.flatMap(({ left, right }) => [
    ...(/(> 0|>= [1-9]\d*)\s*\)$/.test(right) ? [] : [`${name}: a divisor may be 0`]),
    // A lock that is not among the hottest has no known shares, so 0 would be wrong.
    ...(isFilled(left) ||
    FLOOR.test(expr) ||
    /redis_lock_hot_(busy|contended)_ratio(:sum)?$/.test(names(left)[0] ?? '') ||
    names(left).every((part) => names(right).some((other) => sameFamily(part, other)))
      ? []
      : [`${name}: the numerator may lack its series`]),
  ]);
}

/** A division by a constant only changes the unit. */
function isRatio({ op, right }: PromqlBinary): boolean {
  return op === '/' && !(Number(right) > 0);
}

function isFilled(numerator: string): boolean {
  return parsePromql(numerator)
    .binaries()
    .some(({ op, right }) => op === 'or' && right.startsWith('0 *'));
}

function names(expr: string): string[] {
  return parsePromql(expr)
    .selectors()
    .map(({ name }) => name);
}

function sameFamily(a: string, b: string): boolean {
  return a.replace(/_sum$/, '') === b.replace(/_count$/, '');
}
