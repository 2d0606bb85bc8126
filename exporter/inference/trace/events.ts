import type { KeyRecognizer } from '../../libraries/recognizer.js';
import type { ExpiredEvent, Observation, ObservedEvent, OwnerInfo } from '../../model/events.js';
import type { TraceCost, TracedParties, TraceState, TraceStop } from '../../model/source-states.js';
import type { TraceAnswer, TracedEvent, UnmatchedCause } from '../../model/traced-events.js';
import type { Backlog } from './chunk-queue.js';
import type { LargeValues } from './large-values.js';

/** A command as MONITOR shows it. Texts are unescaped, and have one character for each byte. */
export interface Command {
  /** In lower case. */
  readonly name: string;
  /** Without the name. Very long ones may be cut. */
  readonly args: readonly string[];
}

/** One command of a client, with the commands that it ran if it is a script. */
export interface ClientCommand extends Command {
  /** Redis's clock. */
  readonly atUs: number;
  readonly db: number;
  /** Address of the connection. */
  readonly client: string;
  readonly inner: readonly Command[];
  /** A saved file may lack lines of this script, or the write after this SETNX or GET, so its absence shows nothing. Default false. */
  readonly isPartial?: boolean;
  /** It is from a file without MONITOR's `OK`, which is probably cut out of the middle of other holds. Default false. */
  readonly isExcerpt?: boolean;
}

/** The client of a script whose call is missing from a saved file. */
export const NO_CLIENT = 'unknown';

/** A lock's key on one server. */
export interface TracedKey {
  readonly db: number;
  /** One character for each byte. */
  readonly key: string;
  readonly resource: string;
  /** Id of a library. */
  readonly library: string | undefined;
}

/** A hold as the stream shows it. It has no token, so it is safe to keep and to show. */
export interface TracedHold extends TracedKey, Marked {
  /** Digest of the token, equal to the one that a sample of the key gives. */
  readonly owner: string;
  readonly ownerInfo: OwnerInfo | undefined;
  /** Address of the connection that the holder used last. */
  readonly client: string | undefined;
  /** Redis's clock at the grant; undefined if the grant came before the stream, at an unknown time. */
  readonly grantedUs: number | undefined;
  /** Of the grant or the last renewal; undefined without expiry. */
  readonly leaseMs: number | undefined;
  readonly renewals: number;
  /** Largest share of a lease that passed before the next renewal or this event. Above 1 for a late holder. */
  readonly peakUse: number | undefined;
  /** Our lock client took it with `holdAtLeastMs`. Default false. */
  readonly hasMinimumHold?: true | undefined;
}

export interface Marked {
  /** The token is that of a lock client with an emitter. Default false. */
  readonly isMarked?: true | undefined;
}

/** The end of a hold that was no release. */
export interface Lapse {
  /**
   * `replaced`: overwritten by a grant. `deleted`: by another client. `vanished`: gone early, for an unseen reason.
   * `evicted`: the same, while Redis was evicting keys.
   */
  readonly by: 'expired' | 'replaced' | 'deleted' | 'vanished' | 'evicted';
  readonly atUs: number;
}

/** A holder sent a command for a hold that had lapsed. */
export interface Comeback {
  readonly hold: TracedHold;
  readonly lapse: Lapse;
  /** `connection`: the command has no token that identifies the holder. */
  readonly proof: 'token' | 'connection';
  /** It came on the connection of the grant, where nothing else explains it. Default false. */
  readonly isOnlySender?: boolean;
  /** It is a DEL that compared nothing. Default false. */
  readonly isPlainDelete?: boolean;
  /** The first hold that was granted to another since the lapse. */
  readonly next: TracedHold | undefined;
  /** Another holds the lock now. Default false. */
  readonly isTaken?: boolean;
  /** Only a deposed master has the lock, and the watch has not reported its end. Default false. */
  readonly isStranded?: boolean;
}

/** One call of the application for a lock, with all its retries. */
export interface Call {
  readonly waitMs: number;
  readonly refusedAttempts: number;
}

export type Mistake =
  | 'separate_expire'
  | 'no_expiry'
  | 'refusal_prolongs'
  | 'plain_del'
  | 'get_then_del'
  | 'del_of_another'
  | 'constant_token'
  | 'no_jitter';

/**
 * Why the stream does not show what happened to a lock:
 * - `unknown_command`: the rules do not know a command that may have changed it.
 * - `partial_script`: lines of its holder's script are missing.
 * - `shared_address`: a command without a token came through a unix socket, whose clients all have one name.
 */
export type BlindSpot = 'unknown_command' | 'partial_script' | 'shared_address';

/**
 * A conclusion from the stream, at `atUs` by Redis's clock. An event is final, so one that is in doubt comes a little
 * later. A hold begins with `granted`, unless it began before the stream, and has exactly one last event: `released`,
 * `late_release`, `silent` or `unfollowed`. Only with `waitForTokenMs` can a holder still come back after `silent`,
 * or after an unusual delete that was taken for its release.
 * Locks of our own client give no events unless the tracer is asked for them.
 */
export type Conclusion = { readonly atUs: number } & (
  | { readonly kind: 'granted'; readonly hold: TracedHold; readonly call: Call | undefined }
  | { readonly kind: 'renewed'; readonly hold: TracedHold; readonly leftMs: number | undefined }
  // `isKnownByConnection`: a late holder of this resource would be recognised without a random token.
  // `hasToken`: its holders release with such a token.
  | {
      readonly kind: 'released';
      readonly hold: TracedHold;
      readonly isKnownByConnection?: boolean;
      readonly hasToken?: boolean;
    }
  // A release freed nothing, and is no late holder's. `owner`: the hold that it was probably meant for.
  | (TracedKey & {
      readonly kind: 'unmatched_release';
      readonly cause: UnmatchedCause;
      readonly isPlainDelete?: boolean;
      readonly owner: string | undefined;
    })
  // The token of a hold that was `released` has come back while another has the lock. At most once for each hold.
  | (TracedKey & {
      readonly kind: 'early_release';
      readonly by: 'release' | 'renew';
      readonly released: TracedHold;
      readonly releasedUs: number;
      readonly next: TracedHold;
    })
  | { readonly kind: 'lapsed'; readonly hold: TracedHold; readonly lapse: Lapse }
  // Once for each hold, at the first sign of life after the lapse. `check`: any command but a release or a renewal.
  | (Comeback & { readonly kind: 'lost'; readonly by: 'release' | 'renew' | 'check' })
  // These two follow `lost`, each at most once. A late release is "unlock returned 0".
  | (Comeback & { readonly kind: 'late_renewal' })
  | (Comeback & { readonly kind: 'late_release' })
  // A lapsed hold was not released within the time limit. It may have been `lost` before.
  | { readonly kind: 'silent'; readonly hold: TracedHold; readonly lapse: Lapse }
  // The stream ended or had a gap, the hold was evicted, or a blind spot hides the rest of it.
  | {
      readonly kind: 'unfollowed';
      readonly hold: TracedHold;
      readonly lapse: Lapse | undefined;
      readonly hiddenBy?: BlindSpot;
      /** It ended in a failover, and no stream came to be on the new master. */
      readonly isUntraced?: boolean;
      /** For a part of the wait no stream was allowed. */
      readonly wasTraceOff?: boolean;
    }
  // `command`: the name of the command that caused it.
  | (TracedKey & { readonly kind: 'blind_spot'; readonly cause: BlindSpot; readonly command: string })
  | (TracedKey & Marked & { readonly kind: 'failed_call'; readonly call: Call; readonly client: string })
  // Failed calls of this resource cannot be told from retries. Its earlier calls are void. Repeated while calls are left out.
  | (TracedKey & { readonly kind: 'calls_unknown' })
  // `detail`: a few words for people, such as "every 100 ms". It has no value of any key.
  | (TracedKey & {
      readonly kind: 'mistake';
      readonly mistake: Mistake;
      readonly client: string;
      readonly detail?: string;
    })
);

/** A hold that is known from a sample, because its grant came before the stream. */
export interface KnownHold extends TracedKey, Marked {
  /** Digest of the token. */
  readonly owner: string;
  /** If the key could still be read. Without it, the holder is recognised only by an argument with that digest. */
  readonly token: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
  readonly grantedUs: number | undefined;
  readonly leaseMs: number | undefined;
  readonly renewals: number;
  /** Redis's clock; may be in the past. Undefined without expiry. */
  readonly expiresUs: number | undefined;
}

/** A conditional grant, whose token was compared by a release or by a late renewal. */
export interface ProvenHold {
  readonly key: string;
  readonly token: string;
  readonly leaseMs: number | undefined;
  readonly grantedUs: number;
  /** Set if the holder came too late. */
  readonly expiredUs: number | undefined;
}

/** A conditional grant with an expiry, which was deleted in time by a command without a token. */
export interface DeletedHold {
  readonly key: string;
  /** Digest of the value. */
  readonly owner: string;
  readonly leaseMs: number;
  /** The deletion came on the connection of the grant. */
  readonly isByTaker: boolean;
  /** GET or WATCH came just before the deletion, and the value does not look like a one-time code. */
  readonly wasRead: boolean;
}

export type KeyWrite = 'if_missing' | 'unconditionally';

/** Is told how the keys of one database are used, also those that are not selected. */
export interface KeyUses {
  /** A key was written only if it is missing, or a script has given it an expiry. */
  mayBeLock?(key: string): void;
  readonly db: number;
  /** Whether keys like this one were proven to be locks a moment ago. Default never. */
  isProven?(key: string): boolean;
  /** Not called for an attempt on a key that is known to be held. */
  written(key: string, how: KeyWrite): void;
  deleted(hold: DeletedHold): void;
  /** The key of a late holder must be selected when this returns, or that loss is missed. */
  proven(hold: ProvenHold): void;
}

/** Decides which keys are locks. */
export interface TraceSelection {
  /** The resource of a selected key; undefined for any other key. */
  resourceOf(db: number, key: string): string | undefined;
  /** Ids of the libraries that the user named. */
  readonly locksOf: readonly string[];
  /** Replaces `locksOf` where the libraries may change while the trace runs. */
  readonly recognizer?: KeyRecognizer;
  /** With `--discover`. */
  readonly uses?: KeyUses | undefined;
}

export interface TracerOptions {
  /** Undefined: locks are found by how they are used, and named as `discover` would name them. */
  readonly selection: TraceSelection | undefined;
  readonly emit: (event: Conclusion) => void;
  /** How long a lapsed hold waits for its holder. */
  readonly waitForHolderMs: number;
  /** How long after its expiry a hold is still recognised by its token, although it was `silent`. Default: no longer. */
  readonly waitForTokenMs?: number;
  /** Treats the marked tokens of our lock client like any others. Default false. */
  readonly includesOwnClient?: boolean;
  /** Called for each key, hold or call that is dropped because a table is full. */
  readonly onEvicted?: () => void;
  /** Called for each refused attempt, whether or not it can be joined to a call. */
  readonly onRefused?: (lock: TracedKey & Marked, atUs: number) => void;
}

/** The rules, for the stream of one server. */
export interface Tracer {
  apply(command: ClientCommand): void;
  /**
   * Adds a hold from a sample, unless the stream has shown the key since. A hold with a token must have been read after
   * MONITOR began. One without may have been released or renewed unseen, so less is concluded about it.
   */
  seed(hold: KnownHold): void;
  /** Adds a hold that is known to have expired, also if the stream has shown its key since. */
  seedExpired(hold: KnownHold): void;
  /**
   * The key of a hold was gone at its `expiresUs`, while Redis was evicting keys. Call it when the stream has reached
   * that time. If the stream has shown no end of the hold, it was evicted.
   */
  vanished(hold: KnownHold): void;
  /** The holds that have not ended, without their tokens. */
  liveHolds(): KnownHold[];
  /** Removes a lock whose commands now go to another server, without an event. */
  forget(lock: Pick<TracedKey, 'db' | 'key'>): void;
  /** Removes a seeded hold, without an event. */
  unseed(hold: KnownHold): void;
  /** A reading has shown that a hold did not lapse. Follows it again, without an event. */
  reinstate(hold: KnownHold): void;
  /** Undefined for a lock that is not followed. */
  partiesOf(lock: Pick<TracedKey, 'db' | 'key'>): TracedParties | undefined;
  /** Concludes what follows from time alone. Every command before `untilUs` must have been applied. */
  tick(untilUs: number): void;
  /**
   * The stream has ended, or has a gap. Emits the events that are pending and certain, and forgets all holds and calls.
   * The roles of scripts stay known, so the tracer can go on with a new stream.
   */
  interrupt(): void;
}

/**
 * Why the holder of an expired lock is not waited for. `moved`: the slot of its key has gone to another master.
 * `short_wait`: it has had the 30 s that `auto` promises on a costly server.
 */
export type UnfollowedReason = TraceStop | 'time_share' | 'short_wait' | 'moved' | 'starting';

/**
 * How long the budgets let the trace wait for the holder of a lock that expires now, the shortest first. `no_cpu`,
 * `no_time`: the CPU budget or `--trace-share` is spent. `first`: 30 s. `whole`: all of `--trace-window`.
 */
export const WINDOW_REACHES = ['no_cpu', 'no_time', 'first', 'whole'] as const;
export type WindowReach = (typeof WINDOW_REACHES)[number];

/** Whether no budget is left for a window. */
export function isSpent(reach: WindowReach | undefined): boolean {
  return reach === 'no_cpu' || reach === 'no_time';
}

/** The right of one expiry to a window. `guess`: its key is probably meant to expire, so it gets only spare budget. */
export type WindowClaim = 'lock' | 'guess' | 'none';

/** Receives the results of tracing one store. */
export interface TracePort {
  readonly largeValues: LargeValues;
  /** A window gives only blind spots, the events of watched holds from their end on, and releases where Redis evicts. */
  emit(event: TracedEvent): void;
  traceChanged(state: TraceState): void;
  /** A stream that stayed open has emitted its last event, and the state says so. */
  streamEnded?(): void;
  /** Adds to the time for which MONITOR was open on any master, and to the bytes that it sent. */
  countStream(openMs: number, bytes: number): void;
  /** Adds to the CPU time that the streams have cost Redis. */
  countCpu(ms: number): void;
  /** An expiry got no window, or its window was closed early. */
  countUnfollowed(reason: UnfollowedReason, resource: string): void;
  countEvicted(): void;
  /** Whether an expiry of this resource is by design. */
  needsNoWindow(resource: string): boolean;
  /** Whether a lock client has reported how the hold of this owner ended. Default never. */
  isExplained?(owner: string): boolean;
  /** Asks for a window for one expiry. A resource that is seldom released gets one only now and then. */
  claimWindow(resource: string): WindowClaim;
}

/** Traces one store, on each of its masters. */
export interface Tracing {
  state(): TraceState;
  /** Of the master on which a stream costs most. Undefined while that is not known. */
  cost(): TraceCost | undefined;
  /** Of the stream that is furthest behind. */
  backlog(): Backlog;
  /** Of the master with the least budget. */
  reach(): WindowReach;
  /** Takes each event of the watch and the sweep whose hold no client reports. Emits nothing while it runs. */
  observed(event: ObservedEvent): TraceAnswer;
  /** Looks for the holder of a lock whose expiry the watch has not seen. */
  awaitHolder(expiry: ExpiredEvent): void;
  /** Looks on the new master for the holder of a lock that only a deposed one has, until {@link observed} gets its end. */
  awaitStranded(hold: Observation): void;
  /** Redis's clock since which all commands for the key are traced without a gap; undefined if they are not. */
  tracedSinceUs(key: string): number | undefined;
  /** Undefined unless all commands for the key are traced. */
  partiesOf(key: string): TracedParties | undefined;
}
