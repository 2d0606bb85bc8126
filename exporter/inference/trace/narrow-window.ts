/** With more keys than this, searching each line for them costs more than it saves. */
const MAX_KEYS = 500;
/** An empty list would let every line pass. Nearly no line has this text. */
const NO_LINE = ['\0\0\0\0'];

/**
 * The keys that a window follows while the exporter is short of CPU: only those of its awaited holders. A key stays for as
 * long as the window is open, because the rules must not miss a command of a key that they know.
 */
export class NarrowWindow {
  readonly #keys = new Set<string>();
  /** Each line that is read has one of these. Undefined once there are too many keys. */
  parts: readonly string[] | undefined = NO_LINE;

  /** Call it before the keys are read, so that each later command on them passes. */
  add(keys: readonly string[]): void {
    const { size } = this.#keys;
    for (const key of keys) this.#keys.add(key);
    if (this.#keys.size > size) this.parts = this.#keys.size > MAX_KEYS ? undefined : [...this.#keys];
  }

  leavesOut(key: string): boolean {
    return !this.#keys.has(key);
  }
}
