import { HOT_BUSY_RULE, meanRecordedBusy } from '../../exporter/model/across-exporters.js';
import { busyLocks, growing, lastDays } from './capacity-history.js';
import {
  anyOf,
  BY_RESOURCE,
  increaseShown,
  maxBy,
  ONE_RESOURCE,
  quantileShown,
  sumBy,
} from './expressions.js';
import { LOWER_BOUND, ofEachLock } from './hot-locks.js';
import { LOCK_LINK, RESOURCE_LINK } from './links.js';
import { NOTHING, type Steps } from './meaning.js';
import { counts, type FamilyName, family, lookup, recorded } from './metrics.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { FROM_BUCKETS } from './quantile-panel.js';
import { stat } from './stat-panel.js';
import { BUSY, LEASE_USE } from './steps.js';
import { table } from './table-panel.js';
import { everMutexesOfTeam, everOfTeam } from './teams.js';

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
 * The share of the monitored time in which the busiest lock was held. A lock has a series only while it is hot, so its
 * sum is divided by all scrapes of its exporter. Exporters add up by the time that each ran, which is right both for
 * sidecars and for one that replaced another. Only the recording rule has the last minute of each pod.
 */
function busy(by: readonly string[]): string {
  const store = lookup('store_info');
  const exporter = ['cluster', 'namespace', 'job', 'instance', 'store'];
  const place = ['cluster', 'namespace', 'store'];
  const steps = (labels: readonly string[]) =>
    `count_over_time(${maxBy(labels, store)}[$__range:$__interval])`;
  const share = [
    `sum_over_time(${family('hot_busy_ratio')}[$__range])`,
    `/ on (${exporter.join(', ')}) group_left () (${sumBy(exporter, `count_over_time(${store}[$__range])`)} > 0)`,
    `* on (${exporter.join(', ')}) group_left () ${steps(exporter)}`,
    `/ on (${place.join(', ')}) group_left () (${steps(place)} > 0)`,
  ].join('\n');
  const each = anyOf(
    sumBy([...ONE_RESOURCE, 'lock'], share),
    meanRecordedBusy(recorded(HOT_BUSY_RULE), '$__range'),
  );
  return `clamp_max(${maxBy(by, everMutexesOfTeam(`(${each})`))}, 1)`;
}

function acquires(by: readonly string[], offset = ''): string {
  return sumBy(by, everOfTeam(`increase(${family('acquire_total')}[7d]${offset})`));
}

function p99(name: FamilyName, ...more: string[]): string {
  return maxBy(BY_RESOURCE, everOfTeam(quantileShown(0.99, name, ONE_RESOURCE, ...more)));
}

function numbers(): PanelSource[] {
  const tile = { width: 6, height: 3, noData: NOTHING.traffic } as const;
  // Some libraries renew late by design, which no longer lease would change.
  const tooNear = p99('hold_lease_ratio', 'renewed="false"');
  return [
    stat({
      ...tile,
      title: 'Busiest lock',
      description:
        'Good: below 70 %. Share of the time shown in which the busiest single lock was held: a lower bound, because a lock counts only while it is among an exporter’s ten hottest. Leaders and throttles are left out. At 80 % a caller waits for four holds on average.',
      unit: 'percentunit',
      decimals: 0,
      steps: BUSY,
      queries: [{ expr: busy([]), due: 'minutes' }],
    }),
    stat({
      ...tile,
      title: 'Leases too short',
      description:
        'Good: 0. Resources whose 99th percentile of the hold time uses more than 80 % of a lease that is not renewed. The table of leases names them.',
      unit: 'locale',
      decimals: 0,
      steps: [[0.5, 'warn']],
      queries: [{ expr: `count((${tooNear}) > 0.8) or 0 * count(${tooNear})` }],
    }),
    stat({
      ...tile,
      title: 'Acquires in 7 days',
      description: 'Good: in step with the business. Calls to get a lock in the last seven days.',
      unit: 'locale',
      decimals: 0,
      queries: [{ expr: acquires([]) }],
    }),
    stat({
      ...tile,
      title: 'Growth in a week',
      description:
        'Good: in step with the business. The last seven days against the seven before. With 30 % headroom, 1.4 × more is all there is.',
      noData: 'No data of the week before',
      unit: 'suffix:×',
      decimals: 2,
      queries: [{ expr: `${acquires([])} / (${acquires([], ' offset 7d')} > 0)`, due: 'weeks' }],
    }),
  ];
}

function headroom(): PanelSource {
  const now = acquires(BY_RESOURCE);
  const before = acquires(BY_RESOURCE, ' offset 7d');
  const hours = recorded('resource:redis_lock_hot_busy_ratio:avg1h');
  // The running hour is not recorded yet, so the mean may be higher.
  const peak = maxBy(
    BY_RESOURCE,
    anyOf(everMutexesOfTeam(`max_over_time(${hours}[$__range])`), busy(BY_RESOURCE)),
  );
  return table({
    title: 'Headroom and growth by resource',
    description:
      'Good: more headroom than growth. Busy is the share of the time shown in which the resource’s busiest lock was held, at least. Headroom is what it left in its busiest full hour, or on average if that is less; with 30 % left, 1.4 × more is all there is. “–”: a leader, or none of its locks was among the ten hottest. Growth compares the last seven days with the seven before, whatever time is shown.',
    noData: NOTHING.traffic,
    width: 24,
    height: 7,
    rows: ['resource', 'store'],
    links: [RESOURCE_LINK],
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
        title: 'Least headroom',
        unit: 'percentunit',
        decimals: 0,
        expr: `1 - clamp_max(${peak}, 1)`,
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
    title: 'Hot locks of the last minute',
    description: `Good: busy below 70 %. The busiest single locks of the last minute by their id, which leads to the key in the web UI. Near 100 % more callers only wait longer: split the key, or shorten the work under it. ${LOWER_BOUND}`,
    noData: 'None yet: there are some after a full minute of traffic',
    width: 13,
    rows: ['resource', 'store', 'lock'],
    widths: { store: 70, lock: 160 },
    links: [RESOURCE_LINK, LOCK_LINK],
    columns: [
      {
        title: 'Busy',
        unit: 'percentunit',
        decimals: 0,
        steps: BUSY,
        expr: ofEachLock('busy'),
        due: 'minutes',
      },
      {
        title: 'Holds',
        unit: 'locale',
        decimals: 0,
        expr: ofEachLock('holds'),
        due: 'minutes',
      },
      {
        title: 'Refused',
        unit: 'percentunit',
        decimals: 0,
        expr: ofEachLock('refused'),
        due: 'minutes',
      },
      {
        title: 'Mean hold',
        unit: 's',
        expr: ofEachLock('meanHold'),
        due: 'minutes',
      },
    ],
  });
}

function leases(): PanelSource {
  const holds = sumBy(BY_RESOURCE, everOfTeam(increaseShown(counts('hold_seconds'))));
  return table({
    title: 'Lease against measured P99',
    description: `Good: hold ÷ lease below 80 %, from a thousand holds or more (fewer are grey). Above: lengthen the lease. Far below: a crashed holder blocks others for longer than needed. ${FROM_BUCKETS}`,
    noData: NOTHING.traffic,
    width: 11,
    rows: ['resource', 'store'],
    widths: { store: 70, 'Hold ÷ lease': 120, 'P99, up to about': 130 },
    links: [RESOURCE_LINK],
    columns: [
      {
        title: 'Hold ÷ lease',
        unit: 'percentunit',
        decimals: 0,
        steps: LEASE_USE,
        expr: p99('lease_peak_use_ratio'),
      },
      { title: 'P99, up to about', unit: 's', expr: p99('hold_seconds') },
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
