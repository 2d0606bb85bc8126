// The state that the tracer infers from the output of MONITOR (the stream), which shows commands but no replies. Terms:
// - hold: one ownership of a lock, from grant to end. It lapses if it ends without a release, as by expiry.
// - call: one request of the application for a lock, with all its attempts.
// - sample: the result of reading a key directly.
// - excerpt: a saved MONITOR log whose beginning is missing, and which may have been filtered.

import type { Library } from '../../../libraries/library.js';
import type { OwnerInfo } from '../../../model/events.js';
import type { Call, Conclusion, Lapse, TracedHold, TracedKey } from '../events.js';

/**
 * A command within this time of an expiry may have run before or after it, so its result is a guess. MONITOR takes its
 * timestamp after the command, and Redis compares expiries in whole ms.
 */
export const EDGE_US = 2000;
/** Time within which a client sends the second command of a pair, such as GET and DEL. */
export const FOLLOW_UP_US = 250_000;
/** Time within which a client reacts to a reply, if it does nothing in between. */
export const REACTION_US = 5000;

/** When a usage pattern was last observed, and how often the locks were used since. */
export interface Evidence {
  readonly atUs: number;
  usesSince: number;
}

/**
 * Usage patterns recently observed for a group of keys. Each is forgotten when it is no longer observed. The exception
 * is `releasesBy: 'del'`, which stays until another kind of release replaces it.
 */
export interface Habits {
  /** How holders were seen to release. `get`: they read the value first, and delete only their own. */
  releasesBy?: 'token' | 'del' | 'get' | undefined;
  /** EXPIRE follows a successful SETNX. */
  setsExpiryApart?: boolean | undefined;
  /**
   * EXPIRE was seen to follow SETNX within microseconds, as in a transaction whose MULTI is missing from a filtered
   * log.
   */
  setsExpiryAtOnce?: boolean | undefined;
  /** The lock is a semaphore whose value is the number of its holders. */
  isCounter?: boolean | undefined;
  /** The release script is given the lock's Pub/Sub channel, to notify waiters. A spin lock's script is not. */
  announcesReleases?: boolean | undefined;
  /** Waiters subscribe to a channel. */
  hasChannel?: boolean | undefined;
  /** A refused token was seen to try again. */
  hasRetries?: boolean | undefined;
  reusesTokens?: boolean | undefined;
  /**
   * A holder has acquired on one connection and released on another that also takes locks, as with a connection pool.
   */
  swapsConnections?: boolean | undefined;
  /** The keys are also read, or released without a random token, by code that does not hold them. */
  hasOtherReads?: boolean | undefined;
  hasOtherReleases?: boolean | undefined;
  /** Callers that were refused still send a release, or its GET, as when they unlock in `finally`. */
  cleansUp?: boolean | undefined;
  /**
   * A refused caller sent a release, and then retried with the same token. That is a library's cleanup, and not a bug
   * of the application.
   */
  retriesAfterCleanUp?: boolean | undefined;
}

/** The commands of a release. `read`: a GET came just before it. `script`: it compared the value within Redis. */
export type CommandStyle = 'read' | 'del' | 'script';
/** `same_connection`, `same_reader`: the release, or its GET, came on the connection of the grant. */
export type ReleaseStyle = CommandStyle | 'same_connection' | 'same_reader';

/** A command that has no random token to identify its sender, with the context in which it ran. */
export interface BareCommand extends Sighting {
  readonly style: CommandStyle;
  /** The most recently refused open call of the same connection. `sinceRefusalUs` is infinite if there is none. */
  readonly refused: OpenCall | undefined;
  readonly sinceRefusalUs: number;
  /** All holds of the key are known, so a command that matches none of them did not come from a holder. */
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
  /** The call that failed; undefined if the token belonged to a hold. */
  readonly call?: OpenCall;
  readonly wasLate?: boolean;
}

/**
 * Keys that are used alike: those of one resource or, if no lock keys are configured, those whose names differ only in
 * their ids.
 */
export interface KeyGroup extends Habits {
  readonly resource: string;
  /** Whether the words in the key names suggest locks or ordinary data. */
  readonly nameSays: 'lock' | 'data' | undefined;
  /** Events that wait for proof that these keys are locks. Undefined once they are known to be. */
  withheld: Conclusion[] | undefined;
  droppedEvents: number;
  /** A value was overwritten or counted up, as those of caches and rate limiters are. */
  holdsData?: boolean;
  /** SETNX and its EXPIRE were seen too far apart to be surely one transaction. */
  hasSlowPair?: boolean;
  /** A holder has released through another connection than that of its grant. */
  isPooled?: boolean;
  /** Number of deletes whose preceding GET or WATCH may be missing from the excerpt. */
  doubtedDeletes?: number;
  /** A score for each release style, which is higher the more of the recent releases had that style. */
  readonly scores: Record<ReleaseStyle, number>;
  /** Time of the first grant that the stream showed. `leaseMs` is the lease of the latest grant. */
  firstGrantUs?: number;
  leaseMs?: number | undefined;
  /** The last release by plain DEL came from a known library, which may also delete locks that nobody holds. */
  isDeletedByLibrary?: boolean | undefined;
  failedCalls: number;
  /** Number of reads and releases that matched no hold, and came from connections that take no locks. */
  foreignCommands: number;
  readonly evidence: Map<keyof Habits, Evidence>;
  /**
   * Set while separate calls cannot be distinguished from retries. Its `usesSince` counts calls and not grants, because
   * a leader election lock is seldom granted.
   */
  unknownCalls?: Evidence | undefined;
  /** Time of the last `calls_unknown` event. */
  unknownCallsReportedUs?: number;
  /**
   * A token that several callers use, however random it looks. It is never forgotten, because taking it for one
   * holder's token could raise a false alert about a lost lock.
   */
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
 * A hold in our copy of a lock. It is live until it is released or lapses. A lapsed hold is kept for a while, in case
 * its holder sends another command. `basis` says why we believe that the hold exists:
 * - `written`: a script wrote to the key for this holder, or the command cannot fail.
 * - `inferred`: SET NX ran on a key that was known to be free.
 * - `guessed`: SET NX ran on a key whose state was not known.
 * - `sampled`: a sample showed it. It may have been renewed or released between the sample and the stream.
 */
export interface InferredHold extends Identity {
  /** The holder's token; undefined while only its digest, `owner`, is known. */
  token: string | undefined;
  owner: string;
  isRandom: boolean;
  readonly type: 'string' | 'hash' | 'zset' | 'set';
  basis: 'written' | 'inferred' | 'guessed' | 'sampled';
  /** Others may hold the lock at the same time. */
  readonly isShared: boolean;
  /** The grant depended on the state of the key. */
  readonly isConditional: boolean;
  /**
   * The holder is our own lock client, and reports its events itself. The hold causes no events that concern the whole
   * resource, such as mistakes.
   */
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
  /**
   * The grant came within `EDGE_US` of an expiry, or early in the stream, so another caller may have the lock instead.
   */
  readonly isDoubtful?: boolean;
  /**
   * An earlier command may have been misread, so a later release on this hold's connection may come from another
   * caller.
   */
  isAmbiguous?: boolean;
  /** Failed calls on the holder's connection that may still send a release (see `cleansUp`). */
  failedCalls?: readonly OpenCall[];
  /** The hold is from an excerpt that does not show whether the lock was free at the time of the grant. */
  wasInDoubt?: boolean;
  /** The holder's connection has made another attempt since the grant. Tracked only in an excerpt. */
  hasTriedAgain?: boolean;
  /**
   * The grant came from a command like SETNX, which cannot set an expiry as SET can. Set only together with
   * `wasInDoubt`.
   */
  isBySetNx?: boolean;
  /** A script has set the lease right after the grant, as a part of acquiring. Any further change is a renewal. */
  isLeaseFinal?: boolean;
  isExpiryJudged?: boolean;
  lapse?: Lapse | undefined;
  isLapseReported?: boolean;
  /**
   * The connection that deleted the key in an unusual way. The delete counts as the release, unless the holder sends
   * another command.
   */
  deletedBy?: string | undefined;
  isDeletedByScript?: boolean;
  isLost?: boolean;
  hasFailedRenewal?: boolean;
  /**
   * The wait for the holder is over. A loss is still reported, but only for a command that certainly is the holder's.
   */
  isSilent?: boolean;
  /** Since the lease ended, a script has removed the expired members of the sorted set, and so this holder too. */
  isPurged?: boolean;
  /** The sample was taken while the stream was open, so no renewal or release can have been missed. */
  readonly isSampleCurrent?: boolean;
  next?: TracedHold | undefined;
}

/** A call whose attempts have all been refused so far. */
export interface OpenCall extends Call, Identity {
  readonly token: string;
  readonly isRandom: boolean;
  readonly firstUs: number;
  lastUs: number;
  /** The call counts as failed if it makes no further attempt by this time. */
  endsUs: number;
  waitMs: number;
  refusedAttempts: number;
  client: string;
  leaseMs: number | undefined;
  lastGapUs: number;
  /** Number of successive retry intervals of the same length, which reveals retries without jitter. */
  evenGaps: number;
  /** Number of attempts with other tokens that the connection made in quick succession just before this call. */
  readonly precedingAttempts: number;
  /** The caller waits for a message, and does not poll. */
  isListening?: boolean;
  /**
   * This caller itself was seen to subscribe, to block, or to wake up at the end of a lease. `isListening` is weaker,
   * because another caller's subscription can set it too.
   */
  hasBegunToWait?: boolean;
  /** When the caller last sent a release, although it had been refused. */
  cleanedUpUs?: number;
  /** The acquire script begins with EXISTS on a string key, as in the Redlock libraries of Node.js and Ruby. */
  isLikeRedlock?: boolean;
}

/** The connection and the time of a command, by which it can be paired with the next command of that connection. */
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
  /** The open calls by token, or by connection if the token does not identify a caller. */
  calls: Map<string, OpenCall> | undefined;
  /**
   * Releases that refused callers sent, by connection, oldest first. They are reported as unmatched unless the
   * connection soon tries to acquire again.
   */
  pendingUnlocks?: Map<string, { readonly atUs: number; count: number }>;
  /** The random token of the last hold that was lost. */
  lateToken?: string | undefined;
  /** Connections that are subscribed to the lock's channel. */
  listeners?: Set<string>;
  /** By token, the end of the lease that each refused caller ran into. A subscribed caller would retry at that time. */
  wakeUs?: Map<string, number>;
  /** Our copy is known to match Redis, so the result of a SET NX can be inferred from it. */
  isKnown: boolean;
  /** The key exists until this time even after a release, so attempts are refused until then. */
  staysUntilUs: number;
  /** When the key of a sorted set expires, which may be after the leases of its members. */
  keyExpiresUs?: number;
  refusal?: (Sighting & { readonly call: OpenCall }) | undefined;
  get?: (Sighting & { readonly isWatched: boolean }) | undefined;
  /** The GETs that no release or renewal has followed yet, oldest first. */
  reads?: OpenRead[];
  watch?: Sighting | undefined;
  /** Time of the last command on the key; undefined if only a sample has shown the key. */
  seenUs: number | undefined;
  /** `slot` and `weight` belong to `LockTable`: when the lock is next checked, and how much of the capacity it uses. */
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
