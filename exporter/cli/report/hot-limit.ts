import { chooseHot, SATURATED_BUSY } from '../../model/hot-choice.js';
import type { ReportedHotLock } from './series.js';

/** Locks in a report besides the saturated ones: those that are ranked, and those of each kind that is only named. */
export const HOT_LIMITS = { ranked: 10, named: 5 } as const;

/** One hold fills a minute. A leader whose resource has no such kind looks like this, and more keys would not help it. */
export function hasLongHolds({ isHeldByDesign, holds, busyRatio }: ReportedHotLock): boolean {
  return !isHeldByDesign && (holds ?? Infinity) <= 1 && busyRatio >= SATURATED_BUSY;
}

export function isRanked(lock: ReportedHotLock): boolean {
  return !lock.isHeldByDesign && !hasLongHolds(lock);
}

/** A lock that never changed hands is a leader with standbys, or hangs. */
export function showsSaturated({ isSaturated, holds }: ReportedHotLock): boolean {
  return Boolean(isSaturated) && holds !== 0;
}

/** Keeps every saturated lock and the hottest of each kind, so that locks which are always held push out no others. */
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
