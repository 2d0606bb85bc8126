import type { LockEvent } from '../../../contract/wire/event.js';
import type { HolderCount } from '../../ledger/holds/holder-count.js';
import type { HotLock } from '../../ledger/hot-keys/hot-keys.js';
import type { ObservedChanges } from '../../sampler/known-keys/observed-changes.js';
import type { SampledResource } from '../../sampler/ports.js';

/** The fields of findings that metrics count. */
export type MetricFinding = { readonly resource: string } & (
  | {
      readonly kind:
        | 'overlap'
        | 'overlap_other'
        | 'split_brain_end'
        | 'ghost_holder'
        | 'zombie_renewal'
        | 'fence_regression';
    }
  | { readonly kind: 'split_brain'; readonly certain: boolean }
  | { readonly kind: 'abandoned'; readonly takenOver: boolean }
  | { readonly kind: 'overlap_end'; readonly lengthMs: number }
);

export type Occurrence = LockEvent | MetricFinding;

/** Sampled keys of one resource whose owner is not a reporting client. */
export interface KeyStandings {
  readonly resource: string;
  readonly foreign: number;
  /** Without expiry, and not foreign. */
  readonly reportingWithoutExpiry: number;
  readonly orphans: number;
}

export type HotLockValues = Omit<HotLock, 'attemptsError' | 'headroomRatio'>;

/** Periodic reports about one resource. Each replaces the previous one, except `changes`, which add up. */
export interface ValueInputs {
  readonly resource: SampledResource;
  readonly changes: ObservedChanges;
  readonly holders: HolderCount;
  readonly standings: KeyStandings;
  readonly hotLock: HotLockValues;
}
