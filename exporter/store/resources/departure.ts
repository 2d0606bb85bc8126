import type { Observation } from '../../model/events.js';
import { MISSING_MS } from '../../model/missing-events.js';

/** Redis can show a hold this long after its report, because the watch postpones its reads. */
const SHOWN_LATE_MS = 5000;
/** How long a report may take. It exceeds the backoff of a client whose exporter has just come back. */
export const REPORT_WAIT_MS = 20_000;
/** One unreported hold proves nothing, because its process may have been killed. */
const LEAST_UNREPORTED = 2;
/** Longer than the pause of a job that runs every minute, and shorter than any alert about calls waits. */
const SILENT_MS = 120_000;

/**
 * Notices that a resource's lock clients have stopped reporting to this exporter, as after a move to sidecars. Silence
 * alone does not show that, because the resource may be idle. Redis must show that its locks are still being used.
 */
export class Departure {
  #reportedMs = Number.NEGATIVE_INFINITY;
  /** Grants and renewals that Redis has shown since the last report. */
  #unreported = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  #isSilent = true;

  reported(nowMs: number): void {
    this.#isSilent = false;
    this.#reportedMs = nowMs;
    this.#unreported = 0;
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  /** Takes a grant or renewal from Redis that may be a lock client's. */
  seen(source: Observation['source'] | undefined, nowMs: number): void {
    // A scan also finds keys that were reported long ago, such as those with a minimum hold.
    if (nowMs - this.#reportedMs < (source === 'sweep' ? MISSING_MS : SHOWN_LATE_MS)) return;
    this.#unreported += 1;
    if (this.#unreported === LEAST_UNREPORTED) this.#dueMs = nowMs + REPORT_WAIT_MS;
  }

  /** Returns true once for each long pause of the reports. */
  fallsSilent(nowMs: number): boolean {
    if (this.#isSilent || nowMs - this.#reportedMs < SILENT_MS) return false;
    this.#isSilent = true;
    return true;
  }

  hasHappened(nowMs: number): boolean {
    return nowMs >= this.#dueMs;
  }
}
