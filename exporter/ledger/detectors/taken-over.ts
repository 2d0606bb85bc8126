import type { Hold } from '../holds/hold.js';

/**
 * Whether someone else was granted the lock after the silent `hold`, according to a sample or to a grant by the same
 * server. Grants of different servers cannot be ordered, by their clocks or by the arrival of their reports.
 * @param holds all holds of the lock
 */
export function isTakenOver(hold: Hold, holds: readonly Hold[]): boolean {
  if (hold.suspicion?.found !== undefined) return true;
  return holds.some((other) => isYounger(other, hold));
}

/** Whether one hold was granted after the other, by the same server, and excludes it. */
export function isYounger(one: Hold, other: Hold): boolean {
  if (one.grantUs === undefined || other.grantUs === undefined || one.sharesWith(other)) return false;
  if (one.serverId === undefined || one.serverId !== other.serverId || one.grantUs <= other.grantUs)
    return false;
  // A clock that was set back puts an earlier grant after a later one: the fences decide.
  return one.fence === undefined || other.fence === undefined || one.fence > other.fence;
}
