// Keeps a busy client from starving other processes. A client hands a released lock straight to its own next waiter, so
// other processes would seldom find it free. A series of such holds is a turn. Each turn is limited, and ends with a
// cooldown in which the client leaves the lock free.

/** How long a client may keep a lock busy with one hold after another, in ms. */
export const MAX_HANDOVER_MS = 500;
/** Replaces `MAX_HANDOVER_MS` once the client has had to wait for another process, in ms. */
export const SHARED_TURN_MS = 50;
/** How long the client leaves the lock free after a turn, so that other processes can get it, in ms. */
export const COOLDOWN_MS = 50;
/**
 * Longest cooldown, in ms. A long hold gets a longer cooldown, because the waiters of other processes have backed off
 * meanwhile.
 */
export const MAX_COOLDOWN_MS = 100;
/**
 * Maximum number of locks whose turns are tracked. Beyond it all are forgotten, which only postpones their cooldowns.
 */
export const MAX_TURNS = 2000;

const BUSY_PER_FREE_MS = MAX_HANDOVER_MS / COOLDOWN_MS;

interface Turn {
  /** Time held in this turn, less a credit for the gaps between the holds. */
  busyMs: number;
  /** Start of the current hold. */
  grantedMs: number | undefined;
  /** End of the latest hold: the time of its release or, while it is still held, the end of its first lease. */
  heldUntilMs: number;
  /** Number of nested acquires of a reentrant lock. Their releases do not free the lock. */
  reentries: number;
  /** Another process has held the lock since the last cooldown. */
  isShared: boolean;
  cooldownEndMs: number;
}

/**
 * Limits how long one client keeps each lock busy. A client cannot see the waiters of other processes, so each turn ends
 * with a cooldown. A client that leaves gaps between its holds anyway needs none.
 */
export class Turns {
  readonly #byLock = new Map<string, Turn>();

  granted(lock: string, sentMs: number, leaseMs: number): void {
    const turn = this.#turnOf(lock);
    const gapMs = Math.max(0, sentMs - turn.heldUntilMs);
    turn.busyMs = Math.max(0, turn.busyMs - gapMs * BUSY_PER_FREE_MS);
    turn.grantedMs = sentMs;
    turn.heldUntilMs = sentMs + leaseMs;
    turn.reentries = 0;
  }

  reentered(lock: string): void {
    const turn = this.#find(lock);
    if (turn !== undefined) turn.reentries += 1;
  }

  refused(lock: string, sentMs: number): void {
    if (!this.isOwnAt(lock, sentMs)) this.#turnOf(lock).isShared = true;
  }

  released(lock: string, nowMs: number): void {
    const turn = this.#find(lock);
    if (turn === undefined) return;
    if (turn.reentries > 0) {
      turn.reentries -= 1;
      return;
    }
    // No grant was recorded, so the holder was a call of this client without `waitMs`. That call caused the refusals,
    // and not another process.
    if (turn.grantedMs === undefined) turn.isShared = false;
    else turn.busyMs += nowMs - turn.grantedMs;
    turn.grantedMs = undefined;
    turn.heldUntilMs = nowMs;
    if (turn.busyMs < (turn.isShared ? SHARED_TURN_MS : MAX_HANDOVER_MS)) return;
    turn.cooldownEndMs =
      nowMs + Math.min(MAX_COOLDOWN_MS, Math.max(COOLDOWN_MS, turn.busyMs / BUSY_PER_FREE_MS));
    turn.busyMs = 0;
    turn.isShared = false;
  }

  /** Whether this client's latest hold had not ended before that time. */
  isOwnAt(lock: string, atMs: number): boolean {
    return atMs <= (this.#find(lock)?.heldUntilMs ?? Number.NEGATIVE_INFINITY);
  }

  /** Until this time the lock is left to other processes. */
  cooldownEndMs(lock: string): number {
    return this.#find(lock)?.cooldownEndMs ?? Number.NEGATIVE_INFINITY;
  }

  #find(lock: string): Turn | undefined {
    return this.#byLock.size === 0 ? undefined : this.#byLock.get(lock);
  }

  #turnOf(lock: string): Turn {
    let turn = this.#byLock.get(lock);
    if (turn !== undefined) return turn;
    if (this.#byLock.size >= MAX_TURNS) this.#byLock.clear();
    const never = Number.NEGATIVE_INFINITY;
    turn = {
      busyMs: 0,
      grantedMs: undefined,
      heldUntilMs: never,
      reentries: 0,
      isShared: false,
      cooldownEndMs: never,
    };
    this.#byLock.set(lock, turn);
    return turn;
  }
}
