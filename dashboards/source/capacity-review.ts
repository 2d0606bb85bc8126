import { busyLocks, growing, lastDays } from './capacity-history.js';
import { among, FIXED_LEASE } from './common-queries.js';
import { BY_RESOURCE, increaseShown, maxBy, quantileShown, sumBy } from './expressions.js';
import { RESOURCE_LINK } from './links.js';
import { NOTHING, type Steps } from './meaning.js';
import { counts, family } from './metrics.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';
import { BUSY, LEASE_USE } from './steps.js';
import { table } from './table-panel.js';

const ROWS = 50;
const BY_LOCK = [...BY_RESOURCE, 'lock'] as const;

/** Fewer holds than this say little about their 99th percentile. */
const ENOUGH: Steps = [[1000, 'plain']];

/** The quarterly review: headroom, growth, hot locks, leases. */
export function capacityReview(): DashboardSource {
  return {
    uid: 'redis-lock-capacity',
    description:
      'For the review: which locks are busy, how much waiting that costs, how fast it grows, how much headroom is left, and whether leases fit what was measured.',
    from: 'now-7d',
    refresh: '',
    sections: [
      { panels: [...numbers(), headroom()] },
      busyLocks(),
      growing(),
      { title: 'Which single locks, and do the leases fit?', panels: [hotLocks(), leases()] },
      lastDays(),
    ],
  };
}

/**
 * Busy share of each hot lock without its busiest minutes, because one saturated minute is not a capacity problem. The
 * sum is over exporters, since each knows the holds of its own clients.
 */
function busy(by: readonly string[]): string {
  const usual = `quantile_over_time(0.95, ${family('hot_busy_ratio')}[$__range])`;
  return maxBy(by, sumBy(BY_LOCK, usual));
}

function acquires(offset = ''): string {
  return sumBy([], `increase(${family('acquire_total')}[7d]${offset})`);
}

function numbers(): PanelSource[] {
  const tile = { width: 6, height: 3, noData: NOTHING.traffic } as const;
  const tooNear = `${quantileShown(0.99, 'hold_lease_ratio', BY_RESOURCE, FIXED_LEASE)}`;
  return [
    stat({
      ...tile,
      title: 'Busiest lock',
      description:
        'Good: below 70 %. Share of its time that the busiest single lock is held, but in its busiest minutes. What is missing to 100 % is its headroom: at 80 % a caller waits for four holds on average.',
      unit: 'percentunit',
      decimals: 0,
      steps: BUSY,
      queries: [{ expr: busy([]), due: 'minutes' }],
    }),
    stat({
      ...tile,
      title: 'Leases too short',
      description:
        'Good: 0. Resources whose 99th percentile of the hold time uses more than 80 % of the lease. The last table names them.',
      unit: 'locale',
      decimals: 0,
      steps: [[0.5, 'stolen']],
      queries: [{ expr: `count((${tooNear}) > 0.8) or 0 * count(${tooNear})` }],
    }),
    stat({
      ...tile,
      title: 'Acquires in 7 days',
      description: 'Good: in step with the business. Calls to get a lock in the last seven days.',
      unit: 'locale',
      decimals: 0,
      queries: [{ expr: acquires() }],
    }),
    stat({
      ...tile,
      title: 'Growth in a week',
      description:
        'Good: in step with the business. The last seven days against the seven before. With 30 % headroom, 1.4 × more is all there is.',
      noData: 'No data of the week before',
      unit: 'suffix:×',
      decimals: 2,
      queries: [{ expr: `${acquires()} / (${acquires(' offset 7d')} > 0)`, due: 'weeks' }],
    }),
  ];
}

function headroom(): PanelSource {
  const now = sumBy(BY_RESOURCE, `increase(${family('acquire_total')}[7d])`);
  const before = sumBy(BY_RESOURCE, `increase(${family('acquire_total')}[7d] offset 7d)`);
  return table({
    title: 'Headroom and growth by resource',
    description:
      'Good: more headroom than growth. Headroom is what the hottest lock of the resource leaves of its time; with 30 % left, 1.4 × more is all there is. “–”: none of its locks is among the ten hottest, so there is headroom. Growth compares the last seven days with the seven before, whatever time is shown.',
    noData: NOTHING.traffic,
    width: 24,
    rows: BY_RESOURCE,
    link: RESOURCE_LINK,
    columns: [
      {
        title: 'Busy',
        unit: 'percentunit',
        decimals: 0,
        steps: BUSY,
        expr: busy(BY_RESOURCE),
        due: 'minutes',
      },
      {
        title: 'Headroom',
        unit: 'percentunit',
        decimals: 0,
        expr: `1 - clamp_max(${busy(BY_RESOURCE)}, 1)`,
        due: 'minutes',
      },
      { title: 'Acquires in 7 days', unit: 'locale', decimals: 0, expr: now },
      { title: '7 days before', unit: 'locale', decimals: 0, expr: before, due: 'weeks' },
      {
        title: 'Growth',
        unit: 'suffix:×',
        decimals: 2,
        expr: `${now} / (${before} > 0)`,
        due: 'weeks',
      },
    ],
  });
}

function hotLocks(): PanelSource {
  return table({
    title: 'Hot locks',
    description:
      'Good: busy below 70 %. The busiest single locks of the last minute by their id (see the exporter’s page for their keys). Near 100 % more callers only wait longer: split the key, or shorten the work under it.',
    noData: 'None yet: there are some after a full minute of traffic',
    width: 13,
    rows: ['resource', 'store', 'lock'],
    widths: { store: 60, lock: 160 },
    link: RESOURCE_LINK,
    columns: [
      {
        title: 'Busy',
        unit: 'percentunit',
        decimals: 0,
        steps: BUSY,
        expr: maxBy(BY_LOCK, family('hot_busy_ratio')),
        due: 'minutes',
      },
      {
        title: 'Attempts',
        unit: 'locale',
        decimals: 0,
        expr: sumBy(BY_LOCK, family('hot_attempts')),
        due: 'minutes',
      },
      {
        title: 'Contended',
        unit: 'percentunit',
        decimals: 0,
        expr: maxBy(BY_LOCK, family('hot_contended_ratio')),
        due: 'minutes',
      },
      { title: 'Mean hold', unit: 's', expr: maxBy(BY_LOCK, family('hot_hold_seconds')), due: 'minutes' },
    ],
  });
}

function leases(): PanelSource {
  const holds = sumBy(BY_RESOURCE, increaseShown(counts('hold_seconds')));
  const top = among(ROWS, holds);
  return table({
    title: 'Lease against measured P99',
    description:
      'Good: hold ÷ lease and peak use between 20 % and 80 %, from a thousand holds or more (fewer are yellow). Above: lengthen the lease. Far below: a crashed holder blocks others for longer than it need. 1000 % is the largest bucket and may be anything above.',
    noData: NOTHING.traffic,
    width: 11,
    rows: ['resource', 'store'],
    widths: { store: 60, 'Hold ÷ lease': 110 },
    link: RESOURCE_LINK,
    columns: [
      {
        title: 'Hold ÷ lease',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: `${quantileShown(0.99, 'hold_lease_ratio', BY_RESOURCE, FIXED_LEASE)} ${top}`,
      },
      {
        title: 'Peak use',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: `${quantileShown(0.99, 'lease_peak_use_ratio', BY_RESOURCE)} ${top}`,
      },
      { title: 'Hold P99', unit: 's', expr: `${quantileShown(0.99, 'hold_seconds', BY_RESOURCE)} ${top}` },
      {
        title: 'Holds',
        unit: 'locale',
        decimals: 0,
        steps: ENOUGH,
        base: 'expired',
        expr: `topk(${ROWS}, ${holds}) > 0`,
      },
    ],
  });
}
