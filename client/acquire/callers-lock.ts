import { isShared } from '../../contract/forms.js';
import type { ClientContext } from '../client-context.js';
import type { LeaseLostError } from '../errors.js';
import type { LockName } from '../events/lock-name.js';
import type { HeldLock } from '../hold/held-lock.js';
import type { AcquirePlan } from '../options/options.js';
import { enclosingHolds, validFirst } from './enclosing-holds.js';

/** A call gives up when its caller has this share of its lease left. More would fail the listeners of healthy work. */
const RESERVE_SHARE = 0.1;

export interface NestedPlan extends AcquirePlan {
  /** The owner's entry of a reentrant lock, in which this call is nested. */
  readonly outer?: HeldLock;
}

/**
 * The holds that the caller of an acquire already has on the same lock. They may be lost, but their work still runs.
 *
 * Unless the call can join them, it waits for its own caller. That is harmless if the caller does not await it, as with
 * an event listener, and a deadlock otherwise. The client cannot tell which, so the call waits, but outside Redis's
 * queue, and only as long as the caller's lease is safe.
 */
export class CallersLock {
  /** Innermost first. */
  readonly #holds: readonly [HeldLock, ...HeldLock[]];
  /** The time that each hold must have left when the call gives up. */
  readonly #reservesMs: readonly number[];

  static find(context: ClientContext, { lock }: LockName, plan: NestedPlan): CallersLock | undefined {
    const entry = plan.outer ?? entryOfOwner(context, lock, plan);
    if (entry !== undefined) return new CallersLock([entry]);
    const enclosing = enclosingHolds();
    if (enclosing.length === 0) return undefined;
    // Another connection may lead to another Redis. Only reentrant locks are meant to be nested across clients.
    const [first, ...rest] = enclosing
      .filter(
        ({ redis, hold }) => redis === context.redis || (plan.ownerDigest && hold.grant.plan.ownerDigest),
      )
      .map(({ hold }) => hold)
      .filter(({ identity }) => identity.name.lock === lock);
    return first && new CallersLock([first, ...rest]);
  }

  private constructor(holds: readonly [HeldLock, ...HeldLock[]]) {
    this.#holds = holds;
    // A call that is made late in the lease still gets half of the rest, because its caller may be about to finish.
    this.#reservesMs = holds.map((hold) =>
      Math.min(hold.term.leaseMs * RESERVE_SHARE, hold.remainingMs() / 2),
    );
  }

  get isHeld(): boolean {
    return this.#holds.some((hold) => hold.remainingMs() > 0);
  }

  /** Set if the calling code has lost this lock, and is still running. */
  get loss(): LeaseLostError | undefined {
    const [hold] = this.#holds;
    return hold.isSettled ? undefined : hold.loss;
  }

  /** The holds that are reads, and not lost. */
  get reads(): HeldLock[] {
    return this.#holds.filter((hold) => hold.identity.form === 'read' && hold.loss === undefined);
  }

  /** The hold that the call may share: a read within a read, or an entry of the same owner. */
  joinableBy({ form, ownerDigest }: AcquirePlan): HeldLock | undefined {
    const [hold] = this.#holds;
    const outer = hold.grant.plan;
    return isShared(form) && outer.form === form && outer.ownerDigest === ownerDigest ? hold : undefined;
  }

  /** Monotonic time at which the call must give up, unless the caller renews or releases before. Otherwise Infinity. */
  giveUpMs(): number {
    const times = this.#holds.map(({ isHeld, term }, at) =>
      isHeld ? term.endMs - (this.#reservesMs[at] ?? 0) : Number.POSITIVE_INFINITY,
    );
    return Math.min(...times);
  }
}

/** Finds an entry of the call's owner that does not enclose the call. */
function entryOfOwner(
  { holds }: ClientContext,
  lock: string,
  { ownerDigest }: AcquirePlan,
): HeldLock | undefined {
  if (ownerDigest === undefined) return undefined;
  // Ignore the owner's lost `withLock` entries. A call with the same owner from outside that `withLock` is a retry of
  // the task, and may acquire the lock again.
  return validFirst(
    holds.entriesOf(lock, ownerDigest).filter(({ loss, grant }) => !(loss && grant.plan.isScoped)),
  );
}
