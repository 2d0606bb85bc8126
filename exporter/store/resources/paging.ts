// Predicts whether the shipped alert rules would page for a lost lock, and explains why not. A loss is known either
// from our lock client, which reports it over HTTP or writes a "note" to Redis, or from observing Redis by
// change notifications and MONITOR (the "trace"). A finding is one detected incident.

import { isOverrunsOnly, type ResourcePolicy } from '../../config/policy.js';
import { isGivenUp, restsOnConnections } from '../../findings/kinds.js';
import { type FindingPaging, isExcused, type ShownFinding } from '../../findings/shown-finding.js';
import { libraryById } from '../../libraries/all.js';
import { lateHolderSigns } from '../../libraries/late-holder.js';
import type { Paging } from '../../model/figures.js';
import { LOSS_ALERTS, type LossAlert, OBSTACLES, type PagingReason } from '../../model/paging.js';
import { NOTE_RIGHTS } from '../../redis/rights.js';
import type { NoteStream } from '../../sources/notes/note-stream.js';
import type { ResourceRecord } from './record.js';

/** The policy of a resource, and whether it comes from the settings, from `--discover` or from the defaults. */
export interface PolicyFacts {
  readonly policy: ResourcePolicy;
  readonly isListed: boolean;
  /** The policy comes from `--discover`. */
  readonly isFound: boolean;
  /** `--discover` found these keys and saw them deleted like released locks, but they may still be other data. */
  readonly isUnconfirmed?: boolean;
  /**
   * The keys nearly always expire, and the settings do not say whether they should. Their expiries only rarely start
   * MONITOR.
   */
  readonly isGuessedToExpire?: boolean;
  /** Its keys only mark queued jobs, so no process holds them. */
  readonly isMarker?: boolean;
  /**
   * `--discover` classed the resource as `mutex` until one of its keys expired, and as `unknown` since. The alert rules
   * look back half an hour for `kind="mutex"`, so this expiry can still page.
   */
  readonly wasMutex?: boolean;
}

/** Whether the exporter would notice a holder that outlives its lock. `text` gives the condition, or the obstacle. */
export interface Evidence extends Paging {
  readonly reason: PagingReason;
}

/**
 * The two ways in which the exporter notices a holder that outlives its lock: by a command for the lost lock, or by a
 * sign that the holder's process is alive.
 */
export interface LateHolderEvidence {
  /** Undefined if the trace does not cover the resource, or would not recognise the holder. */
  readonly byCommand: Evidence | undefined;
  bySignOfLife(): Evidence;
}

interface PagingFacts extends PolicyFacts {
  /** `--trace` is already set, so the advice must not suggest it. */
  readonly isTraceAsked: boolean;
  /** `--sample-mode` is `watch`. */
  readonly isWatchAsked: boolean;
  /** Whether the holders of any of the resource's keys normally release them. */
  readonly isNormallyReleased: boolean;
  /** Whether the stream of notes can be read. Undefined for an exporter that does not read it. */
  readonly notes?: NoteStream['state'] | undefined;
  /** The same for a sidecar or shard, which reads it only when a holder falls silent. */
  readonly ownNotes?: NoteStream['state'] | undefined;
  /** Other exporters use this Redis. */
  readonly mayHaveSidecars?: boolean;
  /** Some lock client of this store locks in another database, where the store does not read its notes. */
  readonly hasClientElsewhere?: boolean;
  /** Whether the exporter would notice a holder that outlives its lock. Undefined without the watch. */
  readonly lateHolders: LateHolderEvidence | undefined;
}

export const FEW_RELEASES = no(
  'few_releases',
  'it needs three releases first, and more releases than expiries',
);
/** The reason stays `ok`, because `redis_lock_notes_up` already publishes this problem for the whole store. */
const ONLY_BY_REPORT: Evidence = {
  ...yes(
    'if its lock client’s report arrives; a client of this store uses another database, whose loss notes may not be read',
  ),
  pages: 'at_times',
};
const NEVER_RELEASED =
  'it has not been seen released, or often expires, which may be meant; if not, give it kind: mutex';
const NO_HOLDER =
  'its releases do not identify their holder, so release by a script that compares a random token';
const UNCONFIRMED =
  'its keys may be tokens or cache entries, until more releases or --trace auto show a lock; or give it kind: mutex';
const ONLY_DELETED =
  'its keys are deleted as data is too; if they are locks, name it under resources: with kind: mutex';

function whyUnknown({ isUnconfirmed }: PolicyFacts): string {
  return isUnconfirmed ? UNCONFIRMED : NEVER_RELEASED;
}

/** Why the resource's policy prevents this alert from paging. Undefined if the alert may page. */
function whyMuted(alert: LossAlert, facts: PolicyFacts): string | undefined {
  const { policy, isListed, isFound, wasMutex } = facts;
  const { needsPage, listedAs } = LOSS_ALERTS[alert];
  if (needsPage && !policy.page) return isFound ? ONLY_DELETED : 'its policy has page: false';
  const kind = policy.kind === 'unknown' && wasMutex ? 'mutex' : policy.kind;
  if (listedAs === undefined || (isListed && kind === listedAs)) return undefined;
  return isFound && kind === 'unknown' ? whyUnknown(facts) : `the settings do not give it kind: ${listedAs}`;
}

/**
 * Whether the shipped alerts would page now for a holder that outlives its lock. If not, the text says what to
 * change.
 */
export function judgePaging(record: ResourceRecord, facts: PagingFacts): Evidence {
  const { sources = [], unselected } = record;
  const muted = whyMuted('RedisLockLost', facts);
  if (muted) return no('settings', muted);
  if (unselected) return no(unselected.mayPage ? 'not_selected' : 'settings', OBSTACLES.not_selected);
  if (sources.includes('client')) return judgeReports(facts);
  const inferred = judgeInference(record, facts);
  return record.isMarked && facts.notes ? judgeNotes(record, facts, inferred) : inferred;
}

function judgeReports({ hasClientElsewhere, ownNotes }: PagingFacts): Evidence {
  if (hasClientElsewhere) return ONLY_BY_REPORT;
  const unread = `; for a process that exits before its report, this exporter needs ${NOTE_RIGHTS}`;
  return yes(`its lock client reports losses${ownNotes === 'refused' ? unread : ''}`);
}

/**
 * Whether a loss would page for a lock client that does not report to this exporter. That depends on whether the client
 * writes notes, which its token does not show.
 */
function judgeNotes({ hasNote }: ResourceRecord, facts: PagingFacts, inferred: Evidence): Evidence {
  const { notes, mayHaveSidecars } = facts;
  if (notes === 'ok' && hasNote) return yes('its lock client leaves a note of a loss in Redis');
  if (notes === 'ok' && mayHaveSidecars)
    return yes('by its lock client’s note in Redis; a client that leaves none needs its sidecar or shard');
  if (inferred.pages === 'yes') return inferred;
  if (notes === 'ok') {
    const text = `if its lock client leaves a note in Redis, as it does unless it is old, lacks the ACL permissions or has lossNotes: false. Without a note: ${inferred.text}`;
    return { ...inferred, pages: 'at_times', text };
  }
  const unread = `loss notes cannot be read${notes === 'refused' ? ` without ${NOTE_RIGHTS}` : ' now'}`;
  return mayHaveSidecars
    ? {
        ...inferred,
        pages: 'at_times',
        text: `if its sidecar or shard gets the report and is scraped; ${unread}`,
      }
    : { ...inferred, text: `${unread}; ${inferred.text}` };
}

function judgeInference(record: ResourceRecord, facts: PagingFacts): Evidence {
  const { sources = [] } = record;
  const token = facts.lateHolders?.byCommand;
  if (facts.policy.kind === 'cron') return judgeCron(token);
  if (token?.pages === 'yes') return { ...token, isInferred: true };
  const liveness = judgeOverruns(record, facts);
  if (liveness.pages === 'yes') return { ...liveness, isInferred: true };
  if (token?.reason === 'unfollowed' && facts.isGuessedToExpire) return no('settings', NEVER_RELEASED);
  if (token) return token;
  if (facts.isMarker) return no('settings', 'it marks a queued job, which no process holds');
  // This framework releases without a token, and no setting of the application changes that. Use the reason `settings`,
  // which raises no alert, because the alert could never be resolved.
  if (liveness.reason === 'no_evidence' && libraryById(record.library)?.trace?.deletedKeys)
    return no('settings', 'its framework releases it without a token, from any process');
  if (liveness.reason === 'churn' && sources.includes('trace_always'))
    return { ...liveness, text: `${NO_HOLDER}; other signs fail because ${liveness.text}` };
  if (liveness.pages !== 'no') return liveness;
  return pagesOnExpiries(record, facts)
    ? { ...liveness, text: `only three expiries in 15 minutes do; ${liveness.text}` }
    : liveness;
}

/**
 * Whether a loss would page for `kind: cron`, whose keys are meant to expire. Their expiries do not start MONITOR, so a
 * loss is proven only if MONITOR is running anyway.
 */
function judgeCron(token: Evidence | undefined): Evidence {
  const advice = 'set kind: mutex if its holders should release it';
  if (token === undefined || token.pages === 'no') return no('settings', advice);
  return { ...no('settings', `only if a running trace sees a late token; ${advice}`), pages: 'at_times' };
}

function judgeOverruns(record: ResourceRecord, facts: PagingFacts): Evidence {
  const muted = whyMuted('RedisLockOverrun', facts);
  if (facts.lateHolders === undefined || !record.sources?.includes('watch')) {
    const reason = muted || !facts.isWatchAsked ? 'settings' : 'not_watched';
    return no(reason, 'changes of its keys are not followed; the log says why');
  }
  if (muted === undefined) {
    const liveness = facts.lateHolders.bySignOfLife();
    return liveness.pages === 'yes' && facts.isFound && !facts.isNormallyReleased ? FEW_RELEASES : liveness;
  }
  const canTrace = !facts.isTraceAsked && lateHolderSigns(libraryById(record.library)).token;
  const advice = `name it under resources: with kind: mutex${canTrace ? ', or add --trace auto' : ''}`;
  return no('settings', muted === whyUnknown(facts) ? muted : advice);
}

/** Whether a finding pages under the current settings, and by which alert or why not. */
export function judgeFindingPaging(
  finding: ShownFinding,
  record: ResourceRecord | undefined,
  facts: PolicyFacts,
): FindingPaging {
  const alert = alertOf(finding);
  const muted = whyMuted(alert ?? 'RedisLockLost', facts);
  if (alert || muted) return muted ? { pages: false, text: muted } : { pages: true, text: alert ?? '' };
  if (isExcused(finding))
    return { pages: false, text: 'a person freed the lock, and notified this exporter' };
  if (restsOnConnections(finding))
    return { pages: false, text: 'open connections alone open the ticket RedisLockLikelyLost' };
  if (finding.kind !== 'expired' || finding.certain === false || finding.cause)
    return { pages: false, text: 'no loss is proven' };
  if (facts.policy.kind === 'unknown' && !facts.wasMutex) return { pages: false, text: whyUnknown(facts) };
  const text = pagesOnExpiries(record, facts)
    ? 'that takes three expiries in 15 minutes'
    : 'its holder was not seen alive, and may have been killed';
  return { pages: false, text };
}

/** The alert that a finding raises, unless its resource's policy mutes that. */
export function alertOf(finding: ShownFinding): LossAlert | undefined {
  const { kind, certain, holderSeenAlive } = finding;
  if (kind === 'overlap') return 'RedisLockOverlap';
  if (kind === 'fence_regression') return 'RedisLockFenceRegression';
  if (kind === 'split_brain') return certain ? 'RedisLockSplitBrain' : undefined;
  if (isExcused(finding)) return undefined;
  // A failover that became known only after the loss was published does not change its alert.
  const isFailover = finding.publishedAs?.some(({ kinds }) => kinds.includes('failover')) ?? finding.failover;
  if (kind === 'lost' && isFailover) return 'RedisLockFailover';
  if (kind === 'ghost_holder' || (kind === 'lost' && !isGivenUp(finding))) return 'RedisLockLost';
  return holderSeenAlive && 'RedisLockOverrun';
}

function pagesOnExpiries(record: ResourceRecord | undefined, { policy, isListed }: PolicyFacts): boolean {
  const { kind } = policy;
  const separatesOverruns = isOverrunsOnly(policy) || record?.sources?.includes('trace');
  return isListed && (kind === 'mutex' || kind === 'try') && !separatesOverruns;
}

export function yes(text: string): Evidence {
  return { pages: 'yes', reason: 'ok', text, calmShare: null };
}

export function no(reason: Exclude<PagingReason, 'ok'>, text: string): Evidence {
  return { pages: 'no', reason, text, calmShare: null };
}
