import { senderOf } from '../../contract/connection-name.js';
import type { LossFacts } from '../../contract/loss-cause.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import type {
  ConnectionEvidence,
  EventSource,
  FailoverEffect,
  Incident,
  ObservedEvent,
  Stall,
  TimeSpan,
} from '../model/events.js';
import { namedHolder } from '../model/named-holder.js';
import { type EventKind, INCIDENT } from '../model/paging-events.js';
import type { ShownKey } from '../model/revealed.js';
import type { Damage, Repair } from './damage.js';
import {
  type CauseFacts,
  type Expiry,
  type Finding,
  type Loss,
  listOthers,
  NOBODY,
  type OverlapEnd,
  type OverlapOther,
  type Party,
  type PlainFinding,
  type SplitBrainEnd,
} from './finding.js';
import type { FindingKind } from './kinds.js';
import type { TraceFacts } from './trace-facts.js';

/**
 * A finding (a detected incident, such as a lost lock) as `/api/v1/findings` returns it.
 */
export interface ShownFinding extends ShownKey {
  /** The finding's id of 12 hex digits, which also appears in the exporter's log. */
  readonly id: string;
  /** Can change later, while `id` stays. */
  readonly kind: FindingKind;
  /** How the exporter learned of the incident. */
  readonly source: EventSource | 'report';
  /**
   * When the exporter found the incident. For a finding from a loss note, `foundAtMs` is when the client noticed the
   * loss, plus any time that the note waited in a blocked Redis.
   */
  readonly foundAtMs: number;
  readonly store: string;
  readonly resource: string;
  readonly lock: string;
  readonly library: string | null;
  /** The holder that the finding is about. */
  readonly holder: Party;
  /** The lock's next holder. For the kind `fence_regression`, `other` is the holder with the higher fencing token. */
  readonly other: Party | null;
  /** For an overlap: up to 8 holders that got the lock meanwhile, earliest first. Otherwise empty. */
  readonly others: readonly Party[];
  /** Number of holders that `others` leaves out. */
  readonly moreOthers: number;
  /**
   * When another holder could first have written. For an overlap or split brain, `suspectFromUs` is the time of the
   * next known grant. For other kinds of finding, `suspectFromUs` is when the lock ended or was found gone. If our
   * client found its key missing, it is the last grant or renewal, and after a change of master the grant. It is null
   * if the work ended before that time.
   */
  readonly suspectFromUs: number | null;
  /**
   * The earliest time at which the holder's work can have ended. For a loss seen in the trace, `suspectUntilUs` is
   * when the holder's release reached Redis.
   */
  readonly suspectUntilUs: number | null;
  readonly serverId: string | null;
  /**
   * Length of a split brain. For an overlap, the time from the next grant to the end of the holder's work, even if
   * the other holder left earlier.
   */
  readonly lengthMs: number | null;
  /** Whether `lengthMs` is an estimate. */
  readonly approximate: boolean;
  /** Whether a split brain, an abandoned hold or an inferred loss is proven. */
  readonly certain: boolean | null;
  /** For a split brain: the largest possible error of `lengthMs`. */
  readonly uncertaintyMs: number | null;
  /** The probable cause. */
  readonly cause: string | null;
  /**
   * For an overlap: the holder's event at which Redis returned a higher fencing token, or `reports` if two clients'
   * events prove it. For a loss: the holder's late command in the trace, `report` (a posted loss) or `note` (a loss
   * note).
   */
  readonly provenBy: string | null;
  /** The loss, if its client reported it. The fields are those of the event `lost`. */
  readonly loss: LossFacts | null;
  /**
   * How the lost work ended, once its client has reported that. `endMs` is its end, and `committedMs`, `acceptedMs`
   * and `rejectedMs` are its last reported writes, all counted from the grant. `hadOtherHolder` and `isServerInDoubt`
   * are what the reply to its release showed.
   */
  readonly work?: WorkEnd;
  /**
   * The periods of a `loss`, counted from the grant. Redis last confirmed the lock at `confirmedMs`, the key was gone
   * by `goneMs`, and the work ended at `endMs`. `commit` judges the last reported commit: `under_lock`, `unconfirmed`
   * or `without_lock`. `otherHolder` says whether anybody else had the lock: `seen`, `none_seen` or `unknown`. With
   * `isMasterInDoubt`, Redis may have changed its master. With `grantDelayMs`, all ages in `loss`, `work` and
   * `damage` count from a request that Redis granted this much later. `writes` has the outcomes of the reported
   * writes: `accepted`, `refused` or `unfenced`. With `mayLackWrites`, earlier ones may be unknown here, and with
   * `hasCommitAfterEnd`, one came after `endMs`. `nextHolder` got the lock next, during the work or possibly so.
   */
  readonly damage?: Damage;
  /**
   * For how long Redis did not answer the exporter around the end of the lease, or the client before the grant, if
   * that may explain the loss. An upper bound, because it can include the exporter's reconnect.
   */
  readonly stallMs?: number | undefined;
  /** Set with the cause `stall` in a Cluster: the address of the master that did not answer. */
  readonly stalledNode?: string;
  /** Set with the cause `stall`, if the exporter saw that Redis had restarted in that outage. */
  readonly hasRestarted?: true;
  /** Set if a person freed the lock with `release`, and notified this exporter. */
  readonly isFreed?: true;
  /** The hold of an expiry or a traced loss. */
  readonly hold: ExpiredHold | null;
  /**
   * Set if the holder's process was seen alive after its lock expired. Never false, because nothing in Redis proves
   * that a holder is dead.
   */
  readonly holderSeenAlive?: true;
  /** Set if open connections suggest a live holder, and `--watch-connections=ticket` does not page for that. */
  readonly holderSeemedAlive?: true;
  /** Set with `holderSeenAlive`: the time, by Redis's clock, until which the holder is known to have been alive. */
  readonly holderAliveUs?: number;
  /**
   * State of the connections that may be the holder's. The value is `open` (all stayed open), `closed` (one
   * closed), `silent` (a host has been silent since the expiry) or `unseen`.
   */
  readonly connections?: ConnectionEvidence;
  /** Set if `library` is only guessed from the format of the lock token. */
  readonly isLibraryGuessed?: true;
  /**
   * Set if the finding comes from data in Redis, and the holder is our lock client, configured to report to some
   * exporter.
   */
  readonly hasEmitter?: true;
  /** The longest usual hold time of the resource when the finding was made. Absent until enough releases were seen. */
  readonly usualHoldMs?: number;
  /** Set if a renewal shortened the lease instead of extending it: the TTL after that renewal. */
  readonly shortenedToMs?: number;
  /** How a failover affected the hold. Absent if none did. */
  readonly failover?: FailoverEffect;
  /**
   * Evidence from `MONITOR` after the lock was gone. `trace.holder` says whether the holder sent another command:
   * `came_back` (yes), `awaited` (not yet), `not_seen` (not within the time limit) or `unfollowed` (the trace stopped
   * early). `trace.by` (`release`, `renew` or `check`) and `trace.backUs` are the kind and time of the holder's first
   * command after its lock was gone. `trace.releasedUs` is the time of the holder's release, and
   * `trace.isPlainDelete` means that the release checked no token. `trace.untilUs` is when the exporter stopped
   * waiting for a command from the holder.
   */
  readonly trace?: TraceFacts;
  /** A posted loss, with `atMs`, an estimated `serverUs`, `holdMs`, `leaseMs`, and a digest as `holder`. */
  readonly report?: ReportFacts;
  /**
   * Each `resource` under which a proven loss pages, with its `kinds` and `atMs` in
   * `redis_lock_last_event_timestamp_seconds`. It is empty if the lock was freed with `release`.
   */
  readonly publishedAs?: readonly Publication[];
  /**
   * Set for a lost hold, and only in API responses: its row in the repair list. `action` is `check`, `repeat` or
   * `nothing`. `otherHolder` and `writes` are as in `damage`, and `other` is the first other holder that is known.
   */
  readonly repair?: Repair;
  /** Link to the holder's distributed trace. Added only to API responses, and only with `--trace-link`. */
  readonly traceUrl?: string;
  /** `__other__` if the resource is counted under that name, because there are too many. Added only to API responses. */
  readonly countedAs?: string;
  /** For an abandoned hold that is `certain`: whether another holder has since got the lock. */
  readonly takenOver: boolean | null;
  /** Set for an abandoned hold whose client has reported about it since. */
  readonly hasReportedBack?: true;
  /** Path of the lock's timeline. */
  readonly timeline: string;
}

/** A finding as its sources have recorded it. `explainLoss` derives the rest. */
export interface RecordedFinding extends ShownFinding {
  /** Set for a hold of our lock client, unless an earlier run has saved the finding. */
  readonly seen?: SeenOfLoss;
}

export interface SeenOfLoss extends CauseFacts {
  /** How change notifications or MONITOR showed the hold to end. */
  readonly observed?: { readonly cause: string | null; readonly failover?: FailoverEffect | undefined };
  readonly around?: SeenAround;
  /** Bounds of the time from the client's request until Redis granted the lock. */
  readonly grantDelay?: { readonly leastMs: number; readonly mostMs: number };
  /** Wall time at which a person freed the lock. */
  readonly freedAtMs?: number | undefined;
}

/** What happened to Redis around a loss. Times are monotonic. */
export interface SeenAround {
  readonly lostMs: number;
  /** Time by which `lostMs` seems late, because the loss's note was on its way. */
  readonly transitMs: number;
  readonly stall?: Stall | undefined;
  /**
   * When a sidecar could not reach Redis, from its last good sample, and when it noticed that. It is no fact about Redis,
   * because the sidecar may be cut off with its pod.
   */
  readonly cutOff?: (TimeSpan & { readonly seenMs: number }) | undefined;
  readonly failover?: TimeSpan | undefined;
  readonly incidents: readonly Incident[];
}

/** One name under which a loss is published in the timestamp gauge, on which the alerts fire. */
export interface Publication {
  readonly resource: string;
  readonly kinds: readonly EventKind[];
  /** The published wall time. */
  readonly atMs: number;
}

/** The finding's own resource, and then any other under which an alert may name it. */
export function resourcesOf({ resource, countedAs = resource, publishedAs = [] }: ShownFinding): string[] {
  return [...new Set([resource, countedAs, ...publishedAs.map((one) => one.resource)])];
}

/** Whether a person freed the lock before its loss could page. */
export function isExcused({ isFreed, publishedAs }: ShownFinding): boolean {
  return isFreed === true && !publishedAs?.length;
}

/** Whether the loss shares the page of an incident, such as a stall or a failover. */
export function isInIncident({ publishedAs = [] }: ShownFinding): boolean {
  return publishedAs.some(({ kinds }) => kinds.includes(INCIDENT) || kinds.includes('failover'));
}

/** An application's report of a lost lock. */
export interface ReportFacts {
  /** Wall time of its arrival. */
  readonly atMs: number;
  /** Estimated time of the report's arrival by Redis's clock. */
  readonly serverUs: number;
  /** Digest of the holder's name. Unlike the name, it is saved even without `--reveal-keys`. */
  readonly holder?: string | undefined;
  readonly holdMs?: number | undefined;
  readonly leaseMs?: number | undefined;
}

/** Whether a finding pages, by the shipped alerts and the present settings. */
export interface FindingPaging {
  readonly pages: boolean;
  /** Name of the alert that pages, or the reason why none does. */
  readonly text: string;
  /** Id of an earlier finding for which the alert was still firing, so that only its repeat announces this finding. */
  readonly joins?: string;
}

/** The hold of a lock that expired. */
export interface ExpiredHold {
  /**
   * Whether the exporter saw the acquisition. If not, `sinceUs`, `heldMs` and `renewals` cover only the part of the
   * hold that it saw.
   */
  readonly isGrantSeen: boolean;
  /** When the hold began or was first seen. */
  readonly sinceUs: number;
  /** Time from `sinceUs` until the expiry. */
  readonly heldMs: number;
  /** The TTL just after the grant or a renewal. */
  readonly leaseMs: number | null;
  readonly renewals: number | null;
}

/** The fields that a finding gets when it is listed. */
type Identity = Pick<ShownFinding, 'id' | 'store' | 'foundAtMs'> & ShownKey;

/** A reported loss of a hold whose end the exporter has not seen. */
type UnseenLoss = Omit<Loss, 'loss'> & { readonly loss: null; readonly cause: string };

export type NewFinding = Exclude<Finding, OverlapUpdate | SplitBrainEnd> | Loss | Expiry | UnseenLoss;

const UNKNOWN = {
  library: null,
  hold: null,
  other: null,
  others: [],
  moreOthers: 0,
  suspectFromUs: null,
  suspectUntilUs: null,
  serverId: null,
  lengthMs: null,
  approximate: false,
  certain: null,
  uncertaintyMs: null,
  cause: null,
  provenBy: null,
  loss: null,
  takenOver: null,
} as const;

/** Converts any kind of finding to the common format that is listed, logged, saved and served. */
export function showFinding(
  finding: NewFinding,
  { id, foundAtMs, store, key, keyBase64 }: Identity,
): RecordedFinding {
  const { kind, resource, lock } = finding;
  const holder = finding.kind === 'expired' ? observedParty(finding) : finding.holder;
  const timeline = `/api/v1/timeline?lock=${lock}`;
  const common = {
    id,
    kind,
    foundAtMs,
    store,
    source: 'client' as const,
    resource,
    lock,
    key,
    keyBase64,
    holder,
    ...UNKNOWN,
    timeline,
  };
  switch (finding.kind) {
    case 'overlap': {
      const { other, others, moreOthers, fromUs, untilUs, serverId, provenBy } = finding;
      const window = { suspectFromUs: fromUs ?? null, suspectUntilUs: untilUs ?? null, others, moreOthers };
      return { ...common, ...window, other, serverId: serverId ?? null, provenBy, seen: seenIn(finding) };
    }
    case 'split_brain': {
      const { other, fromUs, untilUs, serverId, lengthMs, uncertaintyMs, certain } = finding;
      const span = { suspectFromUs: fromUs, suspectUntilUs: untilUs, serverId, lengthMs, approximate: true };
      return { ...common, ...span, other, others: [other], uncertaintyMs, certain };
    }
    case 'ghost_holder': {
      const { found, seenUs, serverId } = finding;
      const other = found === undefined ? null : { ...NOBODY, owner: found };
      return { ...common, other, suspectFromUs: seenUs, serverId, seen: seenIn(finding) };
    }
    case 'lost':
      return {
        ...common,
        suspectFromUs: finding.goneUs ?? null,
        serverId: holder.serverId ?? null,
        loss: finding.loss,
        ...(finding.loss === null ? { cause: finding.cause } : { seen: seenIn(finding) }),
      };
    case 'abandoned': {
      const { takenOver, certain } = finding;
      return { ...common, serverId: holder.serverId ?? null, takenOver, certain };
    }
    case 'expired': {
      const {
        source,
        library = null,
        serverUs,
        serverId = null,
        sinceUs,
        holdMs,
        leaseMs = null,
        renewals = null,
      } = finding;
      const heldMs = holdMs ?? Math.max(0, serverUs - sinceUs) / 1000;
      const hold = { isGrantSeen: holdMs !== undefined, sinceUs, heldMs, leaseMs, renewals };
      return {
        ...common,
        source,
        library,
        suspectFromUs: serverUs,
        serverId,
        hold,
        ...(finding.reports === 'yes' && { hasEmitter: true }),
      };
    }
    default: {
      const { other = null, atUs } = finding satisfies PlainFinding;
      return { ...common, other, serverId: atUs === undefined ? null : (holder.serverId ?? null) };
    }
  }
}

export function seenIn({ removal, measured }: CauseFacts): SeenOfLoss {
  return { ...(removal && { removal }), ...(measured && { measured }) };
}

/** Adds facts to an overlap that was found before. */
type OverlapUpdate = OverlapOther | OverlapEnd;

/**
 * Merges an update into a listed overlap. Values that the update lacks are kept, because the detector may have evicted
 * the holds from which they came.
 */
export function withUpdate(shown: RecordedFinding, update: OverlapUpdate): RecordedFinding {
  const { others, moreOthers } = listOthers([...shown.others, ...update.others]);
  const sameClock = shown.serverId === (update.serverId ?? null);
  const fromUs = sameClock ? startOf(shown, update) : shown.suspectFromUs;
  const untilUs = (sameClock ? update.untilUs : undefined) ?? shown.suspectUntilUs;
  const isMeasured = update.kind === 'overlap_end' || shown.lengthMs !== null;
  const lengthMs = isMeasured && fromUs !== null && untilUs !== null ? (untilUs - fromUs) / 1000 : null;
  return {
    ...shown,
    other: others[0] ?? shown.other,
    others,
    moreOthers: Math.max(moreOthers, shown.moreOthers, update.moreOthers),
    suspectFromUs: fromUs,
    suspectUntilUs: untilUs,
    lengthMs: lengthMs ?? (update.kind === 'overlap_end' ? update.lengthMs : shown.lengthMs),
    approximate: update.kind === 'overlap_end' ? update.approximate : shown.approximate,
    ...(!shown.loss && { seen: seenIn(update) }),
  };
}

/**
 * The start of an overlap after an update, normally the earlier of the two starts. If the server is unknown and the
 * update has both a start and an end, its start is used, because only those two times surely come from the same clock.
 */
function startOf(shown: ShownFinding, { fromUs, untilUs }: OverlapUpdate): number | null {
  if (shown.serverId === null && fromUs !== undefined && untilUs !== undefined) return fromUs;
  return earliest(shown.suspectFromUs, fromUs);
}

function earliest(shownUs: number | null, us: number | undefined): number | null {
  return shownUs === null || us === undefined ? (us ?? shownUs) : Math.min(shownUs, us);
}

/**
 * The holder of an event that was seen in Redis. `grantUs` is set only if change notifications or MONITOR showed the
 * acquisition.
 */
export function observedParty(event: Expiry | (ObservedEvent & { kind: 'acquire' })): Party {
  const { owner, ownerInfo, address, serverId } = event;
  // The token of an older lock client names nobody, but the name of its connection does.
  const sender = event.reports === 'yes' && senderOf(ownerInfo?.name);
  const party = { ...NOBODY, ...sender, owner, ...namedHolder(ownerInfo), address, serverId };
  if (event.kind === 'acquire')
    return { ...party, grantUs: event.source === 'sweep' ? undefined : event.serverUs };
  return { ...party, grantUs: event.holdMs === undefined ? undefined : event.sinceUs };
}
