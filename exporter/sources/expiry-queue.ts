/** Deadlines are rounded up to a multiple of this. */
const SLOT_MS = 100;

/**
 * Queue of lock keys, ordered by the time at which each must next be read from Redis. A key has only one deadline, so
 * the number of held locks bounds the size.
 */
export class ExpiryQueue {
  readonly #slots = new Map<number, Set<string>>();
  readonly #slotOf = new Map<string, number>();

  /** The first slot that {@link take} has not emptied. */
  #next: number;

  constructor(nowMs: number) {
    this.#next = Math.floor(nowMs / SLOT_MS);
  }

  get size(): number {
    return this.#slotOf.size;
  }

  has(name: string): boolean {
    return this.#slotOf.has(name);
  }

  /** Whether any key may be due by `untilMs`, including keys that are already overdue. */
  hasAnyBy(untilMs: number): boolean {
    for (let slot = this.#next; slot <= Math.ceil(untilMs / SLOT_MS); slot += 1)
      if (this.#slots.has(slot)) return true;
    return false;
  }

  /** Sets the key's deadline, replacing any that it had. */
  set(name: string, dueMs: number): void {
    this.delete(name);
    const slot = Math.max(this.#next, Math.ceil(dueMs / SLOT_MS));
    const names = this.#slots.get(slot) ?? new Set();
    this.#slots.set(slot, names.add(name));
    this.#slotOf.set(name, slot);
  }

  delete(name: string): void {
    const slot = this.#slotOf.get(name);
    if (slot === undefined) return;
    this.#slotOf.delete(name);
    const names = this.#slots.get(slot);
    names?.delete(name);
    if (names?.size === 0) this.#slots.delete(slot);
  }

  /** Removes and returns the names that are due. */
  take(nowMs: number): readonly string[] {
    const due: string[] = [];
    for (; this.#next * SLOT_MS <= nowMs; this.#next += 1)
      for (const name of this.#slots.get(this.#next) ?? []) due.push(name);
    for (const name of due) this.delete(name);
    return due;
  }
}
