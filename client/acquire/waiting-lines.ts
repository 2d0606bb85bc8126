/** How long a client may keep handing a lock from one of its waiters to the next, in ms. */
export const MAX_HANDOVER_MS = 500;
/** How long the client then leaves the lock free, so that other processes can get it, in ms. */
export const COOLDOWN_MS = 50;

export interface Waiter {
  /** Makes the next attempt now. */
  askNow(nowMs: number): void;
  /** Schedules the next attempt. */
  askAt(atMs: number): void;
}

interface Line {
  /** In the order in which they began to wait. */
  readonly waiters: Set<Waiter>;
  /** First handover since the last cooldown. */
  sinceMs: number | undefined;
  cooldownEndMs: number;
}

/** One client's waiters for each lock. Without this, a waiter would notice a free lock only after its random backoff. */
export class WaitingLines {
  readonly #byLock = new Map<string, Line>();

  /** Safe to repeat; the waiter keeps its position. @param lock the lock id */
  join(lock: string, waiter: Waiter): void {
    const line = this.#byLock.get(lock);
    if (line) line.waiters.add(waiter);
    else this.#byLock.set(lock, { waiters: new Set([waiter]), sinceMs: undefined, cooldownEndMs: 0 });
  }

  /** Safe for a waiter that never joined. */
  leave(lock: string, waiter: Waiter): void {
    const line = this.#byLock.get(lock);
    if (line?.waiters.delete(waiter) && line.waiters.size === 0) this.#byLock.delete(lock);
  }

  /** Whether the lock is currently left to other processes. */
  isCoolingDown(lock: string, nowMs: number): boolean {
    if (this.#byLock.size === 0) return false;
    return nowMs < (this.#byLock.get(lock)?.cooldownEndMs ?? 0);
  }

  /** Call right after sending a release, so that the next waiter's attempt reaches Redis directly behind it. */
  released(lock: string, nowMs: number): void {
    const line = this.#byLock.get(lock);
    if (line === undefined) return;
    const [next] = line.waiters;
    line.sinceMs ??= nowMs;
    if (nowMs - line.sinceMs < MAX_HANDOVER_MS) {
      next?.askNow(nowMs);
      return;
    }
    line.sinceMs = undefined;
    line.cooldownEndMs = nowMs + COOLDOWN_MS;
    next?.askAt(line.cooldownEndMs);
  }
}
