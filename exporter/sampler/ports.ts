import type { RedisReason } from '../../contract/outcomes.js';
import type { HeldKeyReading } from '../ledger/ports.js';
import type { ObservedChanges } from './known-keys/observed-changes.js';

export interface SampledResource {
  readonly resource: string;
  readonly keys: number;
  readonly withoutExpiry: number;
  /** Wall times in ms by this machine's clock; left out when no key expires. */
  readonly earliestExpiryMs?: number;
  readonly latestExpiryMs?: number;
  /** Since the longest held key was first seen with its present owner: a lower bound of its age. */
  readonly oldestHoldS?: number;
  /** The same of the longest held key that was renewed; left out without any. */
  readonly oldestRenewedHoldS?: number;
  /** Callers that wait; left out where no library says so. */
  readonly waiters?: number;
}

/**
 * Why a sample did not see every lock key itself. `time_limit`: its time was up. `max_keys`: there are more than are kept.
 * `unreadable_keys`: the server refused to say anything of some. `node_failed`: a server of the cluster did not answer.
 * `moved`: another server has some of the slots. `cluster_down`: no server has some of them.
 */
export type IncompleteReason =
  | 'time_limit'
  | 'max_keys'
  | 'unreadable_keys'
  | 'node_failed'
  | 'moved'
  | 'cluster_down';

export interface SampleReport {
  /** Wall time of the sample's end. */
  readonly takenAtMs: number;
  readonly durationMs: number;
  /** This sample did not read every key itself: it was cut, went on where one was cut, or a part of it failed. */
  readonly truncated: boolean;
  /** Why it is truncated; empty when it is not. */
  readonly incomplete: readonly IncompleteReason[];
  /** Servers of a cluster that did not answer. */
  readonly failedNodes: number;
  /** Lock keys that the server refused to say anything of. */
  readonly unreadableKeys: number;
  /** Keys with the name of a lock that are none by their type or content. */
  readonly ignoredKeys: number;
  /** Lock keys by library, or `unknown`. */
  readonly libraries: Readonly<Record<string, number>>;
  readonly resources: Iterable<SampledResource>;
  readonly changes: Iterable<ObservedChanges>;
}

/**
 * Why there is no sample: what Redis said; `starting` before the first sample has ended; `stale` when none ended
 * for too long.
 */
export type DownReason = RedisReason | 'starting' | 'stale';

/** Why a tick of the schedule was skipped: the share of the server's time was spent, or a sample was running. */
export type SkipReason = 'duty' | 'busy';

/** Where samples go. Called in one synchronous turn per sample, so that nobody sees half of one. */
export interface SamplePort {
  /** Replaces the last sample. */
  publishSample(report: SampleReport): void;
  /** The last sample is no longer true, or there is none yet. Also called once at start. */
  withdrawSample(reason: DownReason): void;
  /** A sample, or a part of one, failed. Withdraws nothing. */
  sampleError(reason: RedisReason): void;
  sampleSkipped(reason: SkipReason): void;
}

export interface HeldSamplePort extends OwnersPort {
  /** Takes the readings of one answer. Keys whose state is not known are left out. */
  heldKeysRead(readings: readonly HeldKeyReading[]): void;
  /** All held keys were read, as far as their servers answered. */
  heldSampleEnded(): void;
}

/** Asks for readings of keys whose leases are about to end. */
export interface LeaseEndPort {
  /** Lock ids of the keys to read now. */
  endingLocks(): readonly string[];
  leaseEndsRead(readings: readonly HeldKeyReading[]): void;
}

/** Reports of owners, joined with the sweeps of their keys. */
export interface OwnersPort {
  /** A key of this owner was gone before its expiry. */
  freed(owner: string): void;
  /** Whether this owner reported that it gave its lock back: a key that then expires was no loss. */
  hasReturned(owner: string): boolean;
}

/** A lock as it was read right after a change. */
export interface FollowedLock {
  readonly key: Buffer;
  readonly resource: string;
  /** Owner digest; `null`: not known. */
  readonly owner: string | null;
  readonly library: string | undefined;
  /** Whether its client reports events. */
  readonly reports: 'yes' | 'no' | 'unknown';
  /** Longest life that it was given; 0: it never expires. */
  readonly leaseMs: number;
  /** Redis's clock at the grant, the renewal or the end. */
  readonly atUs: number;
}

/** The end of a hold whose grant was seen as well. */
export interface FollowedEnd {
  /** `expired`: the holder died, or worked on without the lock. Both look alike. */
  readonly how: 'released' | 'expired';
  readonly holdMs: number;
  readonly renewals: number;
  /** Largest share of a lease that was used before the next renewal or the end. */
  readonly peakUse: number;
}

/** Is notified of locks as they change in Redis, whoever takes them. */
export interface FollowPort {
  granted(lock: FollowedLock): void;
  /** @param leftMs of the lease before the renewal */
  renewed(lock: FollowedLock, leftMs: number): void;
  ended(lock: FollowedLock, end: FollowedEnd): void;
}

/**
 * Why locks are not followed as they change. `starting`: not yet, or not any more and soon again. `refused`: the user has no right to
 * it, or the server does not know it. `too_many_changes`: more than `--watch-limit`. `patterns`: no key has a
 * literal beginning. `partly`: some keys are watched, and others only swept.
 */
export type WatchReason = 'ok' | 'partly' | 'starting' | 'refused' | 'too_many_changes' | 'patterns';

/** Hears whether locks are followed as they change. */
export interface WatchPort {
  /** @param sinceMs wall time since when every change was seen; undefined while `reason` is neither `ok` nor `partly` */
  watchChanged(reason: WatchReason, sinceMs: number | undefined): void;
  /** Takes what happened since the last call, between two samples. */
  changesSeen(changes: Iterable<ObservedChanges>): void;
}

/** Calls `tick` again and again. */
export interface Schedule {
  /** Ms until the next tick by the schedule; undefined when there is none. */
  msToNext(): number | undefined;
  stop(): void;
}

/** Starts a schedule. A `tick` never rejects. */
export type StartSchedule = (tick: () => Promise<void>) => Schedule;
