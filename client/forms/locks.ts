import type { LockForm } from '../../contract/forms.js';
import { runInside } from '../acquire/enclosing-holds.js';
import type { ClientCore } from '../client-core.js';
import { acquireError, LeaseLostError, type LockLabel, WorkAbortedError, withWork } from '../errors.js';
import type { Hold } from '../hold/hold.js';
import { type AcquireResult, holdOf, type Lease } from '../hold/lease.js';
import type { AcquireOptions, AcquirePlan, CallKind, LockKey } from '../options/options.js';
import type { AcquireFailure } from '../results.js';
import { CallSpans } from '../tracing/call-spans.js';
import type { LockTracer } from '../tracing/tracer.js';

type Releasable = Pick<Lease, 'loss' | 'release'>;

/** Receives the result of an acquire, and the lock that an error should name. */
export type OnResult<Held> = (result: AcquireResult<Held>, label: LockLabel) => void;

type Answer<Held> = Parameters<OnResult<Held>>;

/** The steps that each lock type (plain, reentrant, fair and so on) implements in its own way. */
export interface Form<Key, Held, Options> {
  /** Checks the options. */
  plan(key: Key, options: Options | undefined, call: Pick<CallKind, 'isScoped'>): AcquirePlan;
  take(key: Key, plan: AcquirePlan, onResult: OnResult<Held>): void;
  /** The single leases of a grant. */
  leasesOf(held: Held): readonly Lease[];
}

const SCOPED = { isScoped: true } as const;
const UNSCOPED = { isScoped: false } as const;

/** The three ways to take a lock, the same for every lock type. */
export class Locks<Key = LockKey, Held extends Releasable = Lease, Options = AcquireOptions> {
  readonly #core: ClientCore;
  readonly #form: Form<Key, Held, Options>;

  /** Made by the lock client. */
  constructor(core: ClientCore, form: Form<Key, Held, Options>) {
    this.#core = core;
    this.#form = form;
  }

  /**
   * Makes one attempt to take a lock, and never waits for a lock that is held. A failure is returned, not thrown.
   * @throws RedisLockError `invalid_option`, before anything is sent
   */
  tryAcquire(key: Key, options?: Omit<Options, 'waitMs'>): Promise<AcquireResult<Held>> {
    const given = options as Options | undefined;
    if (this.#core.tracer) return this.#takeTraced(key, given, { waitMs: 0 }).then(([result]) => result);
    return new Promise((resolve) =>
      this.#start(key, { ...this.#form.plan(key, given, UNSCOPED), waitMs: 0 }, resolve),
    );
  }

  /**
   * Acquires a lock, waiting up to `waitMs`. Transient Redis errors are retried; permanent ones end the call at once.
   * @throws RedisLockError `invalid_option`, before anything is sent
   * @throws AcquireError if the lock was not granted, with a subclass for each outcome
   * @throws LeaseLostError if called from work that has lost this lock
   */
  acquire(key: Key, options?: Options): Promise<Held> {
    if (this.#core.tracer)
      return this.#takeTraced(key, options).then(([result, label]) => {
        if (result.outcome !== 'acquired') throw errorOf(label, result);
        return result.lease;
      });
    return new Promise((resolve, reject) =>
      this.#start(key, this.#form.plan(key, options, UNSCOPED), (result, label) => {
        if (result.outcome === 'acquired') resolve(result.lease);
        else reject(errorOf(label, result));
      }),
    );
  }

  /**
   * Acquires a lock as `acquire` does, runs the work, and releases the lock. Resolves with the work's result, after
   * Redis has replied to the release. After a loss, it waits up to `exitFlushMs` to report the loss before it rejects.
   * `lease.signal` aborts before the release, however the work has ended.
   * @throws any error of the work, even if the lease was also lost
   * @throws LeaseLostError when the work resolved but the lease was lost. The error has the work's `result`, and a
   *   promise for the `release`
   * @throws RedisLockError `client_closed`, with the work's `result`, when the work resolved after the client had
   *   aborted it at the exit of the process
   * @throws AcquireError when the lock was not granted; the work was not started
   */
  async withLock<Result>(
    key: Key,
    options: Options,
    work: (lease: Held) => Promise<Result> | Result,
  ): Promise<Result> {
    const core = this.#core;
    const plan = this.#form.plan(key, options, SCOPED);
    const spans = core.tracer && new CallSpans(core.tracer, plan);
    let whose: 'own' | 'others' = 'others';
    let isExiting = false;
    try {
      const [taken, label] = await (spans ? this.#takeIn(spans, key, plan) : this.#take(key, plan));
      // A `multi` lock fails with `slow_reply` when it lost one key while it waited for another, so this call has a
      // loss to flush.
      if (taken.outcome === 'timeout' && taken.reason === 'slow_reply') whose = 'own';
      if (taken.outcome !== 'acquired') throw errorOf(label, taken);
      const { lease } = taken;
      const holds = this.#form.leasesOf(lease).map(holdOf);
      let result: Result;
      try {
        const run = () => this.#run(holds, label, plan, () => work(lease));
        result = await (spans ? spans.runInHold(run) : run());
        isExiting = holds.some(isToldToStop);
      } catch (error) {
        isExiting = holds.some(isToldToStop);
        // Steps that still run, such as the other branches of a `Promise.all`, get the error as the signal's reason.
        for (const hold of holds) hold.stopWork(error);
        throw error;
      } finally {
        const released = lease.release();
        // After a loss the reply is not awaited, because there is nothing left to protect.
        if (lease.loss === undefined) await released;
        if (lease.loss !== undefined) whose = 'own';
      }
      if (lease.loss !== undefined) throw withWork(lease.loss, { result, release: lease.release() });
      if (isExiting) throw new WorkAbortedError(label, result);
      return result;
    } catch (error) {
      // An uncaught error ends the process without the emitter's last flush, and the holder would look killed.
      await (isExiting && whose === 'others' ? core.context.events.flushAtExit() : core.flushLosses(whose));
      throw error;
    }
  }

  #start(key: Key, plan: AcquirePlan, onResult: OnResult<Held>): void {
    this.#form.take(key, plan, (result, label) => {
      const flushed = result.outcome === 'acquired' ? undefined : this.#core.failures.after(result);
      if (flushed) void flushed.then(() => onResult(result, label));
      else onResult(result, label);
    });
  }

  #take(key: Key, plan: AcquirePlan): Promise<Answer<Held>> {
    return new Promise((resolve) => this.#start(key, plan, (...answer) => resolve(answer)));
  }

  #run<Result>(holds: readonly Hold[], label: LockLabel, plan: AcquirePlan, work: () => Result): Result {
    // The signal may have aborted between the grant and now.
    if (plan.signal?.aborted)
      throw acquireError(label, { outcome: 'aborted', reason: 'signal', cause: plan.signal.reason });
    return plan.form === undefined ? work() : runInside(this.#core.context.redis, holds, work);
  }

  /** Acquires a lock, and ends the tracing span of the wait with the outcome. */
  async #takeIn(spans: CallSpans, key: Key, plan: AcquirePlan): Promise<Answer<Held>> {
    let answer: Answer<Held> | undefined;
    try {
      answer = await this.#take(key, { ...plan, observer: spans });
      return answer;
    } finally {
      spans.endWait(answer?.[0] ?? { outcome: 'invalid' });
    }
  }

  async #takeTraced(key: Key, options?: Options, changes?: Partial<AcquirePlan>): Promise<Answer<Held>> {
    const plan = { ...this.#form.plan(key, options, UNSCOPED), ...changes };
    const spans = new CallSpans(this.#core.tracer as LockTracer, plan);
    const answer = await this.#takeIn(spans, key, plan);
    if (answer[0].outcome === 'acquired') spans.beginHold();
    return answer;
  }
}

/** While the work of a `withLock` runs, only the exit of the process tells it to stop without a loss. */
function isToldToStop(hold: Hold): boolean {
  return hold.isToldToStop;
}

/**
 * Chooses the error for a failed acquire. A nested acquire in work that has lost the lock throws that `LeaseLostError`,
 * because an `AcquireError` would make the outer caller believe that no work was started.
 */
function errorOf(label: LockLabel, failure: AcquireFailure): Error {
  const isLostWork = failure.outcome === 'aborted' && failure.isInLostWork;
  return isLostWork && failure.cause instanceof LeaseLostError ? failure.cause : acquireError(label, failure);
}

/** Builds a lock type whose logic is entirely in its Lua scripts. @param form undefined for the plain lock */
export function scriptedForm(core: ClientCore, form?: LockForm): Form<LockKey, Lease, AcquireOptions> {
  return {
    plan: (_, options, { isScoped }) => core.plan(options, { form, isScoped }),
    take: (key, plan, onResult) => core.take(core.nameOf(key, plan.resource), plan, onResult),
    leasesOf: (lease) => [lease],
  };
}
