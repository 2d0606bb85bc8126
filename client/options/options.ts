import { types } from 'node:util';
import type { Clock, Random } from '../../contract/clock.js';
import type { LockForm } from '../../contract/forms.js';
import type { ResourceRule } from '../../contract/resource.js';
import {
  DEFAULT_COMMAND_TIMEOUT_MS,
  MAX_COMMAND_TIMEOUT_MS,
  MAX_DURATION_MS,
} from '../../contract/wire/constants.js';
import { MAX_LEASE_MS } from '../../contract/wire/outcomes.js';
import type { LockScripts } from '../../lua/scripts.js';
import type { SheddingOptions } from '../acquire/load-shedding.js';
import type { QueueOptions } from '../acquire/queue.js';
import { DEFAULT_RETRY_BASE_MS, DEFAULT_RETRY_CAP_MS, type RetryOptions } from '../acquire/retry.js';
import type { FillRandom } from '../acquire/tokens.js';
import type { Emitter } from '../emitter/emitter.js';
import type { SubjectObserver } from '../events/client-event.js';
import type { LockConnection } from '../redis/lock-connection.js';
import type { LockTracer } from '../tracing/tracer.js';
import type { OnWarning } from '../warnings.js';
import { checkMs, invalidOption, show } from './option-checks.js';

/** The lease of a call that names none. The watchdog renews it. */
const DEFAULT_LEASE_MS = 30_000;
export const DEFAULT_MAX_HOLD_MS = 86_400_000;
/** The default `maxHoldMs` is a day, or this many leases if that is longer. */
export const DEFAULT_MAX_HOLD_LEASES = 10;
/** Default time for which Redis keeps a lock's latest fencing token after a grant that was not released, in ms. */
export const DEFAULT_FENCE_TTL_MS = 3_600_000;

/** How long `close()` waits for each of its steps by default. */
const DEFAULT_CLOSE_MS = 1000;
const MAX_RETRY_MS = 60_000;
const MAX_FENCE_TTL_MS = 31_622_400_000;

export type { LockKey } from '../events/lock-name.js';

/** How one lock is taken. A value outside its range is refused before anything is sent (`invalid_option`). */
export interface AcquireOptions {
  /**
   * How long Redis keeps the lock without a renewal: an integer, 1 ms to 24 h. Default 30 s. A lease that you set,
   * here or in `defaults`, is renewed only with `watchdog: true`.
   */
  leaseMs?: number | undefined;
  /**
   * How long to wait for the lock, from the call: 0 to 1e10 ms. Default 0. With 0 there is one attempt. The reply to
   * the last attempt may take another 100 ms (`REPLY_GRACE_MS`). `tryAcquire` has no such option. With the default
   * `retry`, each waiting caller asks Redis about four times a second.
   */
  waitMs?: number | undefined;
  /**
   * Time after which the lock is no longer useful: a Date, or ms since 1970. Changes of the clock during the call do
   * not move it. A lock granted later, or with less than `workTimeoutMs` left, is released, and the call fails with
   * outcome `timeout` and reason `deadline`.
   */
  deadline?: Date | number | undefined;
  /**
   * Ends the wait, with outcome `aborted` and reason `signal`. A lock granted meanwhile is released. The signal never
   * cancels a release. The metrics count a call that `AbortSignal.timeout()` ends as timed out.
   */
  signal?: AbortSignal | undefined;
  /** The random pauses between attempts: see `RetryOptions`. */
  retry?: RetryOptions | undefined;
  /**
   * Renew the lease whenever a third of it has passed, until the work finishes or `maxHoldMs` is reached. Default
   * false. It is on if neither the call nor `defaults` sets `leaseMs`. Work that hangs keeps its lock until `maxHoldMs`.
   */
  watchdog?: boolean | undefined;
  /**
   * Keep others out for this time from the grant, even if the work ends earlier: 0 ms to `leaseMs`. Default 0. For jobs
   * that several servers start by their own clocks. The release then sets the key's expiry instead of deleting it.
   */
  holdAtLeastMs?: number | undefined;
  /**
   * Longest hold, 1 to 1e10 ms from the grant. Default 24 h. At this age renewals end, and the signal aborts. The
   * default limits only the watchdog. It is at least ten leases, and never cuts short a lease from `renew()`. A call
   * that sets it above 24 h is a leader's: if it times out while the lock is held, it counts as refused, not as failed.
   */
  maxHoldMs?: number | undefined;
  /** Ask for a fencing token. Default true. It costs a second key for each lock. */
  fence?: boolean | undefined;
  /** Your work's own time limit, 1 to 1e10 ms. The client warns if the work could outlive the lease. */
  workTimeoutMs?: number | undefined;
  /** Resource of the lock, instead of the one from the rules. Use only a few names: each has its own series in Prometheus. */
  resource?: string | undefined;
}

/** Options that may be set once for all locks of a client. */
export type AcquireDefaults = Omit<AcquireOptions, 'signal' | 'deadline' | 'resource'>;

/** Options of a lock client. */
export interface LockClientOptions {
  /**
   * A connection from `createLockConnection`, or your own ioredis `Redis` or `Cluster`. The client warns of unsafe
   * settings, and never closes it.
   */
  redis: LockConnection;
  /**
   * Name of the Redis in metrics and lock ids: 1 to 64 of A-Z a-z 0-9 _ . -. Default `default`. Set it if you have
   * named the exporter's store. Without it, locks in a database above 0 go to that database's store. A process that locks
   * on two stores needs a client and an emitter for each.
   */
  store?: string | undefined;
  /**
   * Where events go: `createHttpEmitter` sends them to an exporter, and `createInProcessEmitter` to your function.
   * Default: nowhere.
   */
  emitter?: Emitter | undefined;
  /**
   * With an HTTP emitter, also record each lost lock in a Redis stream, so that the central exporter pages even if this
   * process or its sidecar ends. Default true. The record includes the lock's key.
   */
  lossNotes?: boolean | undefined;
  /**
   * Names resources, such as `[{ pattern: 'bull:<queue>:*:lock', name: 'bull-$queue' }]`. Patterns may include
   * ioredis's `keyPrefix`. The first match applies.
   */
  resourceRules?: readonly ResourceRule[] | undefined;
  /**
   * Prefixes of lock keys. For a key that matches no rule, the segment after the prefix is the resource. Default
   * `lock:`. The client does not add these prefixes to keys.
   */
  keyPrefixes?: readonly string[] | undefined;
  /**
   * Acquire options for all locks of this client: all except `signal`, `deadline` and `resource`. The constructor
   * validates them.
   */
  defaults?: AcquireDefaults | undefined;
  /**
   * Time limit of one command: 1 to 600,000 ms. Default 1000. With a higher value, a dead server and a lock that Redis
   * lost are noticed later. With a lower value, more calls end as `unknown`. A reply that takes longer than the lease
   * never counts as a grant.
   */
  commandTimeoutMs?: number | undefined;
  /**
   * How long Redis keeps a lock's fence key, which stores its latest fencing token, after the last grant: 1 ms to 366
   * days. Default 1 h. Unless you set it, the key of a plain, reentrant, fair or multi lock stays only 20 s once all
   * its grants were released.
   */
  fenceTtlMs?: number | undefined;
  /** Refuse locks at once (`aborted`, `shed`) while recent holds of their resource come close to the lease. Default: off. */
  shedding?: SheddingOptions | undefined;
  /** Limits of the queues of fair and read/write locks: see `QueueOptions`. */
  queue?: QueueOptions | undefined;
  /** Called once for each kind of problem. Default: `process.emitWarning`. */
  onWarning?: OnWarning | undefined;
  /** An OpenTelemetry `Tracer`. Each call gets a span for its wait and one for its hold, and a loss carries its trace id to the exporter. */
  tracer?: LockTracer | undefined;
  /**
   * Returns the trace id of each acquire. The client ignores an id that is not 1 to 64 visible ASCII characters. Unlike
   * `tracer`, this option makes every lock's events larger.
   */
  traceId?: (() => string | undefined) | undefined;
  /** A clock that a test controls. Default: the machine's clock. */
  clock?: Clock | undefined;
  /** For tests: random numbers for the pauses. Default `Math.random`. */
  random?: Random | undefined;
  /** For tests: random bytes for the owner tokens. Default: the system's generator. */
  fillRandom?: FillRandom | undefined;
  /**
   * Batches the acquires and releases of one turn of the event loop into one command. Default true. Turn it off behind
   * a proxy that replies to INFO and spreads keys over several servers. Without batching, concurrent calls use more
   * CPU.
   */
  jointCommands?: boolean | undefined;
  /** For tests: the lock scripts. Default: the package's own. */
  scripts?: LockScripts | undefined;
}

/** How long `close()` waits. */
export interface CloseOptions {
  /**
   * How long to wait for your code to release its locks, in ms. Default 1000. A higher value lets more running work
   * finish.
   */
  workMs?: number | undefined;
  /**
   * How long to wait for the remaining releases, also of leases whose signal `close()` has aborted, and then again for the last events, in ms. Default 1000. Anything not
   * sent by then is lost.
   */
  timeoutMs?: number | undefined;
}

export type CloseLimits = Record<keyof CloseOptions, number>;

/** Acquire options after validation, with all defaults applied. */
export interface AcquirePlan {
  readonly leaseMs: number;
  readonly waitMs: number;
  readonly retryBaseMs: number;
  readonly retryCapMs: number;
  readonly watchdog: boolean;
  readonly holdAtLeastMs: number;
  readonly maxHoldMs: number;
  /** Whether the user set `maxHoldMs`. The default limit applies only to the watchdog. */
  readonly isMaxHoldSet: boolean;
  /**
   * Whether the call raises `maxHoldMs` above a day, as a leader's does. A limit in `defaults` does not count, because it
   * would hide the time-outs of all other locks.
   */
  readonly isForLeader: boolean;
  readonly fence: boolean;
  readonly workTimeoutMs: number | undefined;
  readonly deadline: Date | number | undefined;
  readonly signal: AbortSignal | undefined;
  readonly resource: string | undefined;
  /** Acquired by `withLock`, so the work runs until the lock is released. */
  readonly isScoped: boolean;
  /** The lock type; undefined for a plain lock. */
  readonly form: LockForm | undefined;
  /** Names the owner of a reentrant lock. */
  readonly ownerDigest?: string | undefined;
  /**
   * True for a key of a `multi` lock if a later key has the same resource. Its grant then does not count as a call in
   * the metrics.
   */
  readonly isPartial?: boolean;
  /** Set for a key of a `multi` lock, because load shedding judges that call once and as a whole. */
  readonly isShed?: boolean;
  readonly observer?: SubjectObserver | undefined;
}

/** The lock type of a call, and whether the call is a `withLock`. */
export interface CallKind {
  readonly form?: LockForm | undefined;
  readonly isScoped: boolean;
}

const NO_OPTIONS: AcquireOptions = Object.freeze({});

/**
 * Checks the options of one acquire. Uses no schema, because it runs for every lock.
 * @throws RedisLockError `invalid_option`
 */
export function planAcquire(
  options: AcquireOptions = NO_OPTIONS,
  defaults: AcquireDefaults,
  { form, isScoped }: CallKind = { isScoped: false },
): AcquirePlan {
  if (typeof options !== 'object' || options === null)
    throw invalidOption(`options must be an object, not ${show(options)}`);
  const givenLeaseMs = pick(options.leaseMs, defaults.leaseMs);
  const hasDefaultLease = givenLeaseMs === undefined;
  const watchdog = checkFlag('watchdog', pick(options.watchdog, defaults.watchdog, hasDefaultLease));
  const holdAtLeastMs = pick(options.holdAtLeastMs, defaults.holdAtLeastMs, 0);
  // A lease that is not renewed limits the work, so only the user may choose it.
  const leaseMs = hasDefaultLease && watchdog ? defaultLeaseMs(holdAtLeastMs) : checkLease(givenLeaseMs);
  const maxHoldMs = pick(options.maxHoldMs, defaults.maxHoldMs);
  const retry = pick(options.retry, defaults.retry);
  const retryBaseMs = retry
    ? checkMs('retry.baseMs', retry.baseMs ?? DEFAULT_RETRY_BASE_MS, 1, MAX_RETRY_MS)
    : DEFAULT_RETRY_BASE_MS;
  return {
    leaseMs,
    waitMs: checkMs('waitMs', pick(options.waitMs, defaults.waitMs, 0), 0, MAX_DURATION_MS),
    retryBaseMs,
    retryCapMs: retry
      ? checkMs(
          'retry.capMs',
          retry.capMs ?? Math.max(DEFAULT_RETRY_CAP_MS, retryBaseMs),
          retryBaseMs,
          MAX_RETRY_MS,
        )
      : DEFAULT_RETRY_CAP_MS,
    watchdog,
    // Limited to the lease, because a crash would end a longer hold early.
    holdAtLeastMs: checkMs('holdAtLeastMs, at most leaseMs,', holdAtLeastMs, 0, leaseMs),
    maxHoldMs:
      checkOptionalMs('maxHoldMs', maxHoldMs) ??
      Math.max(DEFAULT_MAX_HOLD_MS, leaseMs * DEFAULT_MAX_HOLD_LEASES),
    isMaxHoldSet: maxHoldMs !== undefined,
    isForLeader: (options.maxHoldMs ?? 0) > DEFAULT_MAX_HOLD_MS,
    fence: checkFlag('fence', pick(options.fence, defaults.fence, true)),
    workTimeoutMs: checkOptionalMs('workTimeoutMs', pick(options.workTimeoutMs, defaults.workTimeoutMs)),
    deadline: checkDeadline(options.deadline),
    signal: checkSignal(options.signal),
    resource: checkResource(options.resource),
    isScoped,
    form,
  };
}

function defaultLeaseMs(holdAtLeastMs: number): number {
  return Math.max(DEFAULT_LEASE_MS, Math.ceil(checkMs('holdAtLeastMs', holdAtLeastMs, 0, MAX_LEASE_MS)));
}

/**
 * Checks that a lease is an integer within the allowed range.
 * @throws RedisLockError `invalid_option`
 */
export function checkLease(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= MAX_LEASE_MS)
    return value;
  if (value === undefined)
    throw invalidOption(
      'leaseMs is missing: it must be an integer from 1 to 86400000 ms. Only a call with the watchdog needs none',
    );
  throw invalidOption(`leaseMs must be an integer from 1 to ${MAX_LEASE_MS} ms, not ${show(value)}`);
}

/**
 * Checks the numbers among a client's options, once.
 * @throws RedisLockError `invalid_option`
 */
export function checkClientLimits(options: LockClientOptions): {
  commandTimeoutMs: number;
  fenceTtlMs: number;
  isFenceTtlFixed: boolean;
} {
  const { commandTimeoutMs = DEFAULT_COMMAND_TIMEOUT_MS, fenceTtlMs = DEFAULT_FENCE_TTL_MS } = options;
  checkMs('fenceTtlMs', fenceTtlMs, 1, MAX_FENCE_TTL_MS);
  if (!Number.isInteger(fenceTtlMs))
    throw invalidOption(`fenceTtlMs must be an integer, not ${show(fenceTtlMs)}`);
  return {
    commandTimeoutMs: checkMs('commandTimeoutMs', commandTimeoutMs, 1, MAX_COMMAND_TIMEOUT_MS),
    fenceTtlMs,
    isFenceTtlFixed: options.fenceTtlMs !== undefined,
  };
}

/**
 * Checks a client's defaults, which may omit `leaseMs`.
 * @throws RedisLockError `invalid_option`
 */
export function checkDefaults(defaults: AcquireDefaults): void {
  planAcquire(defaults.leaseMs === undefined ? { leaseMs: MAX_LEASE_MS } : {}, defaults);
}

/**
 * Checks the options of `close()` and applies the defaults.
 * @throws RedisLockError `invalid_option`
 */
export function checkCloseOptions(options: CloseOptions): CloseLimits {
  if (typeof options !== 'object' || options === null)
    throw invalidOption(`options must be an object such as { workMs: 10000 }, not ${show(options)}`);
  const { workMs = DEFAULT_CLOSE_MS, timeoutMs = DEFAULT_CLOSE_MS } = options;
  return {
    workMs: checkMs('workMs', workMs, 0, MAX_DURATION_MS),
    timeoutMs: checkMs('timeoutMs', timeoutMs, 0, MAX_DURATION_MS),
  };
}

/** Only undefined means "not given". Null is passed on, so that it is reported as a mistake. */
function pick<T>(given: T | undefined, byDefault: T | undefined): T | undefined;
function pick<T>(given: T | undefined, byDefault: T | undefined, otherwise: T): T;
function pick<T>(given: T | undefined, byDefault: T | undefined, otherwise?: T): T | undefined {
  if (given !== undefined) return given;
  return byDefault === undefined ? otherwise : byDefault;
}

function checkOptionalMs(name: string, value: unknown): number | undefined {
  return value === undefined ? undefined : checkMs(name, value, 1, MAX_DURATION_MS);
}

/** @throws RedisLockError `invalid_option` */
export function checkFlag(name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value;
  throw invalidOption(`${name} must be true or false, not ${show(value)}`);
}

function checkDeadline(value: unknown): Date | number | undefined {
  if (value === undefined || (typeof value === 'number' && Number.isFinite(value))) return value;
  if (types.isDate(value) && Number.isFinite(value.getTime())) return value;
  throw invalidOption(`deadline must be a valid Date or a wall time in ms, not ${show(value)}`);
}

function checkSignal(value: unknown): AbortSignal | undefined {
  if (value === undefined) return undefined;
  // No `instanceof`, because signals from another realm or a polyfill are valid too.
  const isSignal =
    typeof value === 'object' &&
    value !== null &&
    'aborted' in value &&
    'addEventListener' in value &&
    'removeEventListener' in value;
  if (isSignal) return value as AbortSignal;
  throw invalidOption(`signal must be an AbortSignal, not ${show(value)}`);
}

function checkResource(value: unknown): string | undefined {
  if (value === undefined || (typeof value === 'string' && value !== '')) return value;
  throw invalidOption(`resource must be a text of at least one character, not ${show(value)}`);
}
