import { wasGrantedBeforeEnd } from '../../../../contract/later-grant.js';
import type { LockEvent, LostEvent } from '../../../../contract/wire/event.js';
import type { Note } from '../../../../contract/wire/note.js';
import { EARLY_END_US } from '../../../../contract/wire/outcomes.js';
import type { Cause } from '../../../findings/causes.js';
import type { Loss, LossFacts } from '../../../findings/finding.js';
import { type Hold, partyOf } from '../hold.js';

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
function causeOfLoss(hold: Hold, loss: LostEvent, serverId: string | undefined): Cause {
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

/** A loss that a client reports, with what is known of its hold. @param serverId that the client talked to */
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

/** A loss of which only its note is known. */
export function describeNote(note: Note): Loss {
  const { event, grantUs, app, instance } = note;
  const { lock, resource, owner, fence, traceId, serverId = note.serverId, sinceGrantMs, leaseMs } = event;
  // The note does not show renewals. A process that stood still notices the end of its lease late.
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
  // Redis answered before the client's own deadline, so the lease was still running.
  if (by !== 'deadline' && (sinceGrantMs < leaseMs || (watchdog && !wasPaused))) return 'deleted';
  if (wasPaused) return 'pause';
  return watchdog && !isAfterMaxHold ? 'renewal_failed' : 'slow_work';
}

function factsOf({ by, sinceGrantMs, leaseMs, loopDelayMs, isAfterMaxHold }: LostEvent): LossFacts {
  return { by, sinceGrantMs, leaseMs, loopDelayMs, ...(isAfterMaxHold && { isAfterMaxHold }) };
}

/** When the lock of a hold whose lease is over was gone at the latest: its end, or a sample that found it gone before. */
function goneBefore({ suspicion, serverId, leaseEndUs }: Hold): number | undefined {
  if (suspicion === undefined || suspicion.serverId !== serverId) return leaseEndUs;
  return Math.min(suspicion.seenUs, leaseEndUs ?? suspicion.seenUs);
}

type Ending<Kind> = Extract<LockEvent, { kind: Kind; outcome: 'expired' | 'stolen' }>;

/** An event that reports that its hold does not own the lock, or did not when it was lost. */
export type NotOwnedEvent = Ending<'renew'> | Ending<'check'> | Ending<'release'> | LostEvent;

/**
 * The event, when its answer says "you do not own this lock". A `lost` found by the release is left out: the
 * work had settled by then, and the `release` that follows it reports when.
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
 * Whether another holder was granted the lock before this hold's work settled.
 *
 * A later fence proves another grant. With `renew`, `check` and `lost` the work was still running at the answer, so the
 * fences are enough. With `release` it had settled before, so `wasGrantedBeforeEnd` compares the times.
 *
 * Misses an overlap when:
 * - a further grant followed after the work settled, because Redis reports only the latest grant
 * - the later grant has a lower fence, as after a failover to a server whose clock lags
 * - the holds have no fences, or the holder never reports again
 * - another server answers the release; then only the other holder's report is proof
 */
export function provesOverlap(event: NotOwnedEvent, fence: number): boolean {
  const { latestFence, latestGrantUs } = event;
  if (event.kind !== 'release') return latestFence !== undefined && latestFence > fence;
  return wasGrantedBeforeEnd({ fence, latestFence, latestGrantUs, settledUs: event.settledUs });
}
