import type { Select } from '../../model/across-exporters.js';
import { LEASE_USE } from '../../model/counts.js';
import { familyKind, RECORD_S, REPORT_FAMILIES, SIDECAR_RULES, sidecars } from '../../model/report-series.js';
import type { CountReader } from './process-counts.js';
import { inTurn, merged, type Prometheus, type Series } from './prometheus.js';
import { BY_ROW, coarseRows, exactly, readerOf, selecting } from './promql.js';
import { type Labels, SCOPE } from './series.js';
import { type Period, SCRAPE_S, stepOf, type Window, windowsOf } from './windows.js';

/** The sidecars and shards of one installation. */
export interface Fleet {
  readonly labels: Labels;
  /** The longest time for which one query may read their raw series. */
  readonly maxRawS: number;
}

/** The raw windows at the ends of a recorded period are shorter than this. */
const SHORT_S = 3 * RECORD_S;
const INSTANCE = 'all sidecars';
/** A sidecar has this series for each resource that its clients use. */
const IN_USE = 'hold_seconds_sum';

/** Reads a fleet as if it were one exporter: from recorded sums where they exist, and otherwise from raw series. */
export class SidecarCounts implements CountReader {
  readonly #prometheus: Prometheus;
  readonly #period: Period;
  readonly #maxRawS: number;
  readonly #matchers: readonly string[];
  readonly #select: Select;

  constructor(prometheus: Prometheus, period: Period, { labels, maxRawS }: Fleet) {
    this.#prometheus = prometheus;
    this.#period = period;
    this.#maxRawS = maxRawS;
    this.#matchers = exactly(SCOPE, labels);
    this.#select = selecting(this.#matchers);
  }

  async counts(name: string, seconds: number): Promise<Series[]> {
    const join = familyKind(name) === 'peaks' ? 'max' : 'sum';
    const by = `${join} by (${[BY_ROW, ...(REPORT_FAMILIES[name] ?? [])].join(', ')})`;
    const parts = await inTurn(await this.#windows(name, seconds), (window) =>
      this.#query(window, {
        recorded: `${by} (${join}_over_time(${this.#recorded(name)}[${window.seconds}s]))`,
        raw: `${by} (${this.#raw(name, window)} and ${sidecars(this.#select, `${window.seconds}s`)})`,
      }),
    );
    return merged(parts, join).map(({ labels, value }) => ({
      labels: { ...labels, instance: INSTANCE },
      value,
    }));
  }

  /** Such exporters are older than the rules, so the raw windows show them. */
  async coarseRows(): Promise<Series[]> {
    const windows = await this.#windows(`${LEASE_USE.metric}_bucket`);
    return inTurn(
      windows.filter(({ isRecorded }) => !isRecorded),
      ({ seconds, endS }) => this.#prometheus.query(coarseRows(this.#select, seconds), endS),
    );
  }

  async spans(): ReturnType<CountReader['spans']> {
    const ages = await inTurn(await this.#windows(IN_USE), (window) => {
      const step = this.#stepOf(window);
      const age = (present: string) =>
        `${this.#period.endS + step} - min_over_time(timestamp(max by (${BY_ROW}) (${present}))[${window.seconds}s:${step}s])`;
      return this.#query(window, {
        recorded: age(`count_over_time(${this.#recorded(IN_USE)}[${step}s])`),
        raw: age(this.#scraped(step)),
      });
    });
    return merged(ages, 'max').map(({ labels, value }) => ({
      labels: { ...labels, instance: INSTANCE },
      span: { firstAgeS: value, lastAgeS: 0 },
    }));
  }

  async measuredMs(): Promise<Series[]> {
    const parts = await inTurn(await this.#windows(IN_USE), (window) => {
      const step = this.#stepOf(window);
      const time = (steps: string) => `max by (${BY_ROW}) (count_over_time(${steps})) * ${step * 1000}`;
      return this.#query(window, {
        recorded: time(`${this.#recorded(IN_USE)}[${window.seconds}s]`),
        raw: time(
          `max by (${BY_ROW}) (${this.#scraped(Math.max(step, SCRAPE_S))})[${window.seconds}s:${step}s]`,
        ),
      });
    });
    return merged(parts, 'sum');
  }

  /** Each rule has its own windows, because a large one can fail while the others work. */
  async #windows(name: string, seconds = this.#period.seconds): Promise<Window[]> {
    const period = { ...this.#period, seconds };
    const evaluations = await this.#prometheus.sampleTimes(this.#recorded(name, ''), period);
    return windowsOf(period, evaluations, this.#maxRawS);
  }

  /** A recorded window has a sample on each edge. Half an interval later, the range clearly has only the later one. */
  #query(
    { endS, isRecorded }: Window,
    { recorded, raw }: Record<'recorded' | 'raw', string>,
  ): Promise<Series[]> {
    return isRecorded
      ? this.#prometheus.query(recorded, endS + RECORD_S / 2)
      : this.#prometheus.query(raw, endS);
  }

  #recorded(name: string, family = name): string {
    return `${SIDECAR_RULES[familyKind(name)]}{${[...this.#matchers, `family="${family}"`].join(',')}}`;
  }

  /** In a short window, `increase` would often miss an incident before the first scrape, and inflate the others. */
  #raw(name: string, { seconds }: Window): string {
    const series = this.#select(name);
    const plain = `${readerOf(name)}(${series}[${seconds}s])`;
    if (familyKind(name) !== 'incidents' || seconds > SHORT_S) return plain;
    return `(last_over_time(${series}[${seconds}s]) - ${series} offset ${seconds}s > 0 or ${plain})`;
  }

  #scraped(seconds: number): string {
    return `count_over_time(${this.#select(IN_USE)}[${seconds}s]) and ${sidecars(this.#select, `${seconds}s`)}`;
  }

  #stepOf({ seconds, isRecorded }: Window): number {
    if (isRecorded) return RECORD_S;
    return Math.min(stepOf(this.#period.seconds), Math.max(SCRAPE_S, stepOf(seconds)));
  }
}
