import type { KeyGroup, Lock } from './state.js';

const SLOT_US = 100_000;
/** Each lock is visited at least this often, which bounds the number of time slots. */
export const MAX_SLEEP_US = 10_000_000;
/**
 * Limit on the total number of keys, holders and callers. It applies separately to proven locks and to keys that may
 * not be locks, so that the latter never evict a lock.
 */
const MAX_WEIGHT = 100_000;
const EVICTED_SHARE = 0.1;

interface Part {
  readonly locks: Set<Lock>;
  weight: number;
}

/**
 * The locks that the tracer tracks. Each has a time for its next visit, at which the tracer checks its expiries and
 * timeouts. Visits are grouped into time slots of `SLOT_US`.
 */
export class LockTable {
  readonly #locks = new Map<string, Lock>();
  readonly #slots = new Map<number, Set<Lock>>();
  readonly #proven: Part = { locks: new Set(), weight: 0 };
  readonly #candidates: Part = { locks: new Set(), weight: 0 };
  #takenSlot = Number.NEGATIVE_INFINITY;

  get(id: string): Lock | undefined {
    return this.#locks.get(id);
  }

  all(): readonly Lock[] {
    return [...this.#locks.values()];
  }

  add(id: string, db: number, key: string, group: KeyGroup): Lock {
    const lock: Lock = {
      id,
      db,
      key,
      group,
      live: [],
      lapsed: [],
      calls: undefined,
      isKnown: false,
      staysUntilUs: 0,
      seenUs: undefined,
      slot: undefined,
      weight: 0,
    };
    this.#locks.set(id, lock);
    return lock;
  }

  delete(lock: Lock): void {
    this.#locks.delete(lock.id);
    this.#unschedule(lock);
    this.#unweigh(lock);
  }

  /** Schedules a visit in the first time slot after `atUs`, unless an earlier visit is scheduled. */
  wake(lock: Lock, atUs: number): void {
    const slot = Math.max(Math.floor(atUs / SLOT_US), this.#takenSlot) + 1;
    if (lock.slot !== undefined && lock.slot <= slot) return;
    this.#unschedule(lock);
    lock.slot = slot;
    this.#slots.set(slot, (this.#slots.get(slot) ?? new Set()).add(lock));
  }

  /** Returns the locks whose visit is due. The caller must pass each of them to `wake` or `delete`. */
  takeDue(nowUs: number): readonly Lock[] {
    const last = Math.floor(nowUs / SLOT_US);
    if (last === this.#takenSlot) return [];
    this.#takenSlot = last;
    const slots = [...this.#slots.keys()].filter((slot) => slot <= last).sort((a, b) => a - b);
    const due = slots.flatMap((slot) => [...(this.#slots.get(slot) ?? [])]);
    for (const lock of due) this.#unschedule(lock);
    return due;
  }

  /**
   * Updates the size of a lock after a change. If the table is too full, returns the least recently changed locks to
   * evict.
   */
  weigh(lock: Lock): readonly Lock[] {
    const part = lock.group.withheld ? this.#candidates : this.#proven;
    this.#unweigh(lock);
    const callers = (lock.calls?.size ?? 0) + (lock.listeners?.size ?? 0) + (lock.pendingUnlocks?.size ?? 0);
    lock.weight = 1 + lock.live.length + lock.lapsed.length + callers;
    part.locks.add(lock);
    part.weight += lock.weight;
    if (part.weight <= MAX_WEIGHT) return [];
    const oldest: Lock[] = [];
    let freed = 0;
    for (const old of part.locks) {
      if (freed >= MAX_WEIGHT * EVICTED_SHARE) break;
      oldest.push(old);
      freed += old.weight;
    }
    return oldest;
  }

  #unweigh(lock: Lock): void {
    if (this.#proven.locks.delete(lock)) this.#proven.weight -= lock.weight;
    else if (this.#candidates.locks.delete(lock)) this.#candidates.weight -= lock.weight;
  }

  #unschedule(lock: Lock): void {
    if (lock.slot === undefined) return;
    const locks = this.#slots.get(lock.slot);
    locks?.delete(lock);
    if (locks?.size === 0) this.#slots.delete(lock.slot);
    lock.slot = undefined;
  }
}
