import type { LockEvent, LostEvent } from '../../contract/wire/event.js';
import type { ExpiredEvent, OwnerInfo } from '../model/events.js';
import type { Cause } from './causes.js';
import type { FindingKind } from './kinds.js';

/** The kinds of event whose answer can say that a lock is not owned. */
type NotOwnedKind = Extract<LockEvent['kind'], 'renew' | 'check' | 'lost' | 'release'>;

/** Proof of an overlap: an answer of Redis to one client, or the reports of two clients. */
export type OverlapProof = NotOwnedKind | 'reports';

/** One side of a finding, as far as it is known. */
export interface Party {
  /** Owner digest. */
  readonly owner: string | undefined;
  readonly fence: number | undefined;
  /** Redis's clock at its grant, in µs, of `serverId`. */
  readonly grantUs: number | undefined;
  readonly serverId: string | undefined;
  readonly producer: string | undefined;
  readonly app: string | undefined;
  readonly instance: string | undefined;
  /** The trace that its call to acquire belonged to. */
  readonly traceId?: string | undefined;
  /** Details from the lock's content. Shown only with `--reveal-keys`. */
  readonly ownerInfo?: OwnerInfo | undefined;
  /** Address of its connection to Redis, from the trace. */
  readonly address?: string | undefined;
}

/** A party of which nothing is known. */
export const NOBODY: Party = Object.freeze({
  owner: undefined,
  fence: undefined,
  grantUs: undefined,
  serverId: undefined,
  producer: undefined,
  app: undefined,
  instance: undefined,
});

interface Common {
  readonly resource: string;
  /** Lock id. */
  readonly lock: string;
}

/** Others that a finding names; the rest is a number. On a hot lock, a long overrun meets dozens. */
export const MAX_OTHERS = 8;

/** The holders that were granted a lock while another holder's work ran. */
export interface Others {
  /** The first granted first; those whose grant has no known time last. */
  readonly others: readonly Party[];
  /** Number of known holders beyond `others`. */
  readonly moreOthers: number;
}

/**
 * The suspect window of an overlap: from the first grant to another until the work of the holder settled. Writes of the
 * holder and of the others in this window may conflict.
 */
export interface SuspectWindow extends Others {
  /** The server of the window's times. */
  readonly serverId: string | undefined;
  /** Redis's clock at the earliest grant to another that is known. */
  readonly fromUs: number | undefined;
  /** Redis's clock when the holder's work settled, in µs, at the earliest. Undefined: not known yet. */
  readonly untilUs: number | undefined;
}

/**
 * Mutual exclusion was violated: another holder was granted the lock before this hold's work settled. Once per hold.
 *
 * Proven by a not-owned answer with a later fence, or by two reported holds whose times are of one server's clock.
 *
 * Missed when:
 * - the holder never reports again, or its grant is reported only after a dozen later holds of the lock
 * - neither hold has a fence, and Redis's run id is unknown (Cluster, INFO forbidden)
 * - after a failover, the new server's clock lags by more than the time between the holds
 * - after a failover, only a release followed and the other holder does not report here
 *
 * The window begins too late when the first other holder does not report here, because Redis names only the latest.
 * While a deposed master keeps granting, a fence of the new master may show an overlap although its grant was earlier.
 */
export interface Overlap extends Common, SuspectWindow {
  readonly kind: 'overlap';
  /** The holder whose work was still running. */
  readonly holder: Party;
  /** The first known holder that was granted the lock meanwhile. */
  readonly other: Party;
  readonly provenBy: OverlapProof;
  readonly cause: Cause;
}

/** Update of a reported overlap: one more holder is known, or the end of the window. Once per change. */
export interface OverlapOther extends Common, SuspectWindow {
  readonly kind: 'overlap_other';
  readonly owner: string;
  /** The first other, as far as known now. */
  readonly other: Party | undefined;
  readonly cause: Cause;
}

/**
 * Length of a reported overlap: from the first other grant until the holder's work settled, even if the other holder
 * ended earlier. Once per overlap, after the end is known and the other reports had time to arrive.
 *
 * Approximate when the first other holder never reported here, when an earlier grant cannot be ordered against the
 * holder's own, or when an end is not known by the server's clock.
 *
 * Too short, and not marked approximate, when a later holder reports here but an earlier one does not.
 */
export interface OverlapEnd extends Common, SuspectWindow {
  readonly kind: 'overlap_end';
  readonly owner: string;
  /** The first other. */
  readonly other: Party | undefined;
  readonly lengthMs: number;
  readonly approximate: boolean;
  readonly cause: Cause;
}

/** How long two masters let two holders have one lock, and how sure that is. */
export interface SplitSpan {
  /** The server that granted the holder: the times are put on its clock. */
  readonly serverId: string;
  readonly fromUs: number;
  /** When the first of the two ended, or was last confirmed. */
  readonly untilUs: number;
  readonly lengthMs: number;
  /** Largest error of the length, which is the uncertainty of the offset between the two servers' clocks. */
  readonly uncertaintyMs: number;
  /** The order of the servers' answers proves it, whatever their clocks show. */
  readonly certain: boolean;
}

/**
 * Two masters of one store granted the same lock, and both confirmed their holder: an old master that was not demoted
 * yet still answers some clients. Once for each hold that meets another master's; again when one that was not certain
 * is proven.
 *
 * Cannot prove an overlap that is shorter than the uncertainty of the clocks: about the time between two batches of a
 * client, a second or a fifth of its shortest lease. Cannot see holds that their server never confirms again, by a
 * renewal or a release, after the other grant; anything where Redis's run id is not known. Cannot distinguish a split
 * brain from a server's clock that was set during a hold by more than the holds are apart.
 */
export interface SplitBrain extends Common, SplitSpan {
  readonly kind: 'split_brain';
  /** The holder that was granted the lock first. */
  readonly holder: Party;
  /** The holder on the other master. */
  readonly other: Party;
}

/** One of the two holders of a split brain that was found before has released its lock: now the length is known. */
export interface SplitBrainEnd extends Omit<SplitBrain, 'kind'> {
  readonly kind: 'split_brain_end';
}

/**
 * A client believes that it holds a lock that Redis has lost: found before the client knows. Once per hold.
 *
 * Reported when a sample on the master found the key gone or another's, and two batches that the client built surely
 * later, by the same server, still report the hold. "Surely later": a client has one batch in flight, so a batch was
 * built after the one before it had been answered here; and nothing waited behind it. One is enough that carries an
 * event which is younger than the sample.
 *
 * Cannot see: a client that talks to another server than the one sampled (each sees its own truth); a key whose bytes
 * the client does not report; anything where Redis's run id is not known. Comes later the longer the client waits for
 * an answer of Redis (`commandTimeoutMs`): until then the hold may be one whose release was carried out.
 */
export interface GhostHolder extends Common {
  readonly kind: 'ghost_holder';
  readonly holder: Party;
  /** Owner digest that the key had; undefined: the key was gone. */
  readonly found: string | undefined;
  /** Redis's clock at the sample, and the server it was. */
  readonly seenUs: number;
  readonly serverId: string;
  readonly cause: Cause;
}

/**
 * A producer fell silent and stayed silent beyond the end of its lease without release or goodbye. Once per hold; and
 * once more, as taken over, when another is found to have the lock only after that.
 *
 * Cannot distinguish a dead process from one that cannot reach this exporter. If it comes back with work that
 * intersects another's, that is an overlap then. Cannot see a client that fell silent while it was unsure what it
 * holds; a later holder that neither reports here nor is met by a sample of the held key, or whose grant by another
 * server only a report shows, as on a Cluster, where servers are not known; nor one that comes ten minutes after the
 * lease's end.
 */
export interface Abandoned extends Common {
  readonly kind: 'abandoned';
  readonly holder: Party;
  /**
   * Another was granted the lock since: by its own report and the same server's clock, or by a sample on the master that found its key.
   * Only where it is certain that the silent one had not given it back.
   */
  readonly takenOver: boolean;
  /** A sample found the key still there when its lease was about to end. False: it may have been given back without a report. */
  readonly certain: boolean;
}

/** Kinds whose findings have an interface of their own here. `likely_lost` is made from an {@link Expiry}. */
type DetailedKind = (Overlap | SplitBrain | GhostHolder | Abandoned | Loss | Expiry)['kind'] | 'likely_lost';

/**
 * A finding of any other row of `FINDING_KINDS`. It is listed, logged, saved and put on the timeline without code of
 * its own. Its detector says what it cannot see.
 */
export interface PlainFinding extends Common {
  readonly kind: Exclude<FindingKind, DetailedKind>;
  readonly holder: Party;
  readonly other?: Party;
  /** When it happened, by the clock of the holder's server. */
  readonly atUs?: number | undefined;
}

/** How a client knew that it had lost a lock, and what it measured; of a `lost` event. */
export interface LossFacts {
  readonly by: LostEvent['by'];
  readonly sinceGrantMs: number;
  readonly leaseMs: number;
  /** Worst delay of its event loop during the hold. */
  readonly loopDelayMs: number;
  /** Absent unless the work outlived its key after `maxHoldMs`. */
  readonly isAfterMaxHold?: true;
}

/**
 * A client reported that it lost a lock while its work went on. A grant to another holder meanwhile is a separate
 * overlap. Left out when the loss was already reported as a ghost holder.
 */
export interface Loss extends Common {
  readonly kind: 'lost';
  readonly holder: Party;
  readonly loss: LossFacts;
  /** The clock of the holder's server when the lock was gone at the latest. Undefined: not known, or Redis still keeps it. */
  readonly goneUs: number | undefined;
  readonly cause: Cause;
}

/**
 * A lock that no client reports ended at its expiry, and not by a release. Its holder died, or worked on without it.
 *
 * Cannot see: which of the two it was, unless `Overruns` or the trace sees the holder again. Without the watch, it
 * misses most expiries: see `whyVanished`.
 */
export interface Expiry extends ExpiredEvent, Common {}

/** The results of the ledger's detectors. {@link Loss} and {@link Expiry} are events that are findings too. */
export type Finding =
  | Overlap
  | OverlapOther
  | OverlapEnd
  | SplitBrain
  | SplitBrainEnd
  | GhostHolder
  | Abandoned
  | PlainFinding;

/** Sorts and deduplicates holders, and keeps the first {@link MAX_OTHERS}. @param more number of further holders */
export function listOthers(parties: readonly Party[], more = 0): Others {
  const each: Party[] = [];
  for (const party of parties) {
    const at = each.findIndex((one) => isSame(one, party));
    const known = each[at];
    if (known === undefined) each.push(party);
    else if (known.owner === undefined) each[at] = party;
  }
  each.sort((one, other) => grantOf(one) - grantOf(other));
  return { others: each.slice(0, MAX_OTHERS), moreOthers: more + Math.max(0, each.length - MAX_OTHERS) };
}

/** An answer of Redis knows another by its fence only. */
function isSame(one: Party, other: Party): boolean {
  if (one.owner !== undefined && other.owner !== undefined) return one.owner === other.owner;
  return one.fence !== undefined && one.fence === other.fence;
}

function grantOf({ grantUs }: Party): number {
  return grantUs ?? Number.MAX_VALUE;
}
