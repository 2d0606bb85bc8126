import type { CallOutcomes } from './counts.js';
import type { Source } from './events.js';
import type { ShownKey } from './revealed.js';

/** The figures of one resource over the last 15 minutes. */
export interface ResourceFigures extends CountedFigures {
  /** The `reason` of `redis_lock_tracing`, if the trace is not running as configured. */
  readonly traceProblem: string | null;
  readonly isLibraryGuessed?: true;
  readonly library: string | null;
  /**
   * The answer to "Would a loss page?". `paging.pages` is `yes`, `at_times` or `no`, and `paging.text` explains that
   * answer. If `paging.isInferred` is true, the web UI shows `yes` as "Usually". If the exporter relies on open
   * connections, `paging.calmShare` is the share of time in which no connection to Redis closed.
   */
  readonly paging: Paging;
  /** How the locks are used: a list of `mutex`, `leader`, `expiring` or `marker`. */
  readonly uses: readonly Use[];
  /** `holdMs`, `leaseMs`, `hasExpired` and `isRunning` of the longest hold. */
  readonly longestHold: LongestHold | null;
  /** Age of the oldest running hold. */
  readonly oldestHoldMs?: number;
  /** Up to 100 keys without an id, with `lock`, `key`, `use`, `usualHoldMs` and `usedAtMs`. */
  readonly fixedNames?: readonly FixedName[];
}

/** A lock key that contains no id, such as `nightly-report`, in a resource that groups unrelated keys. */
export interface FixedName extends ShownKey {
  readonly lock: string;
  readonly use: Use | null;
  /** Its longest recent hold, without outliers. */
  readonly usualHoldMs: number | null;
  readonly usedAtMs: number;
}

export interface LongestHold {
  readonly holdMs: number;
  readonly leaseMs: number | null;
  /** The lock expired, and `holdMs` covers only the time until then, so the work took longer. */
  readonly hasExpired: boolean;
  /** Absent for a hold that has ended. */
  readonly isRunning?: true;
}

/** Whether a lost lock of a resource would page now. */
export interface Paging {
  readonly pages: 'yes' | 'at_times' | 'no';
  /** Explanation for the user: the condition under which a loss pages, or what to change so that it does. */
  readonly text: string;
  /**
   * Share of the period in which no connection to Redis closed. `null` unless the exporter relies on open connections
   * to tell that the holder of an expired lock was alive.
   */
  readonly calmShare: number | null;
  /** The `yes` depends on inferring the loss from Redis, rather than on a report. The web UI shows it as "Usually". */
  readonly isInferred?: true;
}

/** The figures that come from the counters. */
export interface CountedFigures {
  readonly store: string;
  readonly resource: string;
  /** How the exporter monitors the resource now. */
  readonly sources: readonly Source[];
  /** Whether the locks belong to a lock client that does not report here. */
  readonly reportsElsewhere: boolean;
  /** A lock client uses this resource, but its reports do not arrive at this exporter. */
  readonly isUnheard?: true;
  /**
   * `all`: no lock client reports its calls here, although Redis shows their locks. `some`: further clients may report
   * to a sidecar.
   */
  readonly callsElsewhere?: 'all' | 'some';
  /** Its healthy holds are not counted now, because the exporter is short of CPU. */
  readonly isUncounted?: true;
  /** The period that the counts cover. */
  readonly periodMs: number;
  /** How long the exporter has seen every hold's end without a gap. */
  readonly followedMs: number;
  /** Calls to acquire a lock. */
  readonly calls: number | null;
  /**
   * The calls that got no lock, split into `failed`, `refused`, `aborted` and `standby`. The failure rate is
   * `outcomes.failed` divided by `calls`.
   */
  readonly outcomes?: CallOutcomes;
  /** Holds that ended, and whose length is known. */
  readonly holds: number | null;
  /** Holds that were seen to finish, also those too short to measure. */
  readonly releases: number | null;
  /** The part of `releases` that was released within the lease. */
  readonly releasedInTime?: number | null;
  /** `expired`, plus expiries of lock clients' locks and of keys that seem meant to expire. */
  readonly allExpired?: number | null;
  /** Time since the last grant. */
  readonly sinceGrantMs?: number;
  /** The bounds `above` and `atMost` of the bucket of `redis_lock_lease_peak_use_ratio` that contains the P99. */
  readonly leaseUseP99: { readonly above: number; readonly atMost: number | null } | null;
  /** Extensions of a lease. */
  readonly renewals: number | null;
  /** Unlocks that returned 0. */
  readonly notOwned: number | null;
  /** The part of `notOwned` that came from bugs of the application, and not after a loss. Absent if 0. */
  readonly unmatched?: number;
  /** Holds that lost their lock, except those that only reached `maxHoldMs`. */
  readonly lost: number | null;
  /** The part of `expired` whose holder was still alive. */
  readonly overruns: number | null;
  /** Expiries seen in Redis. */
  readonly expired: number | null;
  /** Holds whose end the exporter could not see. */
  readonly unknownEnds: number | null;
  /** Actions that took effect twice. */
  readonly duplicates: number | null;
  /**
   * `[holds, lost, expired]` for every 30,000 ms, the oldest first. A step's `lost` is the larger of the counts
   * `lost` and `overruns`, and an unknown count is 0.
   */
  readonly steps: readonly FigureStep[];
}

/** One step of a resource's graph. */
export type FigureStep = readonly [holds: number, lost: number, expired: number];

/** The figures of one of the busiest locks. They cover one window, which is the last full minute. */
export interface HotLock {
  /** Lock id. */
  readonly lock: string;
  readonly resource: string;
  /**
   * Number of commands sent to acquire the lock. It overestimates by at most `attemptsError`. `null` for a lock that is
   * known only from change notifications.
   */
  readonly attempts: number | null;
  readonly attemptsError: number | null;
  /** Share and number of the attempts that found the lock held. `null` unless a lock client or MONITOR shows them. */
  readonly contendedRatio: number | null;
  readonly refusedAttempts: number | null;
  /** Whether the lock was held at least 80 % of the time while callers waited or were refused. */
  readonly isSaturated: boolean;
  /** The lock belongs to a leader, or is meant to expire, so `busyRatio` says nothing about load. */
  readonly isHeldByDesign: boolean;
  /** Holds that ended in the window, and whose length is known. */
  readonly holds: number;
  /**
   * Share of the window in which the lock was held, at most 1. A running hold counts until the window ends, its lease
   * ends or it is lost, whichever comes first, because work that continues without the lock blocks nobody.
   */
  readonly busyRatio: number;
  /** Share of the window in which it was free. */
  readonly headroomRatio: number;
  /** Mean duration of the holds that ended in the window; `null` if none did. */
  readonly meanHoldMs: number | null;
  /** Calls that ended without the lock because it was held. 0 for `kind: try`. Known only from lock clients. */
  readonly gaveUpCalls?: number | undefined;
  /** The longest hold that ran in the window, counted from its grant. Known only from lock clients. */
  readonly longestHoldMs?: number | undefined;
}

/**
 * How a lock is used. `mutex`: released when its work is done. `leader`: renewed and kept. `expiring`: left to expire, as
 * a throttle is. `marker`: held from a job's enqueueing until it is done.
 */
export type Use = 'mutex' | 'leader' | 'expiring' | 'marker';

export const STEP_MS = 30_000;
export const STEPS = 30;
/** The period that the figures and the web UI's verdict cover: 15 minutes. */
export const RECENT_MS = STEPS * STEP_MS;

/** Whether at least one of these sources sees the end of every hold. Periodic scans do not. */
export function followsHolds(sources: readonly Source[]): boolean {
  return sources.some((source) => source === 'client' || source === 'trace_always' || source === 'watch');
}
