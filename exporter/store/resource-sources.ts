import type { Observation, Reports, Source } from '../model/events.js';

/** Far above the cardinality limit of the metrics. */
export const MAX_RESOURCES = 10_000;

interface Signs {
  /** A client has reported it here. */
  hasClient: boolean;
  /** One of its keys had the token of a client, which may report to another exporter. */
  isMarked: boolean;
  /** The key of it that was last seen in Redis. */
  key: string | undefined;
  /** Of the last lock that showed them. */
  library: string | undefined;
  leaseMs: number | undefined;
}

/** The ways in which Redis is read now. */
export interface Reading {
  readonly isSweeping: boolean;
  /** False for a key that the settings have ruled out since it was seen. Default: true. */
  readonly selects?: (key: string) => boolean;
  watches(key: string): boolean;
  traces(resource: string, key: string): readonly Source[];
}

/** Records which sources each resource has. */
export class ResourceSources implements Reports {
  readonly #signs = new Map<string, Signs>();
  readonly hasOwner: Reports['hasOwner'];

  constructor(hasOwner: Reports['hasOwner']) {
    this.hasOwner = hasOwner;
  }

  reported(resource: string): void {
    this.#signsOf(resource).hasClient = true;
  }

  observed(seen: Pick<Observation, 'resource' | 'key' | 'reports'> & Partial<Observation>): void {
    const { resource, key, reports } = seen;
    const signs = this.#signsOf(resource);
    signs.library = seen.library ?? signs.library;
    signs.leaseMs = seen.leaseMs ?? signs.leaseMs;
    signs.key = key;
    signs.isMarked ||= reports === 'yes';
  }

  hasClient(resource: string): boolean {
    return this.#signs.get(resource)?.hasClient ?? false;
  }

  locksOf(resource: string): Partial<Pick<Signs, 'library' | 'leaseMs'>> {
    return this.#signs.get(resource) ?? {};
  }

  hasResource(resource: string): boolean {
    const signs = this.#signs.get(resource);
    return signs !== undefined && (signs.hasClient || signs.isMarked);
  }

  /** Each source of each resource, once. @param nameOf gives the name under which a resource is shown */
  list(reading: Reading, nameOf: (resource: string) => string): [resource: string, source: Source][] {
    const byName = new Map<string, Set<Source>>();
    for (const [resource, { hasClient, key }] of this.#signs) {
      const name = nameOf(resource);
      const sources = byName.get(name) ?? new Set();
      byName.set(name, sources);
      if (hasClient) sources.add('client');
      if (key === undefined || reading.selects?.(key) === false) continue;
      for (const source of reading.traces(resource, key)) sources.add(source);
      if (reading.watches(key)) sources.add('watch');
      if (reading.isSweeping) sources.add('sweep');
    }
    return [...byName].flatMap(([name, sources]) =>
      [...sources].map((source): [string, Source] => [name, source]),
    );
  }

  #signsOf(resource: string): Signs {
    const known = this.#signs.get(resource);
    if (known) return known;
    const signs = {
      hasClient: false,
      isMarked: false,
      key: undefined,
      library: undefined,
      leaseMs: undefined,
    };
    if (this.#signs.size < MAX_RESOURCES) this.#signs.set(resource, signs);
    return signs;
  }
}
