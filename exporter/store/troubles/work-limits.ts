// The rule for work that hangs under the watchdog of our lock client. Such a lock never expires by itself, so the rule
// holds for every key, lock type and kind of resource. Only a leader is exempt.

import type { MaxHold } from '../../../contract/wire/event.js';
import type { ResourcePolicy } from '../../config/policy.js';
import { stuckMsOf, TROUBLE_LIMITS } from '../../model/verdict.js';
import { MIN_ENDS } from '../usage/pattern.js';
import type { Runs } from '../usage/uses.js';

/** Earliest ticket for work with few runs, because a job that was quick a few times may still have real work. */
const FEW_RUNS_TICKET_MS = 30 * 60_000;
/** Lets the first runs of a nightly job take two and a half hours with the client's default lease. */
const LONG_JOB_FACTOR = 10;

/** The ages above which a hold needs attention, and above which it opens a ticket. */
export interface WorkLimits {
  readonly statusMs: number;
  readonly ticketMs: number;
}

interface Work {
  readonly maxHold: MaxHold;
  readonly leaseMs: number;
  /** False if the exporter only scans, and so misses most runs. */
  readonly seesEveryRun: boolean;
}

/** The limits of a running piece of work. Undefined if the settings or the key's name say that it is no such work. */
export function workLimits(
  { maxHold, leaseMs, seesEveryRun }: Work,
  { habit, group }: Runs,
  { kind, holdLimitMs }: ResourcePolicy,
): WorkLimits | undefined {
  if (holdLimitMs !== undefined) return bothAt(holdLimitMs);
  if (kind === 'leader' || (group.isApart && habit.isKept(undefined))) return undefined;
  const runs = seesEveryRun ? habit.counts.released : 0;
  if (runs >= TROUBLE_LIMITS.usualHolds) return bothAt(habit.longMs);
  if (runs >= MIN_ENDS)
    return { statusMs: habit.longMs, ticketMs: Math.max(habit.longMs, FEW_RUNS_TICKET_MS) };
  // Nothing shows how long the work takes, except a `maxHoldMs` that the user chose. Reaching it opens a ticket too.
  if (maxHold === 'set') return undefined;
  const byLeaseMs = stuckMsOf(leaseMs) * (group.isFixed || kind === 'cron' ? LONG_JOB_FACTOR : 1);
  return bothAt(Math.max(byLeaseMs, TROUBLE_LIMITS.longHoldFactor * habit.longestMs));
}

export function bothAt(limitMs: number): WorkLimits {
  return { statusMs: limitMs, ticketMs: limitMs };
}
