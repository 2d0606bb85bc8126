/** The list is shown to users, who would not read more names. */
const MAX_RESOURCES = 200;

/** Time of each resource's last expiry that no client reported. The least recently updated resource is evicted first. */
export class RecentExpiries {
  readonly #lastMs = new Map<string, number>();

  /** @param atMs monotonic */
  add(resource: string, atMs: number): void {
    this.#lastMs.delete(resource);
    this.#lastMs.set(resource, atMs);
    const [oldest = ''] = this.#lastMs.keys();
    if (this.#lastMs.size > MAX_RESOURCES) this.#lastMs.delete(oldest);
  }

  /** Resources with an expiry since `sinceMs`, sorted by name. */
  since(sinceMs: number): readonly string[] {
    return [...this.#lastMs].flatMap(([resource, atMs]) => (atMs >= sinceMs ? [resource] : [])).sort();
  }
}
