import type { FamilySpec, Occurrence, Seeds } from './catalogue/spec.js';
import type { Family, ResourceNames } from './families.js';
import { type EarlyEnd, ResourceSeries } from './series.js';

/** How an occurrence changes one metric; `index` is the metric's position in `families`. */
interface Reaction {
  readonly index: number;
  readonly react: (occurrence: Occurrence, series: ResourceSeries, nowS: () => number) => void;
}

export interface SourceTraits {
  seedsOf(spec: FamilySpec): Seeds | undefined;
  earlyEndOf(spec: FamilySpec): EarlyEnd | undefined;
  /** Called after each occurrence was counted. */
  onRecorded(occurrence: Occurrence): void;
}

/**
 * Applies the events of one source, such as lock clients or MONITOR, to the metrics of their resource. It calls the
 * handlers in each metric's definition, and creates only the series that this source can measure.
 */
export class ResourceMetrics {
  readonly #families: readonly Family[];
  /** For each metric, the metrics with the same `feature`. Their series are created when its first series is. */
  readonly #together: readonly (readonly Family[])[];
  readonly #names: ResourceNames;
  readonly #nowS: () => number;
  readonly #traits: SourceTraits;
  readonly #reactions = new Map<string, Reaction[]>();
  /** For each resource, its series of each metric, in the order of `#families`. */
  readonly #series = new Map<string, readonly ResourceSeries[]>();

  /**
   * @param reactionsOf returns a metric's event handlers for this source; undefined if the source does not change it
   */
  constructor(
    all: readonly Family[],
    reactionsOf: (spec: FamilySpec) => object | undefined,
    names: ResourceNames,
    nowS: () => number,
    {
      seedsOf = (spec) => spec.seeds,
      earlyEndOf = () => undefined,
      onRecorded = () => {},
    }: Partial<SourceTraits> = {},
  ) {
    const families = all.filter(({ spec }) => reactionsOf(spec) !== undefined);
    this.#families = families;
    this.#together = families.map(({ spec: { feature } }) =>
      families.filter(({ spec }) => feature !== undefined && spec.feature === feature),
    );
    this.#names = names;
    this.#nowS = nowS;
    this.#traits = { seedsOf, earlyEndOf, onRecorded };
    for (const [index, { spec }] of families.entries()) {
      for (const [kind, react] of Object.entries(reactionsOf(spec) ?? {})) {
        // The cast is safe: the catalogue types each handler for its event kind and series, but `Object.entries` loses
        // that.
        const reaction = { index, react: react as Reaction['react'] };
        this.#reactions.set(kind, [...(this.#reactions.get(kind) ?? []), reaction]);
      }
    }
  }

  record(occurrence: Occurrence): void {
    const ofResource = this.#series.get(occurrence.resource) ?? this.admit(occurrence.resource);
    for (const { index, react } of this.#reactions.get(occurrence.kind) ?? []) {
      const series = ofResource[index];
      if (series) react(occurrence, series, this.#nowS);
    }
    this.#traits.onRecorded(occurrence);
  }

  /**
   * Returns the series of a resource, and creates the eager ones the first time. A resource beyond the cardinality
   * limit is stored under `__other__`, so each of its events gets here and is counted as an overflow.
   */
  admit(resource: string): readonly ResourceSeries[] {
    const name = this.#names.admit(resource);
    const series = this.#series.get(name) ?? this.#create(name);
    this.#series.set(name, series);
    return series;
  }

  /**
   * Removes the series that this source created in advance for a resource, when it turns out that the source cannot
   * measure them. Series with other label values stay.
   */
  withdraw(resource: string, applies: (spec: FamilySpec) => boolean = () => true): void {
    if (!this.#series.delete(resource)) return;
    for (const family of this.#families)
      if (applies(family.spec)) family.remove(resource, this.#traits.seedsOf(family.spec));
  }

  /** Drops the cached series of a resource. Call it when they are removed from their metrics. */
  forget(resource: string): void {
    this.#series.delete(resource);
  }

  #seed(family: Family, base: readonly string[]): void {
    const { seedsOf, earlyEndOf } = this.#traits;
    for (const { hold } of family.seedWith(seedsOf(family.spec), base))
      if (hold) hold.earlyEnd ??= earlyEndOf(family.spec);
  }

  #create(resource: string): ResourceSeries[] {
    return this.#families.map((family, index) => {
      const { created, labels } = family.spec;
      const base = labels.includes('resource') ? [resource] : [];
      const seed = (one: Family) => this.#seed(one, base);
      if (created === 'eager') seed(family);
      return new ResourceSeries(family, base, () => [family, ...(this.#together[index] ?? [])].forEach(seed));
    });
  }
}
