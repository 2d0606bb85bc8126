import type { NotOwned } from '../lua/replies.js';
import type { Answer } from './redis/command.js';
import type { RedisFailure } from './redis/redis-errors.js';
import type { FailedResult, FailureFacts, NotOwnedResult } from './results.js';

/** The latest grant, as a not-owned reply describes it. */
export interface LatestGrant {
  readonly latestFence?: number;
  readonly latestGrantUs?: number;
}

/** Reads the latest grant from a not-owned reply, and leaves out what is null. */
export function latestGrant(answer: NotOwned | undefined): LatestGrant {
  return {
    ...(answer?.latestFence == null ? {} : { latestFence: answer.latestFence }),
    ...(answer?.latestGrantUs == null ? {} : { latestGrantUs: answer.latestGrantUs }),
  };
}

/** The reply of an answer that says "you do not own this lock"; undefined for any other. */
export function notOwnedReply(answer: Answer<NotOwned | { word: string }>): NotOwned | undefined {
  if (!answer.ok || !('latestFence' in answer.reply)) return undefined;
  return answer.reply;
}

/** A not-owned answer as the caller gets it. */
export function notOwned(reply: NotOwned): NotOwnedResult {
  return reply.latestFence === null
    ? { outcome: reply.word }
    : { outcome: reply.word, latestFence: reply.latestFence };
}

/** A failure as the caller gets it: `error` when Redis certainly did nothing. */
export function failedResult(failure: RedisFailure): FailedResult {
  return { outcome: failure.notDone ? 'error' : 'unknown', ...failureFacts(failure) };
}

/** The facts of a failure for the caller, without fields that are not set. */
export function failureFacts({ reason, redisCode, cause }: RedisFailure): FailureFacts {
  return {
    reason,
    ...(redisCode === undefined ? {} : { redisCode }),
    ...(cause === undefined ? {} : { cause }),
  };
}
