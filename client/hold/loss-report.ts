import type { LockEvent } from '../../contract/wire/event.js';
import type { ClientContext } from '../client-context.js';
import type { LossFacts } from '../errors.js';
import { duration } from '../events/client-event.js';
import { isClosedForGood } from '../redis/lock-connection.js';
import { latestGrant } from '../reply-to-result.js';
import type { FailureFacts } from '../results.js';
import { type FoundLoss, type HeldLock, isOnOneServer } from './held-lock.js';

/**
 * Emits the event of a lost lock. Also records the loss in a Redis stream, unless the hold has only reached
 * `maxHoldMs`.
 */
export function emitLoss(context: ClientContext, hold: HeldLock, found: FoundLoss): LossFacts {
  const { identity, grant, term, renewalFailure, confirmedBy, checkedMs } = hold;
  const { nowMs, answer, isAfterMaxHold } = found;
  // If the monotonic clock still shows time left, the lease may have ended while the machine slept.
  const sleptMs = nowMs < term.leaseEndMs ? hold.sleptThroughMs() : 0;
  const by = sleptMs > 0 ? 'deadline' : found.by;
  const sinceGrantMs = nowMs - grant.sentMs + sleptMs;
  const latest = latestGrant(answer);
  const { redisRun } = hold.serverClock;
  // A Cluster does not say which node replied, so there a missing key may mean a new master.
  const isInDoubt = !isOnOneServer(hold) || (answer !== undefined && context.redis.isCluster);
  const fields = {
    kind: 'lost',
    by,
    sinceGrantMs: duration(sinceGrantMs),
    leaseMs: term.leaseMs,
    loopDelayMs: duration(Math.max(found.loopDelayMs, sleptMs)),
    leaseAgeMs: duration(nowMs - term.confirmedMs + sleptMs),
    pauseMs: duration(Math.max(context.loopDelay.worstSince(term.confirmedMs, nowMs), sleptMs)),
    watchdog: grant.plan.watchdog,
    isScoped: grant.plan.isScoped,
    ...(renewalFailure && { renewalError: nameOf(renewalFailure) }),
    ...(renewalFailure && isClosedForGood(context.redis) && { isConnectionClosed: true }),
    ...(answer &&
      confirmedBy.id &&
      redisRun?.id &&
      confirmedBy.id !== redisRun.id && { isServerChanged: true }),
    ...(isInDoubt && { isServerInDoubt: true }),
    ...(checkedMs !== undefined && { checkedMs: duration(checkedMs) }),
    ...latest,
    ...(isAfterMaxHold && { isAfterMaxHold }),
  } as const;
  const leaveNote = (event: LockEvent): void => {
    if (event.kind !== 'lost' || by === 'max_hold') return;
    const facts = {
      serverId: context.redisRuns.current.id,
      grantUs: grant.grantUs,
      watchdog: grant.plan.watchdog,
      work: found.work,
    };
    hold.noteEnd = context.notes?.leave(event, identity.name, facts);
  };
  context.events.emit(
    identity,
    fields,
    answer && redisRun && { serverUs: answer.serverUs, redisRun },
    leaveNote,
  );
  return {
    by,
    sinceGrantMs,
    measured: fields,
    fence: identity.fence,
    latestFence: latest.latestFence,
    renewalFailure,
  };
}

/** The reason of a failure, or the first word of Redis's reply if the contract has no reason for that word. */
function nameOf({ reason, redisCode }: FailureFacts): string {
  return (reason === 'other' && redisCode?.match(/^\w{1,32}/)?.[0]) || reason;
}
