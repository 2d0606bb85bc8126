// Keeps the series of each metric in memory. A family is one metric with all its series, for one store (a monitored
// Redis database) or for the process. "The page" is the response of `/metrics`.

import type { Clock } from '../../contract/clock.js';
import { ResourceCap } from '../../contract/resource.js';
import { type FamilySpec, type FamilyTable, type Seeds, specsOf } from './catalogue/spec.js';
import {
  Counter,
  Gauge,
  Histogram,
  type Labels,
  layOutBuckets,
  type Series,
  type SeriesOptions,
  TimestampGauge,
} from './series.js';

export interface FamilySettings {
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  /** Value of the label `store`, the first one of all metrics that have it. */
  readonly store: string;
  /** How long a new counter or histogram shows 0, in ms; 0 turns it off. */
  readonly firstIncrementHoldMs: number;
  onRefused(family: string): void;
}

type SpecOf<T extends FamilySpec['type']> = FamilySpec & { readonly type: T };

export class Family<S extends Series = Series, Spec extends FamilySpec = FamilySpec> {
  readonly spec: Spec;
  /** Resources whose series keep their values, but are not on the page. */
  withheld: ReadonlySet<string> = new Set();
  /** The series, keyed by the JSON array of their label values. */
  readonly #byLabels = new Map<string, S>();
  readonly #valuesOf = new WeakMap<S, readonly string[]>();
  readonly #create: (options: SeriesOptions) => S;
  readonly #settings: FamilySettings;

  constructor(spec: Spec, settings: FamilySettings, create: (options: SeriesOptions) => S) {
    this.spec = spec;
    this.#settings = settings;
    this.#create = create;
  }

  all(): S[] {
    const all = [...this.#byLabels.values()];
    if (this.withheld.size === 0) return all;
    return all.filter((series) => !this.withheld.has(this.#valuesOf.get(series)?.[0] ?? ''));
  }

  /**
   * Returns the series with these label values, and creates it if needed. Pass the values in the order of
   * `spec.labels`, without `store`.
   * @throws RangeError if the number of values is wrong, which is a bug in the caller
   */
  series(...values: readonly string[]): S {
    const key = JSON.stringify(values);
    const known = this.#byLabels.get(key);
    if (known !== undefined) return known;
    const series = this.create(values);
    this.#byLabels.set(key, series);
    this.#valuesOf.set(series, values);
    return series;
  }

  /** Yields each series with its label values, without the value of `store`. */
  *entries(): Iterable<[values: readonly string[], series: S]> {
    for (const series of this.#byLabels.values()) yield [this.#valuesOf.get(series) ?? [], series];
  }

  clear(): void {
    this.#byLabels.clear();
  }

  /**
   * Creates in advance the series whose label values are listed in `spec.seeds`.
   * @param resource the resource's name; omit it if the metric has no label `resource`
   */
  seed(...resource: readonly string[]): void {
    this.seedWith(this.spec.seeds, resource);
  }

  seedWith(seeds: Seeds | undefined, resource: readonly string[]): S[] {
    const hasOwnLabels = this.spec.labels.some((label) => label !== 'store' && label !== 'resource');
    return (hasOwnLabels ? (seeds ?? []) : [[]]).map((own) => this.series(...resource, ...own));
  }

  /** Removes the series that {@link seedWith} creates for a resource. */
  remove(resource: string, seeds: Seeds = [[]]): void {
    for (const own of seeds) this.#byLabels.delete(JSON.stringify([resource, ...own]));
  }

  /** Removes all series of a resource. */
  removeAll(resource: string): void {
    const at = this.spec.labels.filter((label) => label !== 'store').indexOf('resource');
    for (const [key, series] of at < 0 ? [] : this.#byLabels)
      if (this.#valuesOf.get(series)?.[at] === resource) this.#byLabels.delete(key);
  }

  /** Pairs the values with their label names. A label with an empty value is left out, as Prometheus does. */
  #labelsOf(values: readonly string[]): Labels {
    const names = this.spec.labels;
    const all = names[0] === 'store' ? [this.#settings.store, ...values] : values;
    if (names.length !== all.length) {
      throw new RangeError(`the labels ${names.join(', ')} take as many values, not ${all.length}`);
    }
    const labels: Record<string, string> = {};
    names.forEach((name, at) => {
      if (all[at]) labels[name] = all[at];
    });
    return labels;
  }

  /**
   * Creates a series. A new counter or histogram shows 0 for `firstIncrementHoldMs`, long enough to be scraped once,
   * because `increase()` misses a counter that first appears as 1. The exporter's own counters need no such delay,
   * because they appear with the process, before the first scrape.
   */
  protected create(values: readonly string[]): S {
    const { name, sources } = this.spec;
    const { clock, firstIncrementHoldMs: holdMs, onRefused } = this.#settings;
    const isHeld = sources.length > 0 && holdMs > 0;
    const shownFromMs = isHeld ? clock.monoMs() + holdMs : Number.NEGATIVE_INFINITY;
    return this.#create({ labels: this.#labelsOf(values), shownFromMs, onRefused: () => onRefused(name) });
  }
}

export interface GaugeRow {
  /** The label values, without the value of `store`. */
  readonly values: readonly string[];
  readonly value: number;
}

/** A gauge, whose series may also be replaced as a whole. */
export class GaugeFamily extends Family<Gauge, SpecOf<'gauge'>> {
  #published: readonly Gauge[] = [];

  override all(): Gauge[] {
    return [...super.all(), ...this.#published];
  }

  /** Replaces all series of the previous `publish` call. A scrape in progress keeps the series that it began with. */
  publish(rows: readonly GaugeRow[]): void {
    this.#published = rows.map(({ values, value }) => {
      const gauge = this.create(values);
      gauge.set(value);
      return gauge;
    });
  }
}

export type CounterFamily = Family<Counter, SpecOf<'counter'>>;

interface FamilyByType {
  counter: CounterFamily;
  gauge: GaugeFamily;
  histogram: Family<Histogram, SpecOf<'histogram'>>;
}

export type FamiliesOf<T extends FamilyTable> = { readonly [K in keyof T]: FamilyByType[T[K]['type']] };

export function createFamilies<T extends FamilyTable>(table: T, settings: FamilySettings): FamiliesOf<T> {
  const families = specsOf(table).map((spec) => createFamily(spec, settings));
  const keys = Object.keys(table);
  // The cast is safe: each family's class matches the `type` of its row, but TypeScript loses that in `Object.keys`.
  return Object.fromEntries(families.map((family, index) => [keys[index], family])) as FamiliesOf<T>;
}

function createFamily(spec: FamilySpec, settings: FamilySettings): FamilyByType[FamilySpec['type']] {
  switch (spec.type) {
    case 'counter':
      return new Family(spec, settings, (options) => new Counter(options));
    case 'gauge':
      return new GaugeFamily(spec, settings, (options) =>
        spec.unit === 'timestamp_seconds' ? new TimestampGauge(options, settings.clock) : new Gauge(options),
      );
    case 'histogram': {
      const layout = layOutBuckets(spec.name, spec.buckets);
      return new Family(spec, settings, (options) => new Histogram(options, layout));
    }
    default:
      return spec satisfies never;
  }
}

export interface NameEvents {
  /** A name was folded into `__other__`. */
  onOverflow(): void;
  /** Called at every `admit`, not only the first, with the name under which the resource may now be exported. */
  onAdmitted(resource: string): void;
}

/**
 * Limits the cardinality of the label `resource`: at most `cap` names get their own series, and all others share
 * `__other__`. Names from events and from samples count against the same limit.
 */
export class ResourceNames {
  readonly #cap: ResourceCap;
  readonly #events: NameEvents;
  /**
   * Maps each retired resource to its replacement, because holds that were open at that time still use the old name.
   */
  readonly successors = new Map<string, string>();
  /** The names that the settings spell out. They have room even when the limit is reached. */
  spelledOut: ReadonlySet<string> = new Set();
  /** Whether a name has been folded into `__other__`. */
  hasOverflowed = false;

  constructor(cap: () => number, events: NameEvents) {
    this.#cap = new ResourceCap(cap);
    this.#events = events;
  }

  /**
   * Returns the label value for a resource: its name, or `__other__` beyond the cap. Lone UTF-16 surrogates are
   * replaced, because two names that differ only in them would be written as duplicate series.
   */
  admit(resource: string): string {
    const wellFormed = this.successorOf(resource).toWellFormed();
    const name = this.#labelOf(wellFormed);
    if (name !== wellFormed) this.#events.onOverflow();
    this.#events.onAdmitted(name);
    return name;
  }

  /** Like {@link admit}, but without the callbacks. Use it for a name that `admit` has already counted. */
  shownAs(resource: string): string {
    return this.#labelOf(this.successorOf(resource).toWellFormed());
  }

  /** Whether a resource was counted under `__other__`. It admits nothing, so it is safe for a name that a user typed. */
  isMerged(resource: string): boolean {
    return this.#cap.isRefused(resource) && !this.spelledOut.has(resource);
  }

  #labelOf(resource: string): string {
    const name = this.#cap.admit(resource);
    if (name === resource || this.spelledOut.has(resource)) return resource;
    this.hasOverflowed = true;
    return name;
  }

  /** Frees the name of a resource that has no series any more. */
  release(resource: string): void {
    this.#cap.release(resource.toWellFormed());
  }

  successorOf(resource: string): string {
    return this.successors.get(resource) ?? resource;
  }

  /** Number of names that have series of their own. */
  get admitted(): number {
    return this.#cap.admitted;
  }

  /** Distinct names seen, the folded ones included (exact up to the cap plus 50,000). */
  get distinct(): number {
    return this.#cap.distinct;
  }
}
