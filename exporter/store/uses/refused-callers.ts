import { BoundedMap } from '../../model/bounded-map.js';
import { RECENT_MS } from '../../model/figures.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import type { CallEvent } from '../../model/traced-events.js';
import { TROUBLE_LIMITS } from '../../model/verdict.js';
import { MIN_ENDS } from './habit.js';
import type { KeyUse } from './uses.js';

/** Refusals with a longer pause between them are not one queue. Work suffers for as long after its last sign. */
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
  /** The last release, or the first refusal if that was later. */
  progressMs: number;
  /** The recent releases and their hold times, since `sinceMs`. */
  busy: { sinceMs: number; holds: number; heldMs: number };
}

/**
 * Decides whether the refusals that the trace infers make work suffer. To refuse callers is the purpose of a leader's
 * lock, and of a job that only one instance runs. Work suffers where callers give up on a mutex whose releases have
 * stopped, or which changing holders keep nearly always busy. Times are monotonic.
 */
export class RefusedCallers {
  /** The key with the oldest refusal first. */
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
      sufferedMs: hurts(queue, use, nowMs) ? nowMs : sufferedMs,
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
    // Older holds count for half, as soon as enough are left.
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

function hurts({ progressMs, busy }: Queue, { use, habit, holdLimitMs = 0 }: KeyUse, nowMs: number): boolean {
  if (use !== 'mutex' || habit.counts.released === 0) return false;
  const spanMs = progressMs - busy.sinceMs;
  const isSaturated =
    busy.holds >= MIN_ENDS && spanMs >= TROUBLE_LIMITS.longHoldMs && busy.heldMs >= SATURATED_BUSY * spanMs;
  // A tight `hold-limit` asks for an earlier ticket, and not for an earlier page.
  return isSaturated || nowMs - progressMs > Math.max(habit.longMs, holdLimitMs);
}
