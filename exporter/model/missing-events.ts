// Defines how the events of a lock client can go missing. The status and the alert RedisLockEventsMissing share it.

import type { RefusalId } from '../../contract/wire/refusals.js';

/** Events count as missing for this long after the last evidence. It exceeds the longest backoff of a client. */
export const MISSING_MS = 5 * 60_000;
/** The longest pause between the runs of a job, over which its events still count as missing. */
export const LONGEST_PAUSE_MS = 3 * 3_600_000;

/**
 * The label `reason` of `redis_lock_missing_events_info`: why batches are refused, or that Redis shows holds that were not
 * reported here. `not_arriving`: no other exporter uses this Redis. `not_here`: a sidecar may get the reports, which
 * only Prometheus can check.
 */
export type MissingReason = RefusalId | 'not_arriving' | 'not_here';

/** The label values of one series of `redis_lock_missing_events_info`. `service` is empty if it is not known. */
export type MissingEventLabels = readonly [resource: string, reason: MissingReason, service: string];

/** A batch that was refused as a whole. `app` and `store` are what its sender claims, and may be false. */
export interface RefusedBatch {
  readonly id: RefusalId;
  readonly app?: string | undefined;
  readonly store?: string | undefined;
  /** The sender's IP address. */
  readonly address?: string | undefined;
}

/** The recording rule that has what is missing at every exporter. */
export const EVENTS_MISSING_RULE = 'resource:redis_lock_events_missing:max';
