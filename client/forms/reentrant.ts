import { ownerDigest } from '../../contract/lock-id.js';
import { enclosingEntry } from '../acquire/enclosing-holds.js';
import type { ClientCore } from '../client-core.js';
import type { Lease } from '../hold/lease.js';
import { invalidOption, show } from '../options/option-checks.js';
import type { AcquireOptions, LockKey } from '../options/options.js';
import { type Form, scriptedForm } from './locks.js';

/** Options of a reentrant lock, besides `AcquireOptions`. */
export interface ReentrantOptions extends AcquireOptions {
  /**
   * Calls with the same owner may hold the lock together, from any process. Use a string that is unique to the task,
   * such as a UUID. Default: the owner of the enclosing `withLock` of this key. Without this option, a call outside any
   * `withLock` of the key is a new owner.
   */
  owner?: string;
}

/**
 * The reentrant lock type, which an owner may acquire again while holding it. Each acquire is a separate hold, and the
 * lock is free when the last hold has ended.
 */
export function reentrantForm(core: ClientCore): Form<LockKey, Lease, ReentrantOptions> {
  return {
    ...scriptedForm(core, 'reentrant'),
    plan(key, options) {
      const plan = core.plan(options, 'reentrant');
      const given = digestOf(options?.owner);
      const outer = enclosingEntry(core.nameOf(key), given);
      if (outer === undefined)
        return { ...plan, ownerDigest: given ?? ownerDigest(core.context.tokens.next()) };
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
        leaseMs: Math.max(plan.leaseMs, outerLeftMs),
        maxHoldMs:
          options?.maxHoldMs ?? Math.max(plan.maxHoldMs, outerPlan.maxHoldMs, outerLeftMs, outerLimitMs),
        isMaxHoldSet: plan.isMaxHoldSet || outerPlan.isMaxHoldSet,
        watchdog: plan.watchdog || outerPlan.watchdog,
      };
    },
  };
}

function digestOf(owner: unknown): string | undefined {
  if (owner === undefined) return undefined;
  if (typeof owner === 'string' && owner !== '') return ownerDigest(owner);
  throw invalidOption(`owner must be a text of at least one character, not ${show(owner)}`);
}
