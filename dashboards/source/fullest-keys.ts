import { HOT_BUSY_RULE, meanRecordedBusy } from '../../exporter/model/across-exporters.js';
import { SATURATED_BUSY } from '../../exporter/model/hot-choice.js';
import { anyOf, groupBy, maxBy, timeShare } from './expressions.js';
import type { Variable } from './grafana-types.js';
import { timeseries } from './graph-panel.js';
import { ABOUT_KEYS, BY_LOCK, LOWER_BOUND, ONE_LOCK, ofEachLock, withKeys } from './hot-locks.js';
import { LOCK_LINK, RESOURCE_LINK } from './links.js';
import { lookup, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';
import { BUSY, NEARLY_FULL } from './steps.js';
import { table } from './table-panel.js';
import { everMutexesOfTeam } from './teams.js';
import { hiddenList } from './variables.js';

const NO_HOT_LOCKS = 'No busy key seen. Needs a minute of traffic, and the recording rules';

const ON = `on (${ONE_LOCK.join(', ')})`;
const most = (selector: string) => `max_over_time(${selector}[$__range])`;
/** One long hold fills a minute too, but is no traffic that a split would spread. */
const manyHolds = (...matchers: string[]) => `and ${ON} ${most(lookup('hot_holds', ...matchers))} > 1`;

/** Holds a minute. Fewer are those of a leader whose resource lacks that kind, which would otherwise top the table. */
const LEAST_HOLDS = 0.1;

/** Selects the locks of {@link fullestLocks}. */
const FULLEST = 'lock=~"$fullest"';
const RECORDED = recorded(HOT_BUSY_RULE, FULLEST);
/** The busy share of each lock in its busiest minute. */
const PEAK = most(RECORDED);
const SATURATED = [
  `${PEAK} >= ${SATURATED_BUSY}`,
  manyHolds(FULLEST),
  `and ${ON} ${most(lookup('hot_contended_ratio', FULLEST))} > 0`,
].join('\n');

const ofMutexes = (figure: string) => maxBy(BY_LOCK, everMutexesOfTeam(figure));

const KEY_TABLE = {
  width: 24,
  rows: ['key', 'resource', 'store', 'lock'],
  hidden: ['lock'],
  links: [RESOURCE_LINK, LOCK_LINK],
} as const;
const SHARE = { unit: 'percentunit', decimals: 0, due: 'minutes' } as const;

/**
 * The ten locks that were held longest, and the ten with the fullest rush, which hardly moves the mean of a week. A week
 * has series of up to 100,000 passing locks for each exporter, so they are ranked once, and not again for each column.
 */
export function fullestLocks(): Variable {
  const all = recorded(HOT_BUSY_RULE);
  const changesHands = `avg_over_time(${lookup('hot_holds')}[$__range]) >= ${LEAST_HOLDS}`;
  const rankings = [
    `sum_over_time(${all}[$__range]) > 0 and ${ON} ${changesHands}`,
    `${most(all)} >= ${NEARLY_FULL} ${manyHolds()}`,
  ];
  const locks = anyOf(...rankings.map((ranking) => `topk(10, ${everMutexesOfTeam(ranking)})`));
  return hiddenList('fullest', 'lock', locks);
}

/** The saturated keys, which may be far down in the table if their rush was short. */
export function keysToSplit(): PanelSource {
  const fullest = `topk(3, ${ofMutexes(SATURATED)})`;
  return stat({
    title: 'Keys to split, and how busy they were at their peak',
    description: `Good: none. Up to three keys that were saturated in the time shown: held for at least 80 % of a minute, with callers that had to wait or were refused. Split such a key into several, or shorten the work under it. ${ABOUT_KEYS}`,
    noData: 'No saturated key seen',
    unit: 'percentunit',
    decimals: 0,
    width: 12,
    lists: true,
    textPx: 18,
    steps: BUSY,
    queries: [{ legend: '{{key}}', expr: `sort_desc(${withKeys(fullest, PEAK)})`, due: 'trouble' }],
  });
}

/** One row for each of the fullest keys of the time shown, with the same figures as the report. */
export function fullestKeys(): PanelSource {
  const mean = timeShare(ofMutexes(meanRecordedBusy(RECORDED, '$__range')));
  const levels = [
    `4 * ${groupBy(ONE_LOCK, SATURATED)}`,
    `3 * ${groupBy(ONE_LOCK, `${PEAK} >= ${NEARLY_FULL} ${manyHolds(FULLEST)}`)}`,
    `2 * ${groupBy(ONE_LOCK, `${PEAK} >= ${NEARLY_FULL}`)}`,
    groupBy(ONE_LOCK, PEAK),
  ];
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
      { ...SHARE, title: 'Busy on average', decimals: 1, steps: BUSY, expr: withKeys(mean, PEAK) },
      { ...SHARE, title: 'Busy at its peak', steps: BUSY, expr: ofMutexes(PEAK) },
      {
        title: 'Traffic can grow',
        unit: 'suffix:×',
        decimals: 1,
        expr: `1 / (${ofMutexes(PEAK)} > 0)`,
        due: 'minutes',
      },
      {
        title: 'Advice',
        unit: 'none',
        words: {
          '4': ['Saturated: split this key', 'bad'],
          '3': ['Nearly full: plan a split', 'warn'],
          '2': ['Filled by a single long hold', 'plain'],
          '1': ['Has room', 'plain'],
        },
        expr: ofMutexes(`(${anyOf(...levels)})`),
        due: 'minutes',
      },
    ],
  });
}

/** When the keys of the table were busy. */
export function fullestOverTime(): PanelSource {
  const peaks = `max_over_time(${RECORDED}[$__interval])`;
  return timeseries({
    title: 'Busy share of the fullest keys',
    description: `Good: below 70 %. Each point is the busiest minute since the point before, so a short rush is not missed. A line has gaps while its key is not among the ten hottest. ${LOWER_BOUND}`,
    noData: NO_HOT_LOCKS,
    unit: 'percentunit',
    width: 24,
    height: 10,
    softMax: 1,
    steps: BUSY,
    // Prometheus evaluates rules once a minute by default.
    minStep: '1m',
    queries: [{ legend: '{{key}}', expr: withKeys(ofMutexes(peaks), peaks), due: 'minutes' }],
  });
}

/** The hot locks as the exporters show them now. */
export function lastMinute(): PanelSource {
  const recent = `last_over_time(${lookup('hot_busy_ratio')}[10m])`;
  return table({
    ...KEY_TABLE,
    title: 'Hot keys of the last minute',
    description: `Good: busy below 70 %. Near 100 % more callers only wait longer: split the key, or shorten the work under it. ${LOWER_BOUND} ${ABOUT_KEYS}`,
    noData: 'None yet: there are some after a full minute of traffic',
    widths: { resource: 140, store: 90, Busy: 90, Holds: 90, Refused: 90, 'Mean hold': 110 },
    columns: [
      { ...SHARE, title: 'Busy', steps: BUSY, expr: withKeys(ofEachLock('busy'), recent) },
      { title: 'Holds', unit: 'locale', decimals: 0, expr: ofEachLock('holds'), due: 'minutes' },
      { ...SHARE, title: 'Refused', expr: ofEachLock('refused') },
      { title: 'Mean hold', unit: 's', expr: ofEachLock('meanHold'), due: 'minutes' },
    ],
  });
}
