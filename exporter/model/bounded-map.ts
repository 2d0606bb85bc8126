/**
 * A map that evicts its oldest entry when it has more than `limit`. Frequent eviction is slow, because V8 finds the
 * oldest entry only by skipping the deleted ones. For a cache that gets an entry for each lock, use a plain map and
 * clear it when it is full.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #limit: number;
  readonly #onEvicted: ((value: Value, key: Key) => void) | undefined;

  constructor(limit: number, onEvicted?: (value: Value, key: Key) => void) {
    super();
    this.#limit = limit;
    this.#onEvicted = onEvicted;
  }

  /** Sets a value. An existing key keeps its position in the eviction order. */
  override set(key: Key, value: Value): this {
    super.set(key, value);
    if (this.size > this.#limit) this.#evictOldest();
    return this;
  }

  /** Sets a value and makes it the newest entry, even if the key exists. */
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
