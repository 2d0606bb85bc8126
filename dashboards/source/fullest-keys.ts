import { HOT_BUSY_RULE, meanRecordedBusy, RECORDED } from '../../exporter/model/across-exporters.js';
import { SATURATED_BUSY } from '../../exporter/model/hot-choice.js';
import { anyOf, maxBy, timeShare } from './expressions.js';
import type { Variable } from './grafana-types.js';
import { timeseries } from './graph-panel.js';
import { ABOUT_KEYS, BY_LOCK, LOWER_BOUND, ONE_LOCK, withKeys } from './hot-locks.js';
import { LOCK_LINK, RESOURCE_LINK } from './links.js';
import { lookupRecorded, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { perPoint, RULE_STEP } from './recorded-sums.js';
import { orNoneSeen, stat } from './stat-panel.js';
import { BUSY, NEARLY_FULL } from './steps.js';
import { table } from './table-panel.js';
import { everMutexesOfTeam, mutexesOfTeam, onlyMutexes } from './teams.js';
import { hiddenList } from './variables.js';

const NO_HOT_LOCKS = 'No busy key seen. Needs the recording rules';

const ON = `on (${ONE_LOCK.join(', ')})`;
const most = (selector: string) => `max_over_time(${selector}[$__range])`;

/**
 * Minimum holds per minute for the ranking. A lock with fewer is probably a leader's whose resource is not set to
 * `kind: leader`, and it would always top the table.
 */
const LEAST_HOLDS = 0.1;

/** Selects the locks of {@link fullestLocks}. */
const FULLEST = 'lock=~"$fullest"';
const BUSY_SHARE = recorded(HOT_BUSY_RULE, FULLEST);
/** The busy share of each lock in its busiest minute. */
const PEAK = most(BUSY_SHARE);
/** {@link PEAK} without the dashboard's filters, for the right side of a join. */
const ANY_PEAK = most(lookupRecorded(HOT_BUSY_RULE, FULLEST));
const everAbove = (least: number, rule: `resource${string}`) =>
  `and ${most(lookupRecorded(rule, FULLEST))} > ${least}`;
/**
 * Requires more than one hold in a minute. A single long hold also fills a minute, but splitting the key would not
 * help.
 */
const MANY_HOLDS = everAbove(1, RECORDED.hotHolds);
const CONTENDED = everAbove(0, RECORDED.hotContended);
const SATURATED = [`${PEAK} >= ${SATURATED_BUSY}`, MANY_HOLDS, CONTENDED].join('\n');

/** Aggregates by lock, for mutexes only. It needs no team filter, because {@link fullestLocks} has applied that. */
const ofEachLock = (figure: string) => maxBy(BY_LOCK, onlyMutexes(figure));

const KEY_TABLE = {
  width: 24,
  rows: ['key', 'resource', 'store', 'lock'],
  hidden: ['lock'],
  links: [RESOURCE_LINK, LOCK_LINK],
} as const;
const SHARE = { unit: 'percentunit', decimals: 0, due: 'minutes' } as const;

/**
 * A hidden variable that lists the locks to show: the ten that were held longest in total, and the ten with the highest
 * peak, because a short peak hardly changes a weekly mean. A week can have series of many thousand locks, so they are
 * ranked once here, instead of in each column's query.
 */
export function fullestLocks(): Variable {
  const all = recorded(HOT_BUSY_RULE);
  const holds = (how: string) => `${how}_over_time(${RECORDED.hotHolds}[$__range])`;
  const rankings = [
    `sum_over_time(${all}[$__range]) > 0 unless ${ON} ${holds('avg')} < ${LEAST_HOLDS}`,
    `${most(all)} >= ${NEARLY_FULL} unless ${ON} ${holds('max')} <= 1`,
  ];
  const locks = anyOf(...rankings.map((ranking) => `topk(10, ${everMutexesOfTeam(ranking)})`));
  return hiddenList('fullest', 'lock', locks);
}

/** A tile with the keys that were saturated. If their peak was short, the table may list them far down. */
export function keysToSplit(): PanelSource {
  const fullest = `topk(3, ${ofEachLock(SATURATED)})`;
  return stat({
    title: 'Keys to split, and how busy they were at their peak',
    description: `Good: none. Up to three keys that were saturated in the time shown: held for at least 80 % of a minute, with callers that had to wait or were refused. Split such a key into several, or shorten the work under it. ${ABOUT_KEYS}`,
    noData: 'Not known: needs the rules, and a busy key',
    words: { '0': ['none', 'plain'] },
    unit: 'percentunit',
    decimals: 0,
    width: 12,
    lists: true,
    textPx: 18,
    steps: BUSY,
    queries: [
      {
        legend: '{{key}}',
        expr: orNoneSeen(
          `sort_desc(${withKeys(fullest, ANY_PEAK)})`,
          'key',
          most(lookupRecorded(RECORDED.hotHolds, FULLEST)),
        ),
        due: 'trouble',
      },
    ],
  });
}

/** One row for each of the fullest keys of the time shown, with the same figures as the report. */
export function fullestKeys(): PanelSource {
  const mean = timeShare(ofEachLock(meanRecordedBusy(BUSY_SHARE, '$__range')));
  const from = (busy: number) => `sgn(${ANY_PEAK} >= ${busy})`;
  const levels = anyOf(
    `(4 * ${from(SATURATED_BUSY)} ${CONTENDED}\nor 3 * ${from(NEARLY_FULL)})\n${MANY_HOLDS}`,
    `1 + (${ANY_PEAK} >= bool ${NEARLY_FULL})`,
  );
  return table({
    ...KEY_TABLE,
    title: 'Which keys are fullest, and how much more traffic can they take?',
    description: `Good: below 70 % at the peak. Busy is the share of the time in which a key was held. The table has the ten fullest keys of the time shown, and up to ten more that were nearly full for a short time. The peak is the busiest minute; at 50 %, traffic can grow to 2 × before the key is always held. A key counts as idle while it is not among an exporter’s ten hottest. Leaders, throttles and keys whose holds last over ten minutes are left out. ${ABOUT_KEYS}`,
    noData: NO_HOT_LOCKS,
    widths: {
      resource: 120,
      store: 90,
      'Busy on average': 150,
      'Busy at its peak': 135,
      'Traffic can grow': 130,
      Advice: 215,
    },
    columns: [
      { ...SHARE, title: 'Busy on average', decimals: 1, steps: BUSY, expr: withKeys(mean, ANY_PEAK) },
      { ...SHARE, title: 'Busy at its peak', steps: BUSY, expr: ofEachLock(PEAK) },
      {
        title: 'Traffic can grow',
        unit: 'suffix:×',
        decimals: 1,
        expr: `1 / (${ofEachLock(PEAK)} > 0)`,
        due: 'minutes',
      },
      {
        title: 'Advice',
        unit: 'locale',
        words: {
          '4': ['Saturated: split this key', 'bad'],
          '3': ['Nearly full: plan a split', 'warn'],
          '2': ['Filled by a single long hold', 'plain'],
          '1': ['Has room', 'plain'],
        },
        expr: ofEachLock(`(${levels})\nand ${PEAK}`),
        due: 'minutes',
      },
    ],
  });
}

/** When the keys of the table were busy. */
export function fullestOverTime(): PanelSource {
  const peaks = perPoint('max', BUSY_SHARE);
  return timeseries({
    title: 'Busy share of the fullest keys',
    description: `Good: below 70 %. Each point is the busiest minute since the point before, so a short rush is not missed. A line has gaps while its key is not among the ten hottest. ${LOWER_BOUND}`,
    noData: NO_HOT_LOCKS,
    unit: 'percentunit',
    width: 24,
    height: 10,
    softMax: 1,
    steps: BUSY,
    minStep: RULE_STEP,
    queries: [{ legend: '{{key}}', expr: withKeys(ofEachLock(peaks), peaks), due: 'minutes' }],
  });
}

/** The hot locks of the last full minute. */
export function lastMinute(): PanelSource {
  const now = (rule: `resource${string}`) => maxBy(BY_LOCK, mutexesOfTeam(recorded(rule)));
  return table({
    ...KEY_TABLE,
    title: 'Hot keys of the last minute',
    description: `Good: busy below 70 %. Near 100 % more callers only wait longer: split the key, or shorten the work under it. ${LOWER_BOUND} ${ABOUT_KEYS}`,
    noData: NO_HOT_LOCKS,
    widths: { resource: 140, store: 90, Busy: 90, Holds: 90, Refused: 90 },
    columns: [
      { ...SHARE, title: 'Busy', steps: BUSY, expr: withKeys(now(HOT_BUSY_RULE), HOT_BUSY_RULE, '[1d]') },
      { title: 'Holds', unit: 'locale', decimals: 0, expr: now(RECORDED.hotHolds), due: 'minutes' },
      { ...SHARE, title: 'Refused', expr: now(RECORDED.hotContended) },
    ],
  });
}
