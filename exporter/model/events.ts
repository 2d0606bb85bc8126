import type { LockEvent } from '../../contract/wire/event.js';

/**
 * The ways to learn about a hold, best first. `client`: our lock client reports it. `trace_always`: MONITOR shows all
 * its commands. `trace`: MONITOR shows at least those after its expiry. `watch`: its key is read after each change.
 * `sweep`: its key is read now and then.
 */
export const SOURCES = ['client', 'trace_always', 'trace', 'watch', 'sweep'] as const;
export type Source = (typeof SOURCES)[number];
/** The source of one event or finding. Both modes of the trace read the same stream. */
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
  /** Wall time of the grant, by the clock of the holder. */
  readonly startedAtMs?: number;
  /** Wall time at which this hold ends, if the library stores it apart from the key's TTL. */
  readonly endsAtMs?: number;
}

/** A hold as Redis shows it. Whatever was not measured is undefined. */
export interface Observation {
  readonly source: Exclude<EventSource, 'client'>;
  readonly resource: string;
  /** One character for each byte. There is no lock id, because a sweep cannot afford a hash for each key. */
  readonly key: string;
  /** Digest of the owner's token. */
  readonly owner: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
  /** Address of the holder's connection. Only the trace knows it. */
  readonly address?: string | undefined;
  readonly library: string | undefined;
  /** Whether the token is that of a client that reports events, to this exporter or another. */
  readonly reports: 'yes' | 'no' | 'unknown';
  /** Redis's clock when it happened; for a sweep, when it was read. */
  readonly serverUs: number;
  /** Redis's clock before which it cannot have happened, however late it was read. Only the watch knows that. */
  readonly notBeforeUs?: number | undefined;
  readonly serverId: string | undefined;
  /** The TTL right after the grant or a renewal. */
  readonly leaseMs: number | undefined;
}

/** A hold that has ended. An expired hold counts up to its expiry, unless the trace sees its late release. */
export interface ObservedEnd extends Observation {
  /** Redis's clock at the grant; without `holdMs`, when the hold was first seen. */
  readonly sinceUs: number;
  /** Known only if the grant was watched. */
  readonly holdMs: number | undefined;
  /** Renewals that were watched. */
  readonly renewals: number | undefined;
  /** Largest share of a lease that passed before the next renewal or the end. */
  readonly peakUse: number | undefined;
}

/** The holder died, or worked on without the lock. Redis cannot say which. */
export interface ExpiredEvent extends ObservedEnd {
  readonly kind: 'expired';
  /** Its library also ends healthy holds this way. */
  readonly mayBeRelease: boolean;
  /** When its holder was granted it or last renewed it. Only the watch knows that, and not for a shared lock. */
  readonly lastWrite?: TimeSpan | undefined;
  /** A renewal had brought its expiry forward, and left this much time. Only the watch knows that. */
  readonly shortenedToMs?: number;
  /** Of our lock client: the watch is sure that `holdAtLeastMs` did not set this expiry. Default false. */
  readonly isLeaseCertain?: boolean;
  /** Its token shows `holdAtLeastMs`, and a release may have set this expiry. Default false. */
  readonly mayBeMinimumHold?: boolean;
  /** This exporter did not see it expire, so nobody expects the trace to have waited for its holder. Default false. */
  readonly isUnseen?: boolean;
  /** It stands for an eviction that Redis has named. Default false. */
  readonly isEvicted?: boolean;
  /** Its grant may not have reached the caller, or its release Redis. Only the watch knows that. */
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

/** The lease of a hold ended while it was not watched, so it was released or has expired. */
export interface PossibleExpiry {
  readonly expiry: ExpiredEvent;
  /** It is known to have been held for this long. */
  readonly openMs: number;
}

/** A key was gone within its lease while Redis was evicting keys, so it was released or evicted. */
export interface PossibleEviction {
  /** The hold as it counts if it was released. */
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

/**
 * What Redis's connections show of the holder of an expired lock. Only `open` is evidence that it was alive.
 * `closed`: a connection has closed that may have been the holder's. `silent`: a host that may be the holder's has sent
 * nothing since the expiry. `unseen`: the connections of that time are not known.
 */
export type ConnectionEvidence = 'open' | 'closed' | 'silent' | 'unseen';

/**
 * Redis has dropped a lock within its lease. That is certain, unless it is only `missing` after a failover, where the
 * holder may have released it on the new master. `serverUs` is the last time at which the hold is known to have been open.
 */
export interface DroppedEvent extends ObservedEnd {
  readonly kind: 'dropped';
  readonly cause: 'flush' | 'restart' | 'eviction' | 'failover';
  /** Set with the cause `failover`. A hold that was `granted_twice` may have another end too. */
  readonly failover?: Exclude<FailoverEffect, 'expired'> | undefined;
  /** With `granted_twice`: the grant of the other master. */
  readonly rival?: Observation | undefined;
  /** In a failover: the longest time for which the store may have had no master. Undefined if that was brief. */
  readonly outageMs?: number | undefined;
  /** It may have had no holder: it had no expiry and was old, or its caller may have given up. Default false. */
  readonly mayBeOrphan?: boolean;
}

/** A dropped hold as the findings and the trace take it: like one that expired when it was last known to be open. */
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
  // A hold is no longer followed. With `hasEnded` it is over or out of sight, and nothing shows how it ended.
  | (Observation & {
      readonly kind: 'unwatched';
      readonly hasEnded: boolean;
      readonly lapse?: PossibleExpiry;
      readonly early?: PossibleEviction;
    });

/** One thing that happened to a hold, from any source. Every source passes these to `Store`. */
export type HoldEvent = ClientEvent | ObservedEvent;

/** The clients' reports, as far as they decide which source counts. */
export interface Reports {
  /** A client has reported the hold of this owner here. */
  hasOwner(owner: string): boolean;
  /** Clients report holds of this resource. */
  hasResource(resource: string): boolean;
}

/**
 * The source that counts for a hold that was seen in Redis, so that no hold counts twice. A lock whose token could not
 * be read is left to the clients if they report its resource.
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

/** A computed expiry jitters by the milliseconds between TIME and PTTL. A renewal moves it by much more. */
const RENEWAL_TOLERANCE_US = 20_000;

/** Two sources compute the same expiry to within a few ms. One owner's next hold ends a whole lease later. */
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

/** From the least to the most that is traced. */
export const TRACE_MODES = ['off', 'after-expiry', 'always'] as const;
export type TraceMode = (typeof TRACE_MODES)[number];

/** Whether this is an expiry that a stall or a failover explains. It counts as an unknown end. */
export function mayHaveHadNoHolder(event: ObservedEvent): boolean {
  return event.kind === 'expired' && event.disturbedBy !== undefined && !event.mayBeRelease;
}
