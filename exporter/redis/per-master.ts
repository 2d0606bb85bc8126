import type { NodeSet, SampledNode } from './deployment.js';

/** Interval for updating the list of masters. */
export const MASTERS_REFRESH_MS = 1000;

/** Keeps one object for each current master of a deployment, such as its change subscription or its MONITOR reader. */
export class PerMaster<T> {
  readonly #entries = new Map<SampledNode, T>();
  #set: NodeSet | undefined;

  values(): IterableIterator<T> {
    return this.#entries.values();
  }

  /**
   * The master that has this key.
   * @param key decoded as Latin-1, one character for each byte
   */
  masterOf(key: string): SampledNode | undefined {
    return this.#set?.masterOf(key);
  }

  /** The object of the master that has this key. */
  of(key: string): T | undefined {
    const master = this.masterOf(key);
    return master && this.#entries.get(master);
  }

  /** Adopts the current nodes, and closes the object of each node that is no longer a master. */
  update(set: NodeSet, close: (entry: T) => void): void {
    this.#set = set;
    for (const [node, entry] of this.#entries) {
      if (set.masters.includes(node)) continue;
      close(entry);
      this.#entries.delete(node);
    }
  }

  /** Creates an object for each master that has none. */
  fill(create: (master: SampledNode) => T): void {
    for (const master of this.#set?.masters ?? [])
      if (!this.#entries.has(master)) this.#entries.set(master, create(master));
  }

  /** Removes all objects without closing them. The masters stay known. */
  clear(): void {
    this.#entries.clear();
  }
}
