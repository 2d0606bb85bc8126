// The three answers for a loss that our lock client has reported: why, what may be damaged, and what to change.

import { adviseOnLoss, isUnanswered, type LossAdvice } from '../../contract/loss-advice.js';
import { causeOfLoss, type LossFacts } from '../../contract/loss-cause.js';
import { REMEDIES, refusalOf } from '../../contract/remedies.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import { US_PER_MS } from '../model/basics.js';
import { measuredTime as time } from '../model/durations.js';
import type { FailoverEffect } from '../model/events.js';
import { CAUSES, wasSeenRemoved } from './causes.js';
import {
  type Damage,
  type Granted,
  isCommitFenced,
  type Protection,
  timeAt,
  timeWithoutLockText,
} from './damage.js';
import { FAR_BELOW_LEASE } from './lease-advice.js';

/** The fields of a finding that the answers follow from. */
export interface ReportedFacts {
  readonly loss?: LossFacts | null;
  readonly work?: WorkEnd;
  readonly damage?: Damage;
  readonly cause?: string | null;
  readonly failover?: FailoverEffect | undefined;
  readonly stallMs?: number | undefined;
  readonly stalledNode?: string;
  readonly hasRestarted?: true;
  readonly isFreed?: true;
  readonly usualHoldMs?: number;
  readonly provenBy?: string | null;
  readonly others?: readonly { readonly owner: string | undefined }[];
  readonly suspectUntilUs?: number | null;
}

export const STOP_THE_WORK =
  'If this work still runs, stop its process before it writes again. It has not reported its end.';

/** Whether a holder with our lock client has lost its lock or given it up, and has not reported the end of its work. */
export function mayStillWork(finding: ReportedFacts & { readonly kind: string }): boolean {
  const { kind, loss, work, suspectUntilUs } = finding;
  if (work || loss?.by === 'release') return false;
  return kind === 'overlap' || kind === 'ghost_holder' ? suspectUntilUs === null : Boolean(loss);
}

const FREED: LossAdvice = {
  why: 'A person freed the lock with `release` while its holder was alive.',
  change: REMEDIES.stopBeforeFreeing,
};

/** Undefined if no client has reported the loss, or if a newer exporter has named the cause. */
export function adviseOnReportedLoss(finding: ReportedFacts): LossAdvice | undefined {
  const { loss } = finding;
  const advice = loss && (finding.isFreed ? FREED : adviseByCause(loss, finding));
  if (!advice) return undefined;
  if (!finding.isFreed && finding.cause !== 'renewal_failed' && wasRefused(loss))
    return withRefusal(advice, loss.renewalError);
  // A key that went early does not excuse work that would have lost it anyway.
  const own = loss.by === 'deadline' && wasSeenRemoved(finding) && causeOfLoss(loss);
  const second =
    (own === 'slow_work' || own === 'pause') &&
    adviseOnLoss(own, loss, { time, workMs: finding.work?.endMs });
  if (!second) return advice;
  return {
    why: `${advice.why} There is a second problem. ${second.why}`,
    change: `${advice.change} For the second problem: ${second.change}`,
  };
}

/** Whether Redis refused the renewals in a way that may outlast an incident. LOADING ends by itself. */
function wasRefused(loss: LossFacts): loss is LossFacts & { readonly renewalError: string } {
  const { renewalError: error } = loss;
  if (error === undefined || isUnanswered(error) || error === 'loading') return false;
  return causeOfLoss(loss) === 'renewal_failed';
}

/** Puts the remedy of a refusal before the advice for the incident, because no call succeeds while it lasts. */
function withRefusal({ why, change }: LossAdvice, error: string): LossAdvice {
  const [words, remedy] = refusalOf(error);
  return {
    why: `${why} Redis refused renewals with ${words}.`,
    change: `If calls still fail with ${words}: ${remedy} If they work again: ${change}`,
  };
}

function adviseByCause(loss: LossFacts, finding: ReportedFacts): LossAdvice | undefined {
  const { cause, stallMs, stalledNode, hasRestarted } = finding;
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
        why: `Redis ${hasRestarted ? 'restarted and ' : ''}did not answer${stallMs ? ` for up to ${time(stallMs)}` : ''}, and ${lease} ended.`,
        change: `${hasRestarted ? REMEDIES.outlastRestart : REMEDIES.outlastStall}${stalledNode ? ` Ask the Cluster’s node \`${stalledNode}\`.` : ''}`,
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
  // `isScoped` is optional in a report. Without it, suspect the release only if that would be reported here.
  const isUnusual = usualHoldMs && usualHoldMs <= FAR_BELOW_LEASE * loss.leaseMs;
  const { isScoped = !isUnusual || provenBy === 'note' } = loss;
  const { why, change } = adviseOnLoss('slow_work', { ...loss, isScoped }, { time, workMs: work?.endMs });
  if (!stallMs) return { why, change };
  return {
    why: `${why} It is not known whether the work waited for Redis, which was silent for up to ${time(stallMs)}.`,
    change: `If the work waited for Redis: ${REMEDIES.outlastStall} If it did not: ${change}`,
  };
}

const OTHER_HOLDER = {
  seen: 'Another holder had the lock during this work.',
  none_seen: 'No other holder was seen.',
  unknown: 'It is not known whether anybody else had the lock.',
} as const;

interface OtherHolders {
  readonly during: number;
  readonly since: number;
}

/** Redis's clock at the holder's last writes, as the timeline shows them. */
export type WriteTimes = Partial<Record<'commit' | 'accepted' | 'rejected', number | undefined>>;

/**
 * Says how many others had the lock, how long the holder worked without it, and which writes it reported.
 * @param others numbers of other holders that are known to have had the lock during the work, and since its grant
 */
export function describeDamage(
  loss: LossFacts,
  finding: Granted & ReportedFacts,
  others: OtherHolders,
  times: WriteTimes = {},
): string {
  const { work, damage } = finding;
  if (!damage && loss.by === 'max_hold')
    return work
      ? 'None is known, because the client stopped the work before its lease ended.'
      : 'None is known yet. The client has aborted the work’s signal, and the lock ends with its lease.';
  const other = describeOthers(finding, others);
  if (!work || damage?.endMs === undefined)
    return `${other} The end of the work is not known, so the holder may still be writing. Check the storage.`;
  const extent = `${other} The holder worked for ${timeWithoutLockText(damage, damage.endMs, loss)}.`;
  if (loss.isScoped === undefined) return `${extent} Check its writes in the timeline and the storage.`;
  return `${extent} ${describeWrites(work, damage, finding, times)}`;
}

function describeOthers(
  { damage, work, others = [] }: ReportedFacts,
  { during, since }: OtherHolders,
): string {
  if (during > 1) return `At least ${during} other holders had the lock during this work.`;
  const isSeen = damage?.otherHolder === 'seen';
  const text = OTHER_HOLDER[damage?.otherHolder ?? 'unknown'] ?? OTHER_HOLDER.unknown;
  if (!work && since > Number(isSeen)) {
    const later = since > 1 ? `At least ${since} other holders have` : 'Another holder has';
    return isSeen
      ? `${text} ${later} had it so far.`
      : `${later} had the lock since, possibly during this work.`;
  }
  // A reply of Redis shows only the latest grant. Holders can be counted only if they report to this exporter.
  return isSeen && !others[0]?.owner ? `${text} There may have been more.` : text;
}

const COMMITS: Readonly<Record<Protection, string>> = {
  under_lock: 'while it had the lock, which Redis confirmed afterwards',
  unconfirmed: 'when the key may already have been gone',
  without_lock: 'after its lock had ended',
};

function describeWrites(work: WorkEnd, damage: Damage, finding: Granted, times: WriteTimes): string {
  const { committedMs, acceptedMs, rejectedMs } = work;
  const { commit, confirmedMs, isMasterInDoubt } = damage;
  const isSuspect = commit !== undefined && commit !== 'under_lock' && !isCommitFenced(work, damage);
  const at = (ms: number, us = timeAt(finding, ms)): string => {
    if (us === undefined) return `${time(ms)} after the grant`;
    return `at ${new Date(us / US_PER_MS).toISOString().slice(11, 23)} UTC`;
  };
  const reported = [
    commit &&
      committedMs !== undefined &&
      `It reported its last commit ${at(committedMs, times.commit)}, ${COMMITS[commit]}.`,
    acceptedMs !== undefined &&
      `The storage accepted a fenced write ${at(acceptedMs, times.accepted)}, so do not undo or repeat it.${isSuspect ? ' That does not clear the commit.' : ''}`,
    rejectedMs !== undefined && `The storage refused a fenced write ${at(rejectedMs, times.rejected)}.`,
  ].filter(Boolean);
  if (reported.length === 0) return 'It reported no write, but may have made one. Check the storage.';
  if (!isSuspect) return `${reported.join(' ')} Check for other writes.`;
  if (confirmedMs > 0)
    return `${reported.join(' ')} Redis still had its lock ${at(confirmedMs)}, so check the writes after that, unless they were fenced.`;
  const master = isMasterInDoubt ? ' Redis may have changed its master, so its replies clear no write.' : '';
  return `${reported.join(' ')}${master} Check that commit and any earlier write, unless they were fenced.`;
}
