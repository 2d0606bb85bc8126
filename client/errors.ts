import { type ErrorId, RedisLockError } from '../contract/errors.js';
import { adviseOnLoss } from '../contract/loss-advice.js';
import { causeOfLoss, type LossCause, type LossFacts as Measured } from '../contract/loss-cause.js';
import { acceptOtherCopies } from '../contract/other-copies.js';
import { DEFAULT_RESOURCE } from '../contract/resource.js';
import type {
  AbortReason,
  AcquireOutcome,
  LostBy,
  RedisReason,
  TimeoutReason,
} from '../contract/wire/outcomes.js';
import { isSubscriberMode, scriptCauseOf } from './redis/redis-errors.js';
import type { AcquireFailure, FailureFacts, ReleaseResult } from './results.js';

/** How a lock is named in an error: its resource and its lock id, never its key. */
export interface LockLabel {
  readonly resource: string;
  /** Lock id, 16 hex digits. */
  readonly lock: string;
}

/** A lock that was not granted. `outcome` and `reason` are those of the event. */
export class AcquireError extends RedisLockError {
  override readonly name: string = 'AcquireError';
  readonly outcome: Exclude<AcquireOutcome, 'acquired'>;
  readonly reason: string | undefined;
  /** First word of Redis's error reply, such as `MISCONF` or `OOM`. Undefined without such a reply, and for `ERR`. */
  readonly redisCode: string | undefined;
  readonly resource: string;
  readonly lock: string;

  constructor(id: ErrorId, detail: string, label: LockLabel, failure: AcquireFailure) {
    const own = 'heldBy' in failure && failure.heldBy ? OWN_LOCK[failure.heldBy] : undefined;
    const text = `${own?.detail ?? detail} (${labelText(label)})`;
    const remedy = own?.remedy ?? remedyOf(failure);
    super(id, text, { ...causeOf(failure), ...(remedy && { remedy }) });
    this.outcome = failure.outcome;
    this.reason = failure.outcome === 'contended' ? undefined : failure.reason;
    this.redisCode = 'redisCode' in failure ? failure.redisCode : undefined;
    this.resource = label.resource;
    this.lock = label.lock;
  }
}

/** Another owner holds the lock and there was no time to wait. */
export class LockContendedError extends AcquireError {
  override readonly name = 'LockContendedError';
  /** The holder's remaining lease; null when its key has no expiry. */
  readonly leftMs: number | null;

  constructor(label: LockLabel, failure: AcquireFailure & { outcome: 'contended' }) {
    const lasts = failure.leftMs === null ? NO_EXPIRY : '';
    const detail = failure.isQueueFull
      ? 'The queue of the lock is full (queue.maxWaiters)'
      : 'Another owner holds the lock';
    super('acquire_contended', `${detail}${lasts}`, label, failure);
    this.leftMs = failure.leftMs;
  }
}

/** The lock was not granted in time. */
export class AcquireTimeoutError extends AcquireError {
  override readonly name = 'AcquireTimeoutError';
  declare readonly reason: TimeoutReason;
  /**
   * The holder's remaining lease at the last attempt. Null when its key has no expiry, so that waiting cannot succeed until
   * somebody deletes the key. Undefined when no holder was seen.
   */
  readonly leftMs: number | null | undefined;

  constructor(label: LockLabel, failure: AcquireFailure & { outcome: 'timeout' }) {
    const lasts = failure.leftMs === null ? NO_EXPIRY : '';
    super('acquire_timeout', `${TIMEOUT_DETAILS[failure.reason]}${lasts}`, label, failure);
    this.leftMs = failure.leftMs;
  }
}

/** The acquire was aborted on the client's side. */
export class AcquireAbortedError extends AcquireError {
  override readonly name = 'AcquireAbortedError';
  declare readonly reason: AbortReason;

  constructor(label: LockLabel, failure: AcquireFailure & { outcome: 'aborted' }) {
    super('acquire_aborted', ABORT_DETAILS[failure.reason], label, failure);
  }
}

/** Redis refused; the lock was not granted. */
export class AcquireFailedError extends AcquireError {
  override readonly name = 'AcquireFailedError';
  declare readonly reason: RedisReason;

  constructor(label: LockLabel, failure: AcquireFailure & { outcome: 'error' }) {
    super('acquire_failed', describeFailure(failure), label, failure);
  }
}

/** It is not known whether the lock was granted; if it was, a clean-up releases it. */
export class AcquireUnknownError extends AcquireError {
  override readonly name = 'AcquireUnknownError';
  declare readonly reason: RedisReason;

  constructor(label: LockLabel, failure: AcquireFailure & { outcome: 'unknown' }) {
    const detail =
      failure.reason === 'script'
        ? `The lock script failed in Redis: ${scriptCauseOf(failure.cause) ?? 'it ended with an error'}`
        : `The reply to the acquire was lost: ${wordOf(failure)}`;
    super('acquire_unknown', detail, label, failure);
  }
}

export interface LossFacts {
  readonly by: LostBy;
  readonly sinceGrantMs: number;
  readonly fence: number | undefined;
  /** Fencing token of the lock's latest grant, if a reply from Redis included it. */
  readonly latestFence: number | undefined;
  readonly measured?: Measured;
  /** The failed renewal that may explain the loss. Its error becomes the `cause`. */
  readonly renewalFailure?: FailureFacts | undefined;
}

/** The work's result and its release, when the work resolved under a lost lease. */
export interface LostWork<Result = unknown> {
  readonly result: Result;
  readonly release: Promise<ReleaseResult>;
}

/**
 * The work's result for each `LeaseLostError`. It is kept outside the error, so that logging the error does not log the
 * result.
 */
const LOST_WORK = new WeakMap<LeaseLostError, LostWork>();

/**
 * The lease ended, or another owner got the lock, while the work was running.
 * @typeParam Result result of the work of `withLock`
 */
export class LeaseLostError<Result = unknown> extends RedisLockError {
  override readonly name = 'LeaseLostError';
  /** Why the lock was lost, as far as the client can tell. */
  readonly reason?: LossCause | undefined;
  readonly by: LostBy;
  readonly resource: string;
  readonly lock: string;
  readonly sinceGrantMs: number;
  readonly fence: number | undefined;
  readonly latestFence: number | undefined;

  constructor(label: LockLabel, facts: LossFacts) {
    super('lease_lost', describeLoss(label, facts), causeOf(facts.renewalFailure ?? {}));
    this.reason = facts.measured && causeOfLoss(facts.measured);
    this.by = facts.by;
    this.resource = label.resource;
    this.lock = label.lock;
    this.sinceGrantMs = facts.sinceGrantMs;
    this.fence = facts.fence;
    this.latestFence = facts.latestFence;
  }

  /**
   * The result of the work, which shows whether its write was saved. Undefined when the work did not resolve, and for a
   * lease that was not acquired by `withLock`. Not shown when the error is logged.
   */
  get result(): Result | undefined {
    return LOST_WORK.get(this)?.result as Result | undefined;
  }

  /** The result of the release, which `withLock` does not wait for after a loss. Never rejects. Set together with `result`. */
  get release(): Promise<ReleaseResult> | undefined {
    return LOST_WORK.get(this)?.release;
  }

  /** True if another owner was granted the lock before the loss was detected. False means unknown. */
  get overlapped(): boolean {
    return this.fence !== undefined && this.latestFence !== undefined && this.latestFence > this.fence;
  }
}

/**
 * The work of `withLock` returned because the client aborted its signal at the exit of the process, so it may be
 * unfinished. The lock was not lost.
 */
export class WorkAbortedError<Result = unknown> extends RedisLockError {
  override readonly name = 'WorkAbortedError';
  readonly #result: Result;

  constructor(label: LockLabel, result: Result) {
    super(
      'client_closed',
      `The work was aborted, because the connection to Redis has ended and the process is about to exit (${labelText(label)})`,
      {
        remedy:
          'At a shutdown, end the work and call close() first. Otherwise let the connection keep reconnecting.',
      },
    );
    this.#result = result;
  }

  /** The value that the work returned. Not shown when the error is logged. */
  get result(): Result {
    return this.#result;
  }
}

const CLASS_OF = {
  acquire_contended: LockContendedError,
  acquire_timeout: AcquireTimeoutError,
  acquire_aborted: AcquireAbortedError,
  acquire_failed: AcquireFailedError,
  acquire_unknown: AcquireUnknownError,
} as const satisfies Partial<Record<ErrorId, unknown>>;

acceptOtherCopies(AcquireError, Object.keys(CLASS_OF));
for (const [id, errorClass] of Object.entries(CLASS_OF)) acceptOtherCopies(errorClass, [id]);
acceptOtherCopies(LeaseLostError, ['lease_lost']);
acceptOtherCopies(WorkAbortedError, ['client_closed'], 'WorkAbortedError');

/** Attaches the work's result and release to a loss. */
export function withWork(loss: LeaseLostError, work: LostWork): LeaseLostError {
  LOST_WORK.set(loss, work);
  return loss;
}

/** Turns a failed acquire into the error that `acquire` and `withLock` throw. */
export function acquireError(label: LockLabel, failure: AcquireFailure): AcquireError {
  switch (failure.outcome) {
    case 'contended':
      return new LockContendedError(label, failure);
    case 'timeout':
      return new AcquireTimeoutError(label, failure);
    case 'aborted':
      return new AcquireAbortedError(label, failure);
    case 'error':
      return new AcquireFailedError(label, failure);
    case 'unknown':
      return new AcquireUnknownError(label, failure);
    default:
      return failure satisfies never;
  }
}

function describeFailure(failure: FailureFacts): string {
  if (failure.reason === 'wrong_type') return FOREIGN_KEY;
  if (isSubscriberMode(failure.cause))
    return 'The connection is in subscriber mode, so it cannot run lock commands';
  return `Redis failed: ${wordOf(failure)}`;
}

/** Prefers Redis's error code to the uninformative reason `other`, and adds why a script failed. */
function wordOf({ reason, redisCode, cause }: FailureFacts): string {
  const word = reason === 'other' && redisCode !== undefined ? redisCode : reason;
  const why = scriptCauseOf(cause);
  return why === undefined ? word : `${word}, because ${why}`;
}

function causeOf(failure: AcquireFailure | Partial<FailureFacts>): { cause?: unknown } {
  return 'cause' in failure && failure.cause !== undefined ? { cause: failure.cause } : {};
}

/** Returns specific advice for this failure, or undefined if the general remedy in `ERRORS` fits. */
function remedyOf(failure: AcquireFailure): string | undefined {
  switch (failure.outcome) {
    case 'contended':
      if (failure.leftMs === null) return NO_EXPIRY_REMEDY;
      return failure.isQueueFull ? FULL_QUEUE_REMEDY : undefined;
    case 'timeout':
      return failure.leftMs === null ? NO_EXPIRY_REMEDY : TIMEOUT_REMEDIES[failure.reason];
    case 'aborted':
      return failure.reason === 'closed' ? CLOSED_REMEDY : undefined;
    case 'error':
      return isSubscriberMode(failure.cause) ? SUBSCRIBER_REMEDY : undefined;
    case 'unknown':
      return failure.reason === 'script' ? SCRIPT_REMEDY : undefined;
    default:
      return failure satisfies never;
  }
}

const NO_EXPIRY_REMEDY = 'Find out who set the key, and delete it if that holder has ended.';
const FULL_QUEUE_REMEDY = 'Let fewer callers wait at once, shorten the work, or raise queue.maxWaiters.';
const CLOSED_REMEDY = 'Finish your own work first, and call close() last.';
const SUBSCRIBER_REMEDY =
  'Give the lock client a connection of its own, such as one from createLockConnection.';
const SCRIPT_REMEDY =
  'Do not start the work. See error.cause for the message of Redis. A clean-up was started, because the script may have written.';
const FOREIGN_KEY =
  'The key, or its fence key, holds something other than a lock: choose one that nobody else uses';
const NO_EXPIRY = ': its key has no expiry, so it stays until somebody deletes it';

const OWN_LOCK = {
  caller: {
    detail: 'The caller already holds this lock, so it would wait for itself',
    remedy:
      'If the holder awaits this call, pass the lease down: work under that lease, or let both calls use locks.reentrant and give the inner one { owner: lease }. If the holder does not await it, as with an event listener, let the call wait longer, and the holder renew its lease. A write lock already allows reading.',
  },
  client: {
    detail: 'The lock did not become free within waitMs: this client held it all the time',
    remedy:
      'If the caller already holds it, it waits for itself: pass the lease down, or use locks.reentrant with { owner: lease }. Otherwise wait longer, or shorten the work.',
  },
} as const;

const TIMEOUT_DETAILS: Readonly<Record<TimeoutReason, string>> = {
  wait_limit: 'The lock did not become free within waitMs',
  deadline: 'The lock came too late for the deadline',
  slow_reply: 'The reply took longer than the lease, so the lease had ended when it arrived',
};

/** Timeouts that a longer `waitMs` does not prevent. */
const TIMEOUT_REMEDIES: Readonly<Partial<Record<TimeoutReason, string>>> = {
  deadline: 'Call earlier or set a later deadline, unless the work is meant to be skipped by then.',
  slow_reply:
    'Raise leaseMs, which is in milliseconds, above the slowest reply of Redis and the longest pause of this process.',
};

const ABORT_DETAILS: Readonly<Record<AbortReason, string>> = {
  signal: 'The signal ended the acquire',
  shed: 'The acquire was refused to shed load: recent holds of this resource come close to their lease',
  closed: 'The lock client is closed',
};

/** Leaves out the resource `default`, which only means that the client found no name. The exporter may find one. */
function labelText({ resource, lock }: LockLabel): string {
  return resource === DEFAULT_RESOURCE ? `lock ${lock}` : `resource ${resource}, lock ${lock}`;
}

function describeLoss(label: LockLabel, { sinceGrantMs, measured }: LossFacts): string {
  const time = (ms: number): string => `${Math.round(ms)} ms`;
  const what = `The lock was lost (${labelText(label)}, ${time(sinceGrantMs)} after the grant)`;
  const advice = measured && adviseOnLoss(causeOfLoss(measured), measured, { time });
  const sentences = [`${what}.`, advice?.why, advice?.change];
  return sentences.filter(Boolean).join(' ').replace(/`|\.$/g, '');
}
