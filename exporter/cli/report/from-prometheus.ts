import { FINE_LEASE_RATIO, HOLD_SECONDS } from '../../metrics/catalogue/spec.js';
import { groupBy, sumBy } from '../../model/basics.js';
import { LEASE_USE } from '../../model/counts.js';
import { chooseHot } from '../../model/hot-choice.js';
import { MEASURING } from './figures.js';
import { describeHot, lockKey, MINUTE_S, readSharedLocks, withSums } from './hot-series.js';
import type { Prometheus, Series } from './prometheus.js';
import {
  type CountedSample,
  LATER_CALLS,
  type Labels,
  observedOnce,
  REPORT_FAMILIES,
  type ReportedHotLock,
  type ReportNumbers,
  ROW,
  rowKey,
  SCOPE,
  type Span,
} from './series.js';

/** Wanted values of each label; none: all. */
type Choice = { readonly [Label in (typeof SCOPE)[number]]: readonly string[] };

type Spans = NonNullable<ReportNumbers['spans']>;

const DAY_S = 86_400;
const HOT_LOCKS = 10;
/** Resolution of the search for the first data in a period. */
const PERIOD_STEPS = 2000;
/** Longest usual scrape interval. */
const SCRAPE_S = 120;
const LONGEST_BOUND_S = Math.max(...HOLD_SECONDS);
/** Series that show for how long an exporter had a resource in use. */
const IN_USE = ['hold_seconds_sum', 'observed_unreported_expired_total', 'acquire_total'];
const BY_ROW = ROW.join(', ');

/** Reads the counts of the chosen installations over the last `days`. @throws CommandError */
export async function readFromPrometheus(
  prometheus: Prometheus,
  days: number,
  choice: Choice,
): Promise<ReportNumbers> {
  const queries = new ReportQueries(prometheus, choice);
  const wanted = Math.ceil(days * DAY_S);
  const seconds = await queries.secondsWithData(wanted);
  // Data before the period matters only where a bucket is longer than the period.
  const withEarlier = wanted < LONGEST_BOUND_S ? await queries.secondsWithData(LONGEST_BOUND_S) : seconds;
  const families: CountedSample[][] = [];
  for (const name of Object.keys(REPORT_FAMILIES)) families.push(await queries.counts(name, seconds));
  if (families.flat().length === 0) throw prometheus.error(await queries.whyEmpty(wanted));
  const later = await queries.counts('acquire_total', Math.ceil(seconds / 2));
  const counts = await queries.withCommonBounds(families.flat(), seconds);
  const spans = await queries.spans(seconds);
  return {
    source: `Prometheus at ${prometheus.address}`,
    periodMs: seconds * 1000,
    earlierMs: Math.max(0, withEarlier - seconds) * 1000,
    samples: [...counts, ...later.map((sample) => ({ ...sample, name: LATER_CALLS }))],
    spans,
    measuredMs: await queries.measuredMs(seconds),
    hotLocks: await queries.hotLocks(seconds, spans),
    ...prometheus.remarks,
  };
}

class ReportQueries {
  readonly #prometheus: Prometheus;
  readonly #matchers: readonly string[];

  constructor(prometheus: Prometheus, choice: Choice) {
    this.#prometheus = prometheus;
    this.#matchers = SCOPE.flatMap((label) => {
      const values = choice[label].map((one) => one.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
      return values.length > 0 ? [`${label}=~${JSON.stringify(values.join('|'))}`] : [];
    });
  }

  /** Shortens a period to the time since the first scrape. Averages and growth would count the time before as idle. */
  async secondsWithData(seconds: number): Promise<number> {
    const step = stepOf(seconds);
    const scraped = `max(${this.#present(['exporter_build_info', 'acquire_total'], step)})`;
    // All data may be newer than the last step.
    const [age] = await this.#prometheus.query(
      `time() - min_over_time(timestamp(${scraped})[${seconds}s:${step}s]) or 0 * ${scraped}`,
    );
    const found = Math.ceil(Number(age?.value)) + step;
    if (!(found < seconds)) return seconds;
    return found < seconds / 2 ? this.secondsWithData(found) : found;
  }

  /** Keeps instances apart, because only some of them may be added. */
  async counts(name: string, seconds: number): Promise<CountedSample[]> {
    const by = [...new Set([...ROW, 'instance', 'source', ...(REPORT_FAMILIES[name] ?? [])])].join(', ');
    const read = /_(?:info|seconds)$/.test(name) ? 'max_over_time' : 'increase';
    const result = await this.#prometheus.query(
      `sum by (${by}) (${read}(${this.#series(name)}[${seconds}s]))`,
    );
    return result.map((series) => ({ name, ...series }));
  }

  /** Drops the fine buckets of each resource that an older exporter had in the period, because they lack its holds. */
  async withCommonBounds(samples: readonly CountedSample[], seconds: number): Promise<CountedSample[]> {
    const buckets = `${LEASE_USE.metric}_bucket`;
    const scrapes = (le: unknown) => `count_over_time(${this.#series(buckets, `le="${le}"`)}[${seconds}s])`;
    // With remote write, the last scrape may have arrived only in part.
    const complete = `${scrapes(FINE_LEASE_RATIO[0])} + 1 >= ignoring (le) ${scrapes('+Inf')}`;
    const query = `count by (${BY_ROW}) (${scrapes('+Inf')} unless ignoring (le) (${complete}))`;
    const coarse = valuesBy(await this.#prometheus.query(query), rowKey);
    return samples.filter(
      ({ name, labels }) =>
        !(
          name.endsWith('_ratio_bucket') &&
          FINE_LEASE_RATIO.includes(Number(labels.le)) &&
          coarse.has(rowKey(labels))
        ),
    );
  }

  async spans(seconds: number): Promise<Spans> {
    const step = stepOf(seconds);
    const present = this.#present(IN_USE, step);
    const times = `timestamp(max by (${BY_ROW}, instance) (${present}))[${seconds}s:${step}s]`;
    const keyOf = (labels: Labels) => `${rowKey(labels)}${labels.instance}`;
    const firsts = await this.#prometheus.query(`time() - min_over_time(${times})`);
    const lasts = valuesBy(await this.#prometheus.query(`time() - max_over_time(${times})`), keyOf);
    const spanOf = ({ labels, value }: Series): [string, Span] => [
      labels.instance ?? '',
      { firstAgeS: value + step, lastAgeS: Math.min(value, lasts.get(keyOf(labels)) ?? 0) },
    ];
    const rows = groupBy(firsts, ({ labels }) => rowKey(labels));
    return new Map([...rows].map(([key, instances]) => [key, new Map(instances.map(spanOf))]));
  }

  /** Leaves out gaps, and times in which the counters stood still because the resource was only swept. */
  async measuredMs(seconds: number): Promise<Map<string, number>> {
    const step = stepOf(seconds);
    const rows = (name: string, ...matchers: string[]) =>
      `max by (${BY_ROW}) (count_over_time(${this.#series(name, ...matchers)}[${Math.max(step, SCRAPE_S)}s]))`;
    const swept = `${rows('resource_source_info')} unless ${rows('resource_source_info', `source=~"${MEASURING.join('|')}"`)}`;
    const measured = `(${rows('hold_seconds_sum')} unless (${swept}))[${seconds}s:${step}s]`;
    const query = `count_over_time(${measured}) * ${step * 1000} or 0 * max by (${BY_ROW}) (count_over_time(${this.#series('hold_seconds_sum')}[${seconds}s]))`;
    return valuesBy(await this.#prometheus.query(query), rowKey);
  }

  async hotLocks(seconds: number, spans: Spans): Promise<ReportedHotLock[]> {
    const most = (family: string) =>
      this.#prometheus.query(
        `max by (${BY_ROW}, lock) (max_over_time(${this.#series(`hot_${family}`)}[${seconds}s]))`,
      );
    const attempts = await most('attempts');
    const busy = await most('busy_ratio');
    const { meanBusy, shared } = await this.#meanBusy(seconds, spans, {
      reported: valuesBy(attempts, lockKey),
      peaks: valuesBy(busy, lockKey),
    });
    const own = {
      attempts,
      meanBusy,
      busy,
      holds: await most('holds'),
      contended: await most('contended_ratio'),
    };
    const heldByDesign = await this.#heldByDesign(seconds);
    const hottest: ReportedHotLock[] = [];
    // The limit is for each store, so that a busy store leaves the report of another its locks.
    for (const [store, all] of groupBy(describeHot(own, heldByDesign), storeKey)) {
      const chosen = chooseHot(all, HOT_LOCKS);
      const locks = chosen.map(({ lock }) => lock).filter((lock) => shared.has(lock));
      hottest.push(...chosen.filter(({ lock }) => !shared.has(lock)));
      if (locks.length === 0) continue;
      const sums = await readSharedLocks(this.#prometheus, { locks, matchers: this.#matchers, seconds });
      const whole = describeHot(withSums(own, sums, locks), heldByDesign, seconds);
      hottest.push(...whole.filter((one) => storeKey(one) === store));
    }
    return this.#withPublishedKeys(chooseHot(hottest, Infinity), seconds);
  }

  /** Names the installations that there are, if the choice matches none. */
  async whyEmpty(seconds: number): Promise<string> {
    const none = 'has no metrics of Redis locks in this time';
    if (this.#matchers.length === 0) return none;
    const all = await this.#prometheus.query(
      `count by (${SCOPE.join(', ')}) (count_over_time(redis_lock_exporter_build_info[${seconds}s]))`,
    );
    const flags = all.map(({ labels }) =>
      SCOPE.flatMap((label) => (labels[label] ? [`--${label} ${labels[label]}`] : [])).join(' '),
    );
    return `${none} with ${this.#matchers.join(', ')}${all.length > 0 ? `; it has exporters for ${flags.join('; ')}` : ''}`;
  }

  /** Any exporter may have published a key, at any time in the period. */
  async #withPublishedKeys(locks: readonly ReportedHotLock[], seconds: number): Promise<ReportedHotLock[]> {
    const published = await this.#prometheus.query(
      `count by (store, lock, key) (count_over_time(${this.#series('hot_key_info')}[${seconds}s]))`,
    );
    const idOf = ({ store, lock }: { store?: string; lock?: string }) => JSON.stringify([store, lock]);
    const keys = new Map(published.map(({ labels }) => [idOf(labels), labels.key]));
    return locks.map((lock) => ({ ...lock, publishedKey: keys.get(idOf(lock)) }));
  }

  /** Rows that were no mutex for most of the period, or are a leader or a cron now. A kind takes a while to be learned. */
  async #heldByDesign(seconds: number): Promise<Map<string, number>> {
    const scrapes = (window: number, ...matchers: string[]) =>
      `sum by (${BY_ROW}) (count_over_time(${this.#series('resource_info', ...matchers)}[${window}s]))`;
    const mostly = `${scrapes(seconds, 'kind!~"mutex|try"')} > ${scrapes(seconds)} / 2`;
    const now = scrapes(SCRAPE_S, 'kind=~"leader|cron"');
    return valuesBy(await this.#prometheus.query(`${mostly} or ${now}`), rowKey);
  }

  /**
   * Share of the period in which each lock was held. A scrape without the lock counts as idle, or a job that runs for
   * one minute a day would be the busiest lock. The gauge is a minute late, so its value at the start is about the
   * time before the period, and its latest value stands in for the last minute.
   * @param reported the locks of lock clients, of which each exporter knows different holds
   * @param peaks the highest busy share of each lock at any exporter
   * @returns also the ids of the reported locks of which several exporters have a part
   */
  async #meanBusy(
    seconds: number,
    spans: Spans,
    { reported, peaks }: Readonly<Record<'reported' | 'peaks', ReadonlyMap<string, number>>>,
  ): Promise<{ meanBusy: Series[]; shared: Set<string | undefined> }> {
    const at = `${BY_ROW}, instance`;
    const busy = `sum by (${at}, lock) (sum_over_time(${this.#series('hot_busy_ratio')}[${seconds}s]))`;
    // Must be the scrapes of the spans, because a span divided by its intervals is the time of one sample.
    const scrapes = `(max by (${at}) (${this.#present(IN_USE, seconds)}) or sum by (${at}) (${this.#present(['resource_info'], seconds)}))`;
    const means = await this.#prometheus.query(
      `${busy} / on (${at}) group_left () clamp_min(${scrapes} - 1, 1)`,
    );
    const partKey = (labels: Labels) => `${lockKey(labels)} ${labels.instance}`;
    const shown = async (offset: string) =>
      valuesBy(
        await this.#prometheus.query(`sum by (${at}, lock) (${this.#series('hot_busy_ratio')}${offset})`),
        partKey,
      );
    // Where the data begins with the period, its first scrape is within two steps.
    const [first, latest] = [
      await shown(` offset ${Math.max(1, seconds - 2 * stepOf(seconds))}s`),
      await shown(''),
    ];
    const locks = [...groupBy(means, ({ labels }) => lockKey(labels))];
    const meanBusy = locks.map(([key, instances]) => {
      const parts = instances.map(({ labels, value }) => {
        const span = spans.get(rowKey(labels))?.get(labels.instance ?? '');
        const shownS = value * (span ? span.firstAgeS - span.lastAgeS : seconds);
        const lateS = MINUTE_S * ((latest.get(partKey(labels)) ?? 0) - (first.get(partKey(labels)) ?? 0));
        return { span, count: Math.min(Math.max(0, shownS + lateS), (peaks.get(key) ?? 1) * seconds) };
      });
      const heldS = reported.has(key) ? sumBy(parts, ({ count }) => count) : observedOnce(parts);
      return { labels: instances[0].labels, value: heldS / seconds };
    });
    const shared = locks.filter(([key, instances]) => reported.has(key) && instances.length > 1);
    return { meanBusy, shared: new Set(shared.map(([, [{ labels }]]) => labels.lock)) };
  }

  #series(name: string, ...matchers: string[]): string {
    const all = [...this.#matchers, ...matchers];
    return `redis_lock_${name}${all.length > 0 ? `{${all.join(', ')}}` : ''}`;
  }

  #present(names: readonly string[], step: number): string {
    return names.map((name) => `count_over_time(${this.#series(name)}[${step}s])`).join(' or ');
  }
}

function storeKey(lock: ReportedHotLock): string {
  return JSON.stringify([...SCOPE.map((label) => lock[label]), lock.store]);
}

function stepOf(seconds: number): number {
  return Math.ceil(seconds / PERIOD_STEPS);
}

function valuesBy(result: readonly Series[], keyOf: (labels: Labels) => string): Map<string, number> {
  return new Map(result.map(({ labels, value }) => [keyOf(labels), value]));
}
