import { libraryById } from '../libraries/all.js';
import type { Observation, ObservedEvent } from '../model/events.js';

const DEFAULT_RUN_LIMITS = {
  /** Runs that were recently active. */
  runs: 10_000,
  /** Owners whose locks a person has recently freed. */
  freed: 1000,
};
export type RunLimits = typeof DEFAULT_RUN_LIMITS;

/** The `release` command deletes the key first and then notifies the exporter, so a release is proof only after this time. */
export const RELEASE_DELAY_MS = 5000;
/** How long proof is kept for an expiry that is read after it, and a person's notice for a release that is read after it. */
export const MEMORY_MS = 60_000;

export interface LiveRunsOptions {
  /** Called whenever a run is known to have been alive later than before, by Redis's clock. */
  readonly onAlive: (run: string, aliveUs: number) => void;
  readonly onEvicted: () => void;
  readonly limits: Partial<RunLimits>;
}

interface Activity {
  /** The run was alive at this time or later, by Redis's clock. */
  aliveUs: number;
  /** Its latest release, while a person may still turn out to have made it. */
  release: { readonly owner: string; readonly notBeforeUs: number; readonly dueMs: number } | undefined;
  seenMs: number;
}

/**
 * Knows until when each run of a process was alive, because it took, renewed or released a lock. Without such proof
 * nothing is known, because a live process may use no further lock.
 */
export class LiveRuns {
  readonly #options: LiveRunsOptions;
  readonly #limits: RunLimits;
  readonly #activity = new Map<string, Activity>();
  /** Time of a person's notice, by owner. */
  readonly #freedMs = new Map<string, number>();

  constructor(options: LiveRunsOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_RUN_LIMITS, ...options.limits };
  }

  /** Takes any change of a lock as possible proof that its holder is alive. */
  observed(run: string, event: ObservedEvent, nowMs: number): void {
    const { kind, notBeforeUs, owner = '' } = event;
    if ((kind !== 'acquire' && kind !== 'renew' && kind !== 'release') || notBeforeUs === undefined) return;
    const activity = this.#activityOf(run);
    activity.seenMs = nowMs;
    if (kind !== 'release') this.#prove(run, activity, notBeforeUs);
    else if (notBeforeUs > (activity.release?.notBeforeUs ?? activity.aliveUs))
      activity.release = { owner, notBeforeUs, dueMs: nowMs + RELEASE_DELAY_MS };
  }

  /** Redis's clock at which the run was last known to be alive; 0 if it never was. */
  aliveUs(run: string): number {
    return this.#activity.get(run)?.aliveUs ?? 0;
  }

  freedByPerson(owner: string, nowMs: number): void {
    this.#freedMs.delete(owner);
    this.#evictIfFull(this.#freedMs, this.#limits.freed);
    this.#freedMs.set(owner, nowMs);
  }

  /** Accepts the releases that no person has claimed, and forgets idle runs. Call it every second. */
  tick(nowMs: number): void {
    for (const [run, activity] of this.#activity) {
      const { release } = activity;
      if (release && nowMs >= release.dueMs) {
        activity.release = undefined;
        if (!this.#freedMs.has(release.owner)) this.#prove(run, activity, release.notBeforeUs);
      }
      if (nowMs - activity.seenMs > MEMORY_MS) this.#activity.delete(run);
    }
    for (const [owner, atMs] of this.#freedMs) if (nowMs - atMs > MEMORY_MS) this.#freedMs.delete(owner);
  }

  #activityOf(run: string): Activity {
    const known = this.#activity.get(run);
    if (known) return known;
    const activity = { aliveUs: 0, release: undefined, seenMs: 0 };
    this.#evictIfFull(this.#activity, this.#limits.runs);
    this.#activity.set(run, activity);
    return activity;
  }

  #prove(run: string, activity: Activity, aliveUs: number): void {
    if (aliveUs <= activity.aliveUs) return;
    activity.aliveUs = aliveUs;
    this.#options.onAlive(run, aliveUs);
  }

  #evictIfFull(table: Map<string, unknown>, limit: number): void {
    const [oldest] = table.size >= limit ? table.keys() : [];
    if (oldest === undefined) return;
    table.delete(oldest);
    this.#options.onEvicted();
  }
}

/**
 * Names one run of a process on one Redis server. The server is part of the name, because the clocks of two masters of a
 * cluster cannot be compared. Undefined for a pid or a host name, which outlive a restart, and for a sweep, which knows
 * neither when a change happened nor for certain that a lock expired.
 */
export function runOf({ source, library, ownerInfo, serverId }: Observation): string | undefined {
  if (source !== 'watch' || serverId === undefined || ownerInfo?.process === undefined) return undefined;
  return libraryById(library)?.hasRunId ? `${serverId} ${ownerInfo.process}` : undefined;
}
