import { libraryById } from '../../libraries/all.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { Observation, ObservedEvent } from '../../model/events.js';

const DEFAULT_RUN_LIMITS = {
  /** Maximum number of lock-holding processes whose last activity is remembered. */
  runs: 10_000,
  /** Maximum number of remembered owners whose lock an operator freed with the `release` command. */
  freed: 1000,
};
export type RunLimits = typeof DEFAULT_RUN_LIMITS;

/**
 * Delay before the deletion of a lock key counts as proof that its holder is alive. An operator may have deleted the
 * key with the `release` command, which notifies the exporter only afterwards.
 */
export const RELEASE_DELAY_MS = 5000;
/**
 * How long to remember that a process was alive, or that an operator freed a lock. The expiry or key deletion that this
 * explains may be read from Redis later.
 */
export const MEMORY_MS = 60_000;

export interface LiveRunsOptions {
  /** Called whenever there is newer proof that a process (`run`) is alive. `aliveUs` is Redis server time. */
  readonly onAlive: (run: string, aliveUs: number) => void;
  readonly onEvicted: () => void;
  readonly limits: Partial<RunLimits>;
}

interface Activity {
  /** The process was alive at this Redis server time or later. */
  aliveUs: number;
  /** The process's latest release. It is not yet proof of life, because an operator may have deleted the key. */
  release: { readonly owner: string; readonly notBeforeUs: number; readonly dueMs: number } | undefined;
  seenMs: number;
}

/**
 * Tracks when each run (one lifetime of a process) was last proven alive by taking, renewing or releasing a lock.
 * Lack of proof does not mean death, because a live process may use no further lock.
 */
export class LiveRuns {
  readonly #options: LiveRunsOptions;
  readonly #activity: BoundedMap<string, Activity>;
  /** When the exporter was notified that an operator freed a lock with the `release` command, by owner. */
  readonly #freedMs: BoundedMap<string, number>;

  constructor(options: LiveRunsOptions) {
    this.#options = options;
    const limits = { ...DEFAULT_RUN_LIMITS, ...options.limits };
    this.#activity = new BoundedMap(limits.runs, options.onEvicted);
    this.#freedMs = new BoundedMap(limits.freed, options.onEvicted);
  }

  /** Records an acquisition, renewal or release of a lock as proof that the holder's process (`run`) is alive. */
  observed(run: string, event: ObservedEvent, nowMs: number): void {
    const { kind, notBeforeUs, owner = '' } = event;
    if ((kind !== 'acquire' && kind !== 'renew' && kind !== 'release') || notBeforeUs === undefined) return;
    const activity = this.#activityOf(run);
    activity.seenMs = nowMs;
    if (kind !== 'release') this.#prove(run, activity, notBeforeUs);
    else if (notBeforeUs > (activity.release?.notBeforeUs ?? activity.aliveUs))
      activity.release = { owner, notBeforeUs, dueMs: nowMs + RELEASE_DELAY_MS };
  }

  /** Redis server time at which the process was last proven alive; 0 if never. */
  aliveUs(run: string): number {
    return this.#activity.get(run)?.aliveUs ?? 0;
  }

  freedByPerson(owner: string, nowMs: number): void {
    this.#freedMs.setNewest(owner, nowMs);
  }

  /**
   * Accepts each release older than `RELEASE_DELAY_MS` as proof that its process is alive, unless an operator freed
   * that lock. Also forgets idle processes. Call it every second.
   */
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
    this.#activity.set(run, activity);
    return activity;
  }

  #prove(run: string, activity: Activity, aliveUs: number): void {
    if (aliveUs <= activity.aliveUs) return;
    activity.aliveUs = aliveUs;
    this.#options.onAlive(run, aliveUs);
  }
}

/**
 * Id of one lifetime of the holder's process, on one Redis server. It includes the server, because the clocks of two
 * masters cannot be compared. Undefined if the lock token has only a pid or host name, which a restart may reuse. Also
 * undefined unless the event came from a change notification: the periodic SCAN shows neither when a change happened
 * nor for certain that a lock expired.
 */
export function runOf({ source, library, ownerInfo, serverId }: Observation): string | undefined {
  if (source !== 'watch' || serverId === undefined || ownerInfo?.process === undefined) return undefined;
  return libraryById(library)?.hasRunId ? `${serverId} ${ownerInfo.process}` : undefined;
}
