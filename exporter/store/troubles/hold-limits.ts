import type { ResourcePolicy } from '../../config/policy.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import { followsHolds } from '../../model/figures.js';
import { stuckMsOf, TROUBLE_LIMITS } from '../../model/verdict.js';
import { expiryMonoMs, type KnownKey } from '../../sources/keys/known-key.js';
import type { ResourceRecord } from '../resources/record.js';
import type { Habit } from '../usage/pattern.js';
import type { KeyUse } from '../usage/uses.js';

/** A lock library's renewal timer does not renew more often than this within one lease. */
const MAX_RENEWALS_PER_LEASE = 20;
/**
 * A holder is considered to have stopped renewing after this multiple of the longest usual gap between renewals, but
 * not before `longHoldMs`.
 */
const SILENT_GAPS = 3;
/**
 * Minimum remaining TTL for a hung lock to need an operator. A lock with less expires before anybody could release it
 * by hand.
 */
export const MUCH_LEFT_MS = 180_000;

type Sources = Pick<ResourceRecord, 'sources'> | undefined;

/**
 * The longest normal hold time. Undefined until enough releases were seen, and while the exporter does not see every
 * hold of the resource.
 */
export function usualHoldMs(habit: Habit | undefined, record: Sources): number | undefined {
  return followsHolds(record?.sources ?? []) ? habit?.usualMs : undefined;
}

/**
 * Age above which a hold counts as overdue or stuck, by what Redis shows of its use; `Infinity` if nothing shows how long
 * it should take. Work that our lock client renews has its limits in `work-limits.ts` instead.
 */
export function holdLimitMs(
  key: KnownKey,
  { use, isKnown, habit, isUntimed }: KeyUse,
  record: Sources,
  policy: ResourcePolicy,
): number {
  if (use === 'expiring' && isKnown && policy.kind !== 'cron') return Infinity;
  if (policy.holdLimitMs !== undefined) return policy.holdLimitMs;
  if (use !== 'mutex') return Infinity;
  const isReleased = ['mutex', 'try'].includes(policy.kind) && habit.hasLimit;
  if (isReleased && !isUntimed && usualHoldMs(habit, record) !== undefined) return habit.longMs;
  const byUse = TROUBLE_LIMITS.longHoldFactor * habit.longestMs;
  return key.isRenewed ? Math.max(byUse, stuckMsOf(key.longestLeftMs)) : Infinity;
}

/** Whether a holder that used to renew has stopped, with much of its lease left. */
export function hasFallenSilent(key: KnownKey, { use, habit }: KeyUse, monoMs: number): boolean {
  const { hold, isRenewed, longestLeftMs, leftMs } = key;
  const gapMs = habit.longestGapMs;
  if (gapMs === undefined || leftMs === null || (expiryMonoMs(key) ?? 0) - monoMs < MUCH_LEFT_MS)
    return false;
  if (use === 'expiring' || !(isRenewed || use === 'leader' || habit.isKept(key.name))) return false;
  // Without change notifications (no `hold`), estimate the time since the last renewal from how far the TTL has fallen.
  const silentMs = hold ? monoMs - hold.extendedMs : longestLeftMs - leftMs;
  return silentMs > Math.max(TROUBLE_LIMITS.longHoldMs, SILENT_GAPS * gapMs);
}

/**
 * Whether `heldMs` is the duration of one hold that is still running. It is not if the key stayed after its release, or
 * if several holds followed each other without a visible break.
 * @param isTraced MONITOR has shown a command of this hold, and would have shown its release
 */
export function isOneRunningHold(
  key: KnownKey,
  heldMs: number,
  { isTraced }: { readonly isTraced: boolean },
): boolean {
  const { owner, facts, hold, longestLeftMs } = key;
  if (owner === null || hold?.state === 'released' || hold?.isRewritten) return false;
  if (facts.staysAfterRelease) return hold?.state === 'granted';
  if (isTraced) return true;
  // Too many renewals mean separate holds: taking the lock again at once with the same token looks like a renewal.
  const leases = heldMs / Math.max(longestLeftMs, MS_PER_SECOND);
  return (hold?.renewals ?? 0) <= MAX_RENEWALS_PER_LEASE * (1 + leases);
}
