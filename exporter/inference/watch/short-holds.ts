import { type ChangeTime, LATE_MS } from '../../sources/keys/expired-or-released.js';

/** A short hold counts after this time, in which a client of ours reports its own, and another database shows its keys. */
const WAIT_MS = 1500;
/** A database that had keys counts as used for this long, because short locks leave it empty most of the time. */
const USED_MS = 600_000;

interface ShortHold {
  readonly name: string;
  readonly time: ChangeTime;
}

/**
 * Finds holds that began and ended before their key was read. Such a hold has two messages, for its grant and its end.
 * A single message is something else: an end that a reading has seen first, or that of a key which was never known.
 */
export class ShortHolds {
  /** Time of a single message, whose second may be on its way. Oldest first. */
  readonly #singles = new Map<string, ChangeTime>();
  #waiting: ShortHold[] = [];
  #sharedUntilMs = Number.NEGATIVE_INFINITY;

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** A key that was not known is gone. */
  gone(name: string, time: ChangeTime): void {
    const single = this.#singles.get(name);
    this.#singles.delete(name);
    const writes = time.writes + (single?.writes ?? 0);
    if (writes === 1) this.#singles.set(name, single ?? time);
    else if (writes > 1)
      this.#waiting.push({ name, time: { ...time, notBeforeUs: (single ?? time).notBeforeUs } });
  }

  /** Another database has keys. Tracking does not name the database, so the messages may be about those. */
  otherDatabaseUsed(nowMs: number): void {
    this.#sharedUntilMs = nowMs + USED_MS;
  }

  /** Removes and returns the holds that count by now. */
  take(nowMs: number): readonly ShortHold[] {
    for (const [name, { monoMs }] of this.#singles) {
      if (nowMs - monoMs <= LATE_MS) break;
      this.#singles.delete(name);
    }
    if (nowMs < this.#sharedUntilMs) this.#waiting = [];
    const young = this.#waiting.findIndex(({ time }) => nowMs - time.monoMs < WAIT_MS);
    return this.#waiting.splice(0, young < 0 ? this.#waiting.length : young);
  }
}
