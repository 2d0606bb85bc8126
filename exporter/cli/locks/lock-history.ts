import type { FoundLock } from '../../inspection/found-lock.js';
import type { KnownLock } from './known-locks.js';

interface Seen {
  readonly owner: string | null;
  readonly sinceMs: number;
  leftMs: number | null;
  renewals: number;
  pass: number;
}

/** A smaller increase of the expiry is a rounding error. */
const RENEWAL_MS = 100;

/** Derives each lock's minimum age and its renewal count from repeated readings of Redis. */
export class LockHistory {
  readonly #seen = new Map<string, Seen>();
  #pass = 0;

  /** Records one complete reading. @param nowMs monotonic */
  record(locks: readonly FoundLock[], nowMs: number): ReadonlyMap<string, KnownLock> {
    this.#pass += 1;
    const known = new Map<string, KnownLock>();
    for (const lock of locks) {
      const { owner, sinceMs, renewals } = this.#update(lock, nowMs);
      if (nowMs > sinceMs) known.set(lock.name, { lock: '', owner, heldMs: nowMs - sinceMs, renewals });
    }
    for (const [name, { pass }] of this.#seen) if (pass < this.#pass) this.#seen.delete(name);
    return known;
  }

  #update({ name, holders, leftMs }: FoundLock, nowMs: number): Seen {
    const before = this.#seen.get(name);
    const isSame = before !== undefined && holders.some(({ owner }) => owner === before.owner);
    if (!isSame) {
      const seen = {
        owner: holders[0]?.owner ?? null,
        sinceMs: nowMs,
        leftMs,
        renewals: 0,
        pass: this.#pass,
      };
      this.#seen.set(name, seen);
      return seen;
    }
    if (leftMs !== null && before.leftMs !== null && leftMs > before.leftMs + RENEWAL_MS)
      before.renewals += 1;
    before.leftMs = leftMs;
    before.pass = this.#pass;
    return before;
  }
}
