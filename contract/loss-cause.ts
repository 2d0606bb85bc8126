// Decides why a lock was lost, from what its client measured. The client's error and all exporters use it, so they agree.

import type { LostEvent } from './wire/event.js';

/** The measurements in a `lost` event. Clients in other languages and saved findings may lack the optional ones. */
export const LOSS_FIELDS = [
  'by',
  'sinceGrantMs',
  'leaseMs',
  'loopDelayMs',
  'isAfterMaxHold',
  'leaseAgeMs',
  'pauseMs',
  'watchdog',
  'isScoped',
  'renewalError',
  'isConnectionClosed',
  'isServerChanged',
  'isServerInDoubt',
  'checkedMs',
  'form',
] as const;
export type LossFacts = Readonly<Pick<LostEvent, (typeof LOSS_FIELDS)[number]>>;

export type LossCause = 'deleted' | 'server_changed' | 'pause' | 'renewal_failed' | 'slow_work' | 'unknown';

/** The share of the lease from which a pause is blamed. A watchdog would outlast a pause below `survived`. */
const PAUSE_SHARE = { atLeaseEnd: 1 / 2, survived: 2 / 3 };
/** A loss that is noticed later than this after the end of the lease shows that the process was paused at that end. */
const TIMER_DELAY_MS = 50;

export function causeOfLoss(facts: LossFacts): LossCause {
  if (hasVanished(facts)) return facts.isServerChanged ? 'server_changed' : 'deleted';
  if (hasReachedMaxHold(facts)) return 'slow_work';
  if (wasPaused(facts)) return 'pause';
  if (facts.renewalError !== undefined) return 'renewal_failed';
  if (!facts.watchdog) return 'slow_work';
  // A report without the optional measurements does not say whether a renewal failed.
  return facts.pauseMs === undefined ? 'renewal_failed' : 'unknown';
}

/** Whether Redis replied that the key was gone while its lease should still have run. */
function hasVanished(facts: LossFacts): boolean {
  const { by, watchdog, sinceGrantMs, leaseMs, leaseAgeMs = watchdog ? 0 : sinceGrantMs } = facts;
  if (isFoundByTimer(facts)) return false;
  // The reply to a release may come after the lease, but work that had outlasted it would be lost by `deadline`.
  return leaseAgeMs < leaseMs || (by === 'release' && facts.pauseMs !== undefined);
}

/** Whether the client found the loss by its own clock, without a reply of Redis. */
export function isFoundByTimer({ by }: LossFacts): boolean {
  return by === 'deadline' || by === 'max_hold';
}

export function hasReachedMaxHold({ by, isAfterMaxHold = false }: LossFacts): boolean {
  return by === 'max_hold' || isAfterMaxHold;
}

function wasPaused({
  pauseMs,
  loopDelayMs,
  leaseMs,
  leaseAgeMs = leaseMs,
  renewalError,
}: LossFacts): boolean {
  if (pauseMs === undefined) return loopDelayMs >= leaseMs * PAUSE_SHARE.atLeaseEnd;
  const overdueMs = Math.max(0, leaseAgeMs - leaseMs);
  // If renewals failed too, only the part of the pause within the lease can have kept them from succeeding.
  const countedMs = renewalError === undefined ? pauseMs : pauseMs - overdueMs;
  return countedMs >= leaseMs * PAUSE_SHARE[overdueMs > TIMER_DELAY_MS ? 'atLeaseEnd' : 'survived'];
}

/** Two times of one hold that differ by less than this are the same, because each was rounded. */
const ROUNDING_MS = 1;

/**
 * Time from the grant to the sending of the last renewal that Redis confirmed. Zero if there was none, or if the report
 * does not say.
 */
export function renewedAtMs({ sinceGrantMs, leaseAgeMs = sinceGrantMs }: LossFacts): number {
  return sinceGrantMs - leaseAgeMs > ROUNDING_MS ? sinceGrantMs - leaseAgeMs : 0;
}

/** Time from the grant to the start of the hold's last lease. It is estimated if the report lacks `leaseAgeMs`. */
export function lastLeaseFromMs({
  sinceGrantMs,
  leaseMs,
  loopDelayMs,
  leaseAgeMs = leaseMs + loopDelayMs,
}: LossFacts): number {
  return Math.max(0, sinceGrantMs - leaseAgeMs);
}
