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
  /** By their label values, as JSON. */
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
   * The series with these label values, in the order of the spec's labels behind `store`; created when it is new.
   * @throws RangeError when their number is wrong, which is a mistake in this program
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

  /** Each series with its label values behind `store`. */
  *entries(): Iterable<[values: readonly string[], series: S]> {
    for (const series of this.#byLabels.values()) yield [this.#valuesOf.get(series) ?? [], series];
  }

  clear(): void {
    this.#byLabels.clear();
  }

  /** Creates the series that the catalogue lists in `seeds`. @param resource of a metric that has this label */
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

  /** An empty label is left out, as Prometheus does. */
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
   * `increase()` cannot see a counter that appears with a 1, so a new one shows 0 until it was surely scraped once. The
   * exporter's own counters appear with the process, before the first scrape.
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
  /** Label values behind the store. */
  readonly values: readonly string[];
  readonly value: number;
}

/** A gauge, whose series may also be replaced as a whole. */
export class GaugeFamily extends Family<Gauge, SpecOf<'gauge'>> {
  #published: readonly Gauge[] = [];

  override all(): Gauge[] {
    return [...super.all(), ...this.#published];
  }

  /** Replaces all that was published. A page that is being written keeps the series that it began with. */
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
  // The class of each follows from its row's type, which Object.keys forgets.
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
  /** This name may now be on the page. Called again and again. */
  onAdmitted(resource: string): void;
}

/** Keeps the number of resources on the page bounded, for events and samples alike: at most `cap`, and `__other__`. */
export class ResourceNames {
  readonly #cap: ResourceCap;
  readonly #events: NameEvents;
  /** Holds that were open when their resource was retired still have its name. */
  readonly successors = new Map<string, string>();

  constructor(cap: () => number, events: NameEvents) {
    this.#cap = new ResourceCap(cap);
    this.#events = events;
  }

  /** The name to use. Broken surrogates are replaced: two of them would be one and the same series on the page. */
  admit(resource: string): string {
    const wellFormed = this.successorOf(resource).toWellFormed();
    const name = this.#cap.admit(wellFormed);
    if (name !== wellFormed) this.#events.onOverflow();
    this.#events.onAdmitted(name);
    return name;
  }

  /** As {@link admit}, for a name that was counted there already. */
  shownAs(resource: string): string {
    return this.#cap.admit(this.successorOf(resource).toWellFormed());
  }

  /** Frees the name of a resource that has no series any more. */
  release(resource: string): void {
    this.#cap.release(resource.toWellFormed());
  }

  successorOf(resource: string): string {
    return this.successors.get(resource) ?? resource;
  }

  /** Names that have series of their own. */
  get admitted(): number {
    return this.#cap.admitted;
  }

  /** Distinct names seen, the folded ones included (exact up to the cap plus 50,000). */
  get distinct(): number {
    return this.#cap.distinct;
  }
}
