import type { Linked, LinkedList } from '../linked-list.js';
import type { TimelineEntry } from './timeline-entry.js';

/**
 * The entries of one lock, at most `limit` of them.
 *
 * A new entry replaces the oldest one. After a finding, the log pins the entries before it (half of the limit), the
 * entries after it (a quarter), and later reports about the same hold, as long as a quarter remains for new entries.
 * Otherwise a busy lock would overwrite the evidence within a second.
 */
export class LockLog implements Linked<LockLog> {
  readonly lock: string;
  readonly #limit: number;
  /** Entries around the last finding, followed by the newest ones. */
  #kept: TimelineEntry[] = [];
  #newest: TimelineEntry[] = [];
  #omitted = 0;
  #forgotten = 0;
  #hasFinding = false;
  /** Number of coming entries to keep. */
  #keepNext = 0;
  /** Owner of the hold that the last finding is about. */
  #keptFor: string | undefined = undefined;

  list: LinkedList<LockLog> | undefined = undefined;
  previous: LockLog | undefined = undefined;
  next: LockLog | undefined = undefined;

  /** @param limit at least 4 */
  constructor(lock: string, limit: number) {
    this.lock = lock;
    this.#limit = limit;
  }

  get hasFinding(): boolean {
    return this.#hasFinding;
  }

  get size(): number {
    return this.#kept.length + this.#newest.length;
  }

  /** The oldest first. */
  get entries(): readonly TimelineEntry[] {
    return [...this.#kept, ...this.#newest];
  }

  /** Number of pinned entries, which come first. */
  get kept(): number {
    return this.#kept.length;
  }

  /** Entries removed from between the kept ones and the newest. */
  get omitted(): number {
    return this.#omitted;
  }

  /** Entries removed from before the oldest. */
  get forgotten(): number {
    return this.#forgotten;
  }

  add(entry: TimelineEntry): void {
    if (this.size >= this.#limit) this.#removeOne();
    if (this.#isKept(entry.owner)) this.#kept.push(entry);
    else this.#newest.push(entry);
    if (this.#keepNext > 0) this.#keepNext -= 1;
  }

  /**
   * Pins the entries around the newest one, a finding about this owner's hold. Entries pinned for another hold are
   * removed if a gap follows them.
   */
  keep(owner: string | undefined): void {
    this.#hasFinding = true;
    if (owner !== undefined && owner === this.#keptFor) return;
    const { entries } = this;
    const half = Math.floor(this.#limit / 2);
    const first = Math.max(this.#omitted > 0 ? this.#kept.length : 0, entries.length - half);
    this.#kept = entries.slice(first);
    this.#newest = [];
    this.#forgotten += first + this.#omitted;
    this.#omitted = 0;
    this.#keptFor = owner;
    this.#keepNext = Math.floor(this.#limit / 4);
  }

  /** Replaces the first finding that `isWanted`. Returns false when there is none. */
  replace(
    isWanted: (entry: TimelineEntry) => boolean,
    change: (entry: TimelineEntry) => TimelineEntry,
  ): boolean {
    for (const part of [this.#kept, this.#newest]) {
      const index = part.findIndex(isWanted);
      const entry = part[index];
      if (entry === undefined) continue;
      part[index] = change(entry);
      return true;
    }
    return false;
  }

  #isKept(owner: string | undefined): boolean {
    if (this.#keepNext > 0) return true;
    if (this.#keptFor === undefined || owner !== this.#keptFor) return false;
    return this.#kept.length < this.#limit - Math.floor(this.#limit / 4);
  }

  #removeOne(): void {
    this.#newest.shift();
    if (this.#kept.length > 0) this.#omitted += 1;
    else this.#forgotten += 1;
  }
}
