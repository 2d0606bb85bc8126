/** At this size all entries are evicted at once. Locks in active use are soon added again. */
const MAX_LOCKS = 10_000;

/** The last owner of each free lock. A watch sees the gap between two holders, which a sweep sees as one handover. */
export class LastOwners {
  readonly #owners = new Map<string, string>();

  set(name: string, owner: string | null): void {
    if (this.#owners.size >= MAX_LOCKS) this.#owners.clear();
    if (owner !== null) this.#owners.set(name, owner);
  }

  /** Call at a grant. Returns whether the lock had a different owner before, and removes its entry. */
  isHandover(name: string, owner: string | null): boolean {
    const last = this.#owners.get(name);
    this.#owners.delete(name);
    return last !== undefined && last !== owner;
  }
}
