import { needsChange } from '../../model/hot-advice.js';
import { chooseHot } from '../../model/hot-choice.js';
import type { ReportedHotLock } from './series.js';

/**
 * How many hot locks a report keeps. `ranked` limits the main ranking. `named` limits each of the two groups that are
 * listed apart: locks with long holds, and locks held by design. Locks whose advice asks for a change are kept in
 * addition.
 */
export const HOT_LIMITS = { ranked: 10, named: 5 } as const;

/**
 * Whether a lock has only single long holds. That is typical of a batch job, or of a leader lock that is not
 * known as one. Splitting such a lock into more keys would not help, so it is not ranked.
 */
export function hasLongHolds({ advice, holds }: ReportedHotLock): boolean {
  return advice === 'long_hold' && (holds ?? Infinity) <= 1;
}

export function isRanked(lock: ReportedHotLock): boolean {
  return !lock.isHeldByDesign && !hasLongHolds(lock);
}

/**
 * Keeps every lock that needs a change, and the hottest of each group in {@link HOT_LIMITS}. The groups have separate limits, so
 * that locks which are always held do not crowd out the others.
 */
export function limitHot(
  locks: readonly ReportedHotLock[],
  ranked: number = HOT_LIMITS.ranked,
): ReportedHotLock[] {
  const byDesign = locks.filter(({ isHeldByDesign }) => isHeldByDesign);
  const kept = new Set([
    ...chooseHot(locks.filter(isRanked), ranked),
    ...locks.filter(({ advice }) => needsChange(advice)),
    ...chooseHot(locks.filter(hasLongHolds), HOT_LIMITS.named),
    ...chooseHot(byDesign, HOT_LIMITS.named),
  ]);
  return chooseHot([...kept], Infinity);
}
