// The events that describe what happens to a lock. A hold is one holder's use of a lock, from the grant to its end. The
// exporter learns about holds from reports of our lock client, from MONITOR ("the trace"), from change notifications
// ("the watch") and from periodic scans (`sweep`).

import type { Sender } from '../../contract/connection-name.js';
import type { LockEvent } from '../../contract/wire/event.js';

/**
 * The ways to learn about a hold, best first. `client`: our lock client reports it. `trace_always`: MONITOR shows all
 * its commands. `trace`: MONITOR shows at least those after its expiry. `watch`: its key is read after each change.
 * `sweep`: its key is read now and then.
 */
export const SOURCES = ['client', 'trace_always', 'trace', 'watch', 'sweep'] as const;
export type Source = (typeof SOURCES)[number];
/** The source of one event. `trace_always` is reported as `trace`, because both read the same MONITOR stream. */
export type EventSource = Exclude<Source, 'trace_always'>;

/** An event as a client sent it. It has no `source`, because adding one to each would slow ingest down. */
export type ClientEvent = LockEvent & { readonly source?: undefined };

/** Details that a library stores of a holder, besides its token. `process` is a pid or the random id of a client. */
export interface OwnerInfo {
  readonly host?: string;
  readonly process?: string;
  readonly thread?: string;
  readonly job?: string;
  readonly name?: string;
  /** The `app` and `instance` in a token of our lock client. Responses have them as fields of the holder instead. */
  readonly sender?: Sender;
  /** Wall time of the grant, by the clock of the holder. */
  readonly startedAtMs?: number;
  /** Wall time at which this hold ends, if the library stores it apart from the key's TTL. */
  readonly endsAtMs?: number;
}

/** A hold as Redis shows it. Whatever was not measured is undefined. */
export interface Observation {
  readonly source: Exclude<EventSource, 'client'>;
  readonly resource: string;
  /** The Redis key, one character for each byte. Its hash, the lock id, is left out: it is too costly for a scan. */
  readonly key: string;
  /** Digest of the owner's token. */
  readonly owner: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
  /** Address of the holder's connection. Only the trace knows it. */
  readonly address?: string | undefined;
  readonly library: string | undefined;
  /** Whether the token is that of a client that reports events, to this exporter or another. */
  readonly reports: 'yes' | 'no' | 'unknown';
  /** Our lock client renews the lock for work that is meant to end, and not for a leader. */
  readonly isFiniteWork?: boolean | undefined;
  /** Time of the change, by Redis's clock. For a scan, the time at which the key was read. */
  readonly serverUs: number;
  /** The earliest time, by Redis's clock, at which the change can have happened. Only the watch sets it. */
  readonly notBeforeUs?: number | undefined;
  readonly serverId: string | undefined;
  /** The TTL right after the grant or a renewal. */
  readonly leaseMs: number | undefined;
}

/**
 * A hold that has ended. An expired hold is measured up to its expiry, or up to its late release if MONITOR shows one.
 */
export interface ObservedEnd extends Observation {
  /** Time until the release, if the key then stayed for its `holdAtLeastMs`. */
  readonly workMs?: number;
  /** Redis's clock at the grant; without `holdMs`, when the hold was first seen. */
  readonly sinceUs: number;
  /** Duration of the hold. Undefined unless its grant was observed. */
  readonly holdMs: number | undefined;
  /** Number of renewals that were observed. */
  readonly renewals: number | undefined;
  /** Largest share of a lease that passed before the next renewal or the end. */
  readonly peakUse: number | undefined;
}

/** A lock expired without a release. Its holder either died or kept working without it; Redis cannot tell which. */
export interface ExpiredEvent extends ObservedEnd {
  readonly kind: 'expired';
  /** The expiry may be a normal end, because this library also lets the key expire after successful work. */
  readonly mayBeRelease: boolean;
  /** When the lock was granted or last renewed. Only the watch sets it, and not for a lock with several holders. */
  readonly lastWrite?: TimeSpan | undefined;
  /** Set if a renewal moved the expiry to an earlier time: the TTL after that renewal. Only the watch sets it. */
  readonly shortenedToMs?: number;
  /**
   * For our lock client: it is certain that the lease ran out, and not the TTL that a release leaves on the key to
   * honour `holdAtLeastMs`. Default false.
   */
  readonly isLeaseCertain?: boolean;
  /** The token shows that `holdAtLeastMs` was used, so a release may have left the key to expire. Default false. */
  readonly mayBeMinimumHold?: boolean;
  /** The write that released such a lock was seen. The key of a killed holder has none. */
  readonly endsMinimumHold?: boolean;
  /**
   * The exporter did not see the expiry happen, so MONITOR is not expected to have looked for the holder. Default
   * false.
   */
  readonly isUnseen?: boolean;
  /** The key did not really expire: Redis reported that it evicted it. Default false. */
  readonly isEvicted?: boolean;
  /**
   * Set if a failover or a stall may explain the expiry: the caller may never have got the reply to its acquire, or its
   * release may never have reached Redis. Only the watch sets it.
   */
  readonly disturbedBy?: Disturbance | undefined;
}

/** A change of master, or a time in which Redis did not answer. */
export type Disturbance = 'failover' | 'stall';

/**
 * What a failover did to a hold:
 * - `missing`: the new master does not have it, and it is not known why.
 * - `not_replicated`: the new master never got its grant. The holder may have finished while there was no master.
 * - `old_master`: only the deposed master had it, until it expired there or that master was demoted.
 * - `granted_twice`: the other master granted the same key to another holder.
 * - `expired`: its lease ran out during or after the failover.
 */
export type FailoverEffect = 'missing' | 'not_replicated' | 'old_master' | 'granted_twice' | 'expired';

/**
 * A lease ended during a gap in the change notifications, so it is not known whether the lock was released or expired.
 */
export interface PossibleExpiry {
  readonly expiry: ExpiredEvent;
  /** How long the lock is known to have been held. */
  readonly openMs: number;
}

/** A key was gone within its lease while Redis was evicting keys, so it was released or evicted. */
export interface PossibleEviction {
  /** The event to count if it turns out that the lock was released. */
  readonly release: ReleaseEvent;
  /** Redis's clock when the key was found gone. Undefined for a lock with several holders, whose key may have stayed. */
  readonly goneUs: number | undefined;
}

export type ReleaseEvent = ObservedEnd & { readonly kind: 'release'; readonly outcome: 'released' };

/** Something happened between these two monotonic times. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A time in which a server did not reply. */
export interface Stall extends TimeSpan {
  /** The server's name within its Redis. In a Cluster, that is its address. */
  readonly node?: string | undefined;
}

/**
 * What Redis's list of connections shows about the holder of an expired lock:
 * - `open`: the connections stayed open. Only this is evidence that the holder was alive.
 * - `closed`: a connection that may have been the holder's has closed.
 * - `silent`: a host that may be the holder's has sent nothing since the expiry.
 * - `unseen`: the connections at that time are not known.
 */
export type ConnectionEvidence = 'open' | 'closed' | 'silent' | 'unseen';

/**
 * Redis itself lost a lock before its lease ended. The loss is certain unless `failover` is `missing`, in which case
 * the holder may have released the lock on the new master. `serverUs` is the last time at which the lock is known to
 * have been held.
 */
export interface DroppedEvent extends ObservedEnd {
  readonly kind: 'dropped';
  readonly cause: 'flush' | 'restart' | 'eviction' | 'failover';
  /**
   * What the failover did, if `cause` is `failover`. After `granted_twice`, the hold may also get another end event.
   */
  readonly failover?: Exclude<FailoverEffect, 'expired'> | undefined;
  /** With `granted_twice`: the grant of the other master. */
  readonly rival?: Observation | undefined;
  /** In a failover: the longest time for which Redis may have had no master. Undefined if the outage was brief. */
  readonly outageMs?: number | undefined;
  /**
   * The key may have had no live holder: it was old and had no expiry, or its caller may have given up. Default false.
   */
  readonly mayBeOrphan?: boolean;
}

/**
 * Converts a dropped lock into an expiry at the last time it was known to be held, so that the code that records
 * expiries and looks for their holders can handle it too.
 */
export function asExpiry(drop: DroppedEvent): ExpiredEvent {
  return {
    ...drop,
    kind: 'expired',
    mayBeRelease: false,
    isUnseen: true,
    ...(drop.cause === 'eviction' && { isEvicted: true }),
    ...(drop.failover && { disturbedBy: 'failover' }),
  };
}

export interface ObservedGrant extends Observation {
  readonly kind: 'acquire';
  readonly outcome: 'acquired';
  readonly isHandover: boolean;
  /** The key was read without a notification of a write, as after a reconnect, so the grant may be old. */
  readonly isWriteUnseen?: true;
  /** The server has replicas, so a failover can happen. Default false. */
  readonly hasReplicas?: boolean;
}

/**
 * A change of a lock that was read from Redis. Kinds and fields have the names of the client's events. Each hold has
 * exactly one end: `release`, `expired`, `dropped`, or `unwatched` with `hasEnded`.
 */
export type ObservedEvent =
  | ObservedGrant
  | (Observation & {
      readonly kind: 'renew';
      readonly outcome: 'renewed';
      readonly leftMs: number | undefined;
    })
  | ReleaseEvent
  | ExpiredEvent
  | DroppedEvent
  // The exporter has stopped tracking a hold. With `hasEnded`, the hold is over or can no longer be observed, and it is
  // not known how it ended.
  | (Observation & {
      readonly kind: 'unwatched';
      readonly hasEnded: boolean;
      readonly lapse?: PossibleExpiry;
      readonly early?: PossibleEviction;
    });

/** One thing that happened to a hold, from any source. Every source passes these to `Store`. */
export type HoldEvent = ClientEvent | ObservedEvent;

/** Looks up what lock clients have reported, for {@link countingSource}. */
export interface Reports {
  /** Whether a client has reported the hold with this token digest to this exporter. */
  hasOwner(owner: string): boolean;
  /** Clients report holds of this resource. */
  hasResource(resource: string): boolean;
}

/**
 * Decides which source counts a hold that was seen in Redis, so that no hold counts twice. It is `client` if a lock
 * client reports the hold. If the token could not be read, it is `client` if clients report that resource.
 */
export function countingSource(
  { source, owner, reports, resource }: Pick<Observation, 'source' | 'owner' | 'reports' | 'resource'>,
  clients: Reports,
): EventSource {
  if (reports === 'yes') return 'client';
  const isReported =
    owner === undefined ? reports === 'unknown' && clients.hasResource(resource) : clients.hasOwner(owner);
  return isReported ? 'client' : source;
}

/** A key's TTL, and Redis's clock when it was read. */
export interface ReadTtl {
  /** `null`: without expiry. */
  readonly leftMs: number | null;
  readonly lastSeen: { readonly serverUs: number };
}

/**
 * An expiry must move by more than this to count as a renewal. It is computed from TIME and PTTL, so it jitters by the
 * few milliseconds between the two commands.
 */
const RENEWAL_TOLERANCE_US = 20_000;

/**
 * Expiry times closer than this belong to the same hold. Two sources agree on an expiry to within a few ms, whereas the
 * same owner's next hold expires a whole lease later.
 */
const SAME_EXPIRY_US = 100_000;

/** Whether two expiries of one lock and owner, by Redis's clock, are those of the same hold. Undefined: without expiry. */
export function isSameExpiry(oneUs = Infinity, otherUs = Infinity): boolean {
  return Math.abs(oneUs - otherUs) < SAME_EXPIRY_US;
}

/** The expiry by Redis's clock; `null`: without expiry. */
export function expiryUs({ lastSeen, leftMs }: ReadTtl): number | null {
  return leftMs === null ? null : lastSeen.serverUs + leftMs * 1000;
}

/** Whether the second of two expiries of one hold is later than the first. Both are by Redis's clock. */
export function isRenewal(beforeUs: number | null, afterUs: number | null): boolean {
  return beforeUs !== null && afterUs !== null && afterUs - beforeUs > RENEWAL_TOLERANCE_US;
}

/** The modes of MONITOR tracing, ordered from the least tracing to the most. */
export const TRACE_MODES = ['off', 'after-expiry', 'always'] as const;
export type TraceMode = (typeof TRACE_MODES)[number];

/**
 * Whether a stall or a failover may have left this lock to expire without a holder. It then counts as an unknown end.
 */
export function mayHaveHadNoHolder(event: ObservedEvent): boolean {
  return event.kind === 'expired' && event.disturbedBy !== undefined && !event.mayBeRelease;
}

/** An event that affects all locks of a Redis server. */
export type IncidentKind = 'flush' | 'restart' | 'outage';

/** Times are monotonic. */
export interface Incident {
  readonly kind: IncidentKind;
  /** When the exporter noticed it. */
  readonly seenMs: number;
  /** When it began. For a restart, that is the start of the new process. */
  readonly atMs: number;
}
