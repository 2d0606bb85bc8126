import type { FoundLock } from '../../inspection/found-lock.js';
import type { KnownLock } from './known-locks.js';

interface Seen {
  readonly owner: string | null;
  readonly sinceMs: number;
  readonly leftMs: number | null;
  readonly renewals: number;
}

/** A smaller increase of the expiry is a rounding error. */
const RENEWAL_MS = 100;

/** Derives each lock's minimum age and its renewal count from repeated readings of Redis. */
export class LockHistory {
  #seen = new Map<string, Seen>();

  /** Records one complete reading. @param nowMs monotonic */
  record(locks: readonly FoundLock[], nowMs: number): ReadonlyMap<string, KnownLock> {
    this.#seen = new Map(locks.map((lock) => [lock.name, this.#nextState(lock, nowMs)]));
    const known = new Map<string, KnownLock>();
    for (const [name, { owner, sinceMs, renewals }] of this.#seen) {
      if (nowMs > sinceMs) known.set(name, { lock: '', owner, heldMs: nowMs - sinceMs, renewals });
    }
    return known;
  }

  #nextState({ name, holders, leftMs }: FoundLock, nowMs: number): Seen {
    const before = this.#seen.get(name);
    const isSame = before !== undefined && holders.some(({ owner }) => owner === before.owner);
    if (!isSame) return { owner: holders[0]?.owner ?? null, sinceMs: nowMs, leftMs, renewals: 0 };
    const isRenewed = leftMs !== null && before.leftMs !== null && leftMs > before.leftMs + RENEWAL_MS;
    return { ...before, leftMs, renewals: before.renewals + (isRenewed ? 1 : 0) };
  }
}
