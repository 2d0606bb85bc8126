import type { AbortReason, NotOwnedOutcome, RedisReason, TimeoutReason } from '../contract/wire/outcomes.js';

/** Why Redis or the connection failed. */
export interface FailureFacts {
  readonly reason: RedisReason;
  /** First word of Redis's error reply, unless it is `ERR`. For example `MISCONF` when it cannot write to its disk. */
  readonly redisCode?: string;
  readonly cause?: unknown;
}

/**
 * Who on this side blocked the acquire. `caller`: the call was made inside a `withLock` of the same key. `client`: this
 * client held the lock for the whole wait.
 */
export type HeldBy = 'caller' | 'client';

/** How `tryAcquire` can end without the lock. None of these means that the work may start. */
export type AcquireFailure =
  /** The lock is held. `leftMs`: the holder's remaining lease, null without expiry. `isQueueFull`: too many callers wait. */
  | {
      readonly outcome: 'contended';
      readonly leftMs: number | null;
      readonly isQueueFull?: true;
      readonly heldBy?: HeldBy;
    }
  /**
   * The lock was not granted in time. `leftMs` is the holder's remaining lease, if the lock was held at the last
   * attempt.
   */
  | {
      readonly outcome: 'timeout';
      readonly reason: TimeoutReason;
      readonly leftMs?: number | null;
      readonly heldBy?: HeldBy;
    }
  /**
   * The client gave up the call. With `isInLostWork`, it came from running work that has lost this lock, and `cause` is
   * that loss.
   */
  | {
      readonly outcome: 'aborted';
      readonly reason: AbortReason;
      readonly cause?: unknown;
      readonly isInLostWork?: true;
      readonly heldBy?: HeldBy;
    }
  /** Redis certainly did not grant the lock. */
  | ({ readonly outcome: 'error' } & FailureFacts)
  /** The lock may have been granted. The client tries to release it in the background. */
  | ({ readonly outcome: 'unknown' } & FailureFacts);

/**
 * The failure as the event reports it. A call that `AbortSignal.timeout()` ended has timed out, although its caller gets
 * `aborted`, as for any signal.
 */
export function countedAs(failure: AcquireFailure): AcquireFailure {
  const reason =
    failure.outcome === 'aborted' ? (failure.cause as Partial<Error> | null | undefined) : undefined;
  return reason?.name === 'TimeoutError' ? { outcome: 'timeout', reason: 'wait_limit' } : failure;
}

/**
 * Like {@link countedAs}, for a call that found a leader's lock held. Such a standby is meant to wait in vain, so its
 * time-out counts as a refusal, and not as a failed call.
 */
export function countedAsStandby(failure: AcquireFailure): AcquireFailure {
  const counted = countedAs(failure);
  if (counted.outcome !== 'timeout' || counted.reason === 'slow_reply') return counted;
  return { outcome: 'contended', leftMs: counted.leftMs ?? null };
}

/** "You do not own this lock": it is gone (`expired`), or has another owner (`stolen`). */
export interface NotOwnedResult {
  readonly outcome: NotOwnedOutcome;
  /**
   * Fencing token of the latest grant, if Redis knew it. If it is above this lease's token, the lock was granted again
   * in the meantime.
   */
  readonly latestFence?: number;
}

/** Redis or the connection failed. `unknown`: the command may have been executed. */
export interface FailedResult extends FailureFacts {
  readonly outcome: 'error' | 'unknown';
}

/** The hold was lost or released before the call, or while its command was in flight. */
export interface EndedResult {
  readonly outcome: 'ended';
}

export type ReleaseResult = { readonly outcome: 'released' } | NotOwnedResult | FailedResult;

export type RenewResult =
  { readonly outcome: 'renewed'; readonly remainingMs: number } | NotOwnedResult | FailedResult | EndedResult;

/** `held`: Redis confirms this lease's token. `leftMs` is the key's time to live; null without expiry. */
export type CheckResult =
  | { readonly outcome: 'held'; readonly leftMs: number | null }
  | NotOwnedResult
  | ({ readonly outcome: 'error' } & FailureFacts)
  | EndedResult;
