import {
  HOT_BUSY_RULE,
  hotMean,
  hotTotal,
  meanRecordedBusy,
  type Select,
  settled,
} from '../../model/across-exporters.js';
import { groupBy } from '../../model/basics.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import type { Prometheus, Series } from './prometheus.js';
import { type Labels, type ReportedHotLock, ROW, rowKey, scopeOf } from './series.js';

export const MINUTE_S = 60;
/** Prometheus keeps each step of a subquery in memory, for each series. */
const MAX_STEPS = 2000;
const BY_LOCK = [...ROW, 'lock'].join(', ');

/** The highest figures of some locks in a minute, and their mean busy share. Of a lock's several values the largest counts. */
export type HotSeries = Readonly<
  Record<'busy' | 'attempts' | 'holds' | 'contended' | 'meanBusy', readonly Series[]>
>;

interface SharedLocks {
  readonly locks: readonly string[];
  /** Matchers of the chosen installations. */
  readonly matchers: readonly string[];
  readonly seconds: number;
}

/**
 * Adds up the exporters' parts of some locks, minute by minute. Of a long period only some minutes are read, and the
 * recording rule adds the busy share of the others.
 */
export async function readSharedLocks(
  prometheus: Prometheus,
  { locks, matchers, seconds }: SharedLocks,
): Promise<HotSeries> {
  const chosen = `{${[...matchers, `lock=~${JSON.stringify(locks.join('|'))}`].join(', ')}}`;
  const select: Select = (name) => `redis_lock_${name}${chosen}`;
  const scope = { by: BY_LOCK, select, isMeasuredOnly: true } as const;
  const step = MINUTE_S * Math.ceil(seconds / MAX_STEPS / MINUTE_S);
  const most = async (figure: string) => [
    ...(await prometheus.query(`max_over_time(${figure}[${seconds}s:${step}s])`)),
    ...(await prometheus.query(settled(figure))),
  ];
  const recorded = HOT_BUSY_RULE + chosen;
  const skipped = step > MINUTE_S ? await prometheus.query(`max_over_time(${recorded}[${seconds}s])`) : [];
  return {
    busy: [...(await most(hotTotal('hot_busy_ratio', scope))), ...skipped],
    attempts: await most(hotTotal('hot_attempts', scope)),
    holds: await most(hotTotal('hot_holds', scope)),
    contended: await most(hotMean('hot_contended_ratio', scope)),
    meanBusy: await prometheus.query(meanRecordedBusy(recorded, `${seconds}s`)),
  };
}

/** The series of these locks. One exporter's part is a lower bound of a sum, but its refused share only stands in for a missing one. */
export function withSums(own: HotSeries, sums: HotSeries, locks: readonly string[]): HotSeries {
  const ofLocks = (series: readonly Series[]) =>
    series.filter(({ labels }) => locks.includes(labels.lock ?? ''));
  const both = (figure: keyof HotSeries) => [...ofLocks(own[figure]), ...sums[figure]];
  const weighted = largestOf(sums.contended);
  return {
    busy: both('busy'),
    attempts: both('attempts'),
    holds: both('holds'),
    meanBusy: both('meanBusy'),
    contended: [
      ...sums.contended,
      ...ofLocks(own.contended).filter(({ labels }) => !weighted.get(lockKey(labels))),
    ],
  };
}

/**
 * @param heldByDesign the rows, by {@link rowKey}, whose keys are meant to stay
 * @param summedSeconds the period, if the series have the sums of {@link readSharedLocks}
 */
export function describeHot(
  series: HotSeries,
  heldByDesign: ReadonlyMap<string, unknown>,
  summedSeconds = Infinity,
): ReportedHotLock[] {
  const busyOf = largestOf(series.busy);
  const meanOf = largestOf(series.meanBusy);
  const attemptsOf = largestOf(series.attempts);
  const holdsOf = largestOf(series.holds);
  const contendedOf = largestOf(series.contended);
  return [...groupBy(series.busy, ({ labels }) => lockKey(labels))].map(([key, [{ labels }]]) => {
    const mean = meanOf.get(key);
    // The mean is partly an estimate, so it may raise the peak only where some minutes were not summed.
    const atLeast = summedSeconds > MAX_STEPS * MINUTE_S ? (mean ?? 0) : 0;
    const busyRatio = Math.min(1, Math.max(busyOf.get(key) ?? 0, atLeast));
    const isHeldByDesign = heldByDesign.has(rowKey(labels));
    // One run of a nightly job fills a minute too.
    const isRareLongHold = Number(holdsOf.get(key)) <= 1 && Number(mean) < SATURATED_BUSY;
    return {
      store: labels.store ?? '',
      lock: labels.lock ?? '',
      resource: labels.resource ?? '',
      attempts: attemptsOf.get(key) ?? null,
      holds: holdsOf.get(key) ?? null,
      busyRatio,
      meanBusyRatio: mean && Math.min(busyRatio, mean),
      contendedRatio: contendedOf.get(key) ?? null,
      isHeldByDesign,
      isSaturated:
        !isHeldByDesign && busyRatio >= SATURATED_BUSY && !isRareLongHold && (contendedOf.get(key) ?? 0) > 0,
      ...scopeOf(labels),
    };
  });
}

export function lockKey(labels: Labels): string {
  return `${rowKey(labels)}${labels.lock}`;
}

function largestOf(series: readonly Series[]): Map<string, number> {
  return new Map(
    series.toSorted((a, b) => a.value - b.value).map(({ labels, value }) => [lockKey(labels), value]),
  );
}
