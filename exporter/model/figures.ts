import type { Source } from './events.js';
import type { ShownKey } from './revealed.js';

/** The figures of one resource over the last 15 minutes. `docs/reference/http-api.md` describes the fields. */
export interface ResourceFigures extends CountedFigures {
  readonly traceProblem: string | null;
  readonly isLibraryGuessed?: true;
  readonly library: string | null;
  readonly paging: Paging;
  /** Empty until its keys have shown one. Absent in the answers of older exporters. */
  readonly uses?: readonly Use[];
  readonly longestHold: LongestHold | null;
  readonly oldestHoldMs?: number;
  /** Absent if there are none. */
  readonly fixedNames?: readonly FixedName[];
}

/** A key without an id, in a resource that collects unrelated keys. */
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
  /** It was measured only until its lock expired, so the work took longer. */
  readonly hasExpired: boolean;
  /** Absent for a hold that has ended. */
  readonly isRunning?: true;
}

/** Whether a lost lock of a resource would page now. */
export interface Paging {
  readonly pages: 'yes' | 'at_times' | 'no';
  /** On what condition, or what would change it. */
  readonly text: string;
  /** Share of the period in which no connection closed; `null` unless the connections decide. */
  readonly calmShare: number | null;
  /** A `yes` that rests on the inference. */
  readonly isInferred?: true;
}

/** The figures that come from the counters. */
export interface CountedFigures {
  readonly store: string;
  readonly resource: string;
  readonly sources: readonly Source[];
  readonly reportsElsewhere: boolean;
  /** The reports of a lock client that uses it have not arrived. */
  readonly isUnheard?: true;
  /** Its healthy holds are not counted now, because the exporter is short of CPU. */
  readonly isUncounted?: true;
  readonly periodMs: number;
  readonly followedMs: number;
  readonly calls: number | null;
  readonly failedCalls: number | null;
  readonly refusedCalls: number | null;
  readonly gaveUpCalls: number | null;
  readonly holds: number | null;
  /** Holds that were seen to finish, also those too short to measure. */
  readonly releases: number | null;
  readonly releasedInTime?: number | null;
  readonly allExpired?: number | null;
  readonly sinceGrantMs?: number;
  readonly leaseUseP99: { readonly above: number; readonly atMost: number | null } | null;
  readonly renewals: number | null;
  readonly notOwned: number | null;
  /** The part of `notOwned` that came from bugs of the application, and not after a loss. Absent if 0. */
  readonly unmatched?: number;
  readonly lost: number | null;
  readonly overruns: number | null;
  readonly expired: number | null;
  readonly unknownEnds: number | null;
  readonly duplicates: number | null;
  readonly steps: readonly FigureStep[];
}

/** One step of a resource's graph. */
export type FigureStep = readonly [holds: number, lost: number, expired: number];

/** One hot lock, over the last full window. */
export interface HotLock {
  /** Lock id. */
  readonly lock: string;
  readonly resource: string;
  /** Commands sent to get it; at most `attemptsError` above the true number. `null` for a lock that is only watched. */
  readonly attempts: number | null;
  readonly attemptsError: number | null;
  /** Share of the attempts that met a holder, and their number. `null` unless a client or the trace shows them. */
  readonly contendedRatio: number | null;
  readonly refusedAttempts: number | null;
  /** It was nearly always held, while callers failed or waited. */
  readonly isSaturated: boolean;
  /** It is a leader's, or is left to expire. So its busy share says nothing about load. */
  readonly isHeldByDesign: boolean;
  /** Holds that ended in the window, and whose length is known. */
  readonly holds: number;
  /**
   * Share of the window in which it was held, at most 1; running holds are counted up to the window's end, but no
   * further than their lease, and not beyond a loss: work that goes on without the lock keeps nobody out.
   */
  readonly busyRatio: number;
  /** Share of the window in which it was free. */
  readonly headroomRatio: number;
  /** Mean work of the holds that ended in the window; `null` when none did. */
  readonly meanHoldMs: number | null;
}

/**
 * How a lock is used. `mutex`: released when its work is done. `leader`: renewed and kept. `expiring`: left to expire, as
 * a throttle is. `marker`: held from a job's enqueueing until it is done.
 */
export type Use = 'mutex' | 'leader' | 'expiring' | 'marker';

export const STEP_MS = 30_000;
export const STEPS = 30;
/** The period of the figures and of the page's verdict. */
export const RECENT_MS = STEPS * STEP_MS;

/** Whether these sources see the end of every hold. A sweep does not. */
export function followsHolds(sources: readonly Source[]): boolean {
  return sources.some((source) => source === 'client' || source === 'trace_always' || source === 'watch');
}
