import type { LostEvent } from '../../../contract/wire/event.js';
import type { Loss } from '../finding.js';
import type { Hold } from '../holds/hold.js';
import { partyOf } from '../holds/party.js';
import { causeOfLoss } from './cause.js';

/** A loss that a client reports, with what is known of its hold. @param serverId that the client talked to */
export function describeLoss(hold: Hold, event: LostEvent, serverId: string | undefined): Loss {
  const { lock, resource } = hold;
  const { by, sinceGrantMs, leaseMs, loopDelayMs } = event;
  const goneUs = hold.serverId === serverId ? event.serverUs : undefined;
  return {
    kind: 'lost',
    resource,
    lock,
    holder: partyOf(hold),
    loss: { by, sinceGrantMs, leaseMs, loopDelayMs },
    goneUs: goneUs ?? (by === 'deadline' ? goneBefore(hold) : undefined),
    cause: causeOfLoss(hold, event, serverId),
  };
}

/** When the lock of a hold whose lease is over was gone at the latest: its end, or a sample that found it gone before. */
function goneBefore({ suspicion, serverId, leaseEndUs }: Hold): number | undefined {
  if (suspicion === undefined || suspicion.serverId !== serverId) return leaseEndUs;
  return Math.min(suspicion.seenUs, leaseEndUs ?? suspicion.seenUs);
}
