import type { Clock } from '../../../contract/clock.js';
import { Chance, hashOf } from '../chance.js';

export type Value = string | Map<string, string>;

/** Members with their scores, in the order in which they were added. */
export class SortedSet extends Map<string, string> {}

export interface Entry {
  readonly value: Value;
  /** Wall time. Infinity without expiry. */
  expiresMs: number;
  /** Redis knows the last use of a key to the second. */
  usedS: number;
}

/** `renewed`: only the expiry has changed. */
export type Change = 'created' | 'written' | 'renewed' | 'deleted' | 'expired' | 'evicted' | 'flushed';

const BUCKETS = 1024;
/** Redis looks at this many keys with an expiry in each cycle, so a large cache delays the removal of a lock. */
const EXPIRY_CYCLE = { ms: 100, keys: 20 };
/** Redis evicts the longest unused of a few random keys, and remembers the best candidates for the next time. */
const LRU = { samples: 5, candidates: 16 };
const KEY_OVERHEAD_BYTES = 80;

/** The keys of one database, with their expiry and eviction. */
export class Keyspace {
  bytes = 0;
  readonly #clock: Clock;
  readonly #nowMs: () => number;
  readonly #observers: ((name: string, change: Change, entry: Entry) => void)[] = [];
  readonly #entries = new Map<string, Entry>();
  readonly #buckets = Array.from({ length: BUCKETS }, () => new Set<string>());
  readonly #chance = new Chance('evictions');
  /** For eviction, the best last. */
  #candidates: { readonly name: string; readonly idleS: number }[] = [];

  /** @param nowMs the server's wall time */
  constructor(clock: Clock, nowMs: () => number) {
    this.#clock = clock;
    this.#nowMs = nowMs;
  }

  get size(): number {
    return this.#entries.size;
  }

  observe(observer: (name: string, change: Change, entry: Entry) => void): void {
    this.#observers.push(observer);
  }

  /** Finds a key without counting as a use of it. An expired key is removed. */
  peek(name: string): Entry | undefined {
    const entry = this.#entries.get(name);
    if (entry === undefined || entry.expiresMs >= this.#nowMs()) return entry;
    this.remove(name, 'expired');
    return undefined;
  }

  use(name: string): Entry | undefined {
    const entry = this.peek(name);
    if (entry) entry.usedS = this.#nowS();
    return entry;
  }

  put(name: string, value: Value, expiresMs = Number.POSITIVE_INFINITY): void {
    const before = this.peek(name);
    const entry = { value, expiresMs, usedS: this.#nowS() };
    this.bytes += bytesOf(entry) - (before ? bytesOf(before) : 0);
    this.#entries.set(name, entry);
    this.#bucketOf(name).add(name);
    this.#removeWhenExpired(name, entry);
    this.notify(name, before ? 'written' : 'created', entry);
  }

  expire(name: string, expiresMs: number): boolean {
    const entry = this.use(name);
    if (entry === undefined) return false;
    entry.expiresMs = expiresMs;
    this.#removeWhenExpired(name, entry);
    this.notify(name, 'renewed', entry);
    return true;
  }

  remove(name: string, change: Change): void {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    this.bytes -= bytesOf(entry);
    this.#entries.delete(name);
    this.#bucketOf(name).delete(name);
    this.notify(name, change, entry);
  }

  /** Returns false if there was no key left. */
  evict(): boolean {
    while (this.size > 0) {
      const { names } = this.scan(this.#chance.between(0, BUCKETS - 1), LRU.samples);
      const sampled = names
        .slice(0, LRU.samples)
        .map((name) => ({ name, idleS: this.#nowS() - Number(this.#entries.get(name)?.usedS) }));
      this.#candidates = [...this.#candidates, ...sampled]
        .sort((a, b) => a.idleS - b.idleS)
        .slice(-LRU.candidates);
      const name = this.#candidates.pop()?.name;
      if (name === undefined || this.peek(name) === undefined) continue;
      this.remove(name, 'evicted');
      return true;
    }
    return false;
  }

  flush(): void {
    for (const name of [...this.#entries.keys()]) if (this.peek(name)) this.remove(name, 'flushed');
  }

  /** At least `count` names, unless the table ends. The cursor after the last is 0. */
  scan(cursor: number, count: number): { readonly next: number; readonly names: string[] } {
    const names: string[] = [];
    let next = cursor;
    for (; next < BUCKETS && names.length < count; next += 1) {
      const bucket = this.#buckets[next];
      if (bucket?.size) names.push(...bucket);
    }
    return { next: next % BUCKETS, names };
  }

  notify(name: string, change: Change, entry: Entry): void {
    for (const observer of this.#observers) observer(name, change, entry);
  }

  #nowS(): number {
    return Math.floor(this.#clock.monoMs() / 1000);
  }

  #bucketOf(name: string): Set<string> {
    return this.#buckets[hashOf(name) % BUCKETS] as Set<string>;
  }

  #removeWhenExpired(name: string, { expiresMs }: Entry): void {
    if (!Number.isFinite(expiresMs)) return;
    const cycles = 1 + (hashOf(name) % Math.ceil(this.size / EXPIRY_CYCLE.keys));
    const cycleMs = (Math.floor(expiresMs / EXPIRY_CYCLE.ms) + cycles) * EXPIRY_CYCLE.ms;
    this.#clock.setTimer(() => this.peek(name), cycleMs - this.#clock.wallMs());
  }
}

/** The fields of a lock are too few to count. */
export function bytesOf({ value }: Entry): number {
  return KEY_OVERHEAD_BYTES + (typeof value === 'string' ? value.length : 0);
}
