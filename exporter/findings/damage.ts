// When the holder of a lost lock was protected. A finding's sentences, its picture and its JSON all use this one result.
// Only a reply of Redis shows that a lock was held, because anybody can delete a key within its lease.

import { isUnanswered } from '../../contract/loss-advice.js';
import { isFoundByTimer, type LossFacts } from '../../contract/loss-cause.js';
import { US_PER_MS } from '../model/basics.js';
import { measuredTime } from '../model/durations.js';

export type Protection = 'under_lock' | 'unconfirmed' | 'without_lock';

/** The phases of a lost hold, in ms since its grant. Between `confirmedMs` and `goneMs`, nobody knows whether it had the lock. */
export interface Damage {
  /** Whether anybody else had the lock during the work. A saved finding may lack it. */
  readonly otherHolder?: 'seen' | 'none_seen' | 'unknown';
  /** Redis may have changed its master, and a replaced master goes on confirming locks. */
  readonly isMasterInDoubt?: true;
  /** Ages count from the client's request. If Redis granted the lock noticeably later, this is the age at the grant. */
  readonly grantDelayMs?: number;
  /** Redis showed that the holder had its lock until then, or 0. */
  readonly confirmedMs: number;
  /** The key was gone by then. */
  readonly goneMs: number;
  /** The end of the work, once that is known. */
  readonly endMs?: number;
  /** The last commit that the holder reported. */
  readonly commit?: Protection;
}

export interface Granted {
  readonly holder: { readonly grantUs?: number | undefined };
  readonly damage?: Pick<Damage, 'grantDelayMs'> | undefined;
}

/** Whether the lock protected a write that the holder reported at this age of its hold. */
export function protectionAt({ confirmedMs, goneMs }: Damage, ageMs: number): Protection {
  if (ageMs < confirmedMs) return 'under_lock';
  return ageMs < goneMs ? 'unconfirmed' : 'without_lock';
}

/** Redis's clock at an age of the finding's hold. Undefined if the time of its grant is not known. */
export function timeAt({ holder: { grantUs }, damage }: Granted, ageMs: number): number | undefined {
  const heldMs = Math.max(0, ageMs - (damage?.grantDelayMs ?? 0));
  return grantUs === undefined ? undefined : Math.round(grantUs + heldMs * US_PER_MS);
}

/** Words the time that the holder worked without its lock, as in `at least 2s without the lock`. */
export function timeWithoutLockText({ confirmedMs, goneMs }: Damage, endMs: number, loss: LossFacts): string {
  const most = measuredTime(Math.max(0, endMs - confirmedMs));
  if (endMs - goneMs < 1) return `up to ${most} without the lock`;
  const least = `${measuredTime(endMs - goneMs)} without the lock`;
  if (!isFoundByTimer(loss)) return `at least ${least}, and up to ${most}`;
  // Redis may have run a renewal that it did not answer.
  const mayBeRenewed = isUnanswered(loss.renewalError ?? '') && !loss.isConnectionClosed;
  return `${mayBeRenewed ? 'about' : 'at least'} ${least}`;
}

export function hadOtherHolder({
  kind,
  damage,
}: {
  readonly kind: string;
  readonly damage?: Damage;
}): boolean {
  return kind === 'overlap' || damage?.otherHolder === 'seen';
}
