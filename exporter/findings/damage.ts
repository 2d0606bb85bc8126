// When the holder of a lost lock was protected. A finding's sentences, its picture and its JSON all use this one result.
// Only a reply of Redis shows that a lock was held, because anybody can delete a key within its lease.

import { isUnanswered } from '../../contract/loss-advice.js';
import { isFoundByTimer, type LossFacts } from '../../contract/loss-cause.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import { US_PER_MS } from '../model/basics.js';
import { measuredTime } from '../model/durations.js';
import type { OwnerInfo } from '../model/events.js';

export type Protection = 'under_lock' | 'unconfirmed' | 'without_lock';

/** The storage accepted or refused a fenced write, or the holder committed without reporting a fence. */
export type WriteOutcome = 'accepted' | 'refused' | 'unfenced';

/** Identifies another holder of a lost lock. */
export interface OtherHolder {
  readonly owner?: string | undefined;
  readonly app?: string | undefined;
  readonly instance?: string | undefined;
  readonly ownerInfo?: OwnerInfo | undefined;
  readonly address?: string | undefined;
}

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
  /** The outcomes of the reported writes, each once. Absent if none was reported. */
  readonly writes?: readonly WriteOutcome[];
  /** Earlier writes of the holder may be unknown to this exporter. */
  readonly mayLackWrites?: true;
  /** The holder reported a write after it had reported the end of its work. */
  readonly hasCommitAfterEnd?: true;
  /** The first other holder that was granted the lock after this one. Absent with `none_seen`. */
  readonly nextHolder?: OtherHolder;
}

/** One row of the repair list: the action for a lost hold, and the two answers that decide it. */
export interface Repair {
  readonly action: 'check' | 'repeat' | 'nothing';
  /** Whether anybody else had the lock during the work. */
  readonly otherHolder: NonNullable<Damage['otherHolder']>;
  /** The first other holder that is known. With `unknown`, it may have come only after the work. */
  readonly other?: OtherHolder;
  /** The outcomes of the reported writes, each once. Empty if none was reported. */
  readonly writes: readonly WriteOutcome[];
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

/** A commit and an accepted fencing token that are reported within this time are taken for the same write. */
export const SAME_WRITE_MS = 100;

/** Whether the last commit is the write that the storage has accepted. Any other fenced write says nothing about it. */
export function isCommitFenced(
  { committedMs, acceptedMs, rejectedMs = -1 }: WorkEnd,
  damage: Damage,
): boolean {
  if (committedMs === undefined || acceptedMs === undefined || rejectedMs > acceptedMs) return false;
  const isSamePeriod = protectionAt(damage, acceptedMs) === protectionAt(damage, committedMs);
  return isSamePeriod && Math.abs(committedMs - acceptedMs) <= SAME_WRITE_MS;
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
