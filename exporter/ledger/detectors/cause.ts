import type { LostEvent } from '../../../contract/wire/event.js';
import { EARLY_END_US } from '../../../contract/wire/outcomes.js';
import type { Cause } from '../finding.js';
import type { Hold } from '../holds/hold.js';

/** An event loop that stood still for this share of a lease explains that the lease ended. */
const PAUSE_SHARE = 0.5;

/** Probable cause of a loss. @param goneUs when the key was certainly lost, by the clock of `serverId` */
export function causeOf(hold: Hold, goneUs: number | undefined, serverId: string | undefined): Cause {
  const { leaseEndUs, loopDelayMs, leaseMs } = hold;
  if (isOfAnother(hold, serverId)) return 'server_changed';
  if (goneUs !== undefined && leaseEndUs !== undefined && goneUs < leaseEndUs - EARLY_END_US)
    return 'deleted';
  if (loopDelayMs === undefined || leaseMs === 0) return 'unknown';
  if (loopDelayMs >= leaseMs * PAUSE_SHARE) return 'pause';
  return hold.is('watchdog') && !hold.is('reachedMaxHold') ? 'renewal_failed' : 'slow_work';
}

/** Probable cause of a loss that its client reports. @param serverId that the client talked to */
export function causeOfLoss(hold: Hold, loss: LostEvent, serverId: string | undefined): Cause {
  // No server was asked: the client's own clock showed the loss. A sample on the master may have found the lock gone before.
  if (loss.by === 'deadline' || loss.by === 'max_hold')
    return causeOf(hold, hold.suspicion?.seenUs, hold.suspicion?.serverId);
  if (!isOfAnother(hold, serverId) && hadTimeLeft(hold, loss)) return 'deleted';
  return causeOf(hold, loss.serverUs, serverId);
}

function isOfAnother({ serverId: grantedBy }: Hold, serverId: string | undefined): boolean {
  return grantedBy !== undefined && serverId !== undefined && grantedBy !== serverId;
}

/**
 * Whether the lease still ran when the loss was found, by the client's clock: the answer that finds a key of another
 * type has no time of Redis.
 */
function hadTimeLeft({ grantUs, leaseEndUs }: Hold, { sinceGrantMs, leaseMs }: LostEvent): boolean {
  if (sinceGrantMs < leaseMs) return true;
  // Renewed: only the ledger knows since when the last lease counts.
  return grantUs !== undefined && leaseEndUs !== undefined && grantUs + sinceGrantMs * 1000 < leaseEndUs;
}
