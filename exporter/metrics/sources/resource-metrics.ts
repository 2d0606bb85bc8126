import type { Occurrence } from '../catalogue/inputs.js';
import type { Family } from '../storage/families.js';
import type { ResourceNames } from '../storage/label-names.js';
import { ResourceSeries } from '../storage/resource-series.js';

/** How an occurrence changes one metric; `index` is the metric's position in `families`. */
interface Reaction {
  readonly index: number;
  readonly react: (occurrence: Occurrence, series: ResourceSeries, nowS: () => number) => void;
}

/** Applies events and findings to the metrics of their resource, using the functions of the catalogue. */
export class ResourceMetrics {
  readonly #families: readonly Family[];
  /** For each metric, those whose series appear with its first one. */
  readonly #together: readonly (readonly Family[])[];
  readonly #names: ResourceNames;
  readonly #nowS: () => number;
  readonly #reactions = new Map<string, Reaction[]>();
  /** Reactions of the metrics that also count changes observed in Redis. */
  readonly #toObserved = new Map<string, Reaction[]>();
  /** By resource: one for each metric, in the order of the metrics. */
  readonly #series = new Map<string, readonly ResourceSeries[]>();

  constructor(families: readonly Family[], names: ResourceNames, nowS: () => number) {
    this.#families = families;
    this.#together = families.map(({ spec: { feature } }) =>
      families.filter(({ spec }) => feature !== undefined && spec.feature === feature),
    );
    this.#names = names;
    this.#nowS = nowS;
    for (const [index, { spec }] of families.entries()) {
      for (const [kind, react] of Object.entries(spec.on ?? {})) {
        // The catalogue's types hold kind, occurrence and series together; Object.entries forgets them.
        const reaction = { index, react: react as Reaction['react'] };
        for (const reactions of spec.isObserved ? [this.#reactions, this.#toObserved] : [this.#reactions])
          reactions.set(kind, [...(reactions.get(kind) ?? []), reaction]);
      }
    }
  }

  record(occurrence: Occurrence): void {
    this.#apply(this.#reactions, occurrence);
  }

  /** Applies an event derived from changes in Redis, which shows no waits, failures or losses. */
  recordObserved(occurrence: Occurrence): void {
    this.#apply(this.#toObserved, occurrence);
  }

  #apply(reactions: ReadonlyMap<string, Reaction[]>, occurrence: Occurrence): void {
    const ofResource = this.#series.get(occurrence.resource) ?? this.#admit(occurrence.resource);
    for (const { index, react } of reactions.get(occurrence.kind) ?? []) {
      const series = ofResource[index];
      if (series) react(occurrence, series, this.#nowS);
    }
  }

  /** A resource beyond the cap comes here with each event, so that each is counted as folded. */
  #admit(resource: string): readonly ResourceSeries[] {
    const name = this.#names.admit(resource);
    const series = this.#series.get(name) ?? this.#create(name);
    this.#series.set(name, series);
    return series;
  }

  #create(resource: string): ResourceSeries[] {
    return this.#families.map((family, index) => {
      const { created, labels } = family.spec;
      const base = labels.includes('resource') ? [resource] : [];
      if (created === 'eager' && base.length > 0) family.seed(resource);
      return new ResourceSeries(family, base, this.#together[index] ?? []);
    });
  }
}
