/** With more keys than this, searching each line for them costs more than it saves. */
const MAX_KEYS = 500;
/** A filter that matches practically no line. An empty list cannot be used, because it turns the filter off. */
const NO_LINE = ['\0\0\0\0'];

/**
 * Filters a temporary MONITOR stream (a window) while the exporter is short of CPU. Only the lines are parsed that name
 * an expiring lock whose holder is awaited. Keys are never removed from the filter, because the tracer must see every
 * command on a key that it tracks.
 */
export class NarrowWindow {
  readonly #keys = new Set<string>();
  /** A line is parsed only if it contains one of these texts. Undefined once there are too many keys. */
  parts: readonly string[] | undefined = NO_LINE;

  /** Adds keys to the filter. Call it before querying their holders, so that no command after the query is missed. */
  add(keys: readonly string[]): void {
    const { size } = this.#keys;
    for (const key of keys) this.#keys.add(key);
    if (this.#keys.size > size) this.parts = this.#keys.size > MAX_KEYS ? undefined : [...this.#keys];
  }

  leavesOut(key: string): boolean {
    return !this.#keys.has(key);
  }
}
