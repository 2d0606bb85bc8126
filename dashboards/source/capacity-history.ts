import { attempts } from './common-queries.js';
import { BY_RESOURCE, increaseAtEnd, maxBy, rate, share, sumBy, topTen } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { counts, family, recorded, sums } from './metrics.js';
import type { Section } from './panel-source.js';
import { BUSY } from './steps.js';

const NAMED = '{{store}} {{resource}}';
const NO_DAYS = 'No days yet, or the daily recording rules are not loaded';

/** How busy locks are over the time shown, and what that costs their callers. */
export function busyLocks(): Section {
  const unmet = 'reason=~"contended|wait_limit|deadline"';
  const byTime = sumBy(BY_RESOURCE, increaseAtEnd(sums('hold_seconds')));
  const byCalls = sumBy(BY_RESOURCE, increaseAtEnd(family('acquire_total')));
  const mean = (name: string) =>
    `${sumBy(BY_RESOURCE, rate(sums(name)))} / (${sumBy(BY_RESOURCE, rate(counts(name)))} > 0)`;
  const hottest = maxBy(BY_RESOURCE, sumBy([...BY_RESOURCE, 'lock'], family('hot_busy_ratio')));
  const graph = { width: 12, noData: NOTHING.traffic } as const;
  return {
    title: 'How busy are they? The ten busiest resources',
    panels: [
      timeseries({
        ...graph,
        title: 'Busy share of the hottest lock',
        description:
          'Good: below 70 %. Share of each minute in which the hottest lock of a resource was held. Near 100 % it is a queue: split the lock, or shorten the work.',
        unit: 'percentunit',
        softMax: 1,
        steps: BUSY,
        queries: [{ legend: NAMED, expr: topTen(hottest, byTime), due: 'minutes' }],
      }),
      timeseries({
        ...graph,
        title: 'Wait in holds',
        description:
          'Good: below 3 ×. The mean wait divided by the mean hold: for how many holds of others a caller waits. It rises steeply once a lock is held for 80 % of its time.',
        unit: 'suffix:×',
        softMax: 3,
        queries: [
          {
            legend: NAMED,
            expr: topTen(`(${mean('acquire_wait_seconds')}) / (${mean('hold_seconds')} > 0)`, byTime),
          },
        ],
      }),
      timeseries({
        ...graph,
        title: 'Contention by resource',
        description:
          'Good: low and steady. Share of acquires that met a holder and went without the lock. Rising with steady traffic: holds get longer. Near 100 % is by design for leader election and cron jobs.',
        unit: 'percentunit',
        softMax: 0.05,
        queries: [
          {
            legend: NAMED,
            expr: topTen(
              share(sumBy(BY_RESOURCE, rate(family('acquire_failures_total', unmet))), attempts(BY_RESOURCE)),
              byCalls,
            ),
          },
        ],
      }),
      timeseries({
        ...graph,
        title: 'Skew',
        description:
          'Good: below 60 % with five resources or more. Share of a store’s acquires that go to its busiest resource or, of its ten hottest locks, to the hottest: the one to split first.',
        unit: 'percentunit',
        softMax: 1,
        queries: [
          {
            legend: '{{store}} busiest resource',
            expr: `${maxBy(['store'], attempts(BY_RESOURCE))} / (${sumBy(['store'], attempts(BY_RESOURCE))} > 0)`,
          },
          {
            legend: '{{store}} hottest lock',
            expr: `${maxBy(['store'], family('hot_attempts'))} / (${sumBy(['store'], family('hot_attempts'))} > 0)`,
            due: 'minutes',
          },
        ],
      }),
    ],
  };
}

/** Traffic against that of the week before. */
export function growing(): Section {
  return {
    title: 'How fast does it grow?',
    panels: [
      timeseries({
        title: 'Acquires, now and a week before',
        description:
          'Good: the same shape, slightly higher. Compare the same hours of the week; a new peak that the week before lacks needs an owner.',
        noData: NOTHING.traffic,
        unit: 'ops',
        width: 24,
        queries: [
          { legend: 'now', meaning: 'line', expr: attempts() },
          {
            legend: 'a week before',
            meaning: 'unknown',
            expr: sumBy([], `rate(${family('acquire_total')}[$__rate_interval] offset 7d)`),
            due: 'weeks',
          },
        ],
      }),
    ],
  };
}

/** The daily rules keep a sample an hour, which is too old for an instant query between two samples. */
function daily(name: `resource:${string}`, at = ''): string {
  return `last_over_time(${recorded(name)}[2h]${at})`;
}

/** Graphs of the daily recording rules, with one value a day. */
export function lastDays(): Section {
  const shown = { width: 12, timeFrom: '90d', noData: NO_DAYS } as const;
  const top = (name: `resource:${string}`) =>
    topTen(maxBy(BY_RESOURCE, daily(name)), maxBy(BY_RESOURCE, daily(name, ' @ end()')));
  const lost = sumBy(BY_RESOURCE, daily('resource:redis_lock_lost:increase1d'));
  const overlaps = sumBy(BY_RESOURCE, daily('resource:redis_lock_overlaps:increase1d'));
  return {
    title: 'The last 90 days',
    panels: [
      timeseries({
        ...shown,
        title: 'Busy share of the hottest lock in the peak hour of each day',
        description:
          'Good: flat, and below 70 %. Where the trend meets 100 % is when the lock is full: plan the split before. The ten busiest resources of today.',
        unit: 'percentunit',
        softMax: 1,
        steps: BUSY,
        queries: [
          { legend: NAMED, expr: top('resource:redis_lock_hot_busy_ratio:peak_hour1d'), due: 'daily' },
        ],
      }),
      timeseries({
        ...shown,
        title: 'Lost locks and overlaps of each day',
        description:
          'Good: none. Red: overlaps; orange: lost locks. A resource that loses locks every few days has a lease that does not fit, or work that hangs.',
        unit: 'locale',
        bars: true,
        barEvery: '1d',
        shades: 'stolen',
        queries: [
          { legend: `${NAMED} lost`, expr: `${lost} > 0`, due: 'daily' },
          { legend: `${NAMED} overlaps`, meaning: 'overlap', expr: `${overlaps} > 0`, due: 'daily' },
        ],
      }),
      timeseries({
        ...shown,
        title: 'Hold P99 of each day',
        description:
          'Good: flat. A slow rise is a lease that will be too short one day: compare with the leases above. The ten slowest resources of today.',
        unit: 's',
        queries: [{ legend: NAMED, expr: top('resource:redis_lock_hold_seconds:p99_1d'), due: 'daily' }],
      }),
      timeseries({
        ...shown,
        title: 'Acquires of each day',
        description:
          'Good: in step with the business. The growth that the headroom has to carry; a sudden step needs an owner. The ten busiest resources of today.',
        unit: 'locale',
        queries: [{ legend: NAMED, expr: top('resource:redis_lock_acquire:increase1d'), due: 'daily' }],
      }),
    ],
  };
}
