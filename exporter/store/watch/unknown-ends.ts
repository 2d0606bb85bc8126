import type { Observation, PossibleEviction, ReleaseEvent } from '../../model/events.js';

/**
 * How long to wait for MONITOR to show the end of a hold, after a change notification has shown it. If reading MONITOR
 * lags more than this, its connection is closed.
 */
export const TRACE_LAG_MS = 3000;
const MAX_WAITING = 20_000;
const MAX_ENDED_KEYS = 50_000;
const MAX_ENDS_EACH = 8;

export interface UnknownEndsContext {
  readonly count: (resource: string) => void;
  /**
   * Called when MONITOR shows that a hold which might have been evicted was in fact released, so that the release is
   * counted.
   */
  readonly onReleased: (release: ReleaseEvent, how: { readonly isTraced: boolean }) => void;
  /** Redis server time since which MONITOR has shown every command for the key. Undefined if it does not now. */
  readonly tracedSinceUs: (key: string) => number | undefined;
}

interface Waiting extends Pick<Observation, 'resource' | 'key' | 'owner' | 'serverUs'> {
  readonly tracedSinceUs: number | undefined;
  readonly dueMs: number;
  /** Set if the hold was either released or evicted. */
  readonly release: ReleaseEvent | undefined;
}

type TracedEnd = Pick<Observation, 'owner' | 'serverUs'> & { readonly isRelease: boolean };

/**
 * Counts the holds for which change notifications cannot show whether they were released or expired. A hold is not
 * counted if MONITOR explains it within seconds: MONITOR showed the same owner's hold end, or (for a hold whose owner
 * was never read) it showed an end on that key and has stayed connected.
 */
export class UnknownEnds {
  readonly #context: UnknownEndsContext;
  #waiting: Waiting[] = [];
  /** Ends of holds that MONITOR showed, by key. At `untilMs`, `now` replaces `before`, so old entries are dropped. */
  #ended = { now: new Map<string, TracedEnd[]>(), before: new Map<string, TracedEnd[]>(), untilMs: 0 };

  constructor(context: UnknownEndsContext) {
    this.#context = context;
  }

  /**
   * Counts a hold whose outcome is unknown. If MONITOR covers the hold, first waits for it to show the outcome.
   * @param tracedSinceUs start of the MONITOR stream that covers this hold; undefined if there is none
   * @param early set if the key was either released or evicted, and an open MONITOR session, even a temporary one, may
   *   show which
   */
  add(
    { resource, key, owner, serverUs }: Observation,
    tracedSinceUs: number | undefined,
    nowMs: number,
    early?: PossibleEviction,
  ): void {
    const dueMs = nowMs + TRACE_LAG_MS;
    const end = { resource, key, owner, serverUs, tracedSinceUs, dueMs, release: early?.release };
    if (this.#resolveFromTrace(end)) return;
    const mayBeShown = tracedSinceUs !== undefined || early !== undefined;
    if (mayBeShown && this.#waiting.length < MAX_WAITING) this.#waiting.push(end);
    else this.#context.count(resource);
  }

  /** Records that MONITOR showed the end of a hold. */
  traced({ key, owner, serverUs, outcome }: Observation & { readonly outcome?: string }): void {
    const { now } = this.#ended;
    const ends = now.get(key) ?? [];
    if (ends.length === 0 && now.size < MAX_ENDED_KEYS) now.set(key, ends);
    if (ends.push({ owner, serverUs, isRelease: outcome === 'released' }) > MAX_ENDS_EACH) ends.shift();
  }

  /** Counts the waiting holds whose outcome MONITOR has not shown within `TRACE_LAG_MS`. Call it every second. */
  tick(nowMs: number): void {
    const { now, before, untilMs } = this.#ended;
    const waiting = this.#waiting.filter((end) => !this.#resolveFromTrace(end));
    this.#waiting = waiting.filter(({ dueMs }) => dueMs > nowMs);
    for (const end of waiting) {
      const { resource, key, tracedSinceUs, dueMs } = end;
      if (dueMs > nowMs) break;
      const isUnbroken =
        tracedSinceUs !== undefined &&
        (now.has(key) || before.has(key)) &&
        this.#context.tracedSinceUs(key) === tracedSinceUs;
      if (!isUnbroken) this.#context.count(resource);
      // On a busy key this hold's end may have been pushed out of the last `MAX_ENDS_EACH`. Assume a release if all
      // remembered ends are releases.
      else if (end.release && this.#endsOf(key).every(({ isRelease }) => isRelease))
        this.#context.onReleased(end.release, { isTraced: true });
    }
    if (nowMs >= untilMs) this.#ended = { now: new Map(), before: now, untilMs: nowMs + 3 * TRACE_LAG_MS };
  }

  /**
   * Whether MONITOR has shown the end of this hold since its key was last read. Calls `onReleased` if a possible
   * eviction turns out to be a release.
   */
  #resolveFromTrace({ key, owner, serverUs, release, tracedSinceUs }: Waiting): boolean {
    const shown = this.#endsOf(key).find((end) =>
      owner === undefined
        ? end.isRelease && end.serverUs >= (release?.notBeforeUs ?? Infinity)
        : end.owner === owner && end.serverUs >= serverUs,
    );
    if (release && shown?.isRelease)
      this.#context.onReleased(release, { isTraced: tracedSinceUs !== undefined });
    return shown !== undefined;
  }

  #endsOf(key: string): TracedEnd[] {
    const { now, before } = this.#ended;
    return [...(before.get(key) ?? []), ...(now.get(key) ?? [])];
  }
}
