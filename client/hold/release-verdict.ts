import { wasGrantedBeforeEnd } from '../../contract/later-grant.js';
import type { NotOwned, ReleaseReply } from '../../lua/replies.js';
import type { Answer, OkAnswer } from '../redis/command.js';
import { isTransient, LOST_ANSWER, WRONG_TYPE } from '../redis/redis-errors.js';
import { failedResult, notOwned } from '../reply-to-result.js';
import type { ReleaseResult } from '../results.js';

/** State of a hold when its release gets its reply. */
export interface SettledHold {
  readonly fence: number | undefined;
  /** Local end of the lease, monotonic. */
  readonly leaseEndMs: number;
  /** Lower bound of Redis's clock when the work finished, by every clock that can have dated the latest grant. */
  readonly settledUs: number | undefined;
  /** The loss was reported already. */
  readonly wasLost: boolean;
}

export interface ReleaseVerdict {
  readonly result: ReleaseResult;
  /** The lock was certainly gone before the work finished, and the loss was not reported yet. */
  readonly foundLost: boolean;
  /** The reply of Redis, if it was `expired` or `stolen`. */
  readonly gone: NotOwned | undefined;
  /** The lock may still exist, and a retry may delete it. */
  readonly needsCleanUp: boolean;
}

export function judgeReleaseReply(answer: Answer<ReleaseReply>, hold: SettledHold): ReleaseVerdict {
  if (!answer.ok) {
    const needsCleanUp = isTransient(answer.failure.reason);
    return { result: failedResult(answer.failure), foundLost: false, gone: undefined, needsCleanUp };
  }
  const { reply } = answer;
  switch (reply.word) {
    case 'released':
      return { result: { outcome: 'released' }, foundLost: false, gone: undefined, needsCleanUp: false };
    case 'wrong_type':
      return judgeWrongType(answer, hold);
    case 'expired':
    case 'stolen':
      return judgeNotOwned(answer, reply, hold);
    default:
      return reply satisfies never;
  }
}

/**
 * Judges a release that found a key of another type. That means a loss, unless the release may have been resent: the
 * first send may then have deleted the lock before the other key was written.
 */
function judgeWrongType({ mayBeResent }: OkAnswer<ReleaseReply>, { wasLost }: SettledHold): ReleaseVerdict {
  const isDoubtful = mayBeResent && !wasLost;
  const result = failedResult(isDoubtful ? LOST_ANSWER : WRONG_TYPE);
  return { result, foundLost: !wasLost && !isDoubtful, gone: undefined, needsCleanUp: false };
}

/**
 * "Not owned" proves a loss if another owner was granted the lock before the work finished, or if the reply arrived before
 * the end of the lease. The second proof does not apply after a reconnect, because the first send may have deleted the
 * lock, and this may be the reply to the resend.
 */
function judgeNotOwned(answer: OkAnswer<ReleaseReply>, reply: NotOwned, hold: SettledHold): ReleaseVerdict {
  const byOther = wasGrantedBefore(reply, hold);
  const foundLost =
    !hold.wasLost && (byOther || (answer.receivedMs < hold.leaseEndMs && !answer.mayBeResent));
  const isDoubtful = answer.mayBeResent && !byOther && !hold.wasLost;
  const result = isDoubtful ? failedResult(LOST_ANSWER) : notOwned(reply);
  return { result, foundLost, gone: isDoubtful ? undefined : reply, needsCleanUp: false };
}

/**
 * Whether anybody else had the lock during the work, by the reply to its release. Undefined if the reply
 * does not show that: it names only the latest grant, and a holder without a fencing token leaves no trace.
 */
export function hadOtherHolder(reply: ReleaseReply, hold: SettledHold): boolean | undefined {
  if (reply.word === 'released') return false;
  if (reply.word === 'wrong_type') return undefined;
  if (wasGrantedBefore(reply, hold)) return true;
  return reply.word === 'expired' && reply.latestFence === hold.fence ? false : undefined;
}

/** Whether another owner was granted the lock before the work finished, by Redis's own clock. */
function wasGrantedBefore(
  { latestFence, latestGrantUs }: NotOwned,
  { fence, settledUs }: SettledHold,
): boolean {
  if (latestGrantUs === null || settledUs === undefined) return false;
  return wasGrantedBeforeEnd({ fence, latestFence: latestFence ?? undefined, latestGrantUs, settledUs });
}
