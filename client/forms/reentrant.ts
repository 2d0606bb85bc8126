import { ownerDigest } from '../../contract/lock-id.js';
import type { NestedPlan } from '../acquire/callers-lock.js';
import { enclosingEntry, validFirst } from '../acquire/enclosing-holds.js';
import type { ClientCore } from '../client-core.js';
import type { LockName } from '../events/lock-name.js';
import type { HeldLock } from '../hold/held-lock.js';
import { holdOf, Lease } from '../hold/lease.js';
import { invalidOption, show } from '../options/option-checks.js';
import type { AcquireOptions, LockKey } from '../options/options.js';
import { type Form, scriptedForm } from './locks.js';

/** Options of a reentrant lock, besides `AcquireOptions`. */
export interface ReentrantOptions extends AcquireOptions {
  /**
   * Calls with the same owner may hold the lock together. In a nested call, pass the outer call's lease. To enter from
   * anywhere, even another process, pass every call a text that is unique to the task, such as a UUID. Default: a new
   * owner, as with a lease of another lock, or of one that its owner has released.
   */
  owner?: Lease | string | undefined;
}

/**
 * The reentrant lock type, which an owner may acquire again while holding it. Each acquire is a separate hold, and the
 * lock is free when the last hold has ended.
 */
export function reentrantForm(core: ClientCore): Form<LockKey, Lease, ReentrantOptions> {
  return {
    ...scriptedForm(core, 'reentrant'),
    plan(key, options, { isScoped }): NestedPlan {
      const plan = core.plan(options, { form: 'reentrant', isScoped });
      const owner = options?.owner;
      const name = core.nameOf(key);
      const given = owner instanceof Lease ? undefined : digestOf(owner);
      const outer =
        owner instanceof Lease ? entryOf(holdOf(owner), name) : given && enclosingEntry(name, given);
      if (!outer) return { ...plan, ownerDigest: given ?? ownerDigest(core.context.tokens.next()) };
      const outerPlan = outer.grant.plan;
      const outerLeftMs = Math.floor(outer.remainingMs());
      // Read the outer hold's current limit instead of its option, because `renew()` may have extended the default
      // `maxHoldMs`.
      const outerLimitMs = outerPlan.watchdog ? outer.term.maxHoldEndMs - outer.now() : 0;
      // The inner hold inherits the outer hold's watchdog and lasts at least as long. Otherwise it would report a loss
      // while its owner still has the lock.
      return {
        ...plan,
        ownerDigest: outerPlan.ownerDigest,
        outer,
        leaseMs: Math.max(plan.leaseMs, outerLeftMs),
        maxHoldMs:
          options?.maxHoldMs ?? Math.max(plan.maxHoldMs, outerPlan.maxHoldMs, outerLeftMs, outerLimitMs),
        isMaxHoldSet: plan.isMaxHoldSet || outerPlan.isMaxHoldSet,
        watchdog: plan.watchdog || outerPlan.watchdog,
      };
    },
  };
}

/** Finds a running entry of this lock that belongs to the owner of `hold`, preferably `hold` itself. */
function entryOf(hold: HeldLock, { lock }: LockName): HeldLock | undefined {
  if (hold.identity.form !== 'reentrant' || hold.identity.name.lock !== lock) return undefined;
  return validFirst(hold.isSettled ? hold.entries() : [hold, ...hold.entries()]);
}

function digestOf(owner: unknown): string | undefined {
  if (owner === undefined) return undefined;
  if (typeof owner === 'string' && owner !== '') return ownerDigest(owner);
  throw invalidOption(
    `owner must be the outer call's lease, or a text of at least one character, not ${show(owner)}`,
  );
}
