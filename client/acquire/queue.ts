import { checkMs, invalidOption, show } from '../options/option-checks.js';

/** Limits of the queue of each fair or read/write lock. */
export interface QueueOptions {
  /**
   * Maximum callers that wait for one lock, across all processes: 1 to 10,000. Default 1000. Further callers are
   * refused at once (`contended`).
   */
  maxWaiters?: number | undefined;
  /**
   * A waiter that has not polled Redis for this time loses its position: 100 to 600,000 ms. Default 3000. With a higher
   * value, a dead waiter blocks the queue for longer. With a lower value, a stalled waiter has to queue again sooner.
   */
  waiterTimeoutMs?: number | undefined;
}

export type QueueLimits = Record<keyof QueueOptions, number>;

const DEFAULT_MAX_WAITERS = 1000;
const MAX_WAITERS_LIMIT = 10_000;
const DEFAULT_WAITER_TIMEOUT_MS = 3000;
/** Lower limit of a pause's cap, and of the estimated time between two grants. */
const MIN_PAUSE_MS = 5;
const MAX_PAUSE_PER_POSITION_MS = 50;
/** The first waiter's pause is at most the estimated hold time divided by this number. */
const PAUSES_PER_HOLD = 4;
/** A waiter that expects more grants than this before it has the lock is far from the front. */
const NEAR_DISTANCE = 10;
const ATTEMPTS_PER_TIMEOUT = 3;

/** @throws RedisLockError `invalid_option` */
export function checkQueueOptions(options: QueueOptions = {}): QueueLimits {
  if (typeof options !== 'object' || options === null)
    throw invalidOption(`queue must be an object such as { maxWaiters: 100 }, not ${show(options)}`);
  const { maxWaiters = DEFAULT_MAX_WAITERS, waiterTimeoutMs = DEFAULT_WAITER_TIMEOUT_MS } = options;
  if (!Number.isInteger(maxWaiters) || maxWaiters < 1 || maxWaiters > MAX_WAITERS_LIMIT)
    throw invalidOption(
      `queue.maxWaiters must be an integer from 1 to ${MAX_WAITERS_LIMIT}, not ${show(maxWaiters)}`,
    );
  return { maxWaiters, waiterTimeoutMs: checkMs('queue.waiterTimeoutMs', waiterTimeoutMs, 100, 600_000) };
}

/** A waiter's entry in the queue, as Redis reported it. */
export interface QueueEntry {
  /** From 1. Each reader has its own position. */
  readonly position: number;
  readonly ticket: number;
  readonly firstTicket: number;
}

/**
 * Sets how often one waiter polls. Nothing wakes a waiter in another process, so a free lock stays unused until the first
 * waiter asks. Each waiter therefore measures how fast the queue moves, and asks again before it can reach the front.
 */
export class QueuePace {
  readonly #longestMs: number;
  #ticket: number | undefined;
  #queuedMs = 0;
  #startDistance = 0;
  /** Number of grants that the waiter expects until it has the lock, its own included. */
  #distance = 0;
  /** When the distance last fell. */
  #movedMs = 0;

  constructor({ waiterTimeoutMs }: QueueLimits) {
    this.#longestMs = waiterTimeoutMs / ATTEMPTS_PER_TIMEOUT;
  }

  /** Whether so many waiters are ahead that a short pause would only waste an attempt. */
  get isFarBack(): boolean {
    return this.#distance > NEAR_DISTANCE;
  }

  /** Records the waiter's latest entry, and returns the longest pause before its next attempt, in ms. */
  nextCapMs(entry: QueueEntry, nowMs: number): number {
    this.#record(entry, nowMs);
    const steps = this.#startDistance - this.#distance + 1;
    const stepMs = Math.max(MIN_PAUSE_MS, (nowMs - this.#queuedMs) / steps);
    const holdMs = Math.max(stepMs, nowMs - this.#movedMs);
    const capMs = Math.max(MIN_PAUSE_MS, holdMs / PAUSES_PER_HOLD) + (this.#distance - 1) * stepMs;
    return Math.min(capMs, entry.position * MAX_PAUSE_PER_POSITION_MS, this.#longestMs);
  }

  #record(entry: QueueEntry, nowMs: number): void {
    const distance = distanceOf(entry);
    // The waiter is new, or has timed out and queued again, so the measurement starts over.
    if (entry.ticket !== this.#ticket) {
      this.#ticket = entry.ticket;
      this.#queuedMs = nowMs;
      this.#startDistance = distance;
    } else if (distance >= this.#distance) return;
    this.#distance = distance;
    this.#movedMs = nowMs;
  }
}

/**
 * Counts the grants up to the waiter's own. Readers with one ticket enter together, so they count once. Behind such a
 * reader, one grant is added, because otherwise all readers with the first ticket would poll at the highest rate.
 */
function distanceOf({ position, ticket, firstTicket }: QueueEntry): number {
  const turn = ticket - firstTicket + 1;
  return Math.min(position, turn + 1);
}
