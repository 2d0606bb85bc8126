import { COUNTS, LEASE_USE as LEASE, matchersOf } from '../../exporter/model/counts.js';
import {
  anyOf,
  BY_RESOURCE,
  groupBy,
  increaseShown,
  maxBy,
  ONE_RESOURCE,
  quantileShown,
  sumBy,
} from './expressions.js';
import { RESOURCE_LINK } from './links.js';
import { NOTHING, type Steps } from './meaning.js';
import { counts, family, lookup } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';
import { LEASE_USE } from './steps.js';
import { table } from './table-panel.js';
import { everMutexesOfTeam, withoutLeaders } from './teams.js';

/** As in the report, a lease should be twice as long as its holds. Both shares are bounds of buckets. */
const HALF = 0.5;
const NEARLY_ALL = 0.8;
/** Fewer holds than this say little about their 99th percentile. */
const ENOUGH: Steps = [[1000, 'plain']];

const ON = `on (${ONE_RESOURCE.join(', ')})`;
const RENEWED = `${increaseShown(lookup('renewals_total'))} > 0`;
const USED = quantileShown(LEASE.quantile, LEASE.metric, ONE_RESOURCE);

/** The leases that the table advises to lengthen. */
export function leasesToLengthen(): PanelSource {
  const short = everMutexesOfTeam(`${USED} > ${HALF}\nunless ${ON} ${RENEWED}`);
  return stat({
    title: 'Leases to lengthen, and how much of them the holds use',
    description:
      'Good: none. Up to three resources whose lease is not renewed, and whose slowest 1 % of holds use over half of it. One pause can then lose the lock.',
    noData: 'No lease seen too short',
    unit: 'percentunit',
    decimals: 0,
    width: 12,
    lists: true,
    textPx: 18,
    steps: [[HALF, 'warn'], ...LEASE_USE],
    queries: [
      { legend: '{{resource}}', expr: `sort_desc(topk(3, ${maxBy(BY_RESOURCE, short)}))`, due: 'trouble' },
    ],
  });
}

/** Says in words whether the lease of each resource fits. */
export function leases(): PanelSource {
  const holds = sumBy(BY_RESOURCE, everMutexesOfTeam(increaseShown(counts('hold_seconds'))));
  return table({
    title: 'Which lease should change?',
    description:
      'Good: the lease fits, or is renewed. The most urgent first. A lease is too short if the slowest 1 % of holds use over half of it, or over 80 % between two renewals. Fewer than a thousand holds (grey) say little. The command “report” judges by the longest hold, and suggests a length. Leaders and throttles are left out.',
    noData: NOTHING.holds,
    width: 24,
    height: 7,
    rows: ['resource', 'store'],
    sortColumns: 2,
    widths: { resource: 240, store: 90, 'Share of the lease that the slowest holds use': 340, Holds: 130 },
    links: [RESOURCE_LINK],
    columns: [
      {
        title: 'Advice',
        unit: 'none',
        words: {
          '5': ['Lengthen the lease: it is too short for its holds', 'warn'],
          '4': ['Renew earlier: the lease nearly runs out', 'warn'],
          '3': ['Locks expired or were lost: find out why', 'warn'],
          '2': ['Keep it: it is renewed', 'plain'],
          '1': ['Keep it: it fits', 'plain'],
        },
        expr: advice(),
      },
      {
        title: 'Share of the lease that the slowest holds use',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: maxBy(BY_RESOURCE, everMutexesOfTeam(USED)),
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

/** The first case that applies. A hold that expires is often not measured, so the other holds cannot show a fit. */
function advice(): string {
  // Three buckets decide as all of them would, and a week of them is much less to read.
  const coarse = increaseShown(`${lookup(LEASE.metric)}_bucket{le=~"${HALF}|${NEARLY_ALL}|.Inf"}`);
  const used = `histogram_quantile(${LEASE.quantile}, ${sumBy([...ONE_RESOURCE, 'le'], coarse)}) >= `;
  const cutShort = [COUNTS.lost, COUNTS.expired].map(
    (count) => `${maxBy(ONE_RESOURCE, increaseShown(lookup(count.metrics[0], ...matchersOf(count))))} > 0`,
  );
  const each = (series: string) => groupBy(ONE_RESOURCE, series);
  const renewed = each(RENEWED);
  const cases = anyOf(
    `5 * ${each(`${used}0 > ${HALF} unless ${renewed}`)}`,
    `4 * (${renewed} and ${used}${NEARLY_ALL})`,
    `3 * ${each(cutShort.join(' or '))}`,
    `2 * ${renewed}`,
    each(`${used}0`),
  );
  const chosen = family('resource_info', 'team=~"$team"', 'kind=~"mutex|try"');
  return maxBy(
    BY_RESOURCE,
    withoutLeaders(`${each(`last_over_time(${chosen}[$__range])`)}\n* ${ON} (${cases})`),
  );
}
