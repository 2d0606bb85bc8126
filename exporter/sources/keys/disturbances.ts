import type { Disturbance } from '../../model/events.js';
import type { KnownKey } from './known-key.js';

/** Monotonic time at which the last stall and the last failover of one server ended, or will end. */
export type Disturbances = Partial<Record<Disturbance, number>> & {
  /** Duration of the last stall. */
  stallMs?: number;
  /** When the old master of the last failover last answered. */
  failoverFromMs?: number;
  /** The time until which the new master of the last failover may lack a replica in sync. */
  unsyncedMs?: number;
};

/** Redis counts as stalled if it does not answer for this long, because callers then time out. */
export const STALL_MS = 1000;
/**
 * Time from a failover until the new master has a replica in sync. Some lock clients, such as Redisson,
 * wait for a replica to acknowledge each grant. During this time they time out and never release the lock.
 */
export const REJOIN_MS = 20_000;
/** Commands that clients queued during a stall or failover reach Redis within this time after it has ended. */
const BACKLOG_MS = 2000;
/** Longest assumed time until the periodic SCAN finds a lock whose grant no change notification reported. */
const MAX_SWEEP_DELAY_MS = 300_000;

/**
 * The stall or failover that may explain why a lock expired: it came after the lock's last grant or renewal, or may
 * have delayed that write. Undefined if there was none.
 */
export function disturbedBy(
  { hold, firstSeen, heldSince, facts }: KnownKey,
  ended: Disturbances = {},
): Disturbance | undefined {
  const writtenMs = hold?.extendedMs ?? firstSeen.monoMs - MAX_SWEEP_DELAY_MS;
  // A lock that names a thread may be reentrant. If a failover lost its release, the thread's next acquire re-enters
  // the old hold and looks like a renewal. So any failover since the start of the hold counts.
  const mayReenter = facts.owner?.thread !== undefined;
  const sinceMs = {
    stall: writtenMs,
    failover: mayReenter ? Math.min(writtenMs, heldSince.monoMs) : writtenMs,
  };
  // A lock that names a thread is probably Redisson's. Redisson abandons a grant that no replica acknowledges, so blame
  // the failover if the hold began before the new master had a replica in sync.
  if (mayReenter && sinceMs.failover <= (ended.unsyncedMs ?? Number.NEGATIVE_INFINITY)) return 'failover';
  return (['failover', 'stall'] as const).find(
    (kind) => sinceMs[kind] <= (ended[kind] ?? Number.NEGATIVE_INFINITY) + BACKLOG_MS,
  );
}
