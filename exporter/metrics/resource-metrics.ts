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
 * Applies the events of one source to the metrics of their resource, using the functions of the catalogue. It creates
 * only the series that this source can know.
 */
export class ResourceMetrics {
  readonly #families: readonly Family[];
  /** For each metric, those whose series appear with its first one. */
  readonly #together: readonly (readonly Family[])[];
  readonly #names: ResourceNames;
  readonly #nowS: () => number;
  readonly #traits: SourceTraits;
  readonly #reactions = new Map<string, Reaction[]>();
  /** By resource: one for each metric, in the order of the metrics. */
  readonly #series = new Map<string, readonly ResourceSeries[]>();

  /** @param reactionsOf the functions of a metric for this source; undefined if the source does not change it */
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
        // The catalogue's types hold kind, occurrence and series together; Object.entries forgets them.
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

  /** Creates the eager series of a resource. One beyond the cap comes here with each event, and is counted as folded. */
  admit(resource: string): readonly ResourceSeries[] {
    const name = this.#names.admit(resource);
    const series = this.#series.get(name) ?? this.#create(name);
    this.#series.set(name, series);
    return series;
  }

  /** Removes the series of a resource, because this source turned out not to know them. Series with other label values stay. */
  withdraw(resource: string, applies: (spec: FamilySpec) => boolean = () => true): void {
    if (!this.#series.delete(resource)) return;
    for (const family of this.#families)
      if (applies(family.spec)) family.remove(resource, this.#traits.seedsOf(family.spec));
  }

  /** The series of this resource were removed. */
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
