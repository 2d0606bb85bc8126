import type { LockEvent } from '../../../contract/event.js';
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

/** Holders of one resource; `unsure` is a part of `holders`. */
export interface HolderCount {
  readonly resource: string;
  readonly holders: number;
  readonly unsure: number;
}

/** Sampled keys of one resource whose owner is not a reporting client. */
export interface KeyStandings {
  readonly resource: string;
  readonly foreign: number;
  /** Without expiry, and not foreign. */
  readonly reportingWithoutExpiry: number;
  readonly orphans: number;
}

export interface HotLockValues {
  readonly resource: string;
  /** Lock id. */
  readonly lock: string;
  readonly attempts: number;
  readonly contendedRatio: number;
  readonly busyRatio: number;
  /** `null`: no hold ended. */
  readonly meanHoldMs: number | null;
}

/** Periodic reports about one resource. Each replaces the previous one, except `changes`, which add up. */
export interface ValueInputs {
  readonly resource: SampledResource;
  readonly changes: ObservedChanges;
  readonly holders: HolderCount;
  readonly standings: KeyStandings;
  readonly hotLock: HotLockValues;
}
