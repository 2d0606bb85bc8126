import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { KeyspaceView } from '../known-keys/keyspace-view.js';
import type { IncompleteReason } from '../ports.js';
import type { SweepCounts } from './sweep.js';

export interface SampleGaps {
  /** Why the sample did not read every key; empty when it did. */
  readonly incomplete: readonly IncompleteReason[];
  /** Reasons of partial failures. */
  readonly faults: readonly RedisReason[];
  /** Addresses of the cluster nodes that failed. */
  readonly failedNodes: readonly string[];
}

/** How one sample of all lock keys, or of all held ones, ended. */
export type SampleOutcome =
  | ({ readonly kind: 'good'; readonly counts: SweepCounts } & SampleGaps)
  | {
      readonly kind: 'failed';
      readonly reason: RedisReason;
      /** With `cluster_down`: names of the nodes that did not answer. */
      readonly failedNodes?: readonly string[];
    }
  | { readonly kind: 'stopped' };

export interface SampleSource {
  /** State of the lock keys, which samples update. */
  readonly view: KeyspaceView;
  /** Ms until the budget of server time allows another sample; 0: now. */
  waitMs(): number;
  /** Runs one sample. Stops between two steps once the signal is aborted. Rejects only for a bug in the exporter. */
  sample(signal: AbortSignal): Promise<SampleOutcome>;
  /** Invalidates all known keys, after a bug in the exporter has failed a sample. */
  forget(): void;
}
