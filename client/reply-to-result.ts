import type { NotOwned } from '../lua/replies.js';
import type { Answer } from './redis/command.js';
import type { RedisFailure } from './redis/redis-errors.js';
import type { FailedResult, FailureFacts, NotOwnedResult } from './results.js';

/** The latest grant of a lock, as an `expired` or `stolen` reply describes it. */
export interface LatestGrant {
  readonly latestFence?: number;
  readonly latestGrantUs?: number;
}

/** Reads the latest grant from an `expired` or `stolen` reply, and leaves out what is null. */
export function latestGrant(answer: NotOwned | undefined): LatestGrant {
  return {
    ...(answer?.latestFence == null ? {} : { latestFence: answer.latestFence }),
    ...(answer?.latestGrantUs == null ? {} : { latestGrantUs: answer.latestGrantUs }),
  };
}

/**
 * Returns the reply if it is `expired` or `stolen`, which mean that the caller does not own the lock. Otherwise
 * undefined.
 */
export function notOwnedReply(answer: Answer<NotOwned | { word: string }>): NotOwned | undefined {
  if (!answer.ok || !('latestFence' in answer.reply)) return undefined;
  return answer.reply;
}

/** Converts an `expired` or `stolen` reply to the result that the application gets. */
export function notOwned(reply: NotOwned): NotOwnedResult {
  return reply.latestFence === null
    ? { outcome: reply.word }
    : { outcome: reply.word, latestFence: reply.latestFence };
}

/**
 * Converts a failure to the result that the application gets: `error` if Redis certainly did nothing, otherwise
 * `unknown`.
 */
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
