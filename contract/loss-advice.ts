// Words the cause of a lost lock and its remedy, for the client's error and the exporters' findings.

import { hasReachedMaxHold, type LossCause, type LossFacts, renewedAtMs } from './loss-cause.js';
import { REMEDIES, refusalOf } from './remedies.js';

/** Whole sentences, with code in backticks. */
export interface LossAdvice {
  readonly why: string;
  readonly change: string;
}

export interface AdviceContext {
  readonly time: (ms: number) => string;
  /** Time from the grant to the end of the work, once that is known. */
  readonly workMs?: number | undefined;
}

export function adviseOnLoss(cause: LossCause, facts: LossFacts, context: AdviceContext): LossAdvice {
  const { time } = context;
  const lease = time(facts.leaseMs);
  switch (cause) {
    case 'pause':
      return {
        why: `The event loop stood still for ${time(facts.pauseMs ?? facts.loopDelayMs)}, and the lease was ${lease}.`,
        change: facts.watchdog ? REMEDIES.shortenPause : REMEDIES.shortenPauseAndRenew,
      };
    case 'renewal_failed':
      return adviseOnRenewals(facts, lease);
    case 'slow_work':
      if (hasReachedMaxHold(facts)) return adviseOnMaxHold(facts, context);
      return renewedAtMs(facts) > 0 ? adviseOnLateRenewal(facts, context) : adviseOnSlowWork(facts, context);
    case 'deleted':
      return {
        why: `The key was deleted, replaced or dropped by Redis within its lease of ${lease}. It is not known by whom.`,
        change: REMEDIES.findEvictionOrDeleter,
      };
    case 'server_changed':
      return {
        why: `Redis restarted or failed over within the lease of ${lease}, and the key was gone afterwards.`,
        change: REMEDIES.fenceAfterServerChange,
      };
    case 'unknown':
      return {
        why: `The cause is not known: the lease of ${lease} ended without a failed renewal or a long pause.`,
        change: REMEDIES.checkCpu,
      };
    default:
      return cause satisfies never;
  }
}

/** Whether a renewal failed without any reply from Redis. */
export function isUnanswered(renewalError: string): boolean {
  return renewalError === 'connection' || renewalError === 'command_timeout';
}

function adviseOnRenewals({ renewalError: error, isConnectionClosed }: LossFacts, lease: string): LossAdvice {
  if (isConnectionClosed)
    return {
      why: `The connection to Redis was closed during the work, so renewals stopped and the lease of ${lease} ended.`,
      change: REMEDIES.closeAfterWork,
    };
  if (error === undefined)
    return {
      why: `No renewal was confirmed within the lease of ${lease}, and the client did not say why.`,
      change: REMEDIES.findRenewalReason,
    };
  if (isUnanswered(error))
    return {
      why: `Renewals got no reply within the lease of ${lease} (${error}).`,
      change: REMEDIES.outlastConnection,
    };
  const [words, change] = refusalOf(error);
  return { why: `Redis refused renewals with ${words}, and the lease of ${lease} ended.`, change };
}

function adviseOnMaxHold(facts: LossFacts, context: AdviceContext): LossAdvice {
  const { time, workMs } = context;
  return {
    why: `The hold reached \`maxHoldMs\`, so its renewals stopped.${workMs === undefined ? '' : ` The work took ${time(workMs)}.`}`,
    change: mayLackRelease(facts, context) ? REMEDIES.releaseOrRaiseMaxHold : REMEDIES.raiseMaxHold,
  };
}

function adviseOnLateRenewal(facts: LossFacts, context: AdviceContext): LossAdvice {
  const { time } = context;
  return {
    why: `The lock was last renewed ${time(renewedAtMs(facts))} after the grant, and no further \`renew()\` or release came within the lease of ${time(facts.leaseMs)}.`,
    change: mayLackRelease(facts, context) ? REMEDIES.releaseOrRenewSooner : REMEDIES.renewSooner,
  };
}

function adviseOnSlowWork(facts: LossFacts, context: AdviceContext): LossAdvice {
  const { time, workMs } = context;
  const lease = time(facts.leaseMs);
  if (mayLackRelease(facts, context))
    return {
      why: `The lease of ${lease} ended without a release.`,
      change: REMEDIES.releaseOrUseWatchdog,
    };
  return {
    why: `The work took longer than the lease of ${lease}${workMs === undefined ? '' : `, and ended after ${time(workMs)}`}.`,
    change: REMEDIES.useWatchdog,
  };
}

/** Whether the caller has to release the lock itself, and is not known to have done so. */
function mayLackRelease({ isScoped }: LossFacts, { workMs }: AdviceContext): boolean {
  return isScoped === false && workMs === undefined;
}
