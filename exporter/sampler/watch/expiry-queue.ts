/** Deadlines are rounded up to a multiple of this. */
const SLOT_MS = 100;

/** Key names by the time of their next reading. With one deadline per key, the number of held locks bounds its size. */
export class ExpiryQueue {
  readonly #slots = new Map<number, Set<string>>();
  readonly #slotOf = new Map<string, number>();

  /** Replaces an earlier deadline of the key. */
  set(name: string, dueMs: number): void {
    this.delete(name);
    const slot = Math.ceil(dueMs / SLOT_MS);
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
    for (const [slot, names] of this.#slots)
      if (slot * SLOT_MS <= nowMs) for (const name of names) due.push(name);
    for (const name of due) this.delete(name);
    return due;
  }
}
