import type { Clock } from '../../contract/clock.js';
import type { Granted, Own } from '../../lua/replies.js';
import type { AcquirePlan } from '../options/options.js';
import type { SendTime } from '../redis/command.js';
import { applicationWallMs } from '../scheduling/real-time.js';

/**
 * Returns Redis's clock at the grant. A resent acquire that was already granted gets the reply `own`. If that reply
 * lacks the time of the grant, it is computed from the remaining lease.
 */
export function grantUs(reply: Granted | Own, leaseMs: number): number {
  if (reply.word === 'granted') return reply.serverUs;
  if (reply.grantUs !== null) return reply.grantUs;
  return Math.max(0, reply.serverUs - Math.max(0, leaseMs - (reply.leftMs ?? leaseMs)) * 1000);
}

/** Redis counts in whole ms, so the remaining lease that it states can be this much too long. */
const ROUNDING_MS = 1;

/**
 * Returns the latest time at which a lease had certainly not begun, after the reply `own`. The `first` unconfirmed attempt
 * may have waited in a blocked Redis. The lease ends no earlier than `leftMs` after the send of the `last` attempt.
 */
export function leaseStart(first: SendTime, last: SendTime, { leftMs }: Own, leaseMs: number): SendTime {
  const sentMs = last.sentMs - Math.max(0, leaseMs - (leftMs ?? 0)) - ROUNDING_MS;
  return sentMs > first.sentMs ? { sentMs, offsetMs: last.offsetMs } : first;
}

/** How much longer than `waitMs` the reply to the last attempt may take, in ms: a network's round trip with a margin. */
export const REPLY_GRACE_MS = 100;

/** Time limits of one acquire call, on the monotonic clock. The business deadline is wall time, and is read once. */
export class CallTimes {
  readonly startMs: number;
  readonly waitEndMs: number;
  /** Latest time at which a grant still leaves `workTimeoutMs` before the caller's `deadline`. */
  readonly latestGrantMs: number;

  constructor({ waitMs, deadline, workTimeoutMs = 0 }: AcquirePlan, clock: Clock) {
    this.startMs = clock.monoMs();
    this.waitEndMs = this.startMs + waitMs;
    const leftMs =
      deadline === undefined ? Number.POSITIVE_INFINITY : Number(deadline) - applicationWallMs(clock);
    this.latestGrantMs = this.startMs + leftMs - workTimeoutMs;
  }

  /** A grant now would leave no time for the work. */
  isTooLate(nowMs: number): boolean {
    return nowMs >= this.latestGrantMs;
  }

  /** Time limit for the reply to an attempt. */
  answerLimitMs(nowMs: number, commandTimeoutMs: number): number {
    const limitMs = Math.min(commandTimeoutMs, Math.max(0, this.latestGrantMs - nowMs));
    if (this.waitEndMs === this.startMs) return limitMs;
    return Math.min(limitMs, Math.max(0, this.waitEndMs - nowMs) + REPLY_GRACE_MS);
  }
}
