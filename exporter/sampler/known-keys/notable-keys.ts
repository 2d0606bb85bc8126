import type { KnownKey } from './known-key.js';

/**
 * Keeps the top `limit` keys: those without expiry, then the longest held. Sorts only when it has twice that many,
 * which is much cheaper than sorting all keys.
 */
export class NotableKeys {
  readonly #limit: number;
  #keys: KnownKey[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(key: KnownKey): void {
    this.#keys.push(key);
    if (this.#keys.length >= 2 * this.#limit) this.#keys = this.list();
  }

  /** The most notable first. */
  list(): KnownKey[] {
    return this.#keys.sort(compareKeys).slice(0, this.#limit);
  }
}

function compareKeys(a: KnownKey, b: KnownKey): number {
  const isEndless = Number(b.leftMs === null) - Number(a.leftMs === null);
  return isEndless || a.heldSince.monoMs - b.heldSince.monoMs;
}
