/**
 * A map that evicts its oldest entry when it has more than `limit`. A cache that gets an entry for each lock is better
 * cleared when it is full, because V8 finds the oldest entry only by skipping the deleted ones.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #limit: number;
  readonly #onEvicted: ((value: Value, key: Key) => void) | undefined;

  constructor(limit: number, onEvicted?: (value: Value, key: Key) => void) {
    super();
    this.#limit = limit;
    this.#onEvicted = onEvicted;
  }

  /** An entry that exists keeps its age. */
  override set(key: Key, value: Value): this {
    super.set(key, value);
    if (this.size > this.#limit) this.#evictOldest();
    return this;
  }

  /** An entry that exists becomes the newest. */
  setNewest(key: Key, value: Value): this {
    this.delete(key);
    return this.set(key, value);
  }

  #evictOldest(): void {
    const [oldest] = this;
    if (oldest === undefined) return;
    const [key, value] = oldest;
    this.delete(key);
    this.#onEvicted?.(value, key);
  }
}
