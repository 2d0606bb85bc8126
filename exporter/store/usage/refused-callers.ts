import { BoundedMap } from '../../model/bounded-map.js';
import { RECENT_MS } from '../../model/figures.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import type { CallEvent } from '../../model/traced-events.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { MIN_ENDS } from './pattern.js';
import type { KeyUse } from './uses.js';

/**
 * After this long without a refusal, a key's statistics start afresh. A resource also counts as suffering for this long
 * after the last harmful refusal.
 */
const PAUSE_MS = 120_000;
const MAX_KEYS = 10_000;

/** The calls that were refused since a key was last granted or released. */
export interface Refused {
  calls: number;
  lastMs: number;
  /** Connection of the last caller. */
  address: string | undefined;
}

/** One key for which callers are refused. */
interface Queue extends Refused {
  /** When the lock last made progress: the time of its last release, or of the first refusal if that was later. */
  progressMs: number;
  /** The recent releases and their hold times, since `sinceMs`. */
  busy: { sinceMs: number; holds: number; heldMs: number };
}

/**
 * Tracks the acquire calls that MONITOR shows being refused because the lock is held, and decides whether work
 * "suffers" from that. Many refusals are harmless: they are the purpose of a leader's lock, or of a job that only one
 * instance should run. Work suffers if callers time out on a mutex that is no longer being released, or that successive
 * holders keep busy nearly all the time. Times are monotonic.
 */
export class RefusedCallers {
  /** The statistics of each key, the least recently refused key first. */
  readonly #queues = new BoundedMap<string, Queue>(MAX_KEYS);
  /** By resource: when a caller last gave up waiting, and when that last made work suffer. */
  readonly #resources = new Map<string, { gaveUpMs: number; sufferedMs: number }>();

  of(key: string): Readonly<Refused> | undefined {
    const queue = this.#queues.get(key);
    return queue?.calls ? queue : undefined;
  }

  suffers(resource: string, nowMs: number): boolean {
    return nowMs - (this.#resources.get(resource)?.sufferedMs ?? -Infinity) < PAUSE_MS;
  }

  /** The resources in which callers have recently given up waiting. */
  resources(nowMs: number): string[] {
    for (const [resource, { gaveUpMs }] of this.#resources)
      if (nowMs - gaveUpMs > RECENT_MS) this.#resources.delete(resource);
    return [...this.#resources.keys()];
  }

  refused({ key, resource, outcome, address }: CallEvent, use: KeyUse, nowMs: number): void {
    const before = this.#queues.get(key);
    const start = { progressMs: nowMs, busy: { sinceMs: nowMs, holds: 0, heldMs: 0 } };
    const { progressMs, busy } = before && nowMs - before.lastMs <= PAUSE_MS ? before : start;
    const queue = { calls: (before?.calls ?? 0) + 1, lastMs: nowMs, address, progressMs, busy };
    this.#queues.setNewest(key, queue);
    if (outcome !== 'timeout') return;
    const { sufferedMs = -Infinity } = this.#resources.get(resource) ?? {};
    this.#resources.set(resource, {
      gaveUpMs: nowMs,
      sufferedMs: makesWorkSuffer(queue, use, nowMs) ? nowMs : sufferedMs,
    });
  }

  granted(key: string): void {
    const queue = this.#queues.get(key);
    if (queue) queue.calls = 0;
  }

  released(key: string, holdMs: number, nowMs: number): void {
    const queue = this.#queues.get(key);
    if (queue === undefined) return;
    const { sinceMs, holds, heldMs } = queue.busy;
    const ageMs = nowMs - sinceMs;
    // Halve the statistics once they cover enough time and holds, so that recent holds weigh more.
    const share = ageMs > 2 * PAUSE_MS && holds >= 2 * MIN_ENDS ? 0.5 : 1;
    queue.calls = 0;
    queue.progressMs = nowMs;
    queue.busy = {
      sinceMs: nowMs - share * ageMs,
      holds: share * (holds + 1),
      heldMs: share * (heldMs + Math.min(holdMs, ageMs)),
    };
  }
}

function makesWorkSuffer(
  { progressMs, busy }: Queue,
  { use, habit, holdLimitMs = 0 }: KeyUse,
  nowMs: number,
): boolean {
  if (use !== 'mutex' || habit.counts.released === 0) return false;
  const spanMs = progressMs - busy.sinceMs;
  const isSaturated =
    busy.holds >= MIN_ENDS && spanMs >= TROUBLE_LIMITS.longHoldMs && busy.heldMs >= SATURATED_BUSY * spanMs;
  // A `hold-limit` can only raise this threshold. A low limit is meant to warn earlier about a long hold, not to page
  // earlier for failing calls.
  return isSaturated || nowMs - progressMs > Math.max(habit.longMs, holdLimitMs);
}
