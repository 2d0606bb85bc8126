// Derives the cause and the damage of a loss of our lock client, for every view. The sources only record facts. The
// client knows what happened to itself, and the exporter what happened to the key and to Redis.

import {
  causeOfLoss,
  isFoundByTimer,
  type LossFacts,
  lastLeaseFromMs,
  renewedAtMs,
} from '../../contract/loss-cause.js';
import { EARLY_END_US } from '../../contract/wire/outcomes.js';
import { US_PER_MS } from '../model/basics.js';
import { type Cause, wasSeenRemoved } from './causes.js';
import {
  type Damage,
  isCommitFenced,
  type OtherHolder,
  protectionAt,
  SAME_WRITE_MS,
  timeAt,
  type WriteOutcome,
} from './damage.js';
import type { CauseFacts } from './finding.js';
import { FAILOVER_ERRORS, ofIncident } from './incident-cause.js';
import type { RecordedFinding, SeenOfLoss, ShownFinding } from './shown-finding.js';
import { isGrant, type TimelineEntry } from './timeline.js';

/**
 * A key counts as removed early only if it went this long before its holder's deadline. The client counts from its
 * request, so by Redis's clock even the release that follows a deadline can come before the end of the lease.
 */
export const EARLY_REMOVAL_MS = 500;
/** An old master may go on granting locks for this long after a failover, until the Sentinels demote it. */
const TWO_MASTERS_MS = 30_000;
/** A shorter time from the client's request to the grant is an ordinary round trip, and is ignored. */
const LATE_GRANT_MS = 50;
/** A timeline with this many commits of one hold may have dropped its first ones. */
const MANY_COMMITS = 16;
const WRITE_OUTCOMES: readonly WriteOutcome[] = ['accepted', 'refused', 'unfenced'];

/**
 * Returns the finding as it is shown. One without `seen` keeps its cause and its suspect time, because an earlier run has
 * saved it, or `store/losses/outcome.ts` has judged it.
 */
export function explainLoss(recorded: RecordedFinding, entries: readonly TimelineEntry[]): ShownFinding {
  const { seen: _, ...shown } = explain(recorded, entries);
  return shown;
}

function explain(finding: RecordedFinding, entries: readonly TimelineEntry[]): RecordedFinding {
  const { loss, seen } = finding;
  if (!seen) return loss ? { ...finding, ...damageOf(finding, loss, entries) } : finding;
  const known = { ...finding, ...ofKey(finding, seen) };
  if (!loss) return known;
  // A client that has met its deadline cannot know that its key went earlier.
  const cause = endOfKey(known, loss, entries).isEarly && !wasSeenRemoved(known) ? 'deleted' : known.cause;
  const incident =
    seen.around &&
    !known.isFreed &&
    ofIncident({ ...known, cause }, loss, seen.around, grantDelayOf(finding));
  const explained = { ...known, cause, ...incident };
  const shown = { ...explained, ...damageOf(explained, loss, entries) };
  return { ...shown, suspectFromUs: suspectFromUsOf(shown, loss) };
}

/**
 * The hold's age at its grant. The client counts from its request, which may have waited for Redis, so its ages are
 * greater by this time than those by Redis's clock. Only the end of the lease goes by the upper bound.
 */
function grantDelayOf(
  { seen, loss, work, damage }: RecordedFinding,
  bound: 'least' | 'most' = 'least',
): number {
  if (!seen || !loss) return damage?.grantDelayMs ?? 0;
  const { leastMs = 0, mostMs = Infinity } = seen.grantDelay ?? {};
  const delayMs = bound === 'most' && mostMs < Infinity ? mostMs : Math.min(leastMs, mostMs);
  // The clock of another server, or one that was set, can give any result. A client takes no grant after its lease.
  const isOneClock = !loss.isServerInDoubt && !work?.isServerInDoubt;
  const isPossible = delayMs < Math.min(loss.leaseMs, renewedAtMs(loss) || loss.sinceGrantMs);
  return isOneClock && isPossible && delayMs >= LATE_GRANT_MS ? rounded(delayMs) : 0;
}

function suspectFromUsOf(finding: ShownFinding, loss: LossFacts): number | null {
  const { kind, damage, suspectFromUs, suspectUntilUs } = finding;
  // The suspect time of an overlap is defined as the other holder's grant.
  // The recorded time of the last renewal is late by the delay of the grant.
  const isFromRenewal = damage?.grantDelayMs !== undefined && !isFoundByTimer(loss);
  const ageMs =
    kind === 'lost' && damage
      ? damage[damage.isMasterInDoubt || isFromRenewal ? 'confirmedMs' : 'goneMs']
      : undefined;
  const goneUs = ageMs === undefined ? undefined : timeAt(finding, ageMs);
  const fromUs =
    goneUs !== undefined && goneUs < (suspectFromUs ?? Infinity) - EARLY_END_US ? goneUs : suspectFromUs;
  // A loss may be proven only after its work has ended, and its start is then not known.
  return fromUs !== null && fromUs > (suspectUntilUs ?? Infinity) ? null : fromUs;
}

/** The cause by the reports of lock clients and the samples of their keys alone. */
export function reportedCause({ removal, measured }: CauseFacts): Cause {
  return removal ?? (measured ? causeOfLoss(measured) : 'unknown');
}

/** What was seen of the key outranks what its client measured. */
function ofKey(finding: RecordedFinding, seen: SeenOfLoss): Partial<ShownFinding> {
  const { isFreed, loss, kind, foundAtMs, suspectFromUs, publishedAs = [] } = finding;
  const { observed, freedAtMs } = seen;
  if (!isFreed) {
    if (!observed || !wasSeenRemoved(observed)) return { cause: reportedCause(seen) };
    return { cause: observed.cause, ...(observed.failover && { failover: observed.failover }) };
  }
  const isUnnoticed = kind === 'lost' && loss?.by === 'deadline' && freedAtMs !== undefined;
  const freedUs = isUnnoticed
    ? timeAt(
        { ...finding, damage: { grantDelayMs: grantDelayOf(finding) } },
        Math.max(1, loss.sinceGrantMs - (foundAtMs - freedAtMs)),
      )
    : undefined;
  const isSooner = freedUs !== undefined && freedUs < (suspectFromUs ?? Infinity);
  // The next run would page for a saved finding without `publishedAs`.
  return { cause: 'deleted', publishedAs, ...(isSooner && { suspectFromUs: freedUs }) };
}

/** The hold's ages at which its lease ended and its key was seen gone, and whether that was well before. */
function endOfKey(finding: RecordedFinding, loss: LossFacts, entries: readonly TimelineEntry[]) {
  const seenMs = seenGoneMs(finding, loss, entries);
  const expiry = entries.find((entry) => entry.kind === 'expired' && entry.owner === finding.holder.owner);
  // A renewal whose reply was lost may have kept the key for longer than the client knew.
  const leaseEndMs = Math.max(
    Math.max(lastLeaseFromMs(loss), grantDelayOf(finding, 'most')) + loss.leaseMs,
    (expiry && ageOf(expiry, finding)) ?? 0,
  );
  return { seenMs, expiry, leaseEndMs, isEarly: !expiry && seenMs < leaseEndMs - EARLY_REMOVAL_MS };
}

/** A hold that was only given up has no damage. */
function damageOf(
  finding: RecordedFinding,
  loss: LossFacts,
  entries: readonly TimelineEntry[],
): Pick<ShownFinding, 'damage'> {
  const { work, kind, cause, hasRestarted } = finding;
  const { seenMs, expiry, leaseEndMs, isEarly } = endOfKey(finding, loss, entries);
  if (loss.by === 'max_hold' && kind === 'lost' && !isEarly && !wasSeenRemoved(finding)) return {};
  const isWatched = expiry && expiry.source !== 'sweep' && !expiry.reason && !wasSeenRemoved(finding);
  const grantDelayMs = grantDelayOf(finding);
  // A deletion just before the end of the lease looks like an expiry. The delay is an estimate, so it clears no write.
  const keptMs =
    isWatched && isOneKey(loss.form) ? (ageOf(expiry, finding) ?? 0) - grantDelayMs - EARLY_REMOVAL_MS : 0;
  const isInDoubt = mayHaveNewMaster(finding, loss);
  // A process that started only after the last renewal cannot have been master before it.
  const sureMs = !isInDoubt || cause === 'restart' || hasRestarted ? renewedAtMs(loss) : 0;
  // A saved finding clears no further write, because the release that saved it may not have recorded a new master.
  const seenKeptMs = Math.min(keptMs, finding.damage?.confirmedMs ?? Infinity);
  const confirmedMs = isInDoubt ? sureMs : Math.max(sureMs, loss.checkedMs ?? 0, seenKeptMs);
  const noticedMs =
    loss.by === 'max_hold' || (loss.by === 'deadline' && expiry)
      ? Infinity
      : loss.sinceGrantMs + (loss.by === 'deadline' ? grantDelayOf(finding, 'most') : 0);
  // A saved finding has lost the upper bound of its grant's delay, but its `goneMs` includes that.
  const latestMs = (!finding.seen && finding.damage?.goneMs) || Math.min(leaseEndMs, noticedMs);
  const goneMs = Math.max(confirmedMs, Math.min(latestMs, seenMs));
  const phases = { confirmedMs: rounded(confirmedMs), goneMs: rounded(goneMs) };
  const endMs = work && rounded(endOfWorkMs(finding, loss, work.endMs));
  const writes = writesOf(finding, phases, entries);
  // The release saw no other holder, but that says nothing about a later write.
  const isAlone = work?.hadOtherHolder === false && !isInDoubt && !writes.hasCommitAfterEnd;
  // The state file may have a finding without its entries.
  const saved = entries.length === 0 ? finding.damage : undefined;
  const next = nextGrant(finding, loss, entries);
  const hasOther =
    work?.hadOtherHolder ||
    ((!work || finding.damage?.hasCommitAfterEnd) && finding.damage?.otherHolder === 'seen') ||
    showsOtherHolder(finding, loss, entries) ||
    (next !== undefined && isDuringWork(next.ageMs, finding, endMs ?? loss.sinceGrantMs, entries));
  const nextHolder = (hasOther || !isAlone) && (next ? partyOf(next.entry) : saved?.nextHolder);
  return {
    damage: {
      ...phases,
      ...(grantDelayMs > 0 && { grantDelayMs }),
      ...(endMs !== undefined && { endMs }),
      ...(work?.committedMs !== undefined && { commit: protectionAt(phases, work.committedMs) }),
      otherHolder: hasOther ? 'seen' : isAlone ? 'none_seen' : 'unknown',
      ...(isInDoubt && { isMasterInDoubt: true }),
      ...(nextHolder && { nextHolder }),
      ...writes,
    },
  };
}

/** The end of the work has the last write of each kind. The entries also have earlier ones, and those of running work. */
function writesOf(
  finding: RecordedFinding,
  phases: Damage,
  entries: readonly TimelineEntry[],
): Pick<Damage, 'writes' | 'mayLackWrites' | 'hasCommitAfterEnd'> {
  const { work, holder, damage: saved } = finding;
  const own = entries.filter(({ owner }) => owner === holder.owner);
  const commits = own.filter(({ kind }) => kind === 'commit');
  const fenced = (outcome: string) => own.filter((one) => one.kind === 'fence' && one.outcome === outcome);
  const accepted = fenced('accepted');
  // A refusal of a later write does not undo the fence of the last commit.
  const isLastUnfenced =
    work?.committedMs !== undefined && !isCommitFenced({ ...work, rejectedMs: undefined }, phases);
  const found: Record<WriteOutcome, boolean> = {
    accepted: work?.acceptedMs !== undefined || accepted.length > 0,
    refused: work?.rejectedMs !== undefined || fenced('rejected').length > 0,
    unfenced: isLastUnfenced || hasUnfenced(commits, accepted),
  };
  const writes = WRITE_OUTCOMES.filter(
    (one) => found[one] || (entries.length === 0 && saved?.writes?.includes(one)),
  );
  if (writes.length === 0) return {};
  // An entry that was made from a loss note has no producer, and a note has only the last commit.
  const isReported = commits.some(
    ({ producer, spanMs }) => producer !== undefined && spanMs === work?.committedMs,
  );
  const isOnly = work?.committedMs === undefined || work.commits === 1;
  const isWhole = (isReported || isOnly) && commits.length < MANY_COMMITS;
  const lastFenceMs = Math.max(work?.acceptedMs ?? 0, work?.rejectedMs ?? 0);
  const { mayLackWrites, hasCommitAfterEnd } =
    entries.length === 0 && saved?.writes
      ? saved
      : {
          mayLackWrites: !isWhole,
          hasCommitAfterEnd:
            (work !== undefined && uncoveredCommitsMs(finding, entries).length > 0) ||
            lastFenceMs > (work?.endMs ?? Infinity),
        };
  return { writes, ...(mayLackWrites && { mayLackWrites }), ...(hasCommitAfterEnd && { hasCommitAfterEnd }) };
}

/** The hold's ages at the commits that no end of its work covers: those after the end, or all while it runs. */
function uncoveredCommitsMs({ work, holder }: RecordedFinding, entries: readonly TimelineEntry[]): number[] {
  const commits = entries.filter(({ kind, owner }) => kind === 'commit' && owner === holder.owner);
  return [work?.committedMs ?? 0, ...commits.map(({ spanMs = 0 }) => spanMs)].filter(
    (ageMs) => ageMs > (work?.endMs ?? 0),
  );
}

/** Whether a commit has no accepted write of its own at about the same time. */
function hasUnfenced(commits: readonly TimelineEntry[], accepted: readonly TimelineEntry[]): boolean {
  const unused = [...accepted];
  return commits.some(({ atMs }) => {
    const at = unused.findIndex((one) => Math.abs(one.atMs - atMs) <= SAME_WRITE_MS);
    if (at >= 0) unused.splice(at, 1);
    return at < 0;
  });
}

/** The earliest later grant that excludes this holder, with the hold's age at that time. */
function nextGrant(finding: RecordedFinding, { form }: LossFacts, entries: readonly TimelineEntry[]) {
  const { owner, producer } = finding.holder;
  // Readers share their lock. With the other lock types, a grant to the same process may be a nested call.
  const isRival = (entry: TimelineEntry) =>
    form === undefined || (isOneKey(form) && !!producer && !!entry.producer && entry.producer !== producer);
  return entries
    .filter((entry) => isGrant(entry) && entry.owner !== undefined && entry.owner !== owner && isRival(entry))
    .map((entry) => ({ entry, ageMs: ageOf(entry, finding) ?? 0 }))
    .filter(({ ageMs }) => ageMs > grantDelayOf(finding))
    .sort((a, b) => a.ageMs - b.ageMs)[0];
}

/** In an entry that was seen in Redis, `app` without `instance` names the library. */
function partyOf({ owner, app, instance, ownerInfo, address }: TimelineEntry): OtherHolder {
  const known = Object.entries({ owner, app: instance && app, instance, ownerInfo, address });
  return Object.fromEntries(known.filter(([, value]) => value !== undefined));
}

/** Whether the holder still worked at this age of its hold. A later commit proves that, even one after the release. */
function isDuringWork(
  ageMs: number,
  finding: RecordedFinding,
  workedMs: number,
  entries: readonly TimelineEntry[],
): boolean {
  if (ageMs < workedMs - EARLY_REMOVAL_MS) return true;
  const own = entries.filter(({ owner }) => owner === finding.holder.owner);
  // A commit's age counts from the request. The grant came at most the whole wait of the call after that.
  const waitMs = own.find((entry) => isGrant(entry) && entry.source === 'client')?.spanMs;
  const marginMs = waitMs === undefined ? EARLY_REMOVAL_MS : waitMs - grantDelayOf(finding) + LATE_GRANT_MS;
  const mostMs = (finding.seen?.grantDelay?.mostMs ?? Infinity) - grantDelayOf(finding) + LATE_GRANT_MS;
  return uncoveredCommitsMs(finding, entries).some(
    (commitMs) => ageMs < commitMs - Math.min(marginMs, mostMs),
  );
}

/** Nobody knows when an old master was replaced, so any change that was noticed around the hold counts. */
function mayHaveNewMaster({ cause, work, damage, seen }: RecordedFinding, loss: LossFacts): boolean {
  if (loss.isServerChanged || loss.isServerInDoubt || damage?.isMasterInDoubt) return true;
  if (cause === 'failover' || cause === 'server_changed' || FAILOVER_ERRORS.includes(loss.renewalError ?? ''))
    return true;
  // The damage that was saved with the end of the work has already judged the server that replied to the release.
  if (!seen?.around) return work?.isServerInDoubt === true && damage?.endMs === undefined;
  const { lostMs, transitMs, incidents, failover } = seen.around;
  const sinceMs = lostMs - transitMs - loss.sinceGrantMs - TWO_MASTERS_MS;
  const newRuns = incidents.filter(({ kind, seenMs }) => kind === 'restart' && seenMs >= sinceMs);
  // A process that started after the loss was no master during the hold. It explains why the release met another server.
  if (newRuns.some(({ atMs }) => atMs <= lostMs) || (work?.isServerInDoubt && newRuns.length === 0))
    return true;
  return (failover?.untilMs ?? -Infinity) >= sinceMs;
}

/** Whether the kind of finding, or a reply during the work, shows another holder. */
function showsOtherHolder(
  finding: RecordedFinding,
  { form }: LossFacts,
  entries: readonly TimelineEntry[],
): boolean {
  const { kind, other, failover, holder, suspectUntilUs } = finding;
  if (kind === 'overlap') return true;
  if (failover === 'granted_twice' && (other?.grantUs ?? 0) < (suspectUntilUs ?? Infinity)) return true;
  if (kind === 'ghost_holder' && other && form === undefined) return true;
  return entries.some((entry) => {
    const { owner, outcome, latestFence = 0, fence = Infinity } = entry;
    return owner === holder.owner && entry.kind === 'lost' && outcome !== 'release' && latestFence > fence;
  });
}

/** The hold's age when its key was first seen gone or with another holder. Infinite if that was not seen. */
function seenGoneMs(finding: RecordedFinding, loss: LossFacts, entries: readonly TimelineEntry[]): number {
  const { kind, holder, serverId, suspectFromUs, failover } = finding;
  const isProof = (entry: TimelineEntry) =>
    (entry.kind === 'overlap' || entry.kind === 'ghost_holder') && entry.owner === holder.owner;
  const ages = entries
    .filter((entry) => isProof(entry) || showsRemoval(entry, finding, loss))
    .map((entry) => ageOf(entry, finding));
  // After a reply that found the key missing, `suspectFromUs` is the last renewal, at which the key was still there.
  // For a grant that was not replicated, it is only the last reply of the old master.
  if (kind !== 'lost' || (loss.by === 'deadline' && wasSeenRemoved(finding) && failover !== 'not_replicated'))
    ages.push(ageOf({ serverUs: suspectFromUs ?? undefined, serverId: serverId ?? undefined }, finding));
  return Math.min(
    ...ages.map((ageMs) => (ageMs !== undefined && ageMs > grantDelayOf(finding) ? ageMs : Infinity)),
  );
}

/** Whether a change that was seen in Redis shows the key gone, and its holder's own release cannot have caused it. */
function showsRemoval(entry: TimelineEntry, finding: RecordedFinding, loss: LossFacts): boolean {
  const { kind, outcome, owner, source, atMs } = entry;
  if (source === undefined || source === 'client' || source === 'report' || owner === undefined) return false;
  const lateMs = Math.max((ageOf(entry, finding) ?? Infinity) - loss.sinceGrantMs, atMs - finding.foundAtMs);
  if (isFoundByTimer(loss) && lateMs > -EARLY_REMOVAL_MS) return false;
  // Redis shows a deletion as a release.
  if (owner === finding.holder.owner) return kind === 'release' && isOneKey(loss.form);
  return outcome === 'acquired' && loss.form === undefined;
}

/** Whether a hold of this lock type ends with the key that the exporter watches. */
export function isOneKey(form: string | undefined): boolean {
  return form !== 'read' && form !== 'redlock';
}

/** The hold's age at a time of Redis. Undefined if that time is by another server's clock than the grant. */
function ageOf(
  { serverUs, serverId }: Pick<TimelineEntry, 'serverUs' | 'serverId'>,
  finding: RecordedFinding,
): number | undefined {
  const { holder } = finding;
  if (serverUs === undefined || holder.grantUs === undefined) return undefined;
  const isOtherClock =
    serverId !== undefined && holder.serverId !== undefined && serverId !== holder.serverId;
  return isOtherClock ? undefined : (serverUs - holder.grantUs) / US_PER_MS + grantDelayOf(finding);
}

function endOfWorkMs(finding: RecordedFinding, loss: LossFacts, reportedMs: number): number {
  // A client's clock stops while its machine sleeps, and only `sinceGrantMs` includes that time.
  if (loss.by === 'deadline' && loss.sinceGrantMs > reportedMs) return loss.sinceGrantMs;
  // The client counts from its request, which may have waited for Redis.
  const { suspectUntilUs, serverId } = finding;
  const settledMs = ageOf(
    { serverUs: suspectUntilUs ?? undefined, serverId: serverId ?? undefined },
    finding,
  );
  return Math.min(reportedMs, settledMs ?? Infinity);
}

function rounded(ms: number): number {
  return Math.round(ms * US_PER_MS) / US_PER_MS;
}
