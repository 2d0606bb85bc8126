import type { CountName } from '../../model/counts.js';
import type { Observation, Source } from '../../model/events.js';
import { LATE_MS } from '../../sources/keys/expired-or-released.js';

const MIN_ENDS = 3;
/** When releases plus expiries reach this sum, both counts are halved, so that recent holds weigh more. */
const MAX_ENDS = 1000;
/** If a resource's locks are seldom released, their expiries start a MONITOR session at most this often. */
const WINDOW_EVERY_MS = 600_000;
const NEVER = Number.NEGATIVE_INFINITY;

/** How the holds of a resource have ended. */
export interface Ends {
  released: number;
  expired: number;
  /** MONITOR showed a holder sending a command for a lock that it had already lost. */
  cameBack: boolean;
  /** Duration of the longest released hold. */
  longestMs: number;
}

/** What MONITOR has shown of one resource's locks, and what it has missed. `TraceReach` maintains it. */
export interface TraceRecord {
  missedGrants: number;
  missedSinceMs: number;
  hasGrant: boolean;
  /** The last loss that a token proved. */
  lossMs: number | undefined;
  areCallsUnknown: boolean;
  tokenlessUntilMs: number;
  misreadUntilMs: number;
  unfollowedMs: number;
}

/** How one resource (a group of locks) is monitored, and how its holds have ended. Times are monotonic. */
export class ResourceRecord {
  /** A lock client has reported this resource to this exporter. */
  hasClient = false;
  /** One of the resource's keys had a token of our lock client, which may report to another exporter. */
  isMarked = false;
  /** The resource's most recently seen key. */
  key: string | undefined;
  /** When one of the resource's locks was last seen. */
  usedMs = NEVER;
  /** Lock library and lease, each from the most recent lock for which it could be determined. */
  library: string | undefined;
  leaseMs: number | undefined;
  /** Shortest lease seen. Only keys read within `LATE_MS` of being acquired count, because the TTL falls after that. */
  shortestLeaseMs: number | undefined;
  /**
   * Set if `--discover` found locks of this resource that are not monitored, because no key pattern can select them.
   */
  unselected: { readonly why: string; readonly mayPage: boolean; readonly untilMs: number } | undefined;

  /**
   * How the resource is monitored now: by lock client, MONITOR, change notifications or periodic SCAN. Undefined hides
   * it from users: before it is first monitored, and once its keys no longer match the key patterns.
   */
  sources: readonly Source[] | undefined;
  /** Since when the exporter has seen the end of every hold of this resource. Undefined while it may miss some. */
  watchedSinceMs: number | undefined;
  /** The resource was not fully monitored at some time, so `watchedSinceMs` restarts when monitoring resumes. */
  wasUnwatched = false;
  /** Last time at which a lock client, continuous MONITOR or change notifications covered the resource. */
  followedMs: number | undefined;
  /**
   * Last time at which the resource had neither a lock client nor continuous MONITOR, and so depended on change
   * notifications alone.
   */
  watchOnlyMs = NEVER;
  /** The metric of unmonitored time already includes the resource's gaps up to this time. */
  countedMs = NEVER;

  readonly ends: Ends = { released: 0, expired: 0, cameBack: false, longestMs: 0 };
  /** Undefined until the resource has had a hold that our lock client does not report. */
  trace: TraceRecord | undefined;
  /** Wall time at which each counter that decides the verdict last rose before the exporter restarted. */
  earlierCounts: Readonly<Partial<Record<CountName, number>>> = {};
  #windowMs = NEVER;
  /** Durations of the released holds that were measured from their grant, since the start of the exporter. */
  readonly #measured = { shortestMs: Number.POSITIVE_INFINITY, longestMs: NEVER };
  /** Owner of the longest hold, and the previous `ends.longestMs`, which {@link freedByPerson} may restore. */
  #longest: { readonly owner: string; readonly beforeMs: number } | undefined;
  #freedOwner: string | undefined;

  get reportsElsewhere(): boolean {
    return this.isMarked && !this.hasClient;
  }

  /** Whether holders usually release these locks. If not, the keys may be meant to expire, or not be locks. */
  get isNormallyReleased(): boolean {
    const { released, expired } = this.ends;
    return released >= MIN_ENDS && released > expired;
  }

  observed(
    seen: Pick<Observation, 'key' | 'reports'> & Partial<Observation> & { kind?: string },
    nowMs: number,
  ): void {
    const { key, leaseMs, serverUs = 0, notBeforeUs = NEVER } = seen;
    this.key = key;
    this.usedMs = nowMs;
    this.library = seen.library ?? this.library;
    this.leaseMs = leaseMs ?? this.leaseMs;
    this.isMarked ||= seen.reports === 'yes';
    if (seen.kind === 'acquire' && leaseMs !== undefined && serverUs - notBeforeUs <= LATE_MS * 1000)
      this.shortestLeaseMs = Math.min(leaseMs, this.shortestLeaseMs ?? leaseMs);
  }

  ended(how: 'released' | 'expired', holdMs = 0, owner = ''): void {
    const { ends } = this;
    ends[how] += 1;
    if (owner === this.#freedOwner) this.#freedOwner = undefined;
    else if (how === 'released' && holdMs > ends.longestMs) {
      this.#longest = { owner, beforeMs: ends.longestMs };
      ends.longestMs = holdMs;
    }
    if (ends.released + ends.expired >= MAX_ENDS)
      Object.assign(ends, { released: ends.released / 2, expired: ends.expired / 2 });
  }

  /** Records the duration of a released hold that was followed from its grant. */
  measured(holdMs: number): void {
    const range = this.#measured;
    range.shortestMs = Math.min(range.shortestMs, holdMs);
    range.longestMs = Math.max(range.longestMs, holdMs);
  }

  /** Whether a hold of the age `ageMs` may end within the next `withinMs`, judged by the measured holds. True without any. */
  mayEndWithin(ageMs: number, withinMs: number): boolean {
    const { shortestMs, longestMs } = this.#measured;
    return longestMs === NEVER || (ageMs < longestMs && ageMs + withinMs >= shortestMs);
  }

  /**
   * Excludes from `longestMs` a hold that an operator freed with the `release` command, because it does not show how
   * long work takes. The exporter may see the key's deletion before or after this call.
   */
  freedByPerson(owner: string): void {
    if (this.#longest?.owner === owner) this.ends.longestMs = this.#longest.beforeMs;
    else this.#freedOwner = owner;
  }

  /**
   * Whether the keys are probably meant to expire, because they nearly always do and no holder has come back.
   * @param mayBeData the keys are not known to be locks, so their deletions are not taken for releases
   */
  mostlyExpires({ mayBeData }: { readonly mayBeData: boolean }): boolean {
    const { released, expired, cameBack } = this.ends;
    return expired >= MIN_ENDS * (1 + (mayBeData ? 0 : released)) && !cameBack;
  }

  /** Whether a key that is probably meant to expire may have a MONITOR session now, in case it is a lock after all. */
  claimRareWindow(nowMs: number): boolean {
    if (nowMs - this.#windowMs < WINDOW_EVERY_MS) return false;
    this.#windowMs = nowMs;
    return true;
  }

  /** Returns the record of what MONITOR has shown of this resource, and creates it on first use. */
  traced(): TraceRecord {
    this.trace ??= {
      ...{ missedGrants: 0, missedSinceMs: 0, hasGrant: false, lossMs: undefined, areCallsUnknown: false },
      ...{ tokenlessUntilMs: NEVER, misreadUntilMs: NEVER, unfollowedMs: NEVER },
    };
    return this.trace;
  }
}
