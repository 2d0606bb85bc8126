import type { Source } from '../model/events.js';
import { followsHolds } from '../model/figures.js';

/** A shorter gap, such as a reconnect, hides no whole lease, and the holds across it are read again. */
const MIN_GAP_MS = 1000;
/** Sources are listed once a second, so a resource that is missing from one list may have had a short gap. */
const MIN_UNLISTED_MS = 1500;

interface Gap {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Monotonic times of one resource. */
interface Coverage {
  /** Last time with a source that sees every hold. */
  followedMs: number;
  /** Last time at which it depended on the watch. */
  dependedMs: number;
  countedMs: number;
}

/** Counts the time in which a resource that was followed before had no source that sees every hold. */
export class WatchGaps {
  readonly #count: (resource: string, ms: number) => void;
  readonly #resources = new Map<string, Coverage>();
  /** A gap of the whole watch, since the last tick. */
  #gap: Gap | undefined;

  constructor(count: (resource: string, ms: number) => void) {
    this.#count = count;
  }

  /** The watch may have missed changes of any resource in this time. */
  add(sinceMs: number, untilMs: number): void {
    if (untilMs - sinceMs >= MIN_GAP_MS)
      this.#gap = { sinceMs: Math.min(sinceMs, this.#gap?.sinceMs ?? sinceMs), untilMs };
  }

  /** Call it every second, with the present sources of all resources. */
  tick(nowMs: number, sources: ReadonlyMap<string, readonly Source[]>): void {
    for (const [resource, own] of sources) {
      const coverage = this.#resources.get(resource);
      if (coverage) this.#review(resource, coverage, own, nowMs);
      else if (followsHolds(own))
        this.#resources.set(resource, {
          followedMs: nowMs,
          dependedMs: Number.NEGATIVE_INFINITY,
          countedMs: Number.NEGATIVE_INFINITY,
        });
    }
    this.#gap = undefined;
  }

  #review(resource: string, coverage: Coverage, sources: readonly Source[], nowMs: number): void {
    if (followsHolds(sources)) coverage.followedMs = nowMs;
    if (!sources.includes('client') && !sources.includes('trace_always')) coverage.dependedMs = nowMs;
    const isUnlisted = nowMs - coverage.followedMs >= MIN_UNLISTED_MS;
    const gap = isUnlisted ? { sinceMs: coverage.followedMs, untilMs: nowMs } : this.#gap;
    if (gap === undefined || coverage.dependedMs < gap.sinceMs || gap.untilMs <= coverage.countedMs) return;
    this.#count(resource, gap.untilMs - Math.max(gap.sinceMs, coverage.countedMs));
    coverage.countedMs = gap.untilMs;
  }
}
