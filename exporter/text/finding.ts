// Describes a finding in words. A finding is the record of one lock that expired, was lost or had two holders.

import { causeRow, isDropCause } from '../findings/causes.js';
import { MAX_OTHERS, type Party } from '../findings/finding.js';
import {
  isDropOnOneMaster,
  isOfOwnClient,
  judgeFinding,
  restsOnConnections,
  rowOf,
} from '../findings/kinds.js';
import {
  adviseOnReportedLoss,
  describeDamage,
  mayStillWork,
  STOP_THE_WORK,
  type WriteTimes,
} from '../findings/loss-answers.js';
import {
  type FindingPaging,
  type ReportFacts,
  resourcesOf,
  type ShownFinding,
} from '../findings/shown-finding.js';
import type { TraceFacts } from '../findings/trace-facts.js';
import { US_PER_MS } from '../model/basics.js';
import { leaseTime, measuredTime, shortTime } from '../model/durations.js';
import type { ConnectionEvidence, FailoverEffect } from '../model/events.js';
import { orderByServer } from './entries.js';
import { countLaterHolders, countOtherHolders, type FindingWithEntries, otherHolders } from './excerpt.js';
import { libraryText, partyText, revealedKeyText, shortOwner } from './names.js';
import { countText, plainText } from './plain.js';

/** Labels of the facts that are whole sentences. */
export const ANSWER_LABELS = ['First', 'Why', 'Damage', 'Change', 'Meaning', 'What to do', 'Alert'];
/** Labels of the facts that form a finding's summary: what happened, to which holder, and what to do. */
export const SUMMARY_LABELS = ['What', 'Key', 'Lock id', 'Holder', 'Found', ...ANSWER_LABELS];

/** Returns the known facts of a finding, each with a label. The CLI and the web UI both use it. */
export function findingFacts(
  finding: FindingWithEntries & { readonly paging?: FindingPaging },
  nowMs: number,
): [label: string, text: string][] {
  const { kind, foundAtMs, lock, library, holder, other, paging } = finding;
  const answers = answersOf(finding);
  const facts = {
    What: `${rowOf(finding).title} (${plainText(kind)})`,
    Key: revealedKeyText(finding),
    'Lock id': lock,
    Holder: `${holderWithDigest(holder)}${isNameless(finding) ? NAMELESS : ''}`,
    Found: `${new Date(foundAtMs).toISOString()}, ${shortTime(nowMs - foundAtMs)} ago`,
    ...(answers ?? {
      Meaning:
        (finding.hold || finding.source === 'report' || finding.provenBy === 'note') &&
        `${meaningText(finding)}${sidecarMayKnow(finding) ? `. ${ASK_SIDECAR}` : ''}`,
      'What to do': judgeFinding(finding).advice,
    }),
    Alert: paging && plainText(alertText(paging, finding)),
    Resource: plainText(resourcesOf(finding).join(', also named ')),
    Library: library && libraryText(finding),
    Trace: plainText(finding.traceUrl ?? holder.traceId ?? ''),
    Lease: leaseText(finding),
    ...(finding.hold ? expiryFacts(finding, finding.hold) : {}),
    ...othersFact(finding),
    Reported: finding.report && reportText(finding.report),
    'Other’s trace': other?.traceId && plainText(other.traceId),
    'Suspect writes': !answers && (!finding.hold || kind === 'lost') && windowText(finding),
    ...lengthFact(finding),
    'Probable cause': !answers && causeRow(finding.cause)?.summary,
  };
  return Object.entries(facts).flatMap(([label, text]) => (text ? [[label, text] as [string, string]] : []));
}

/** The summary of a loss that our lock client has measured. */
function answersOf(finding: FindingWithEntries) {
  const advice = adviseOnReportedLoss(finding);
  if (!advice || !finding.loss) return undefined;
  return {
    First: mayStillWork(finding) && STOP_THE_WORK,
    Why: advice.why,
    Damage: describeDamage(
      finding.loss,
      finding,
      {
        during: countOtherHolders(finding),
        since: countLaterHolders(finding),
      },
      writeTimes(finding),
    ),
    Change: advice.change,
  };
}

/** The timeline's estimates, so that the summary gives a write no second time. */
function writeTimes({ entries = [], holder, work, isTimelineCut }: FindingWithEntries): WriteTimes {
  const own = orderByServer(entries)
    .flatMap(({ timed }) => timed)
    .filter(({ entry }) => entry.owner === holder.owner);
  // A fenced write has no age by which the last one could be recognised in a timeline with gaps.
  const fencedUs = (outcome: string) =>
    isTimelineCut
      ? undefined
      : own.findLast(({ entry }) => entry.kind === 'fence' && entry.outcome === outcome)?.us;
  return {
    commit: own.findLast(({ entry }) => entry.kind === 'commit' && entry.spanMs === work?.committedMs)?.us,
    accepted: fencedUs('accepted'),
    rejected: fencedUs('rejected'),
  };
}

/** Names the other holders, unless the facts of an expiry already name the only one. */
function othersFact(finding: FindingWithEntries) {
  const { other, others, moreOthers, hold, damage } = finding;
  const all = otherHolders(finding);
  if (hold && all.every(({ owner }) => owner === other?.owner)) return {};
  const names = all.slice(0, MAX_OTHERS).map(holderWithDigest);
  const more = Math.max(all.length, others.length + moreOthers) - Math.max(1, names.length);
  const text = more > 0 ? `${names.join(', ') || 'somebody'}, and at least ${more} more` : names.join(', ');
  return { [damage?.otherHolder === 'unknown' ? 'Had it since' : 'Other']: text };
}

/** An overlap's `lengthMs` is not the time with two holders, because the other holder may have left long before. */
function lengthFact({ kind, lengthMs, approximate }: ShownFinding) {
  if (typeof lengthMs !== 'number') return {};
  const time = `${approximate ? 'about ' : ''}${measuredTime(lengthMs)}`;
  return kind === 'overlap' ? { 'Worked on': `${time} after the next grant` } : { Length: time };
}

export const ASK_SIDECAR =
  'The holder’s sidecar or shard may have proof of a loss or an overlap. The notification names it, and its log has the same lock id';

/** Whether the holder's lock client may have reported more to another exporter. */
export function sidecarMayKnow({ hasEmitter, source }: ShownFinding): boolean {
  return hasEmitter === true && source !== 'client';
}

function alertText({ pages, text, joins }: FindingPaging, finding: ShownFinding): string {
  if (!pages && sidecarMayKnow(finding))
    return `none from this exporter, because ${text}. A sidecar’s count may page`;
  if (!pages && finding.kind === 'abandoned')
    return `none from this exporter, because ${text}. If the holder noted a loss in Redis, the central exporter lists it and may page`;
  if (!pages) return `none pages, because ${text}`;
  return `${text} pages for it${joins ? `. It joins the open page of finding ${joins}, so it may be announced only by that page’s hourly repeat` : ''}`;
}

function reportText({ atMs, holdMs }: ReportFacts): string {
  return `${new Date(atMs).toISOString()}, by the application${holdMs ? `, ${measuredTime(holdMs)} after the grant` : ''}`;
}

const NAMELESS =
  ', the digest of its token. The lock stores no name; --trace auto shows the address and name of a late holder’s connection';

function isNameless(finding: ShownFinding): boolean {
  const { trace, holder } = finding;
  const { owner, ownerInfo, address } = holder;
  return (
    !isOfOwnClient(finding) &&
    !holder.instance &&
    !trace &&
    revealedKeyText(finding) !== '' &&
    !!owner &&
    !ownerInfo &&
    !address
  );
}

function expiryFacts(finding: ShownFinding, hold: NonNullable<ShownFinding['hold']>) {
  const { suspectFromUs, other, trace, cause, failover } = finding;
  const wasRemoved = cause === 'deleted' || cause === 'overwritten' || cause === 'early_release';
  const isGone = wasRemoved || (isDropCause(cause) && failover !== 'expired');
  const { isGrantSeen, sinceUs, heldMs, renewals } = hold;
  const atLeast = isGrantSeen ? '' : 'at least ';
  const held =
    failover === 'old_master' && heldMs === 0 ? 'only on the old master' : `${atLeast}${leaseTime(heldMs)}`;
  const goneUs = suspectFromUs ?? undefined;
  const later =
    other?.grantUs !== undefined &&
    other.serverId === finding.serverId &&
    goneUs !== undefined &&
    other.grantUs - goneUs;
  return {
    [trace?.holder === 'came_back' ? 'Had the lock' : 'Held']:
      `${held}, since ${timeText(sinceUs)}${isGrantSeen ? '' : ' or earlier'}`,
    Renewed: renewals !== null && `${atLeast}${countText(renewals, 'time')}`,
    [isGone ? 'Gone' : 'Expired']: goneUs !== undefined && timeText(goneUs),
    // Only the damage of a reported loss says that nobody else was seen, because its client may know more.
    [failover === 'granted_twice' ? 'Other holder' : 'Next holder']: other
      ? `${holderWithDigest(other) || 'somebody'}${later === false ? '' : `, ${measuredTime(Math.max(0, later) / US_PER_MS)} later`}`
      : !finding.loss &&
        `none was seen${trace?.holder === 'came_back' ? ' before the holder came back' : ''}`,
    'Came back': trace && goneUs !== undefined && comebackText(trace, goneUs),
    // Omit the evidence from connections once the loss is proven. The holder was alive, so a closed one was somebody
    // else's.
    Connections: finding.provenBy ? undefined : finding.connections && CONNECTIONS[finding.connections],
  };
}

const CONNECTIONS: Readonly<Record<ConnectionEvidence, string>> = {
  open: 'all that were open at its last grant or renewal were still open after the expiry',
  closed: 'one has closed that may have been the holder’s',
  silent: 'none has closed, but a host has been silent since the expiry, and may be down',
  unseen: 'not known for the time of this hold',
};

const COMEBACKS = { release: 'to release it', renew: 'to renew it', check: 'to ask for it' } as const;

function comebackText(
  { by, backUs, releasedUs, isPlainDelete }: TraceFacts,
  goneUs: number,
): string | undefined {
  if (by === undefined || backUs === undefined) return undefined;
  const late = (us: number) => `${measuredTime(Math.max(0, us - goneUs) / US_PER_MS)} too late`;
  const first = `${late(backUs)}, ${COMEBACKS[by] ?? plainText(by)}`;
  if (releasedUs === undefined) return first;
  const result = isPlainDelete
    ? 'a plain DEL, which also frees the lock of any next holder'
    : 'unlock returned 0';
  return `${first}${by === 'release' ? '' : `; its release came ${late(releasedUs)}`}: ${result}`;
}

const FAILOVERS: Readonly<Record<FailoverEffect, string>> = {
  missing: 'the new master never had the lock, or the holder released it there before the exporter arrived',
  not_replicated:
    'the new master never got the grant, so others could take the lock if its holder was still working',
  old_master: 'only the old master had the lock, and no release reached it',
  granted_twice: 'the old and the new master each had the lock, for two different holders',
  expired: 'the lease ran out after a failover; the release may have reached only the old master, or none',
};

function failoverText({ kind, failover = 'missing', provenBy }: ShownFinding): string {
  if (kind === 'likely_lost' && failover === 'old_master')
    return `${FAILOVERS.old_master}; it may have had no holder, as when the caller gave up its grant`;
  if (!provenBy) return FAILOVERS[failover] ?? FAILOVERS.missing;
  return failover === 'expired'
    ? 'the lease ran out after a failover, and the holder came back with its token; it may have been waiting for the new master'
    : 'the new master did not have the lock, and the holder came back to it with its token';
}

function meaningText(finding: ShownFinding): string {
  const { kind, trace, other, holderSeenAlive, holderAliveUs, suspectFromUs, cause } = finding;
  if (finding.provenBy === 'note')
    return 'the lock client left a note of this loss in Redis. Its sidecar or shard may list an overlap under the same lock id';
  if (finding.source === 'report')
    return 'the application reported that it had lost the lock; the exporter saw no expiry, so the key was deleted, is not monitored, or has another name in Redis';
  if (finding.provenBy === 'report')
    return 'the application reported that it had lost the lock before it was done';
  if (isDropOnOneMaster(finding))
    return 'a Redlock survives this while most masters have its key; if its holder reports a loss, that pages';
  if (cause === 'failover') return failoverText(finding);
  if (cause === 'stall' && kind === 'expired')
    return 'Redis did not answer for a while, so the grant may have come after its caller gave up, or the release may not have arrived';
  if (isDropCause(cause))
    return kind === 'lost'
      ? 'Redis dropped the lock within its lease, and did not notify the holder'
      : 'Redis dropped the key within its lease; this does not page, because it may have had no holder: the resource is not a mutex that is normally released, or the key was old and had no expiry';
  if (kind === 'expired' && finding.certain === false)
    return 'its lease ended while it was not monitored; it had outlasted every hold that was seen released, but may still have been released';
  if (cause === 'early_release')
    return 'the holder released the lock, and came back with its token while another had it: it worked on, or only a second unlock or a timer was left';
  if (kind === 'likely_lost')
    return 'the holder’s connection came back for the lock, but without a random token, so it may have been another thread';
  if (kind === 'lost' && other)
    return `granted to another before the release; Redis does not show when the work ended${sidecarMayKnow(finding) ? '' : ', so an overlap is not proven'}`;
  if (kind === 'lost')
    return `the holder was alive without the lock${sidecarMayKnow(finding) ? '' : '; nobody else was granted it meanwhile'}`;
  if (restsOnConnections(finding))
    return 'no client of Redis went away, so the holder probably worked on without this lock, or forgot to release it; behind a proxy, it may have been killed';
  if (finding.connections === 'open' && holderSeenAlive && !finding.holderSeemedAlive)
    return 'no client of Redis went away, so by inference the holder was alive: it worked on without this lock, or forgot to release it';
  if (holderSeenAlive) {
    const later =
      holderAliveUs && suspectFromUs ? ` ${measuredTime((holderAliveUs - suspectFromUs) / US_PER_MS)}` : '';
    return `its process used a lock${later} after the expiry: it worked on without this lock, or forgot to release it`;
  }
  const waitedMs = Math.max(0, (trace?.untilUs ?? 0) - (suspectFromUs ?? 0)) / US_PER_MS;
  if (trace?.holder === 'not_seen')
    return `the holder was not seen again within ${measuredTime(waitedMs)}: it died, is later still, or sends nothing after its lease`;
  const unknown = 'the holder died, or worked on without the lock';
  if (trace?.holder === 'awaited') return `${unknown}; it has not been seen again yet`;
  return `${unknown}; ${trace ? 'the trace did not wait long enough to say which' : 'Redis cannot say which'}`;
}

/** Names a holder, followed by its short token digest, so that the user can find it in the timeline. */
function holderWithDigest(party: Partial<Party> | null): string {
  const [text, owner] = [partyText(party), shortOwner(party?.owner).trim()];
  return text === owner || owner === '' ? text : `${text} (${owner})`;
}

function leaseText({ hold, loss, report }: ShownFinding): string | undefined {
  const leaseMs = hold?.leaseMs ?? loss?.leaseMs ?? report?.leaseMs;
  return leaseMs === undefined ? undefined : leaseTime(leaseMs);
}

function windowText({ suspectFromUs: fromUs, suspectUntilUs: untilUs }: ShownFinding): string | undefined {
  if (typeof fromUs !== 'number' || fromUs > (untilUs ?? Infinity)) return undefined;
  return `from ${timeText(fromUs)}${typeof untilUs === 'number' ? ` until ${timeText(untilUs)}` : ''}`;
}

function timeText(us: number): string {
  return new Date(us / US_PER_MS).toISOString();
}
