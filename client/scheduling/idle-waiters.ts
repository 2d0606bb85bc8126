/** Lets callers wait until a count of pending items reaches zero. */
export class IdleWaiters {
  readonly #waiting: (() => void)[] = [];

  /** @param count the current number of items */
  wait(count: number): Promise<void> {
    if (count === 0) return Promise.resolve();
    return new Promise((resolve) => void this.#waiting.push(resolve));
  }

  /** Call with the new count after an item was removed. */
  notify(count: number): void {
    if (count > 0 || this.#waiting.length === 0) return;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
