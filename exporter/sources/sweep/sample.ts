import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { Failure } from '../../redis/errors.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import type { SampledResource } from '../keys/snapshot.js';
import type { SweepCounts } from './sweep.js';

/**
 * Why a sample did not read every lock key. `time_limit`: it ran out of time. `max_keys`: there are too many keys.
 * `unreadable_keys`: the server denied access to some keys. `node_failed`: a cluster node did not answer. `moved`:
 * another server has some of the slots. `cluster_down`: some slots have no server.
 */
export type IncompleteReason =
  'time_limit' | 'max_keys' | 'unreadable_keys' | 'node_failed' | 'moved' | 'cluster_down';

export interface SampleReport {
  /** Wall time of the sample's end. */
  readonly takenAtMs: number;
  readonly durationMs: number;
  /** This sample did not read every key: it hit a limit, continued a scan that had hit one, or partly failed. */
  readonly truncated: boolean;
  /** Why it is truncated; empty when it is not. */
  readonly incomplete: readonly IncompleteReason[];
  /** Number of cluster nodes that did not reply. */
  readonly failedNodes: number;
  /** Lock keys to which the server denied access. */
  readonly unreadableKeys: number;
  /** Keys that are named like locks, but whose type or content shows that they are not. */
  readonly ignoredKeys: number;
  /** Number of lock keys by library id. Keys of no recognised library are counted under `unknown`. */
  readonly libraries: Readonly<Record<string, number>>;
  readonly resources: Iterable<SampledResource>;
}

/** Why there is no sample: a Redis error, `starting` until the first one ends, or `stale` when the next is overdue. */
export type DownReason = RedisReason | 'starting' | 'stale';

/** Why a tick was skipped. `duty`: the budget of server time was used up. `busy`: a sample was running. */
export type SkipReason = 'duty' | 'busy';

/** Receives samples. All calls for one sample are made in one synchronous turn, so no scrape sees half a sample. */
export interface SamplePort {
  /** Replaces the last sample. */
  publishSample(report: SampleReport): void;
  /**
   * Stops publishing the last sample, because it is out of date. Also called once at start, when there is no sample
   * yet.
   */
  withdrawSample(reason: DownReason): void;
  /** Reports that a sample, or a part of one, failed. This call does not withdraw the published sample. */
  sampleError(reason: RedisReason): void;
  sampleSkipped(reason: SkipReason): void;
}

export interface SampleGaps {
  /** Why the sample did not read every key; empty when it did. */
  readonly incomplete: readonly IncompleteReason[];
  /** Reasons of partial failures. The JSON API exposes this field under the same name. */
  readonly faults: readonly RedisReason[];
  /** Addresses of the cluster nodes that failed. */
  readonly failedNodes: readonly string[];
  /** The `maxmemory-policy` of a server that may evict locks. */
  readonly evictionPolicy?: string | undefined;
}

/** How one sample of all lock keys, or of all held ones, ended. */
export type SampleOutcome =
  | ({ readonly kind: 'good'; readonly counts: SweepCounts } & SampleGaps)
  | (Failure & {
      readonly kind: 'failed';
      /** With `cluster_down`: names of the nodes that did not answer. */
      readonly failedNodes?: readonly string[];
    })
  | { readonly kind: 'stopped' };

export interface SampleSource {
  /** State of the lock keys, which samples update. */
  readonly view: KeyspaceView;
  /** Ms until the budget of server time allows another sample; 0: now. */
  waitMs(): number;
  /** Runs one sample. Stops between two steps once the signal is aborted. Rejects only for an internal error. */
  sample(signal: AbortSignal): Promise<SampleOutcome>;
  /** Invalidates all known keys, after an internal error has failed a sample. */
  forget(): void;
}

export interface NodeFailure extends Failure {
  readonly name: string;
}

/**
 * The outcome of a sample in which every node failed. If some nodes report `cluster_down`, that is the reason. The
 * nodes that failed in another way are then listed, because they are why the cluster is down.
 */
export function failedSample(failures: readonly NodeFailure[]): SampleOutcome {
  const others = failures.filter(({ reason }) => reason !== 'cluster_down');
  if (others.length === failures.length)
    return { kind: 'failed', reason: others[0]?.reason ?? 'cluster_down', refusal: others[0]?.refusal };
  return { kind: 'failed', reason: 'cluster_down', failedNodes: others.map(({ name }) => name) };
}
