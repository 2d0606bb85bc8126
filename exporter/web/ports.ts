import type { ShownEntry } from '../history/shown-entry.js';

/** Data for the pages: the parts of the JSON API that they need. */
export interface PageData {
  status(): Promise<PageStatus> | PageStatus;
  findings(): { readonly findings: readonly PageFinding[] };
  /** Locks without expiry come first, then the longest held. */
  locks(query: { readonly resource?: string; readonly limit: number }): PageLocks;
  timeline(lock: string): PageTimeline;
  /** Undefined where Redis is not sampled. */
  expiries(withinMs: number): PageExpiries | undefined;
}

/** Locks that no client reports, and that expired instead of being released. */
export interface PageExpiries {
  readonly resources: readonly string[];
  /** Every lock is watched, so that no expiry is missed. */
  readonly isComplete: boolean;
}

export interface PageStatus {
  readonly store: string;
  readonly version: string;
  readonly uptimeS: number;
  readonly producers: number;
  readonly sampler: { readonly mode: string; readonly status?: string; readonly reason?: string | undefined };
}

export interface PageParty {
  readonly owner?: string | undefined;
  readonly app?: string | undefined;
  readonly instance?: string | undefined;
}

export interface PageFinding {
  readonly kind: string;
  readonly foundAtMs: number;
  readonly resource: string;
  readonly lock: string;
  readonly holder: PageParty;
  readonly other: PageParty | null;
  readonly cause: string | null;
}

export interface PageLocks {
  readonly matching: number;
  readonly locks: readonly PageLock[];
}

export interface PageLock {
  readonly lock: string;
  readonly resource: string;
  readonly library: string | null;
  readonly owner: string | null;
  readonly holder: PageParty | null;
  readonly ownerInfo: object | null;
  readonly leftMs: number | null;
  readonly heldMs: number;
  readonly renewals: number | null;
  readonly waiters: number | null;
  readonly key?: string;
  readonly keyBase64?: string;
}

export interface PageTimeline {
  readonly lock: string;
  readonly sinceAtMs: number;
  readonly entries: readonly ShownEntry[];
}
