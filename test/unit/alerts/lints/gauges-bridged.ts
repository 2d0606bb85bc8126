import { parsePromql } from '../../../support/promql.js';
import { familyOf } from '../known-families.js';
import { type Lint, type Pack, withAlert, withRecorded } from './lint.js';

/** One failed scrape must not restart `for`: an alert reads each gauge over a window, perhaps beside its present value. */
export const gaugesBridged: Lint = {
  name: 'gauges-bridged',
  check: (pack) =>
    pack.alerts.flatMap(({ alert, expr }) =>
      withRecorded(expr, pack)
        .flatMap((one) => bare(one, pack))
        .map((name) => `${alert}: ${name} has no window`),
    ),
  broken: (pack) => withAlert(pack, 'RedisLockOrphanKeys', { expr: 'redis_lock_orphan_keys > 0' }),
};

function bare(expr: string, { families }: Pack): string[] {
  const gauges = parsePromql(expr)
    .selectors()
    // Prometheus writes `up` after a failed scrape too.
    .filter(({ name }) => name !== 'up' && familyOf(name, families)?.type === 'gauge');
  const bridged = new Set(
    gauges
      .filter(({ range, within }) => range !== undefined || within.includes('max_over_time'))
      .map(({ name }) => name),
  );
  return gauges.map(({ name }) => name).filter((name) => !bridged.has(name));
}
