import type { Hold } from '../holds/hold.js';

/**
 * Whether another than the silent `hold` has been granted its lock since: by a sample on the master, or by a report of the server
 * that had granted `hold`. Another server's clock does not tell which of two grants was the later one, nor does the order in which
 * they are heard of: a report may come late.
 *
 * @param holds of the lock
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
