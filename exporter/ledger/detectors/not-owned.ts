import { wasGrantedBeforeEnd } from '../../../contract/later-grant.js';
import type { LockEvent, LostEvent } from '../../../contract/wire/event.js';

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
