// Words the cause of a lost lock and its remedy, for the client's error and the exporters' findings.

import { hasReachedMaxHold, type LossCause, type LossFacts } from './loss-cause.js';
import type { RedisReason } from './wire/outcomes.js';

/** Whole sentences, with code in backticks. */
export interface LossAdvice {
  readonly why: string;
  readonly change: string;
}

export interface AdviceContext {
  readonly time: (ms: number) => string;
  /** Time from the grant to the end of the work, once that is known. */
  readonly workMs?: number | undefined;
  /** The longest usual hold of the resource, if that is far below the lease. */
  readonly shortHoldMs?: number | undefined;
}

/** Errors with which Redis refuses a renewal: the word of its reply, and the remedy. */
const REFUSALS = new Map<string, readonly [word: string, change: string]>([
  ['no_permission', ['NOPERM', 'Give the client’s Redis user the permission that `ACL LOG` names.']],
  ['no_auth', ['a failed login', 'Correct the client’s password, or turn its Redis user on again.']],
  ['no_replicas', ['NOREPLICAS', 'Bring back the replicas that `min-replicas-to-write` asks for.']],
  [
    'readonly',
    [
      'READONLY',
      'Connect the client through Sentinel or the primary endpoint, because it reached a replica.',
    ],
  ],
  ['out_of_memory', ['OOM', 'Give Redis more memory.']],
  ['busy', ['BUSY', 'Shorten the script that blocked Redis, which `SLOWLOG GET` shows.']],
] satisfies [RedisReason, [string, string]][]);

const USE_WATCHDOG = 'set `watchdog: true`, which renews `leaseMs`, with `maxHoldMs` above the slowest run.';
const RELEASE = 'Make sure that every path calls `release()`, as `withLock` does.';

export function adviseOnLoss(cause: LossCause, facts: LossFacts, context: AdviceContext): LossAdvice {
  const { time } = context;
  const lease = time(facts.leaseMs);
  switch (cause) {
    case 'pause':
      return {
        why: `The event loop stood still for ${time(facts.pauseMs ?? facts.loopDelayMs)}, and the lease was ${lease}.`,
        change:
          'Move blocking work off the event loop, or raise `leaseMs` to twice the pause. A watchdog does not help.',
      };
    case 'renewal_failed':
      return adviseOnRenewals(facts.renewalError, lease);
    case 'slow_work':
      return hasReachedMaxHold(facts) ? adviseOnMaxHold(facts, context) : adviseOnSlowWork(facts, context);
    case 'deleted':
      return {
        why: `The key was deleted, replaced or dropped by Redis within its lease of ${lease}. It is not known by whom.`,
        change:
          'Look at `evicted_keys` in `INFO stats`. If it rises, move the locks to a Redis without a cache. Otherwise find who deletes the key.',
      };
    case 'server_changed':
      return {
        why: `Redis restarted or failed over within the lease of ${lease}, and the key was gone afterwards.`,
        change: 'Let your storage check the fencing token, because no lease prevents this.',
      };
    case 'unknown':
      return {
        why: `The cause is not known: the lease of ${lease} ended without a failed renewal or a long pause.`,
        change: 'Look at the CPU of the holder’s process at that time.',
      };
    default:
      return cause satisfies never;
  }
}

/** Whether a renewal failed without any reply from Redis. */
export function isUnanswered(renewalError: string): boolean {
  return renewalError === 'connection' || renewalError === 'command_timeout';
}

function adviseOnRenewals(error: string | undefined, lease: string): LossAdvice {
  if (error === undefined)
    return {
      why: `No renewal was confirmed within the lease of ${lease}, and the client did not say why.`,
      change: 'Look at the `reason` of `redis_lock_renewal_failures_total`.',
    };
  if (isUnanswered(error))
    return {
      why: `Renewals got no reply within the lease of ${lease} (${error}).`,
      change:
        'Raise `leaseMs` to twice the longest outage of the connection. If other commands, such as `BLPOP`, share it, give the locks their own.',
    };
  const [word, change] = REFUSALS.get(error) ?? [error, 'Look for that error in the log of Redis.'];
  return { why: `Redis refused renewals with ${word}, and the lease of ${lease} ended.`, change };
}

function adviseOnMaxHold({ isScoped }: LossFacts, { time, workMs }: AdviceContext): LossAdvice {
  const raise = 'Raise `maxHoldMs` above the slowest run, unless the work hung.';
  return {
    why: `The hold reached \`maxHoldMs\`, so its renewals stopped.${workMs === undefined ? '' : ` The work took ${time(workMs)}.`}`,
    change: isScoped === false && workMs === undefined ? `${RELEASE} ${raise}` : raise,
  };
}

function adviseOnSlowWork(
  { isScoped, leaseMs }: LossFacts,
  { time, workMs, shortHoldMs }: AdviceContext,
): LossAdvice {
  const usual = shortHoldMs === undefined ? '' : ` Other holds take at most ${time(shortHoldMs)}.`;
  if (isScoped === false && workMs === undefined)
    return {
      why: `The lease of ${time(leaseMs)} ended without a release.${usual}`,
      change: `${RELEASE} If the work was only slow, or short of CPU, ${USE_WATCHDOG}`,
    };
  return {
    why: `The work took longer than the lease of ${time(leaseMs)}${workMs === undefined ? '' : `, and ended after ${time(workMs)}`}.${usual}`,
    change: `Unless a call hung or the process was short of CPU, ${USE_WATCHDOG}`,
  };
}
