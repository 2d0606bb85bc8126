// Reads the hottest locks of a period from Prometheus. Exporters publish gauges about their hottest locks of the last
// full minute, so Prometheus may have millions of locks that were once hot. They are therefore ranked in PromQL, and
// only the top few are read in full.
//
// The period is split into windows. A recorded window is read from recording rules, and a raw window from the scraped
// series. A lock is saturated if it was held for nearly a whole minute while attempts were refused.

import { hotMean, hotTotal, settled } from '../../model/across-exporters.js';
import { groupBy } from '../../model/basics.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import { HOT_RULES } from '../../model/report-series.js';
import { HOT_LIMITS, limitHot } from './hot-limit.js';
import { inTurn, merged, type Prometheus, type Series, twoAtOnce, valuesBy } from './prometheus.js';
import { anyOf, BY_ROW, inBatches, selecting } from './promql.js';
import { type Labels, type ReportedHotLock, rowKey, scopeOf } from './series.js';
import type { Period, Window } from './windows.js';

/** The query scope for one store (monitored Redis database) in one cluster, namespace and job. */
interface HotStore {
  readonly matchers: readonly string[];
  readonly period: Period;
  readonly windows: readonly Window[];
  /** Resources whose locks are meant to stay held, such as leader locks. */
  readonly heldByDesign: readonly string[];
}

const MINUTE_S = 60;
/** Lag of the gauges. Read at the start of a minute, they describe the minute whose middle was this long ago. */
const LAG_S = 90;
const FEW_LOCKS = 15;
const BY_LOCK = `${BY_ROW}, lock`;
const GAUGES = {
  busy: 'hot_busy_ratio',
  attempts: 'hot_attempts',
  holds: 'hot_holds',
  contended: 'hot_contended_ratio',
} as const;
type Figure = keyof typeof GAUGES;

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
  const meanOf = valuesBy(await meanBusy(prometheus, store), lockKey);
  return (await peaks('busy')).map(({ labels, value }) => {
    const key = lockKey(labels);
    const mean = meanOf.get(key) ?? 0;
    const busyRatio = Math.min(1, value);
    const isHeldByDesign = store.heldByDesign.includes(labels.resource ?? '');
    // An occasional long hold, such as one run of a nightly job, also fills a minute, but does not count as saturation.
    const isRareLongHold = Number(holdsOf.get(key)) <= 1 && mean < SATURATED_BUSY;
    return {
      store: labels.store ?? '',
      lock: labels.lock ?? '',
      resource: labels.resource ?? '',
      attempts: attemptsOf.get(key) ?? null,
      holds: holdsOf.get(key) ?? null,
      busyRatio,
      meanBusyRatio: Math.min(busyRatio, mean),
      contendedRatio: contendedOf.get(key) ?? null,
      isHeldByDesign,
      isSaturated:
        !isHeldByDesign && busyRatio >= SATURATED_BUSY && !isRareLongHold && (contendedOf.get(key) ?? 0) > 0,
      ...scopeOf(labels),
    };
  });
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

/** Builds PromQL queries that return one value for each selected lock in one window. */
class LockQueries {
  readonly #matchers: readonly string[];
  readonly #window: Window;

  constructor(matchers: readonly string[], window: Window) {
    this.#matchers = matchers;
    this.#window = window;
  }

  /** A ranking score that is proportional to the time for which the lock was held. */
  held(): string {
    return `sum by (${BY_LOCK}) (sum_over_time(${this.#samples('busy')}))`;
  }

  used(): string {
    return this.#most('holds', 'sum');
  }

  longHolds(): string {
    return `(${this.#most('busy')} >= ${SATURATED_BUSY} and ${this.#most('holds')} <= 1)`;
  }

  /**
   * Selects the candidates for saturation, which include every saturated lock. It leaves out locks that never changed
   * hands, such as a leader with standbys, and locks that a single hold kept busy for only part of the window.
   */
  maybeSaturated(): string {
    const total = `sum by (${BY_LOCK}) (${this.#raw('busy')})`;
    const peak = this.#window.isRecorded
      ? this.#most('busy')
      : largest(...this.#peaks(total), this.#most('busy'));
    const holds = this.#most('holds', 'sum');
    const isBrief = `${this.held()} < scalar(max(${this.held()})) / 2`;
    return `${peak} >= ${SATURATED_BUSY} and ${this.#most('contended')} > 0 unless ${holds} == 0 unless (${holds} <= 1 and ${isBrief})`;
  }

  /**
   * A figure's value in its highest minute, over all exporters. In a raw window, the highest value of a single exporter
   * serves as a lower bound of the total. That does not hold for the ratio `contended`, where a single exporter's value
   * is used only if the overall ratio is missing or 0.
   */
  peak(figure: Figure): string {
    const own = this.#most(figure);
    if (this.#window.isRecorded) return own;
    const totals = this.#peaks(this.#total(figure));
    return figure === 'contended' ? `${largest(...totals)} > 0 or ${own}` : largest(...totals, own);
  }

  /**
   * Minutes for which each lock was held. The recording rule is preferred even in a raw window, because it also
   * estimates the last minute of a pod that has ended.
   */
  heldMinutes(): string {
    const recorded = `max by (${BY_LOCK}) (${this.#recorded('busy')})`;
    const busy = this.#window.isRecorded ? recorded : `${recorded} or ${this.#total('busy')}`;
    return `sum_over_time(${this.#eachMinute(`clamp_max(${busy}, 1)`)})`;
  }

  latestBusy(): string {
    return `clamp_max(${settled(this.#total('busy'))} or ${this.#total('busy')}, 1)`;
  }

  #peaks(total: string): string[] {
    return [`max_over_time(${this.#eachMinute(total)})`, settled(total)];
  }

  #total(figure: Figure): string {
    const scope = { by: BY_LOCK, select: selecting(this.#matchers), isMeasuredOnly: true } as const;
    return figure === 'contended' ? hotMean(GAUGES[figure], scope) : hotTotal(GAUGES[figure], scope);
  }

  #most(figure: Figure, join: 'max' | 'sum' = 'max'): string {
    return `${join} by (${BY_LOCK}) (max_over_time(${this.#samples(figure)}))`;
  }

  /**
   * A subquery with one step per minute. Its range is 1 ms short, because Prometheus 2 includes the start of a range,
   * and would count that step in the previous window too.
   */
  #eachMinute(figure: string): string {
    return `(${figure})[${this.#window.seconds * 1000 - 1}ms:${MINUTE_S}s]`;
  }

  #samples(figure: Figure): string {
    return `${this.#window.isRecorded ? this.#recorded(figure) : this.#raw(figure)}[${this.#window.seconds}s]`;
  }

  #raw(figure: Figure): string {
    return selecting(this.#matchers)(GAUGES[figure]);
  }

  #recorded(figure: Figure): string {
    return `${HOT_RULES[figure]}{${this.#matchers.join(',')}}`;
  }
}

/**
 * The maximum of several expressions for each lock. The temporary label `part` keeps `or` from dropping any of them.
 */
function largest(...values: readonly string[]): string {
  const apart = values.map((value, at) => `label_replace(${value}, "part", "${at}", "", "")`);
  return `max by (${BY_LOCK}) (${apart.join(' or ')})`;
}

function lockKey(labels: Labels): string {
  return `${rowKey(labels)}${labels.lock}`;
}
