// Reads the hottest locks of a period from Prometheus. Exporters publish gauges about their hottest locks of the last
// full minute, so Prometheus may have millions of locks that were once hot. They are therefore ranked in PromQL, and
// only the top few are read in full.

import { groupBy } from '../../model/basics.js';
import {
  ADVICE,
  ADVICE_NAMES,
  type Advice,
  adviceOfMinute,
  gaveUpShare,
  isGivingUp,
  type MinuteFigures,
  NEARLY_FULL,
} from '../../model/hot-advice.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import { HOT_LIMITS, limitHot } from './hot-limit.js';
import { type Judged, judgeMinutes } from './hot-minutes.js';
import { type Figure, LockQueries, lockKey, MINUTE_S } from './hot-queries.js';
import { inTurn, merged, type Prometheus, type Series, twoAtOnce, valuesBy } from './prometheus.js';
import { anyOf, inBatches, selecting } from './promql.js';
import { type ReportedHotLock, scopeOf } from './series.js';
import type { Period, Window } from './windows.js';

/** The query scope for one store (monitored Redis database) in one cluster, namespace and job. */
interface HotStore {
  readonly matchers: readonly string[];
  readonly period: Period;
  readonly windows: readonly Window[];
  /** Resources whose locks are meant to stay held, such as leader locks. */
  readonly heldByDesign: readonly string[];
}

/** Lag of the gauges. Read at the start of a minute, they describe the minute whose middle was this long ago. */
const LAG_S = 90;
const FEW_LOCKS = 15;

/** Reads the hottest locks of a store, and all that were saturated. @throws CommandError */
export async function readHotLocks(prometheus: Prometheus, store: HotStore): Promise<ReportedHotLock[]> {
  const ids = (await candidates(prometheus, store)).flatMap(({ labels }) => labels.lock ?? []);
  const locks = await inTurn(inBatches('lock', ids), (batch) =>
    describe(prometheus, { ...store, matchers: [...store.matchers, batch] }),
  );
  return withPublishedKeys(prometheus, store, limitHot(locks));
}

async function candidates(prometheus: Prometheus, store: HotStore): Promise<Series[]> {
  const { ranked, named } = HOT_LIMITS;
  const mutexes = [...store.matchers, `resource!~${anyOf(store.heldByDesign)}`];
  const byDesign = [...store.matchers, `resource=~${anyOf(store.heldByDesign)}`];
  const full = await fullLocks(prometheus, store.windows, mutexes);
  const ofFull = (window: Window) => new LockQueries(full.get(window) ?? mutexes, window);
  const rankings: [limit: number, score: (window: Window) => string][] = [
    [ranked, (window) => `${new LockQueries(mutexes, window).held()} unless ${ofFull(window).longHolds()}`],
    [ranked / 2, (window) => new LockQueries(mutexes, window).used()],
    [ranked, (window) => new LockQueries(mutexes, window).givingUp()],
    [ranked, (window) => new LockQueries(mutexes, window).nearlyFull()],
    [named, (window) => `${ofFull(window).held()} and ${ofFull(window).longHolds()}`],
  ];
  if (store.heldByDesign.length > 0)
    rankings.push([named, (window) => new LockQueries(byDesign, window).held()]);
  const ask = (windows: readonly Window[], query: (window: Window) => string) =>
    inTurn(windows, (window) => prometheus.query(query(window), window.endS));
  // Rank raw and recorded windows separately, because a sum over scrapes is not comparable to a sum over rule
  // evaluations.
  const hottest = await inTurn(groupBy(store.windows, ({ isRecorded }) => isRecorded).values(), (alike) =>
    twoAtOnce(rankings, async ([limit, score]) => {
      const tops = await ask(alike, (window) => `topk(${limit}, ${score(window)})`);
      return merged(tops, 'sum')
        .sort((a, b) => b.value - a.value)
        .slice(0, limit);
    }),
  );
  return [...hottest, ...(await ask(store.windows, (window) => ofFull(window).maybeSaturated()))];
}

/**
 * For each recorded window, builds matchers for the locks that were held for nearly a whole minute, so that later
 * queries can skip all other locks. A window with more than {@link FEW_LOCKS} of them gets no entry.
 */
async function fullLocks(
  prometheus: Prometheus,
  windows: readonly Window[],
  matchers: readonly string[],
): Promise<Map<Window, string[]>> {
  const full = new Map<Window, string[]>();
  for (const window of windows.filter(({ isRecorded }) => isRecorded)) {
    const peaks = new LockQueries(matchers, window).peak('busy');
    const found = await prometheus.query(
      `topk(${FEW_LOCKS + 1}, ${peaks} >= ${SATURATED_BUSY})`,
      window.endS,
    );
    const ids = found.map(({ labels }) => labels.lock ?? '');
    if (ids.length <= FEW_LOCKS) full.set(window, [...matchers, `lock=~${anyOf(ids)}`]);
  }
  return full;
}

async function describe(prometheus: Prometheus, store: HotStore): Promise<ReportedHotLock[]> {
  const peaks = async (figure: Figure) => {
    const read = (window: Window) =>
      prometheus.query(new LockQueries(store.matchers, window).peak(figure), window.endS);
    return merged(await twoAtOnce(store.windows, read), 'max');
  };
  const attemptsOf = valuesBy(await peaks('attempts'), lockKey);
  const holdsOf = valuesBy(await peaks('holds'), lockKey);
  const contendedOf = valuesBy(await peaks('contended'), lockKey);
  const longestOf = valuesBy(await peaks('longest'), lockKey);
  const judgedOf = await judgeMinutes(prometheus, store.matchers, store.windows);
  const meanOf = valuesBy(await meanBusy(prometheus, store), lockKey);
  return (await peaks('busy')).map(({ labels, value: peak }) => {
    const key = lockKey(labels);
    const [holds = null, contendedRatio = null, longestS = 0] = [holdsOf, contendedOf, longestOf].map((of) =>
      of.get(key),
    );
    const isHeldByDesign = store.heldByDesign.includes(labels.resource ?? '');
    const judged = judgedOf.get(key) ?? {};
    // A hold of this length either stalls its minute or makes it nearly full, also if that minute is too new to be judged.
    const level = Math.max(judged.level ?? 0, longestS > 30 * NEARLY_FULL ? ADVICE.long_hold.level : 0);
    const calls = { gaveUpCalls: judged.gaveUp, holds: judged.holds };
    const worst = worstMinute(level, {
      busyRatio: peak,
      holds,
      isSaturated: peak >= SATURATED_BUSY && Boolean(contendedRatio),
    });
    const advice = worst !== 'saturated' && (isGivingUp(calls) || judged.badMinutes) ? 'giving_up' : worst;
    const usualPeak = level >= ADVICE.long_hold.level && !isHeldByDesign ? judged.usualBusy : undefined;
    return {
      store: labels.store ?? '',
      lock: labels.lock ?? '',
      resource: labels.resource ?? '',
      attempts: attemptsOf.get(key) ?? null,
      holds,
      busyRatio: Math.min(1, usualPeak || peak),
      meanBusyRatio: Math.min(1, peak, meanOf.get(key) ?? 0),
      contendedRatio,
      isHeldByDesign,
      isSaturated: !isHeldByDesign && advice === 'saturated',
      ...scopeOf(labels),
      ...(!isHeldByDesign && {
        advice,
        adviceMinutes: minutesOf(advice, judged),
        gaveUpRatio: gaveUpShare(calls),
      }),
    };
  });
}

function minutesOf(
  advice: Advice | undefined,
  { level, levelMinutes, gaveUpMinutes }: Judged,
): number | undefined {
  if (advice === 'giving_up') return gaveUpMinutes;
  return advice && ADVICE[advice].action && ADVICE[advice].level === level ? levelMinutes : undefined;
}

/**
 * The advice for a lock's worst minute. That minute may have no level, because it was not recorded or judged. So if no
 * level explains a high peak, the maxima of the period are judged as if they were of one minute.
 */
function worstMinute(level: number, maxima: MinuteFigures): Advice | undefined {
  const ofMaxima = level >= ADVICE.long_hold.level ? undefined : adviceOfMinute(maxima);
  return ADVICE_NAMES.find((advice) => ADVICE[advice].level === level || advice === ofMaxima);
}

/**
 * Share of the period in which each lock was held. A minute without a sample counts as idle, or a job that runs for one
 * minute a day would be the busiest lock. Because the gauges lag, the samples of the first {@link LAG_S} are skipped,
 * and the latest value is used for the end of the period, which they do not show yet.
 */
async function meanBusy(prometheus: Prometheus, { matchers, period, windows }: HotStore): Promise<Series[]> {
  const fromS = Math.min(period.endS, period.endS - period.seconds + LAG_S);
  const shown = await inTurn(windows, async (window) => {
    const seconds = Math.min(window.seconds, window.endS - fromS);
    if (seconds <= 0) return [];
    return prometheus.query(new LockQueries(matchers, { ...window, seconds }).heldMinutes(), window.endS);
  });
  const lateMinutes = 1 + (period.endS % MINUTE_S) / MINUTE_S;
  const latest = new LockQueries(matchers, { ...period, isRecorded: false }).latestBusy();
  const late = await prometheus.query(`${lateMinutes} * ${latest}`, period.endS);
  const minutes = Math.floor(period.endS / MINUTE_S) - Math.floor(fromS / MINUTE_S) + lateMinutes;
  return merged([...shown, ...late], 'sum').map(({ labels, value }) => ({ labels, value: value / minutes }));
}

/** Adds each lock's key from `hot_key_info`, which any exporter may have published at any time in the period. */
async function withPublishedKeys(
  prometheus: Prometheus,
  { matchers, windows }: HotStore,
  locks: readonly ReportedHotLock[],
): Promise<ReportedHotLock[]> {
  const keys = new Map<string | undefined, string | undefined>();
  for (const { seconds, endS } of windows.toReversed()) {
    const unnamed = locks.map(({ lock }) => lock).filter((lock) => !keys.has(lock));
    for (const batch of inBatches('lock', unnamed)) {
      const query = `group by (lock, key) (count_over_time(${selecting(matchers)('hot_key_info', batch)}[${seconds}s]))`;
      for (const { labels } of await prometheus.query(query, endS)) keys.set(labels.lock, labels.key);
    }
  }
  return locks.map((lock) => ({ ...lock, publishedKey: keys.get(lock.lock) }));
}
