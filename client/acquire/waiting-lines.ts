import type { Held } from '../../lua/replies.js';
import { Turns } from './turns.js';

/** Two readings of one expiry differ by up to this, because Redis rounds the time left. */
const EXPIRY_TOLERANCE_MS = 3;

export interface Waiter {
  /** The client has released the lock, and this waiter is the first in line. */
  onReleased(nowMs: number): void;
  /** The waiter in front has left the line. */
  onFirst(): void;
  /** A reader of this client that had this ticket in the lock's queue has got the lock. */
  onTicketServed(ticket: number, nowMs: number): void;
}

interface Line {
  /** The waiters, oldest first. */
  readonly waiters: Set<Waiter>;
  /** The lock's expiry on Redis's clock, and when it was first seen. Another expiry means a new holder or a renewal. */
  expiry?: { readonly serverMs: number; readonly seenMs: number };
  /** How long the previous expiry stayed unchanged. It estimates the length of the previous hold. */
  previousHoldMs?: number;
}

/**
 * Keeps one client's waiting calls in a FIFO line for each lock, so that a release by this client wakes the first
 * waiter at once. Otherwise the waiter would notice the free lock only after its random backoff.
 */
export class WaitingLines {
  readonly turns = new Turns();
  readonly #byLock = new Map<string, Line>();

  /**
   * Adds a waiter to the end of the line. A waiter that is already in line keeps its position. @param lock the lock id
   */
  join(lock: string, waiter: Waiter): void {
    const line = this.#byLock.get(lock);
    if (line) line.waiters.add(waiter);
    else this.#byLock.set(lock, { waiters: new Set([waiter]) });
  }

  /** Removes a waiter from the line. Safe for a waiter that never joined. */
  leave(lock: string, waiter: Waiter): void {
    const line = this.#byLock.get(lock);
    if (line === undefined) return;
    const wasFirst = this.first(lock) === waiter;
    line.waiters.delete(waiter);
    if (line.waiters.size === 0) this.#byLock.delete(lock);
    else if (wasFirst) this.first(lock)?.onFirst();
  }

  /** The waiter that has waited longest. */
  first(lock: string): Waiter | undefined {
    return this.#byLock.get(lock)?.waiters.values().next().value;
  }

  /** Learns from a refused attempt how often the lock changes hands. */
  refused(lock: string, { serverUs, leftMs }: Held, sentMs: number): void {
    this.turns.refused(lock, sentMs);
    const line = this.#byLock.get(lock);
    if (line === undefined || leftMs === null) return;
    const serverMs = serverUs / 1000 + leftMs;
    if (line.expiry !== undefined) {
      if (Math.abs(serverMs - line.expiry.serverMs) <= EXPIRY_TOLERANCE_MS) return;
      line.previousHoldMs = sentMs - line.expiry.seenMs;
    }
    line.expiry = { serverMs, seenMs: sentMs };
  }

  /** Estimated length of other processes' holds. Undefined until the lock changes hands, and while this client holds it. */
  othersHoldMs(lock: string, nowMs: number): number | undefined {
    const line = this.#byLock.get(lock);
    if (line?.expiry === undefined || line.previousHoldMs === undefined) return undefined;
    if (this.turns.isOwnAt(lock, nowMs)) return undefined;
    return Math.max(line.previousHoldMs, nowMs - line.expiry.seenMs);
  }

  /** Call right after sending a release, so that the next waiter's attempt reaches Redis directly behind it. */
  released(lock: string, nowMs: number): void {
    this.turns.released(lock, nowMs);
    this.first(lock)?.onReleased(nowMs);
  }

  /** Call when a queued reader has got the lock, so that the readers with the same ticket enter with it. */
  ticketServed(lock: string, ticket: number, nowMs: number): void {
    for (const waiter of this.#byLock.get(lock)?.waiters ?? []) waiter.onTicketServed(ticket, nowMs);
  }
}
