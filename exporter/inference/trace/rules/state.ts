import type { Library } from '../../../libraries/library.js';
import type { OwnerInfo } from '../../../model/events.js';
import type { Call, Conclusion, Lapse, TracedHold, TracedKey } from '../events.js';

/** MONITOR's time is taken after the command, and Redis compares whole ms. Nearer to an expiry, a result is a guess. */
export const EDGE_US = 2000;
/** Time within which a client sends the second command of a pair, such as GET and DEL. */
export const FOLLOW_UP_US = 250_000;
/** Time within which a client reacts to a reply, if it does nothing in between. */
export const REACTION_US = 5000;

/** The last event that showed a fact. */
export interface Evidence {
  readonly atUs: number;
  usesSince: number;
}

/** Recent behaviour of the callers of a group. Only `releasesBy: 'del'` does not age, because any other release replaces it. */
export interface Habits {
  /** How holders were seen to release. `get`: they read the value first, and delete only their own. */
  releasesBy?: 'token' | 'del' | 'get' | undefined;
  /** EXPIRE follows a successful SETNX. */
  setsExpiryApart?: boolean | undefined;
  /** SETNX and EXPIRE were seen in one step, as in a transaction whose MULTI a filter has removed. */
  setsExpiryAtOnce?: boolean | undefined;
  /** The value counts the holders. */
  isCounter?: boolean | undefined;
  /** The release script names the lock's channel, unlike that of a spin lock. */
  announcesReleases?: boolean | undefined;
  /** Waiters subscribe to a channel. */
  hasChannel?: boolean | undefined;
  /** A refused token was seen to try again. */
  hasRetries?: boolean | undefined;
  reusesTokens?: boolean | undefined;
  /** A holder has released on a connection that takes other holds, as with a pool. */
  swapsConnections?: boolean | undefined;
  /** The keys are also read, or released without a random token, by code that does not hold them. */
  hasOtherReads?: boolean | undefined;
  hasOtherReleases?: boolean | undefined;
  /** Refused callers send such a read or release. */
  cleansUp?: boolean | undefined;
  /** A refused token was released, and then tried again. Only a library does that. */
  retriesAfterCleanUp?: boolean | undefined;
}

/** The commands of a release. `read`: a GET came just before it. `script`: it compared the value within Redis. */
export type CommandStyle = 'read' | 'del' | 'script';
/** `same_connection`, `same_reader`: the release, or its GET, came on the connection of the grant. */
export type ReleaseStyle = CommandStyle | 'same_connection' | 'same_reader';

/** A command without a random token, with the facts of its moment. */
export interface BareCommand extends Sighting {
  readonly style: CommandStyle;
  /** The open call of its connection that was refused last, and the time since then; infinite without one. */
  readonly refused: OpenCall | undefined;
  readonly sinceRefusalUs: number;
  /** All holds of the key are known, so that a command without one is a surplus. */
  readonly isSettled: boolean;
  /** Its connection has tried to take a lock, unlike that of a person or a clean-up job. */
  readonly isFromTaker: boolean;
}

/** A GET that no release or renewal has followed so far. */
export interface OpenRead extends BareCommand {
  readonly isWatched: boolean;
  readonly holder: InferredHold | undefined;
}

/** A token whose hold or call has ended. */
export interface EndedToken {
  readonly client: string;
  /** Undefined for a hold. */
  readonly call?: OpenCall;
  readonly wasLate?: boolean;
}

/** Keys that are used alike: those of one resource or, without a selection, of one shape. */
export interface KeyGroup extends Habits {
  readonly resource: string;
  /** Words of the shape that speak for or against a lock. */
  readonly nameSays: 'lock' | 'data' | undefined;
  /** Events that wait for proof that these keys are locks. Undefined once they are known to be. */
  withheld: Conclusion[] | undefined;
  droppedEvents: number;
  /** A value was overwritten or counted up, as those of caches and rate limiters are. */
  holdsData?: boolean;
  /** SETNX and EXPIRE were seen as two steps. */
  hasSlowPair?: boolean;
  /** A holder has released through another connection than that of its grant. */
  isPooled?: boolean;
  /** Deletes whose GET or WATCH may have been cut off. */
  doubtedDeletes?: number;
  /** How usual each style is among the recent releases. */
  readonly scores: Record<ReleaseStyle, number>;
  /** Time of the first traced grant, and the lease of the last. */
  firstGrantUs?: number;
  leaseMs?: number | undefined;
  /** The last plain DEL was a library's, which may also delete keys that are free. */
  isDeletedByLibrary?: boolean | undefined;
  failedCalls: number;
  /** Reads and releases without a hold, from connections that take no locks. */
  foreignCommands: number;
  readonly evidence: Map<keyof Habits, Evidence>;
  /** Set while calls cannot be told from retries. It ages by calls, because a leader's lock has few grants. */
  unknownCalls?: Evidence | undefined;
  /** Time of the last `calls_unknown` event. */
  unknownCallsReportedUs?: number;
  /** A token that several callers use, however random it looks. It never ages, or it could cause a false page. */
  sharedToken?: string;
  /** The last tokens whose hold or call has ended. */
  readonly endedTokens: Map<string, EndedToken>;
}

/** Facts that follow from a token and the name of its key. */
export interface Identity {
  readonly library: Library | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
}

/**
 * A hold is live until it is released or lapses. A lapsed hold waits for its holder. MONITOR shows no replies, so the
 * `basis` for a live hold differs:
 * - `written`: a script wrote for it, or the command cannot fail.
 * - `inferred`: SET NX on a key that was known to be free.
 * - `guessed`: SET NX on a key whose state was not known.
 * - `sampled`: it may have been renewed or released between the sample and the stream.
 */
export interface InferredHold extends Identity {
  /** Undefined while only the digest is known. */
  token: string | undefined;
  owner: string;
  isRandom: boolean;
  readonly type: 'string' | 'hash' | 'zset' | 'set';
  basis: 'written' | 'inferred' | 'guessed' | 'sampled';
  /** Others may hold the lock at the same time. */
  readonly isShared: boolean;
  /** The grant depended on the state of the key. */
  readonly isConditional: boolean;
  /** A lock of our own client with an emitter. It gives no events about its whole resource, such as mistakes. */
  readonly isMarked: boolean;
  client: string | undefined;
  readonly grantedUs: number | undefined;
  leaseMs: number | undefined;
  /** Infinite without expiry. */
  expiresUs: number;
  renewals: number;
  peakUse: number | undefined;
  /** The refused attempts before the grant. */
  call?: OpenCall | undefined;
  /** The `granted` event is held back until this time, because the grant is in doubt. */
  announceUs?: number | undefined;
  wasContended?: boolean;
  /** It was granted at the edge of an expiry, or early in the stream, so another caller may have the lock instead. */
  readonly isDoubtful?: boolean;
  /** Our copy may have mistaken a command, so a later release on its connection may be another's. */
  isAmbiguous?: boolean;
  /** Failed calls of its connection whose usual release had not come when they ended. */
  failedCalls?: readonly OpenCall[];
  /** An excerpt has not shown that the lock was free at its grant. */
  wasInDoubt?: boolean;
  /** Its connection has made another attempt since. Known only in an excerpt. */
  hasTriedAgain?: boolean;
  /** Its command cannot set an expiry, unlike SET. Known only for a grant that was in doubt. */
  isBySetNx?: boolean;
  /** Its lease was set once more as a part of the grant. */
  isLeaseFinal?: boolean;
  isExpiryJudged?: boolean;
  lapse?: Lapse | undefined;
  isLapseReported?: boolean;
  /** The connection that deleted the key in an unusual way. That was its release, unless the holder shows up. */
  deletedBy?: string | undefined;
  isDeletedByScript?: boolean;
  isLost?: boolean;
  hasFailedRenewal?: boolean;
  /** The wait for its holder is over, and only proof still counts. */
  isSilent?: boolean;
  /** A script has removed the expired members of its sorted set since its lease ended. */
  isPurged?: boolean;
  /** Its token was read during the stream, so no renewal or release can have been missed. */
  readonly isSampleCurrent?: boolean;
  next?: TracedHold | undefined;
}

/** A call that was refused so far. */
export interface OpenCall extends Call, Identity {
  readonly token: string;
  readonly isRandom: boolean;
  readonly firstUs: number;
  lastUs: number;
  /** The call has failed if it is quiet until then. */
  endsUs: number;
  waitMs: number;
  refusedAttempts: number;
  client: string;
  leaseMs: number | undefined;
  lastGapUs: number;
  /** Successive gaps of the same length. */
  evenGaps: number;
  /** Earlier attempts of this connection with other tokens, in quick succession. */
  readonly forerunners: number;
  /** The caller waits for a message, and does not poll. */
  isListening?: boolean;
  /** It was seen to subscribe, to block or to wake. `isListening` may also come from another caller's subscription. */
  hasBegunToWait?: boolean;
  /** When it last sent a release, although it was refused. */
  cleanedUpUs?: number;
  /** Its script asks EXISTS of a string, as those of the Redlock libraries of Node.js and Ruby do. */
  isLikeRedlock?: boolean;
}

/** A command without a token, whose meaning depends on the next one of its connection. */
export interface Sighting {
  readonly client: string;
  readonly atUs: number;
}

/** Our copy of one lock's state. */
export interface Lock extends Omit<TracedKey, 'library' | 'resource'> {
  readonly id: string;
  readonly group: KeyGroup;
  live: InferredHold[];
  lapsed: InferredHold[];
  /** By token, or by connection where the token identifies nobody. */
  calls: Map<string, OpenCall> | undefined;
  /** Releases of refused callers by connection, the oldest first. They count unless it soon asks again. */
  pendingUnlocks?: Map<string, { readonly atUs: number; count: number }>;
  /** The random token of the last hold that was lost. */
  lateToken?: string | undefined;
  /** Connections that are subscribed to the lock's channel. */
  listeners?: Set<string>;
  /** By token, when each refused caller would ask again if it listened: at the end of the lease that it was told. */
  wakeUs?: Map<string, number>;
  /** The copy is known to be right, so that it decides whether SET NX succeeds. */
  isKnown: boolean;
  /** The key stays until then, though it was released. */
  staysUntilUs: number;
  /** When the key of a sorted set expires, which may be after the leases of its members. */
  keyExpiresUs?: number;
  refusal?: (Sighting & { readonly call: OpenCall }) | undefined;
  get?: (Sighting & { readonly isWatched: boolean }) | undefined;
  /** The oldest first. */
  reads?: OpenRead[];
  watch?: Sighting | undefined;
  /** The last command on the key; undefined if only a sample has shown it. */
  seenUs: number | undefined;
  /** Bookkeeping of the table. */
  slot: number | undefined;
  weight: number;
}

export function follows<Seen extends Sighting>(earlier: Seen | undefined, now: Sighting): earlier is Seen {
  return earlier?.client === now.client && now.atUs - earlier.atUs < FOLLOW_UP_US;
}

export function keyOf({ db, key, group }: Lock, library: Library | undefined): TracedKey {
  return { db, key, resource: group.resource, library: library?.id };
}

export function hostOf(client: string): string {
  return client.slice(0, client.lastIndexOf(':'));
}

export function owesCleanUp(call: OpenCall | undefined): boolean {
  return call !== undefined && call.cleanedUpUs === undefined;
}
