import { isQueued, tokenSuffix } from '../../contract/forms.js';
import { FINITE_WORK_MARK, MINIMUM_HOLD_MARK } from '../../contract/token-mark.js';
import type { AcquireArgs } from '../../lua/arguments.js';
import { helperKeys } from '../../lua/forms/helper-keys.js';
import type { ClientContext } from '../client-context.js';
import type { LockName } from '../events/lock-name.js';
import type { AcquirePlan } from '../options/options.js';

/**
 * Lock types for which a release never shortens the TTL of the key that stores the fencing token. Successive readers of
 * a read/write lock share one token, and a master of a Redlock may miss a grant.
 */
const TYPES_WITH_FIXED_FENCE_TTL: ReadonlySet<AcquirePlan['form']> = new Set([
  'read',
  'write',
  'redlock',
] as const);

/** Arguments for the scripts of one hold, with a new token. */
export function acquireArgs(context: ClientContext, name: LockName, plan: AcquirePlan): AcquireArgs {
  const { fenceTtlMs, queue } = context;
  const args: AcquireArgs = {
    key: name.key,
    fenceKey: plan.fence ? name.fenceKey : null,
    token: context.tokens.next(markOf(plan)) + tokenSuffix(plan.form, plan.ownerDigest, context.senderTag),
    leaseMs: plan.leaseMs,
    fenceTtlMs,
    fenceLife:
      plan.fence && !context.isFenceTtlFixed && !TYPES_WITH_FIXED_FENCE_TTL.has(plan.form)
        ? 'auto'
        : undefined,
  };
  // Each key of a `multi` lock uses the scripts of the plain lock, so it needs no further arguments.
  if (plan.form === undefined || plan.form === 'multi') return args;
  args.form = {
    helperKeys: helperKeys(name.fenceKey),
    fenceTtlMs: plan.fence ? fenceTtlMs : 0,
    waiterTimeoutMs: isQueued(plan.form) && plan.waitMs > 0 ? queue.waiterTimeoutMs : 0,
    maxWaiters: queue.maxWaiters,
  };
  return args;
}

function markOf({ holdAtLeastMs, watchdog, isMaxHoldSet }: AcquirePlan): string {
  if (holdAtLeastMs > 0) return MINIMUM_HOLD_MARK;
  return watchdog && !isMaxHoldSet ? FINITE_WORK_MARK : '';
}
