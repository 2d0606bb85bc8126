/** The count of one key. */
export interface KeyCount<Facts> {
  readonly key: string;
  /** At least the true count, and at most `error` above it. */
  readonly count: number;
  readonly error: number;
  /** The caller's data about the key, collected since its counter was created. */
  readonly facts: Facts;
}

interface OpenCount<Facts> extends KeyCount<Facts> {
  count: number;
}

/**
 * Finds the keys with the highest counts in a stream, in bounded memory. Based on the Space-Saving algorithm of
 * Metwally, Agrawal and El Abbadi ("Efficient computation of frequent and top-k elements in data streams", ICDT 2005).
 * When there are `2 * capacity` counters, the half with the lowest counts is removed. A new key may have been removed
 * before, so its counter starts at the highest removed count, which is its `error`. So no error exceeds
 * `total / capacity`, and every key with a higher true count has a counter.
 */
export class SpaceSaving<Facts> {
  readonly #capacity: number;
  readonly #createFacts: () => Facts;
  readonly #secondWeight: ((facts: Facts) => number) | undefined;
  readonly #counters = new Map<string, OpenCount<Facts>>();
  /** Cache of the last lookup, because consecutive events are often about the same key. */
  #found: OpenCount<Facts> | undefined = undefined;
  #highestRemoved = 0;
  #total = 0;

  /**
   * @param capacity minimum number of keys that are kept; at least 1
   * @param createFacts called for each key that gets a new counter
   * @param secondWeight a second ranking: up to `capacity / 8` keys that rank highest by it are kept despite low counts
   */
  constructor(capacity: number, createFacts: () => Facts, secondWeight?: (facts: Facts) => number) {
    this.#secondWeight = secondWeight;
    this.#capacity = Math.max(1, capacity);
    this.#createFacts = createFacts;
  }

  /** Sum of all weights. */
  get total(): number {
    return this.#total;
  }

  /** Largest overcount of any key. */
  get errorBound(): number {
    return this.#total / this.#capacity;
  }

  /** Adds to the count of a key. @param weight above 0 */
  add(key: string, weight: number): KeyCount<Facts> {
    this.#total += weight;
    const counter = this.find(key) ?? this.#begin(key);
    counter.count += weight;
    return counter;
  }

  /** The keys with the highest counts, the highest first. */
  top(limit: number): readonly KeyCount<Facts>[] {
    return [...this.#counters.values()].sort((a, b) => b.count - a.count).slice(0, limit);
  }

  find(key: string): OpenCount<Facts> | undefined {
    if (this.#found?.key !== key) this.#found = this.#counters.get(key);
    return this.#found;
  }

  #begin(key: string): OpenCount<Facts> {
    if (this.#counters.size >= 2 * this.#capacity) this.#removeLighterHalf();
    const error = this.#highestRemoved;
    const counter = { key, count: error, error, facts: this.#createFacts() };
    this.#counters.set(key, counter);
    this.#found = counter;
    return counter;
  }

  #removeLighterHalf(): void {
    const lighter = this.top(2 * this.#capacity).slice(this.#capacity);
    this.#highestRemoved = lighter[0]?.count ?? 0;
    const least = this.#secondWeightCutoff(lighter);
    for (const { key, facts } of lighter)
      if ((this.#secondWeight?.(facts) ?? 0) <= least) this.#counters.delete(key);
  }

  #secondWeightCutoff(lighter: readonly KeyCount<Facts>[]): number {
    const weights = Float64Array.from(lighter, ({ facts }) => this.#secondWeight?.(facts) ?? 0).sort();
    return weights.at(-1 - Math.floor(this.#capacity / 8)) ?? 0;
  }
}
