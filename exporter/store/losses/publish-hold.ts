// Publishes a hold that ended without a release: updates the metrics, the log, and the hold's finding (its entry in the
// API's list of incidents). This runs again after each new piece of evidence, but each metric counts a hold only once.
// A "late" command is one that the holder sends after its lock is gone.

import type { RecordedFinding, ShownFinding } from '../../findings/shown-finding.js';
import { entryOfObserved, type TimelineEntry } from '../../findings/timeline.js';
import type { ExpiredEvent } from '../../model/events.js';
import { withoutNames } from '../../model/revealed.js';
import type { StoreState } from '../state.js';
import {
  aliveUsOf,
  cameBack,
  causeOf,
  failoverOf,
  isDropped,
  isProvenByCommand,
  mayBeMeant,
  type Outcome,
  outcomeOf,
} from './outcome.js';
import type { HoldEvidence, Tally, UnreleasedHold } from './unreleased-hold.js';

/** The kind of finding for each outcome. Outcomes that are not listed get no finding. */
const FINDINGS: Readonly<Partial<Record<Outcome, Pick<ShownFinding, 'kind' | 'certain'>>>> = {
  lost: { kind: 'lost', certain: true },
  likely_lost: { kind: 'likely_lost', certain: false },
  dropped: { kind: 'likely_lost', certain: false },
  overrun: { kind: 'expired', certain: null },
  expired: { kind: 'expired', certain: null },
  may_have_expired: { kind: 'expired', certain: false },
};

/** Marks an expiry that does not show that the key was there until then. */
const DOUBT = { reason: 'perhaps_released' };

/** Adds an expiry to its lock's timeline, once. */
export function noteExpiry(
  state: StoreState,
  end: ExpiredEvent,
  isDoubtful = false,
  lock = state.lockOf(end.key),
): void {
  const isIt = ({ kind, serverUs }: TimelineEntry) => kind === 'expired' && serverUs === end.serverUs;
  if (end.reports === 'yes' && state.timelines.read(lock).entries.some(isIt)) return;
  state.note(lock, { ...entryOfObserved(end, state.clock.wallMs()), ...(isDoubtful && DOUBT) }, end.key);
}

/** Publishes the current state of a hold. @param evidence the newest evidence, which `hold` already includes */
export function publishHold(state: StoreState, hold: UnreleasedHold, evidence: HoldEvidence): void {
  const outcome = outcomeOf(hold.facts);
  const { end } = evidence;
  const endedByLease = (hold.facts.hasExpired || outcome === 'may_have_expired') && !isDropped(hold.facts);
  const isDoubtful = end?.reports === 'yes' && (!hold.facts.hasExpired || end.isUnseen);
  if (end && endedByLease && isFirst(hold, 'timeline')) noteExpiry(state, end, isDoubtful, hold.lock);
  if (end && hold.facts.isExpirySettled && isFirst(hold, 'expiry')) countExpiry(state, hold, end);
  const isListed = state.losses.isListed(hold.owner);
  if (!isListed) countOutcome(state, hold);
  countHoldTime(state, hold, evidence);
  if (isListed) state.findings.amendNote(hold.lock, hold.owner, observedFields(hold, evidence));
  else updateFinding(state, hold, evidence);
  if (!isListed && outcome === 'lost' && isFirst(hold, 'lost')) state.losses.addSeen(hold, evidence);
}

/**
 * The fields to add to a finding that came from the lock client's own report of the loss. Only observing Redis reveals
 * them.
 */
function observedFields(
  { facts, details, endUs }: UnreleasedHold,
  { parties }: HoldEvidence,
): Partial<RecordedFinding> {
  const { trace, suspectUntilUs } = details;
  const cause = causeOf(facts);
  return {
    ...(facts.hasExpired && { suspectFromUs: endUs }),
    ...(suspectUntilUs && { suspectUntilUs }),
    ...(trace?.holder === 'came_back' && { trace }),
    ...(cause && { seen: { observed: { cause, failover: failoverOf(facts) } } }),
    ...(parties?.other && parties),
  };
}

/** Marks the hold as counted in `tally`. Returns true only the first time. */
function isFirst({ counted }: UnreleasedHold, tally: Tally): boolean {
  if (counted.has(tally)) return false;
  counted.add(tally);
  return true;
}

function countOutcome(state: StoreState, hold: UnreleasedHold): void {
  const outcome = outcomeOf(hold.facts);
  const { metrics } = state;
  const { facts, resource } = hold;
  // Do not count a likely loss for keys that may be ordinary data. A cache entry that is deleted just after its expiry
  // looks like a late release, and must not raise an alert.
  const isLikely = outcome === 'likely_lost' && (facts.hadHolder || !state.policies.mayBeData(resource));
  const seemsAlive = outcome === 'expired' && facts.connectedUs !== undefined;
  if ((isLikely || seemsAlive) && isFirst(hold, 'likely_lost')) metrics.countLikelyLost(resource);
  if (outcome === 'dropped' || outcome === 'removed') countUnknownEnd(state, hold);
  // Count an overrun (the holder was alive after the expiry) even if the hold also counts as lost, so that the count
  // does not depend on the order of the evidence.
  if (aliveUsOf(facts) !== undefined && isFirst(hold, 'overrun')) metrics.countOverruns(resource, 1);
}

function countUnknownEnd({ metrics }: StoreState, hold: UnreleasedHold): void {
  if (isFirst(hold, 'unknown_end')) metrics.countUnknownEnd(hold.resource);
}

function countExpiry(state: StoreState, hold: UnreleasedHold, expiry: ExpiredEvent): void {
  const { metrics, policies, coverage, uses, clock } = state;
  const { meaning, disturbedBy } = hold.facts;
  if (expiry.reports === 'yes' && expiry.mayBeRelease) return;
  // Skip an intended expiry unless the whole resource has the kind `cron`. The alert rules see only the resource's
  // kind, so they could not tell that this key was meant to expire.
  const { kind } = policies.of(hold.resource);
  if (meaning === 'learned' || (meaning === 'meant' && kind !== 'cron')) return;
  // If keys like this one were never seen released, they may be meant to expire. Count an unknown end instead of an
  // expiry then, because three expiries in a resource raise an alert.
  const isNew = meaning === 'unexplained' && uses.ofEvent(expiry).habit.counts.released === 0;
  const mayBeLease = isNew && kind === 'mutex' && !expiry.renewals;
  if (meaning === 'guessed') coverage.of(hold.resource).guessedExpiryMs = clock.monoMs();
  // An expiry after a Redis stall or a failover also counts as an unknown end, because nobody may have been using the
  // lock.
  if (meaning === 'guessed' || mayBeLease || (disturbedBy && !expiry.mayBeRelease))
    countUnknownEnd(state, hold);
  else if (expiry.source === 'trace') metrics.recordAsWatched(expiry);
  // If this exporter does not measure the hold's duration, record the expiry as a scan (`sweep`) event, which creates
  // no hold-time series.
  else metrics.recordEvent(coverage.isMeasuredHere(expiry) ? expiry : { ...expiry, source: 'sweep' });
}

function countHoldTime(state: StoreState, hold: UnreleasedHold, { late, released }: HoldEvidence): void {
  const { metrics, policies, coverage, leaseUse, clock } = state;
  const isAlive = cameBack(hold.facts) || (hold.facts.aliveUs ?? hold.facts.connectedUs) !== undefined;
  // Do not record the hold time at a late command other than a release, because the release may still follow and show a
  // longer hold.
  const end = released ?? (isAlive && !late ? hold.length?.until : undefined);
  // Skip holds that a failover affected, because time spent waiting for a new master does not show whether the lease is
  // long enough.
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
    const isSignOfLife = (evidence.facts?.aliveUs ?? evidence.facts?.connectedUs) !== undefined;
    if (isSignOfLife && (outcome === 'overrun' || outcome === 'expired'))
      findingLog.write(finding, clock.monoMs());
  }
}

function detailsOf({ facts, details }: UnreleasedHold): Partial<ShownFinding> {
  const { isLibraryGuessed, ...others } = details;
  const [cause, failover] = [causeOf(facts), failoverOf(facts)];
  const aliveUs = aliveUsOf(facts);
  return {
    ...others,
    ...(isLibraryGuessed && details.library !== null && { isLibraryGuessed }),
    ...(cause && { cause }),
    ...(failover && { failover }),
    ...(facts.connectedUs !== undefined && { holderSeemedAlive: true }),
    ...(aliveUs !== undefined &&
      !isProvenByCommand(facts) && { holderSeenAlive: true, holderAliveUs: aliveUs }),
  };
}
