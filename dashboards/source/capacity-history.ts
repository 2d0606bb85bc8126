import { RECORDED } from '../../exporter/model/across-exporters.js';
import { NAMED } from './common-queries.js';
import { anyOf, BY_RESOURCE, maxBy, ONE_RESOURCE, rate, share, sumBy } from './expressions.js';
import { fullestOverTime, lastMinute } from './fullest-keys.js';
import { timeseries } from './graph-panel.js';
import { RESOURCE_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { counts, family, recorded, sums } from './metrics.js';
import type { PanelSource, Section } from './panel-source.js';
import { failureShare, perPoint, RULE_STEP, total, UNRECORDED } from './recorded-sums.js';
import { BUSY } from './steps.js';
import { table } from './table-panel.js';
import { everOfTeam, mutexesOfTeam, ofTeam } from './teams.js';

const CALLS = recorded(RECORDED.calls);
const NO_DAYS = 'No days yet, or the daily recording rules are not loaded';

/** How busy locks are over the time shown, and what that costs their callers. */
export function busyLocks(): Section {
  const unmet = 'reason=~"contended|wait_limit|deadline"';
  const scraped = (selector: string) => sumBy(ONE_RESOURCE, rate(selector));
  const waits = (series: typeof sums) => scraped(series('acquire_wait_seconds', UNRECORDED));
  const meanWait = anyOf(
    maxBy(ONE_RESOURCE, perPoint('avg', recorded(RECORDED.meanWait))),
    `${waits(sums)}\n/ (${waits(counts)} > 0)`,
  );
  const unmetShare = anyOf(
    failureShare(unmet, '$__interval'),
    share(
      scraped(family('acquire_failures_total', unmet, UNRECORDED)),
      scraped(family('acquire_total', UNRECORDED)),
    ),
  );
  const graph = { width: 12, noData: NOTHING.traffic, minStep: RULE_STEP } as const;
  return {
    title: 'When were they busy, and what did it cost callers?',
    collapsed: true,
    panels: [
      fullestOverTime(),
      timeseries({
        ...graph,
        title: 'Mean wait for a lock',
        description:
          'Good: far below the callers’ wait limit. It rises steeply once a key is held for 80 % of the time.',
        unit: 's',
        queries: [{ legend: NAMED, expr: mutexesOfTeam(`(${meanWait})`) }],
      }),
      timeseries({
        ...graph,
        title: 'Calls that got no lock because it was held',
        description:
          'Good: low and steady. If it rises with steady traffic, holds get longer. It is high by design for a job that only one instance runs.',
        unit: 'percentunit',
        softMax: 0.05,
        queries: [{ legend: NAMED, expr: mutexesOfTeam(`(${unmetShare})`) }],
      }),
      lastMinute(),
    ],
  };
}

/** Traffic against that of the week before. */
export function growing(): Section {
  return {
    title: 'How fast does traffic grow?',
    collapsed: true,
    panels: [
      timeseries({
        title: 'Calls, now and a week before',
        description:
          'Good: the same shape, slightly higher. Compare the same hours of the week; a new peak that the week before lacks needs an owner.',
        noData: NOTHING.traffic,
        unit: 'ops',
        minStep: RULE_STEP,
        width: 12,
        queries: [
          { legend: 'now', meaning: 'line', expr: sumBy([], ofTeam(perPoint('avg', CALLS))) },
          {
            legend: 'a week before',
            meaning: 'unknown',
            expr: sumBy([], ofTeam(perPoint('avg', CALLS, ' offset 7d'))),
            due: 'weeks',
          },
        ],
      }),
      growth(),
    ],
  };
}

function growth(): PanelSource {
  const calls = (offset = '') => sumBy(BY_RESOURCE, everOfTeam(total(CALLS, '7d', offset)));
  // A week that was only partly monitored would look like growth.
  const monitored = `last_over_time(${RECORDED.calls}[1h] offset 14d)`;
  const [now, before] = [calls(), `(${calls(' offset 7d')} and on (store) ${monitored})`];
  return table({
    title: 'Growth in a week',
    description:
      'Good: less growth than the fullest key of the resource can take. Calls to get a lock in the last seven days against the seven before, whatever time is shown. Growth needs 14 days of data.',
    noData: NOTHING.traffic,
    width: 12,
    rows: ['resource', 'store'],
    links: [RESOURCE_LINK],
    columns: [
      { title: 'Calls in 7 days', unit: 'locale', decimals: 0, expr: now },
      { title: '7 days before', unit: 'locale', decimals: 0, expr: before, due: 'weeks' },
      { title: 'Growth', unit: 'suffix:×', decimals: 2, expr: `${now} / (${before} > 0)`, due: 'weeks' },
    ],
  });
}

/** The daily rules keep a sample an hour, which is too old for an instant query between two samples. */
function daily(name: `resource:${string}`): string {
  return `last_over_time(${recorded(name)}[2h])`;
}

/** Graphs of the daily recording rules, with one value a day. */
export function lastDays(): Section {
  const shown = { width: 12, timeFrom: '90d', noData: NO_DAYS } as const;
  const each = (name: `resource:${string}`) => maxBy(BY_RESOURCE, ofTeam(daily(name)));
  const peak = maxBy(BY_RESOURCE, mutexesOfTeam(daily('resource:redis_lock_hot_busy_ratio:peak_hour1d')));
  return {
    title: 'The last 90 days',
    collapsed: true,
    panels: [
      timeseries({
        ...shown,
        title: 'Busy share of the fullest key in the peak hour of each day',
        description:
          'Good: flat, and below 70 %. Where the trend meets 100 % is when the lock is full: plan the split before.',
        unit: 'percentunit',
        softMax: 1,
        steps: BUSY,
        queries: [{ legend: NAMED, expr: peak, due: 'daily' }],
      }),
      timeseries({
        ...shown,
        title: 'Lost locks of each day',
        description:
          'Good: none. A resource that loses locks every few days has a lease that does not fit, or work that hangs.',
        unit: 'locale',
        bars: true,
        barEvery: '1d',
        noData: 'None recorded',
        queries: [
          { legend: NAMED, expr: `${each('resource:redis_lock_lost:increase1d')} > 0`, due: 'daily' },
        ],
      }),
      timeseries({
        ...shown,
        title: 'Hold P99 of each day, estimated from buckets',
        description:
          'Good: flat. A slow rise is a lease that will be too short one day: compare with the leases above.',
        unit: 's',
        queries: [{ legend: NAMED, expr: each('resource:redis_lock_hold_seconds:p99_1d'), due: 'daily' }],
      }),
      timeseries({
        ...shown,
        title: 'Calls of each day',
        description:
          'Good: in step with the business. The growth that the headroom has to carry; a sudden step needs an owner.',
        unit: 'locale',
        queries: [{ legend: NAMED, expr: each('resource:redis_lock_acquire:increase1d'), due: 'daily' }],
      }),
    ],
  };
}
