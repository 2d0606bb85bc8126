import { wasGrantedBeforeEnd } from '../../../../contract/later-grant.js';
import type { LockEvent, LostEvent } from '../../../../contract/wire/event.js';
import type { Note } from '../../../../contract/wire/note.js';
import { EARLY_END_US } from '../../../../contract/wire/outcomes.js';
import type { Cause } from '../../../findings/causes.js';
import type { Loss, LossFacts } from '../../../findings/finding.js';
import { type Hold, partyOf } from '../hold.js';

/** A loss is blamed on a pause if the client's event loop was blocked for at least this share of the lease. */
const PAUSE_SHARE = 0.5;

/** Probable cause of a loss. @param goneUs when the key was certainly lost, by the clock of `serverId` */
export function causeOf(hold: Hold, goneUs: number | undefined, serverId: string | undefined): Cause {
  const { leaseEndUs, loopDelayMs, leaseMs } = hold;
  if (isOfAnotherServer(hold, serverId)) return 'server_changed';
  if (goneUs !== undefined && leaseEndUs !== undefined && goneUs < leaseEndUs - EARLY_END_US)
    return 'deleted';
  if (loopDelayMs === undefined || leaseMs === 0) return 'unknown';
  if (loopDelayMs >= leaseMs * PAUSE_SHARE) return 'pause';
  return hold.is('watchdog') && !hold.is('reachedMaxHold') ? 'renewal_failed' : 'slow_work';
}

/** Probable cause of a loss that a client reports. @param serverId the Redis server that the client was using */
function causeOfLoss(hold: Hold, loss: LostEvent, serverId: string | undefined): Cause {
  // The client detected this loss by its own timer, so the event has no time from Redis. Instead use the time at which
  // the exporter's sample found the key gone, if it did.
  if (loss.by === 'deadline' || loss.by === 'max_hold')
    return causeOf(hold, hold.suspicion?.seenUs, hold.suspicion?.serverId);
  if (!isOfAnotherServer(hold, serverId) && hadTimeLeft(hold, loss)) return 'deleted';
  return causeOf(hold, loss.serverUs, serverId);
}

function isOfAnotherServer({ serverId: grantedBy }: Hold, serverId: string | undefined): boolean {
  return grantedBy !== undefined && serverId !== undefined && grantedBy !== serverId;
}

/**
 * Whether the lease was still running when the client detected the loss. It uses the client's clock, because the reply
 * has no Redis time if the key was replaced by one of another type.
 */
function hadTimeLeft({ grantUs, leaseEndUs }: Hold, { sinceGrantMs, leaseMs }: LostEvent): boolean {
  if (sinceGrantMs < leaseMs) return true;
  // The first lease is over, but the hold may have been renewed. The event does not say when, so use the tracked lease
  // end.
  return grantUs !== undefined && leaseEndUs !== undefined && grantUs + sinceGrantMs * 1000 < leaseEndUs;
}

/**
 * Describes a loss that a client reports, adding the known facts about its hold.
 * @param serverId the Redis server that the client was using
 */
export function describeLoss(hold: Hold, event: LostEvent, serverId: string | undefined): Loss {
  const { lock, resource } = hold;
  const goneUs = hold.serverId === serverId ? event.serverUs : undefined;
  return {
    kind: 'lost',
    resource,
    lock,
    holder: partyOf(hold),
    loss: factsOf(event),
    goneUs: goneUs ?? (event.by === 'deadline' ? goneBefore(hold) : undefined),
    cause: causeOfLoss(hold, event, serverId),
  };
}

/**
 * Describes a loss that is known only from a note: the record that a lock client writes to a Redis stream after a loss.
 */
export function describeNote(note: Note): Loss {
  const { event, grantUs, app, instance } = note;
  const { lock, resource, owner, fence, traceId, serverId = note.serverId, sinceGrantMs, leaseMs } = event;
  // Estimate when the lease ended, because the note does not list renewals. A blocked process detects the end late, so
  // subtract its event loop delay, but do not go below one lease.
  const leaseEndMs = sinceGrantMs - Math.min(event.loopDelayMs, Math.max(0, sinceGrantMs - leaseMs));
  return {
    kind: 'lost',
    resource,
    lock,
    holder: { owner, fence, grantUs, serverId, producer: undefined, app, instance, traceId },
    loss: factsOf(event),
    goneUs: event.serverUs ?? Math.round(grantUs + leaseEndMs * 1000),
    cause: causeOfNote(note),
  };
}

function causeOfNote({ event, watchdog }: Note): Cause {
  const { by, sinceGrantMs, leaseMs, loopDelayMs, isAfterMaxHold } = event;
  const wasPaused = loopDelayMs >= leaseMs * PAUSE_SHARE;
  // A reply from Redis revealed the loss before the client's own deadline, so the key vanished while its lease still
  // ran.
  if (by !== 'deadline' && (sinceGrantMs < leaseMs || (watchdog && !wasPaused))) return 'deleted';
  if (wasPaused) return 'pause';
  return watchdog && !isAfterMaxHold ? 'renewal_failed' : 'slow_work';
}

function factsOf({ by, sinceGrantMs, leaseMs, loopDelayMs, isAfterMaxHold }: LostEvent): LossFacts {
  return { by, sinceGrantMs, leaseMs, loopDelayMs, ...(isAfterMaxHold && { isAfterMaxHold }) };
}

/**
 * The time by which an expired hold's key was certainly gone: the end of its lease, or the time of an earlier sample
 * that found the key gone.
 */
function goneBefore({ suspicion, serverId, leaseEndUs }: Hold): number | undefined {
  if (suspicion === undefined || suspicion.serverId !== serverId) return leaseEndUs;
  return Math.min(suspicion.seenUs, leaseEndUs ?? suspicion.seenUs);
}

type Ending<Kind> = Extract<LockEvent, { kind: Kind; outcome: 'expired' | 'stolen' }>;

/** An event that shows that a holder no longer owns its lock: a loss, or a rejected renewal, check or release. */
export type NotOwnedEvent = Ending<'renew'> | Ending<'check'> | Ending<'release'> | LostEvent;

/**
 * Returns the event if it shows that the holder no longer owns its lock, and otherwise undefined. A `lost` event that a
 * release detected is skipped: the work had already finished, and the `release` event that follows says when.
 */
export function readNotOwned(event: LockEvent): NotOwnedEvent | undefined {
  switch (event.kind) {
    case 'renew':
    case 'check':
    case 'release':
      return event.outcome === 'expired' || event.outcome === 'stolen' ? event : undefined;
    case 'lost':
      return event.by === 'release' ? undefined : event;
    case 'acquire':
    case 'commit':
    case 'fence':
    case 'duplicate':
      return undefined;
    default:
      return event satisfies never;
  }
}

/**
 * Whether the event proves that another holder was granted the lock before this holder's work had finished.
 *
 * A higher fencing token in Redis proves another grant. For `renew`, `check` and `lost`, the work was still running
 * when Redis replied, so comparing the tokens is enough. For `release`, the work had already finished, so
 * `wasGrantedBeforeEnd` also compares the times.
 *
 * Misses an overlap when:
 * - a further grant followed after the work finished, because Redis reports only the latest grant
 * - the later grant has a lower fencing token, as after a failover to a server whose clock lags
 * - the holds have no fencing tokens, or the holder never reports again
 * - another server replies to the release; then only the other holder's report is proof
 */
export function provesOverlap(event: NotOwnedEvent, fence: number): boolean {
  const { latestFence, latestGrantUs } = event;
  if (event.kind !== 'release') return latestFence !== undefined && latestFence > fence;
  return wasGrantedBeforeEnd({ fence, latestFence, latestGrantUs, settledUs: event.settledUs });
}
