import { attempts, NAMED } from './common-queries.js';
import { anyOf, BY_RESOURCE, maxBy, ONE_RESOURCE, rate, share, sumBy } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { busiest, HOT, HOT_STEP, LOWER_BOUND } from './hot-locks.js';
import { NOTHING } from './meaning.js';
import { counts, family, recorded, sums } from './metrics.js';
import type { Section } from './panel-source.js';
import { BUSY } from './steps.js';
import { mutexesOfTeam, ofTeam } from './teams.js';

const NO_DAYS = 'No days yet, or the daily recording rules are not loaded';

/** How busy locks are over the time shown, and what that costs their callers. */
export function busyLocks(): Section {
  const unmet = 'reason=~"contended|wait_limit|deadline"';
  const mean = (name: string) =>
    `${sumBy(ONE_RESOURCE, rate(sums(name)))}\n  / (${sumBy(ONE_RESOURCE, rate(counts(name)))} > 0)`;
  const mutexes = family('resource_info', 'team=~"$team"', 'kind=~"mutex|try"');
  const graph = { width: 12, noData: NOTHING.traffic } as const;
  return {
    title: 'How busy are they?',
    panels: [
      timeseries({
        ...graph,
        title: 'Busy share of the hottest lock, at least',
        description: `Good: below 70 %. Share of each minute in which the hottest lock of a resource was held; 0 while it is not among the ten hottest. Near 100 % it is a queue: split the lock, or shorten the work. ${LOWER_BOUND}`,
        unit: 'percentunit',
        softMax: 1,
        steps: BUSY,
        byMean: true,
        minStep: HOT_STEP,
        queries: [
          { legend: NAMED, expr: anyOf(busiest(), `0 * ${maxBy(BY_RESOURCE, mutexes)}`), due: 'minutes' },
        ],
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
            expr: mutexesOfTeam(`(${mean('acquire_wait_seconds')})\n/ (${mean('hold_seconds')} > 0)`),
          },
        ],
      }),
      timeseries({
        ...graph,
        title: 'Contention by resource',
        description:
          'Good: low and steady. Share of acquires that met a holder and went without the lock. Rising with steady traffic: holds get longer. It is high by design for a job that only one instance runs.',
        unit: 'percentunit',
        softMax: 0.05,
        queries: [
          {
            legend: NAMED,
            expr: mutexesOfTeam(
              share(
                sumBy(ONE_RESOURCE, rate(family('acquire_failures_total', unmet))),
                attempts(ONE_RESOURCE),
              ),
            ),
          },
        ],
      }),
      timeseries({
        ...graph,
        title: 'Skew of the whole store',
        description:
          'Good: below 60 % with five resources or more. Share of a store’s acquires that go to its busiest resource or, of its ten hottest locks, to the hottest: the one to split first.',
        minStep: HOT_STEP,
        unit: 'percentunit',
        softMax: 1,
        queries: [
          {
            legend: '{{store}} busiest resource',
            expr: `${maxBy(['store'], attempts(BY_RESOURCE))} / (${sumBy(['store'], attempts(BY_RESOURCE))} > 0)`,
          },
          {
            legend: '{{store}} hottest lock',
            expr: `${maxBy(['store'], HOT.attempts)} / (${sumBy(['store'], HOT.attempts)} > 0)`,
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
          { legend: 'now', meaning: 'line', expr: sumBy([], ofTeam(rate(family('acquire_total')))) },
          {
            legend: 'a week before',
            meaning: 'unknown',
            expr: sumBy([], ofTeam(`rate(${family('acquire_total')}[$__rate_interval] offset 7d)`)),
            due: 'weeks',
          },
        ],
      }),
    ],
  };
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
        title: 'Busy share of the hottest lock in the peak hour of each day',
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
        shades: 'bad',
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
        title: 'Acquires of each day',
        description:
          'Good: in step with the business. The growth that the headroom has to carry; a sudden step needs an owner.',
        unit: 'locale',
        queries: [{ legend: NAMED, expr: each('resource:redis_lock_acquire:increase1d'), due: 'daily' }],
      }),
    ],
  };
}
