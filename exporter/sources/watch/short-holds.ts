import { type ChangeTime, LATE_MS } from '../keys/expired-or-released.js';

/**
 * Delay before a short hold is counted. It gives our lock client time to report the hold itself, and the exporter time
 * to check whether the notifications may have come from another database.
 */
const WAIT_MS = 1500;
/**
 * Once another database was seen with keys, it counts as in use for this long, because a database with only short locks
 * is empty most of the time.
 */
const USED_MS = 600_000;

interface ShortHold {
  readonly name: string;
  readonly time: ChangeTime;
}

/**
 * Finds short holds: locks that were granted and removed before the exporter could read their key. A short hold causes
 * two change notifications, one for its grant and one for its end. A single notification for a missing key does not
 * count, because it reports an end that a read has already seen, or the end of a key that was never known.
 */
export class ShortHolds {
  /** Missing keys with only one notification so far, and its time. The second may still arrive. Oldest first. */
  readonly #singles = new Map<string, ChangeTime>();
  #waiting: ShortHold[] = [];
  #sharedUntilMs = Number.NEGATIVE_INFINITY;

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether short holds are counted now. See {@link otherDatabaseUsed}. */
  areCounted(nowMs: number): boolean {
    return nowMs >= this.#sharedUntilMs;
  }

  /** Records that a changed key, which was not known to be held, did not exist when it was read. */
  gone(name: string, time: ChangeTime): void {
    const single = this.#singles.get(name);
    this.#singles.delete(name);
    const writes = time.writes + (single?.writes ?? 0);
    if (writes === 1) this.#singles.set(name, single ?? time);
    else if (writes > 1)
      this.#waiting.push({ name, time: { ...time, notBeforeUs: (single ?? time).notBeforeUs } });
  }

  /**
   * Records that another database has keys. Short holds are then discarded for `USED_MS`, because CLIENT TRACKING does
   * not say which database a notification is about.
   */
  otherDatabaseUsed(nowMs: number): void {
    this.#sharedUntilMs = nowMs + USED_MS;
  }

  /** Removes and returns the short holds that have waited for `WAIT_MS`, and can now be counted. */
  take(nowMs: number): readonly ShortHold[] {
    for (const [name, { monoMs }] of this.#singles) {
      if (nowMs - monoMs <= LATE_MS) break;
      this.#singles.delete(name);
    }
    if (!this.areCounted(nowMs)) this.#waiting = [];
    const young = this.#waiting.findIndex(({ time }) => nowMs - time.monoMs < WAIT_MS);
    return this.#waiting.splice(0, young < 0 ? this.#waiting.length : young);
  }
}
