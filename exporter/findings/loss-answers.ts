// The three answers for a loss that our lock client has reported: why, what may be damaged, and what to change.

import { adviseOnLoss, type LossAdvice } from '../../contract/loss-advice.js';
import { type LossFacts, lastLeaseFromMs } from '../../contract/loss-cause.js';
import { REMEDIES } from '../../contract/remedies.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import { US_PER_MS } from '../model/basics.js';
import { measuredTime as time } from '../model/durations.js';
import type { FailoverEffect } from '../model/events.js';
import { CAUSES, wasSeenRemoved } from './causes.js';
import { FAR_BELOW_LEASE } from './lease-advice.js';

/** The fields of a finding that the answers follow from. */
export interface ReportedFacts {
  readonly loss?: LossFacts | null;
  readonly work?: WorkEnd;
  readonly cause?: string | null;
  readonly failover?: FailoverEffect | undefined;
  readonly stallMs?: number | undefined;
  readonly hasRestarted?: true;
  readonly usualHoldMs?: number;
  readonly provenBy?: string | null;
  readonly holder?: { readonly grantUs?: number | undefined };
}

/** Undefined if no client has reported the loss, or if a newer exporter has named the cause. */
export function adviseOnReportedLoss(finding: ReportedFacts): LossAdvice | undefined {
  const { loss, cause, stallMs, hasRestarted } = finding;
  if (!loss) return undefined;
  const lease = `the lease of ${time(loss.leaseMs)}`;
  switch (cause) {
    case 'flush':
    case 'restart':
    case 'eviction':
      return { why: `${CAUSES[cause].summary} within ${lease}.`, change: CAUSES[cause].fix };
    case 'overwritten':
      return { why: `The next holder overwrote the key within ${lease}.`, change: CAUSES[cause].fix };
    case 'failover':
      return finding.failover === 'expired'
        ? {
            why: `A failover of Redis kept renewals from succeeding within ${lease}.`,
            change: REMEDIES.outlastFailover,
          }
        : {
            why: 'Redis failed over, and the new master did not have the key.',
            change: REMEDIES.fenceAfterFailover,
          };
    case 'stall':
      return {
        why: `Redis ${hasRestarted ? 'restarted and ' : ''}did not answer${stallMs ? ` for about ${time(stallMs)}` : ''}, and ${lease} ended.`,
        change: hasRestarted ? REMEDIES.outlastRestart : REMEDIES.outlastStall,
      };
    case 'slow_work':
      return adviseOnSlowWork(loss, finding);
    case 'pause':
    case 'renewal_failed':
    case 'deleted':
    case 'server_changed':
    case 'unknown':
      return adviseOnLoss(cause, loss, { time });
    default:
      return undefined;
  }
}

function adviseOnSlowWork(
  loss: LossFacts,
  { work, usualHoldMs, provenBy, stallMs }: ReportedFacts,
): LossAdvice {
  const shortHoldMs = usualHoldMs && usualHoldMs <= FAR_BELOW_LEASE * loss.leaseMs ? usualHoldMs : undefined;
  // An older client does not say whether it used `withLock`. Suspect its release only if that would be reported here.
  const { isScoped = shortHoldMs === undefined || provenBy === 'note' } = loss;
  const { why, change } = adviseOnLoss(
    'slow_work',
    { ...loss, isScoped },
    { time, workMs: work?.endMs, shortHoldMs },
  );
  const stall = stallMs
    ? ` It is not known whether the work waited for Redis, which was silent for about ${time(stallMs)}.`
    : '';
  return { why: why + stall, change };
}

/** Says how long the holder worked without its lock, and which writes it reported. */
export function describeDamage(loss: LossFacts, finding: ReportedFacts): string {
  const { work } = finding;
  const isRemoved = wasSeenRemoved(finding);
  if (loss.by === 'max_hold' && !isRemoved)
    return 'None is known, because the key still protected the work when the client gave it up.';
  if (!work)
    return 'The end of the work is not known, so the holder may still be writing. Check the storage.';
  const safeMs = lastLeaseFromMs(loss) + (isRemoved ? 0 : loss.leaseMs);
  // A client's clock stops while its machine sleeps, and only `sinceGrantMs` includes that time.
  const endMs = loss.by === 'deadline' ? Math.max(work.endMs, loss.sinceGrantMs) : work.endMs;
  const extent = `The holder worked for ${isRemoved ? 'up to ' : ''}${time(Math.max(0, endMs - safeMs))} without the lock.`;
  if (loss.isScoped === undefined) return `${extent} Check its writes in the timeline and the storage.`;
  return `${extent} ${describeWrites(work, endMs > work.endMs ? 0 : safeMs, finding.holder?.grantUs)}`;
}

/** @param safeMs the age of the hold until which it certainly had the lock */
function describeWrites(
  { committedMs, acceptedMs, rejectedMs }: WorkEnd,
  safeMs: number,
  grantUs: number | undefined,
): string {
  const at = (ms: number): string =>
    grantUs === undefined
      ? `${time(ms)} after the grant`
      : `at ${new Date(grantUs / US_PER_MS + ms).toISOString().slice(11, 19)} UTC`;
  const isLate = (committedMs ?? -1) >= safeMs;
  const reported = [
    committedMs !== undefined &&
      `It reported a commit ${at(committedMs)}${isLate ? '' : ', while it had the lock'}.`,
    acceptedMs !== undefined &&
      `The storage accepted a fenced write ${at(acceptedMs)}, so do not undo or repeat it.`,
    rejectedMs !== undefined && `The storage refused a fenced write ${at(rejectedMs)}.`,
  ].filter(Boolean);
  if (reported.length === 0) return 'It reported no write, but may have made one. Check the storage.';
  return `${reported.join(' ')} ${isLate && acceptedMs === undefined ? 'Check that write, unless it was fenced.' : 'Check for other writes.'}`;
}
