import { RECORDED, withValue } from '../../exporter/model/across-exporters.js';
import { COUNTS, LEASE_USE as LEASE } from '../../exporter/model/counts.js';
import { LEVELS, VERDICT_RULE } from '../../exporter/model/reasons.js';
import { TROUBLE_LIMITS } from '../../exporter/model/verdict.js';
import { anyOf, BY_RESOURCE, increaseShown, maxBy, ONE_RESOURCE, sumBy } from './expressions.js';
import { RESOURCE_LINK } from './links.js';
import { NOTHING, type Steps } from './meaning.js';
import { bucketBounds, lookup, lookupRecorded, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { total } from './recorded-sums.js';
import { orNoneSeen, stat } from './stat-panel.js';
import { LEASE_USE, NEAR_LEASE_TEXT } from './steps.js';
import { table } from './table-panel.js';
import { everMutexesOfTeam, ofTeam } from './teams.js';

/**
 * Share of a lease that is not renewed from which the table advises a longer one. As in the `report` command, a hold
 * should use at most half of its lease.
 */
const HALF = 0.5;
/** Fewer holds than this say little about their 99th percentile. */
const ENOUGH: Steps = [[1000, 'plain']];

const ON = `on (${BY_RESOURCE.join(', ')})`;
const most = (selector: string) => `max_over_time(${selector}[$__range])`;
const RENEWED = `${most(RECORDED.renewals)} > 0`;
/** The quantile of the longest hold. With 1, a rounding error in the sum of a bucket would count as a hold. */
const LONGEST = '1 - 1e-8';
const leaseUse = (buckets: string, quantile: number | string = LONGEST) =>
  `histogram_quantile(${quantile}, sum_over_time(${buckets}[$__range]))`;
const USED = leaseUse(recorded(RECORDED.leaseUse));

/** A scheduled job has the kind `cron`, as a throttle has. Only the job releases its lock, and so has measured holds. */
const KINDS = 'mutex|try|cron';
const judged = (series: string) => everMutexesOfTeam(series, KINDS);

/** The leases that the table advises to lengthen. */
export function leasesToLengthen(): PanelSource {
  const short = judged(`${USED} >= ${HALF}\nunless ${RENEWED}`);
  return stat({
    title: 'Leases to lengthen, and how much their longest hold used at most',
    description:
      'Good: none. Up to three resources whose lease is not renewed, and whose longest hold used over half of it. One pause can then lose the lock.',
    noData: 'Not known: needs the rules, and measured holds',
    words: { '0': ['none', 'plain'] },
    unit: 'percentunit',
    decimals: 0,
    width: 12,
    lists: true,
    textPx: 18,
    steps: [[HALF, 'warn'], ...LEASE_USE.filter(([from]) => from > HALF)],
    queries: [
      {
        legend: '{{resource}}',
        expr: orNoneSeen(
          `sort_desc(topk(3, ${maxBy(BY_RESOURCE, short)}))`,
          'resource',
          `${most(recorded(RECORDED.holds))} > 0`,
        ),
        due: 'trouble',
      },
    ],
  });
}

/** Says in words whether the lease of each resource fits. */
export function leases(): PanelSource {
  const holds = sumBy(BY_RESOURCE, ofTeam(total(recorded(RECORDED.holds), '$__range'), `kind=~"${KINDS}"`));
  return table({
    title: 'Which lease should change?',
    description: `Good: the lease fits. The most urgent first. A lease is too short if any hold used over half of it, or over ${NEAR_LEASE_TEXT} between two renewals. Fewer than a thousand holds (grey) say little. The command “report” also suggests a length, and says where a shorter lease would do. Leaders and throttles are left out.`,
    noData: NOTHING.recordedHolds,
    width: 24,
    height: 7,
    rows: ['resource', 'store'],
    sortColumns: 2,
    widths: { resource: 240, store: 90, 'Lease used, P99': 150, Holds: 130 },
    links: [RESOURCE_LINK],
    columns: [
      {
        title: 'Advice',
        unit: 'none',
        words: {
          '4': ['Lengthen the lease, unless its slowest holder hung', 'warn'],
          '3': ['Renew earlier: the lease nearly runs out', 'warn'],
          '2': ['Locks expired or were lost: find out why', 'warn'],
          '1': ['Keep it: it fits', 'plain'],
        },
        expr: advice(),
      },
      {
        title: 'Lease used, P99',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: maxBy(BY_RESOURCE, judged(`${leaseUse(recorded(RECORDED.leaseUse), LEASE.quantile)} >= 0`)),
      },
      {
        title: 'Holds',
        unit: 'locale',
        decimals: 0,
        steps: ENOUGH,
        base: 'unknown',
        expr: `${holds} > 0`,
      },
    ],
  });
}

/**
 * Builds the query of the column "Advice". The first matching case wins. A resource with expiries is never said to fit,
 * because expired holds are often missing from the histogram.
 */
function advice(): string {
  const lost = `${most(VERDICT_RULE)} >= ${LEVELS.unsafe}`;
  const expired = `${increaseShown(lookup(COUNTS.expired.metrics[0]))} > 0`;
  const cases = anyOf(
    withValue(4, `${usesAtLeast(HALF)} unless ${RENEWED}`),
    withValue(3, usesAtLeast(TROUBLE_LIMITS.nearLease)),
    withValue(2, `${lost} or ${expired} unless ${ON} ${lookup('resource_info', 'kind="cron"')}`),
    withValue(1, `${most(RECORDED.holds)} > 0`),
  );
  const chosen = most(recorded(RECORDED.resources, 'team=~"$team"', 'kind!="unknown"'));
  const leaders = lookup('resource_info', 'kind="leader"');
  return maxBy(
    BY_RESOURCE,
    `(${cases})\nand on (${ONE_RESOURCE.join(', ')}) ${chosen}\nunless ${ON} ${leaders}`,
  );
}

/**
 * Selects the resources in which a hold used over `share` of its lease. It reads only the buckets `share` and +Inf, which
 * gives the same result as all buckets, and is much cheaper over a week.
 * @throws Error if `share` is not a bucket bound, because the query would then never select anything
 */
function usesAtLeast(share: number): string {
  const bounds = bucketBounds(LEASE.metric).filter((bound) => bound < 1);
  if (!bounds.includes(share))
    throw new Error(`${share} is not a bucket bound of ${LEASE.metric}. Choose one of ${bounds.join(', ')}`);
  return `${leaseUse(lookupRecorded(RECORDED.leaseUse, `le=~"${share}|.Inf"`))} >= ${share}`;
}
