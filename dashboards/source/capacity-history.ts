import { RECORDED } from '../../exporter/model/across-exporters.js';
import { NAMED } from './common-queries.js';
import { BY_RESOURCE, maxBy, sumBy } from './expressions.js';
import { fullestOverTime } from './fullest-keys.js';
import { timeseries } from './graph-panel.js';
import { RESOURCE_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { recorded } from './metrics.js';
import type { PanelSource, Section } from './panel-source.js';
import { perPoint, RULE_STEP, total } from './recorded-sums.js';
import { BUSY } from './steps.js';
import { table } from './table-panel.js';
import { mutexesOfTeam, ofTeam } from './teams.js';

const CALLS = recorded(RECORDED.calls);
const NO_DAYS = 'No days yet, or the daily recording rules are not loaded';

/** How busy locks are over the time shown, and what that costs their callers. */
export function busyLocks(): Section {
  const worst = (figure: string) => maxBy(BY_RESOURCE, ofTeam(perPoint('max', figure)));
  const graph = { width: 8, noData: NOTHING.traffic, minStep: RULE_STEP } as const;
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
        queries: [{ legend: NAMED, expr: worst(recorded(RECORDED.meanWait)) }],
      }),
      timeseries({
        ...graph,
        title: 'Failure rate',
        description:
          'Good: near 0. Share of the calls that timed out or had an error, without standbys. If it rises with steady traffic, holds get longer.',
        unit: 'percentunit',
        softMax: 0.05,
        queries: [{ legend: NAMED, expr: worst(recorded(RECORDED.failureRate)) }],
      }),
      timeseries({
        ...graph,
        title: 'Refused calls',
        description:
          'Good: steady, if these callers may skip their work. Share of the calls that were turned away at once, without standbys. No alert pages for them.',
        unit: 'percentunit',
        softMax: 0.05,
        queries: [{ legend: NAMED, expr: worst(recorded(RECORDED.outcomes, 'outcome="refused"')) }],
      }),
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
  const calls = (offset = '') => sumBy(BY_RESOURCE, ofTeam(total(CALLS, '7d', offset)));
  // Require data from 14 days ago. If the earlier week was only partly monitored, the difference would look like
  // growth.
  const monitored = `last_over_time(${RECORDED.calls}[1h] offset 14d)`;
  const [now, before] = [calls(), `(${calls(' offset 7d')} and on (store, resource) ${monitored})`];
  return table({
    title: 'Growth in a week: known after 14 days of data',
    description:
      'Good: less growth than the fullest key of the resource can take. Calls to get a lock in the last seven days against the seven before, whatever time is shown. Growth needs 14 days of data.',
    noData: NOTHING.traffic,
    width: 12,
    rows: ['resource', 'store'],
    links: [RESOURCE_LINK],
    columns: [
      { title: 'Calls in 7 days', unit: 'locale', decimals: 0, expr: now },
      { title: 'Growth', unit: 'suffix:×', decimals: 2, expr: `${now} / (${before} > 0)`, due: 'weeks' },
    ],
  });
}

/** Minimum step of the graphs. The daily rules write one sample an hour, so each step contains at least one. */
const DAILY_STEP = '2h';

/** Graphs of the daily recording rules, with one value a day. */
export function lastDays(): Section {
  const shown = { width: 8, timeFrom: '90d', noData: NO_DAYS, minStep: DAILY_STEP } as const;
  const daily = (name: `resource:${string}`) => perPoint('max', recorded(name));
  const each = (name: `resource:${string}`) => maxBy(BY_RESOURCE, ofTeam(daily(name)));
  const peak = maxBy(BY_RESOURCE, mutexesOfTeam(daily('resource:redis_lock_hot_busy_ratio:peak_hour1d')));
  // Take the last value of each step, not the maximum. Each value covers the preceding 24 hours, so the maximum would
  // repeat the losses of the day before.
  const lost = `last_over_time(${recorded('resource:redis_lock_lost:increase1d')}[$__interval])`;
  return {
    title: 'The last 90 days',
    collapsed: true,
    panels: [
      timeseries({
        ...shown,
        title: 'Busy share in each day’s peak hour',
        description:
          'Good: flat, and below 70 %. It shows the fullest key of each resource. Split that key before its trend reaches 70 %.',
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
          { legend: NAMED, meaning: 'bad', expr: `${maxBy(BY_RESOURCE, ofTeam(lost))} > 0`, due: 'daily' },
        ],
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
