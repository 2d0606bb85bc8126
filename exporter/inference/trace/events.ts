// Types of the trace, which infers what happens to locks from the output of MONITOR (the stream). Terms:
// - hold: one ownership of a lock, from grant to end. It lapses if it ends without a release, as by expiry.
// - late holder: a holder that sends a command for its lock after the lapse, which shows that it lost the lock.
// - window: a stream that is open only around an expiry, to look for a late holder.
// - sample, reading: the result of querying a key directly. To seed is to give the tracer a hold that was found so.
// - watch: the source that observes locks through Redis's change notifications.
// - selected key: a key that the exporter treats as a lock.
// - store: one monitored Redis deployment.

import type { KeyRecognizer } from '../../libraries/recognizer.js';
import type { OwnerInfo } from '../../model/events.js';
import type { TracedParties, TraceState, TraceStop } from '../../model/source-states.js';
import type { TracedEvent, UnmatchedCause } from '../../model/traced-events.js';
import type { TraceSource } from '../../store/inference-port.js';
import type { LargeValues } from './large-values.js';

/** A command as MONITOR shows it. Texts are unescaped, and have one character for each byte. */
export interface Command {
  /** In lower case. */
  readonly name: string;
  /** The arguments after the command's name. Very long arguments may be truncated. */
  readonly args: readonly string[];
}

/** One command of a client, with the commands that it ran if it is a script. */
export interface ClientCommand extends Command {
  /** When the command ran, by Redis's clock. */
  readonly atUs: number;
  readonly db: number;
  /** Address of the connection. */
  readonly client: string;
  readonly inner: readonly Command[];
  /**
   * The command is from a saved MONITOR log that may lack lines of this script, or the write that followed this SETNX
   * or GET. A missing write then proves nothing. Default false.
   */
  readonly isPartial?: boolean;
  /**
   * The command is from a saved log that does not begin with MONITOR's `OK`. Such a log is probably an excerpt that
   * starts while locks are already held. Default false.
   */
  readonly isExcerpt?: boolean;
}

/** Placeholder for `client` when a saved log has the commands of a script, but not the line that called it. */
export const NO_CLIENT = 'unknown';

/** A lock's key on one server. */
export interface TracedKey {
  readonly db: number;
  /** The name of the key, with one character for each byte. */
  readonly key: string;
  readonly resource: string;
  /** Id of the lock library that wrote the key, if it is known. */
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
  /** The lease that the grant or the last renewal has set; undefined if the lock has no expiry. */
  readonly leaseMs: number | undefined;
  readonly renewals: number;
  /** Largest share of a lease that passed before the next renewal or this event. Above 1 for a late holder. */
  readonly peakUse: number | undefined;
  /** Our lock client took it with `holdAtLeastMs`. Default false. */
  readonly hasMinimumHold?: true | undefined;
}

export interface Marked {
  /**
   * The token has the mark of our own lock client, which shows that the client reports its events itself. Default
   * false.
   */
  readonly isMarked?: true | undefined;
}

/** The end of a hold other than by its holder's release. */
export interface Lapse {
  /**
   * `replaced`: another grant overwrote the key. `deleted`: another client deleted it. `vanished`: it was gone before
   * its expiry, and the stream does not show why. `evicted`: it vanished while Redis was evicting keys.
   */
  readonly by: 'expired' | 'replaced' | 'deleted' | 'vanished' | 'evicted';
  readonly atUs: number;
}

/** A holder sent a command for a hold that had lapsed. */
export interface Comeback {
  readonly hold: TracedHold;
  readonly lapse: Lapse;
  /** How the holder was recognised: by its token or, if no token identifies it, only by its connection. */
  readonly proof: 'token' | 'connection';
  /** The command came on the connection that acquired the lock, and no other caller can have sent it. Default false. */
  readonly isOnlySender?: boolean;
  /** The command is a DEL without a check of the token. Default false. */
  readonly isPlainDelete?: boolean;
  /** The first hold that was granted to another caller since the lapse. */
  readonly next: TracedHold | undefined;
  /** Another caller holds the lock now. Default false. */
  readonly isTaken?: boolean;
  /** After a failover, only the old master has the lock, and the watch has not reported its end. Default false. */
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
 * An event that the tracer infers from the stream, at `atUs` by Redis's clock. Events are never taken back, so an
 * uncertain event is delayed a little.
 *
 * A hold begins with `granted`, unless it began before the stream, and has exactly one last event: `released`,
 * `late_release`, `silent` or `unfollowed`. There is one exception: with `waitForTokenMs`, a late holder can still be
 * reported after `silent`, or after an unusual delete that was counted as its release.
 *
 * Locks of our own client give events that are flagged with `isMarked`, and no `mistake` or `blind_spot`, unless
 * `includesOwnClient` is set.
 */
export type Conclusion = { readonly atUs: number } & (
  | { readonly kind: 'granted'; readonly hold: TracedHold; readonly call: Call | undefined }
  | { readonly kind: 'renewed'; readonly hold: TracedHold; readonly leftMs: number | undefined }
  // `isKnownByConnection`: a late holder of this resource would be recognised by its connection alone.
  // `hasToken`: the holders of this resource send a random token when they release.
  | {
      readonly kind: 'released';
      readonly hold: TracedHold;
      readonly isKnownByConnection?: boolean;
      readonly hasToken?: boolean;
    }
  // A release freed nothing, and did not come from a late holder. `owner`: the hold that it was probably meant for.
  | (TracedKey & {
      readonly kind: 'unmatched_release';
      readonly cause: UnmatchedCause;
      readonly isPlainDelete?: boolean;
      readonly owner: string | undefined;
    })
  // A holder has used its token again after its own release, while another caller has the lock. At most once per hold.
  | (TracedKey & {
      readonly kind: 'early_release';
      readonly by: 'release' | 'renew';
      readonly released: TracedHold;
      readonly releasedUs: number;
      readonly next: TracedHold;
    })
  | { readonly kind: 'lapsed'; readonly hold: TracedHold; readonly lapse: Lapse }
  // The holder's first command after the lapse, once per hold. `check`: any command but a release or a renewal.
  | (Comeback & { readonly kind: 'lost'; readonly by: 'release' | 'renew' | 'check' })
  // These two follow `lost`, each at most once. A late release is "unlock returned 0".
  | (Comeback & { readonly kind: 'late_renewal' })
  | (Comeback & { readonly kind: 'late_release' })
  // The holder of a lapsed hold sent no release within `waitForHolderMs`. A `lost` event may have come before.
  | { readonly kind: 'silent'; readonly hold: TracedHold; readonly lapse: Lapse }
  // The hold is no longer tracked: the stream ended or had a gap, a full table evicted the hold, or a blind spot hides
  // it.
  | {
      readonly kind: 'unfollowed';
      readonly hold: TracedHold;
      readonly lapse: Lapse | undefined;
      readonly hiddenBy?: BlindSpot;
      /** The hold ended in a failover, and MONITOR did not start on the new master in time. */
      readonly isUntraced?: boolean;
      /** Tracing was off during a part of the wait for the holder. */
      readonly wasTraceOff?: boolean;
    }
  // The stream does not show what happened to the lock. `command` is the name of the command whose effect is unknown.
  | (TracedKey & { readonly kind: 'blind_spot'; readonly cause: BlindSpot; readonly command: string })
  | (TracedKey & Marked & { readonly kind: 'failed_call'; readonly call: Call; readonly client: string })
  // Failed calls of this resource cannot be distinguished from retries, so the calls reported earlier are invalid too.
  // The event is repeated for as long as calls go unreported.
  | (TracedKey & { readonly kind: 'calls_unknown' })
  // The application uses the lock in a risky way. `detail` is a short text such as "every 100 ms", and never contains
  // the value of a key.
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
  /**
   * The token, if the key could still be read. Otherwise the holder is recognised by an argument whose digest is
   * `owner`.
   */
  readonly token: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
  readonly grantedUs: number | undefined;
  readonly leaseMs: number | undefined;
  readonly renewals: number;
  /** When the lease ends, by Redis's clock; may be in the past. Undefined without expiry. */
  readonly expiresUs: number | undefined;
}

/**
 * A hold that proves its key to be a lock: the key was written conditionally, as by SET NX, and a release or a late
 * renewal has compared its token.
 */
export interface ProvenHold {
  readonly key: string;
  readonly token: string;
  readonly leaseMs: number | undefined;
  readonly grantedUs: number;
  /** When the lease ended. Set only if the holder's command came after that. */
  readonly expiredUs: number | undefined;
}

/** A key that was written conditionally with an expiry, and deleted before it expired by a command without a token. */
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

export type KeyWrite = 'if_missing' | 'unconditionally' | 'counted';

/** Receives reports of how the keys of one database are used, selected or not, so that locks can be discovered. */
export interface KeyUses {
  /** Called when a command writes a key on condition that it is missing, or a script gives a key an expiry. */
  mayBeLock?(key: string): void;
  readonly db: number;
  /** Whether keys like this one were proven to be locks a moment ago. Default never. */
  isProven?(key: string): boolean;
  /** Reports a write to a key. Not called for an attempt to acquire a key that is known to be held. */
  written(key: string, how: KeyWrite): void;
  deleted(hold: DeletedHold): void;
  /** Reports that a key is a lock. If its holder was late, the loss is detected only if this call selects the key. */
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
  /** Receives reports of how keys are used. Set only with `--discover`. */
  readonly uses?: KeyUses | undefined;
}

export interface TracerOptions {
  /**
   * Which keys are locks. If undefined, locks are found by how they are used, and named as `discover` would name them.
   */
  readonly selection: TraceSelection | undefined;
  readonly emit: (event: Conclusion) => void;
  /** How long the tracer waits for the holder after a lapse, before it emits `silent`. */
  readonly waitForHolderMs: number;
  /**
   * How long after the expiry a holder is still recognised by its token, even after `silent`. By default, that ends
   * with `waitForHolderMs`.
   */
  readonly waitForTokenMs?: number;
  /** Treats the marked tokens of our lock client like any others. Default false. */
  readonly includesOwnClient?: boolean;
  /** Called for each key, hold or call that is dropped because a table is full. */
  readonly onEvicted?: () => void;
  /** Called for each refused attempt, whether or not it can be joined to a call. */
  readonly onRefused?: (lock: TracedKey & Marked, atUs: number) => void;
}

/** Turns the commands in the stream of one server into {@link Conclusion} events. */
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
   * Reports that the key of a hold was found missing at `expiresUs`, while Redis was evicting keys. Call it when the
   * stream has reached that time. If the stream has shown no end of the hold, the hold counts as evicted.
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
  /** Returns the holders and the waiters of a lock; undefined if the lock is not tracked. */
  partiesOf(lock: Pick<TracedKey, 'db' | 'key'>): TracedParties | undefined;
  /**
   * Advances the clock, and emits the expiries and timeouts that are due. All commands before `untilUs` must be
   * applied.
   */
  tick(untilUs: number): void;
  /**
   * The stream has ended, or has a gap. Emits the events that are pending and certain, and forgets all holds and calls.
   * The roles of scripts stay known, so the tracer can go on with a new stream.
   */
  interrupt(): void;
}

/**
 * Why the holder of an expired lock is not waited for. `moved`: the slot of its key has gone to another master.
 * `short_wait`: the wait ended after 30 s, which is all that `--trace auto` promises where MONITOR is costly.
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

/**
 * Whether an expiry may open a window. `lock`: it may. `guess`: only with spare budget, because the key is probably
 * meant to expire. `none`: it may not.
 */
export type WindowClaim = 'lock' | 'guess' | 'none';

/** Receives the results of tracing one store. */
export interface TracePort {
  readonly largeValues: LargeValues;
  /**
   * Receives each event. A window emits only blind spots, the events from the lapse on of holds that the watch knows,
   * and, on a server that may evict keys, releases.
   */
  emit(event: TracedEvent): void;
  traceChanged(state: TraceState): void;
  /** Called when a continuous stream has ended, after its last event and after `traceChanged` has the new state. */
  streamEnded?(): void;
  /** Adds to the time for which MONITOR was open on any master, and to the bytes that it sent. */
  countStream(openMs: number, bytes: number): void;
  /** Adds to the CPU time that the streams have cost Redis. */
  countCpu(ms: number): void;
  /** Counts an expiry that got no window, or whose window was closed early. */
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
export interface Tracing extends TraceSource {
  /** Returns how long a holder could be awaited on the master that has the least budget left. */
  reach(): WindowReach;
}
