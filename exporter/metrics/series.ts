// Our own counter, gauge and histogram. A new counter or histogram shows 0 for `--first-increment-hold`, because
// `increase()` misses a first increment unless Prometheus has scraped the 0 before. A "page" is one response of
// `/metrics`.

import type { Clock } from '../../contract/clock.js';
import { MS_PER_SECOND } from '../model/basics.js';

export type Labels = Readonly<Record<string, string>>;

/** One line of the page, in the form that prom-client's registry reads from a metric. */
export interface MetricValue {
  /** Default: the name of the metric. */
  readonly metricName?: string;
  /** Labels of this line alone, which come first: the `le` of a bucket. */
  readonly labels?: Labels | undefined;
  /**
   * Labels common to all lines of the series. prom-client formats this object only once, whereas it formats `labels`
   * for every line. Its own histograms use this field, but its types do not declare it.
   */
  readonly sharedLabels: Labels;
  readonly value: number;
}

/**
 * The state of one series. We do not use prom-client's counters and histograms, because they cannot delay a first
 * increment, and they validate and hash the labels of every event.
 */
export interface Series {
  /** Returns its values for a page, as they show at the monotonic time `nowMs`. */
  collect(nowMs: number): MetricValue[];
  /** Returns the count that a scrape at the monotonic time `nowMs` would show. Always 0 for a gauge. */
  countAt(nowMs: number): number;
  /** The initial period in which the series shows 0. A gauge has none. */
  readonly hold?: FirstIncrementHold;
}

export interface SeriesOptions {
  readonly labels: Labels;
  /** Monotonic time until which a counter or histogram shows 0. */
  readonly shownFromMs: number;
  readonly onRefused: () => void;
}

/**
 * Conditions under which a new series shows its true count before `--first-increment-hold` is over. The cost is that a
 * second Prometheus may miss its first increments.
 *
 * - `after_first_page`: after one scrape. A short-lived series could otherwise show a rate of 0 for its whole life.
 * - `when_busy`: when its count was above 0 at one scrape, and is higher at the next. Each new pod would otherwise
 *   cause a dip in the rate, followed by a spike.
 */
export type EarlyEnd = 'after_first_page' | 'when_busy';

/** The time for which a new counter or histogram shows 0. */
class FirstIncrementHold {
  earlyEnd: EarlyEnd | undefined = undefined;
  #untilMs: number;
  /** The true count at the previous scrape, which showed 0 instead. */
  #hidden = 0;

  constructor({ shownFromMs }: SeriesOptions) {
    this.#untilMs = shownFromMs;
  }

  lastsAt(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  /** Ends the period early if the condition in `earlyEnd` is met. Call it before each scrape reads the series. */
  collecting(nowMs: number, count: number): void {
    if (!this.lastsAt(nowMs)) return;
    if (this.earlyEnd === 'after_first_page') this.#untilMs = Math.min(this.#untilMs, nowMs + 1);
    if (this.earlyEnd === 'when_busy' && this.#hidden > 0 && count > this.#hidden) this.#untilMs = -Infinity;
    this.#hidden = count;
  }
}

/** Whether a value is a finite number of at least 0. It rejects strings too, because `1 + '1'` would become '11'. */
function isAmount(value: number): boolean {
  return Number.isFinite(value) && value >= 0;
}

export class Counter implements Series {
  readonly hold: FirstIncrementHold;
  readonly #options: SeriesOptions;
  #value = 0;

  constructor(options: SeriesOptions) {
    this.#options = options;
    this.hold = new FirstIncrementHold(options);
  }

  /** The true value, whether the page shows it yet or not. */
  get value(): number {
    return this.#value;
  }

  /** Adds `amount`. An amount that is negative or not finite is refused and counted, and nothing changes. */
  inc(amount = 1): void {
    const next = this.#value + amount;
    if (isAmount(amount) && isAmount(next)) this.#value = next;
    else this.#options.onRefused();
  }

  countAt(nowMs: number): number {
    return this.hold.lastsAt(nowMs) ? 0 : this.#value;
  }

  collect(nowMs: number): MetricValue[] {
    this.hold.collecting(nowMs, this.#value);
    return [{ sharedLabels: this.#options.labels, value: this.countAt(nowMs) }];
  }
}

/** A value that goes up and down. It is on the page once it was set. */
export class Gauge implements Series {
  readonly #options: SeriesOptions;
  #value: number | undefined;

  constructor(options: SeriesOptions) {
    this.#options = options;
  }

  /** Sets the value. If it is negative or not finite, keeps the previous value, calls `onRefused` and returns false. */
  set(value: number): boolean {
    if (isAmount(value)) this.#value = value;
    else this.#options.onRefused();
    return isAmount(value);
  }

  countAt(): number {
    return 0;
  }

  collect(): MetricValue[] {
    if (this.#value === undefined) return [];
    return [{ sharedLabels: this.#options.labels, value: this.shown(this.#value) }];
  }

  /** Turns the value that was set into the one that the page shows. */
  protected shown(value: number): number {
    return value;
  }
}

/**
 * A gauge for a wall time, in seconds since the epoch. If this machine's clock is corrected after `set`, the value
 * moves by the same amount, because rules subtract it from Prometheus's time to get an age.
 */
export class TimestampGauge extends Gauge {
  readonly #clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  #offsetMs = 0;

  constructor(options: SeriesOptions, clock: Pick<Clock, 'monoMs' | 'wallMs'>) {
    super(options);
    this.#clock = clock;
  }

  override set(seconds: number): boolean {
    const isSet = super.set(seconds);
    if (isSet) this.#offsetMs = this.#wallOffsetMs();
    return isSet;
  }

  /**
   * Applies the clock correction in whole seconds, so that a slow adjustment does not change the value at each scrape.
   */
  protected override shown(seconds: number): number {
    return seconds + Math.trunc((this.#wallOffsetMs() - this.#offsetMs) / MS_PER_SECOND);
  }

  #wallOffsetMs(): number {
    return this.#clock.wallMs() - this.#clock.monoMs();
  }
}

/** The buckets of a metric, shared by all its series. */
interface BucketLayout {
  /** Upper bounds, rising, without +Inf. */
  readonly bounds: readonly number[];
  /** The label `le` of each bucket, with +Inf. */
  readonly bucketLabels: readonly Labels[];
  readonly bucketName: string;
  readonly sumName: string;
  readonly countName: string;
}

export function layOutBuckets(name: string, bounds: readonly number[]): BucketLayout {
  return {
    bounds,
    bucketLabels: [...bounds, '+Inf'].map((bound) => ({ le: String(bound) })),
    bucketName: `${name}_bucket`,
    sumName: `${name}_sum`,
    countName: `${name}_count`,
  };
}

/** Counts observations by size. */
export class Histogram implements Series {
  readonly hold: FirstIncrementHold;
  readonly #options: SeriesOptions;
  readonly #layout: BucketLayout;
  /** Observations per bucket, not cumulated; the last one is beyond every bound. */
  readonly #buckets: number[];
  #sum = 0;

  constructor(options: SeriesOptions, layout: BucketLayout) {
    this.#options = options;
    this.hold = new FirstIncrementHold(options);
    this.#layout = layout;
    this.#buckets = new Array<number>(layout.bounds.length + 1).fill(0);
  }

  /** The true observations per bucket, whether the page shows them yet or not. */
  get buckets(): readonly number[] {
    return this.#buckets;
  }

  /** Counts `value`. One that is negative or not finite is refused and counted, and nothing changes. */
  observe(value: number): void {
    const sum = this.#sum + value;
    if (!isAmount(value) || !isAmount(sum)) {
      this.#options.onRefused();
      return;
    }
    const { bounds } = this.#layout;
    let index = 0;
    while (value > (bounds[index] ?? Number.POSITIVE_INFINITY)) index += 1;
    this.#buckets[index] = (this.#buckets[index] ?? 0) + 1;
    this.#sum = sum;
  }

  countAt(nowMs: number): number {
    if (this.hold.lastsAt(nowMs)) return 0;
    return this.#buckets.reduce((count, observations) => count + observations, 0);
  }

  collect(nowMs: number): MetricValue[] {
    this.hold.collecting(nowMs, this.countAt(Infinity));
    const isShown = !this.hold.lastsAt(nowMs);
    const { bucketLabels, bucketName, sumName, countName } = this.#layout;
    const sharedLabels = this.#options.labels;
    const values: MetricValue[] = [];
    let count = 0;
    this.#buckets.forEach((observations, index) => {
      if (isShown) count += observations;
      values.push({ metricName: bucketName, labels: bucketLabels[index], sharedLabels, value: count });
    });
    values.push({ metricName: sumName, sharedLabels, value: isShown ? this.#sum : 0 });
    values.push({ metricName: countName, sharedLabels, value: count });
    return values;
  }
}

interface SeriesSource<S> {
  series(...values: readonly string[]): S;
}

/** The series of one metric that belong to one resource, remembered so that an event needs no lookup by labels. */
export class ResourceSeries<S extends Series = Series> {
  readonly #family: SeriesSource<S>;
  readonly #base: readonly string[];
  readonly #onFirst: () => void;
  readonly #known = new Map<string, S>();
  /** The series that was used last. Most metrics have only one for each resource. */
  #last: S | undefined = undefined;
  #lastKey = '';

  /**
   * @param base the leading label values: `[resource]`, or `[]` for a metric without that label
   * @param onFirst called before the first series is created
   */
  constructor(family: SeriesSource<S>, base: readonly string[], onFirst: () => void) {
    this.#family = family;
    this.#base = base;
    this.#onFirst = onFirst;
  }

  /** The series with these values of the metric's own labels, which are two at most; created when it is new. */
  get(first = '', second = ''): S {
    const key = second === '' ? first : `${first} ${second}`;
    if (this.#last === undefined || key !== this.#lastKey) {
      this.#last = this.#known.get(key) ?? this.#create(key);
      this.#lastKey = key;
    }
    return this.#last;
  }

  #create(key: string): S {
    if (this.#known.size === 0) this.#onFirst();
    const own = key === '' ? [] : key.split(' ');
    const series = this.#family.series(...this.#base, ...own);
    this.#known.set(key, series);
    return series;
  }
}
