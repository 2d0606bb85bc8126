import { chooseHot, SATURATED_BUSY } from '../../model/hot-choice.js';
import type { ReportedHotLock } from './series.js';

/**
 * How many hot locks a report keeps. `ranked` limits the main ranking. `named` limits each of the two groups that are
 * listed apart: locks with long holds, and locks held by design. Saturated locks (nearly always held while callers fail
 * or wait) are kept in addition.
 */
export const HOT_LIMITS = { ranked: 10, named: 5 } as const;

/**
 * Whether a single hold kept the lock busy for nearly a whole minute. That is typical of a leader lock that is not
 * known as one. Splitting such a lock into more keys would not help, so it is not ranked.
 */
export function hasLongHolds({ isHeldByDesign, holds, busyRatio }: ReportedHotLock): boolean {
  return !isHeldByDesign && (holds ?? Infinity) <= 1 && busyRatio >= SATURATED_BUSY;
}

export function isRanked(lock: ReportedHotLock): boolean {
  return !lock.isHeldByDesign && !hasLongHolds(lock);
}

/**
 * Whether to show the lock as saturated. Not if it never changed hands, because it is then a leader with standbys, or
 * hangs.
 */
export function showsSaturated({ isSaturated, holds }: ReportedHotLock): boolean {
  return Boolean(isSaturated) && holds !== 0;
}

/**
 * Keeps every saturated lock, and the hottest of each group in {@link HOT_LIMITS}. The groups have separate limits, so
 * that locks which are always held do not crowd out the others.
 */
export function limitHot(
  locks: readonly ReportedHotLock[],
  ranked: number = HOT_LIMITS.ranked,
): ReportedHotLock[] {
  const byDesign = locks.filter(({ isHeldByDesign }) => isHeldByDesign);
  const kept = new Set([
    ...chooseHot(locks.filter(isRanked), ranked),
    ...locks.filter(showsSaturated),
    ...chooseHot(locks.filter(hasLongHolds), HOT_LIMITS.named),
    ...chooseHot(byDesign, HOT_LIMITS.named),
  ]);
  return chooseHot([...kept], Infinity);
}
