// The one place that counts, lists and logs an unreleased hold, after each piece of evidence.

import { isDropCause } from '../../findings/causes.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import { entryOfObserved } from '../../findings/timeline.js';
import type { ExpiredEvent } from '../../model/events.js';
import { withoutNames } from '../../model/revealed.js';
import type { StoreState } from '../state.js';
import type { HoldEvidence, Tally, UnreleasedHold } from './hold.js';
import {
  cameBack,
  causeOf,
  failoverOf,
  isDropped,
  isProvenByCommand,
  mayBeMeant,
  type Outcome,
  outcomeOf,
} from './outcome.js';

/** Other outcomes get no finding. */
const FINDINGS: Readonly<Partial<Record<Outcome, Pick<ShownFinding, 'kind' | 'certain'>>>> = {
  lost: { kind: 'lost', certain: true },
  likely_lost: { kind: 'likely_lost', certain: false },
  dropped: { kind: 'likely_lost', certain: false },
  overrun: { kind: 'expired', certain: null },
  expired: { kind: 'expired', certain: null },
  may_have_expired: { kind: 'expired', certain: false },
};

/** @param evidence already added to the hold */
export function publishHold(state: StoreState, hold: UnreleasedHold, evidence: HoldEvidence): void {
  const outcome = outcomeOf(hold.facts);
  const { end } = evidence;
  const endedByLease = (hold.facts.hasExpired || outcome === 'may_have_expired') && !isDropped(hold.facts);
  if (end && endedByLease && isFirst(hold, 'timeline'))
    state.note(hold.lock, entryOfObserved(end, state.clock.wallMs()), end.key);
  if (end && hold.facts.isExpirySettled && isFirst(hold, 'expiry')) countExpiry(state, hold, end);
  const isListed = state.losses.isListed(hold.owner);
  if (!isListed) countOutcome(state, hold, evidence);
  countLength(state, hold, evidence);
  if (isListed) state.findings.amendNote(hold.lock, hold.owner, beyondNote(hold, evidence));
  else updateFinding(state, hold, evidence);
}

/** The fields of a finding that Redis shows and a note lacks. */
function beyondNote(
  { facts, details, endUs }: UnreleasedHold,
  { parties }: HoldEvidence,
): Partial<ShownFinding> {
  const { trace, suspectUntilUs } = details;
  const cause = causeOf(facts);
  return {
    ...(facts.hasExpired && { suspectFromUs: endUs }),
    ...(suspectUntilUs && { suspectUntilUs }),
    ...(trace?.holder === 'came_back' && { trace }),
    ...(cause && isDropCause(cause) && { cause }),
    ...(parties?.other && parties),
  };
}

/** Marks the hold as counted there, and returns whether it was not before. */
function isFirst({ counted }: UnreleasedHold, tally: Tally): boolean {
  if (counted.has(tally)) return false;
  counted.add(tally);
  return true;
}

function countOutcome(state: StoreState, hold: UnreleasedHold, evidence: HoldEvidence): void {
  const outcome = outcomeOf(hold.facts);
  const { metrics } = state;
  const { facts, resource } = hold;
  if (outcome === 'lost' && isFirst(hold, 'lost')) state.losses.addSeen(hold, evidence);
  // A cached value that is deleted just after its expiry looks the same, and must open no ticket.
  const isLikely = outcome === 'likely_lost' && (facts.hadHolder || !state.policies.mayBeData(resource));
  if (isLikely && isFirst(hold, 'likely_lost')) metrics.countLikelyLost(resource);
  if (outcome === 'dropped' || outcome === 'removed') countUnknownEnd(state, hold);
  // Also beside a loss, so that the count does not depend on which evidence came first.
  if (facts.aliveUs !== undefined && isFirst(hold, 'overrun')) metrics.countOverruns(resource, 1);
}

function countUnknownEnd({ metrics }: StoreState, hold: UnreleasedHold): void {
  if (isFirst(hold, 'unknown_end')) metrics.countUnknownEnd(hold.resource);
}

function countExpiry(state: StoreState, hold: UnreleasedHold, expiry: ExpiredEvent): void {
  const { metrics, policies, coverage, uses, clock } = state;
  const { meaning, disturbedBy } = hold.facts;
  if (expiry.reports === 'yes' && expiry.mayBeRelease) return;
  // The alerts know only the kind of the whole resource.
  const { kind } = policies.of(hold.resource);
  if (meaning === 'learned' || (meaning === 'meant' && kind !== 'cron')) return;
  // Keys that were never released must not add to the expiries of their neighbours, of which three open a ticket.
  const isNew = meaning === 'unexplained' && uses.ofEvent(expiry).habit.counts.released === 0;
  const mayBeLease = isNew && kind === 'mutex' && !expiry.renewals;
  if (meaning === 'guessed') coverage.of(hold.resource).guessedExpiryMs = clock.monoMs();
  // A stall or a failover may have left the lock behind without a holder.
  if (meaning === 'guessed' || mayBeLease || (disturbedBy && !expiry.mayBeRelease))
    countUnknownEnd(state, hold);
  else if (expiry.source === 'trace') metrics.recordAsWatched(expiry);
  // A sweep's event creates no series for hold times.
  else metrics.recordEvent(coverage.isMeasuredHere(expiry) ? expiry : { ...expiry, source: 'sweep' });
}

function countLength(state: StoreState, hold: UnreleasedHold, { late, released }: HoldEvidence): void {
  const { metrics, policies, coverage, leaseUse, clock } = state;
  const isAlive = cameBack(hold.facts) || hold.facts.aliveUs !== undefined;
  // After a first late command, a release may still lengthen the hold.
  const end = released ?? (isAlive && !late ? hold.length?.until : undefined);
  // Waiting for a new master says nothing about whether the lease is long enough.
  if (end === undefined || failoverOf(hold.facts) || policies.mayBeData(hold.resource)) return;
  if (!coverage.isMeasuredHere(end) || !isFirst(hold, 'length')) return;
  metrics.recordLength(end);
  leaseUse.add(end, clock.wallMs());
}

function updateFinding(state: StoreState, hold: UnreleasedHold, evidence: HoldEvidence): void {
  const outcome = outcomeOf(hold.facts);
  const { findings, findingLog, clock } = state;
  const { end, late, parties } = evidence;
  const { finding: before, facts, lock } = hold;
  const isExcused = outcome !== 'lost' && mayBeMeant(facts) && !cameBack(facts);
  const judged = isExcused ? undefined : FINDINGS[outcome];
  const fields = { ...judged, ...detailsOf(hold), ...parties };
  if (end && judged && (late || judged.kind !== before?.kind)) {
    const resource = outcome === 'lost' ? hold.lostAs : end.resource;
    const finding = findings.addUnreleased({ ...end, lock, resource }, fields, clock.wallMs(), before?.id);
    hold.finding = withoutNames(finding);
    findingLog.write(finding, clock.monoMs());
  } else if (before) {
    const finding = findings.amend(before.id, fields) ?? { ...before, ...fields };
    if (outcome === 'overrun' && evidence.facts?.aliveUs !== undefined)
      findingLog.write(finding, clock.monoMs());
  }
}

function detailsOf({ facts, details }: UnreleasedHold): Partial<ShownFinding> {
  const { isLibraryGuessed, ...others } = details;
  const [cause, failover] = [causeOf(facts), failoverOf(facts)];
  const { aliveUs } = facts;
  return {
    ...others,
    ...(isLibraryGuessed && details.library !== null && { isLibraryGuessed }),
    ...(cause && { cause }),
    ...(failover && { failover }),
    ...(aliveUs !== undefined &&
      !isProvenByCommand(facts) && { holderSeenAlive: true, holderAliveUs: aliveUs }),
  };
}
