// Slows down discovery (the search for lock keys) while it finds nothing new. Keys are grouped by "shape": their name
// with `*` for each id, as in `order:*`. `traced` values apply while the exporter keeps MONITOR open.

import { shapeOf } from '../../libraries/key-shape.js';
import type { SeenKeys } from './seen-keys.js';

/** Evidence from continuous MONITOR about the keys of one database. */
export interface TraceKnowledge {
  /** Monotonic time of the last lock-like write, such as SET NX, to a key of a new or rarely written shape. */
  readonly noveltyMs: number;
  /** Whether MONITOR has shown how keys of this shape are written. */
  knows(shape: string): boolean;
  /** Whether MONITOR has proven that keys of this shape are locks. Default never. */
  hasProven?(shape: string): boolean;
}

/** Discovery slows down when no new kind of possible lock has appeared for this long. */
const CALM_AFTER_MS = 30_000;
/**
 * Pause between two SCAN steps once discovery has slowed down. It is longer while MONITOR is open, because MONITOR
 * reveals new kinds of locks too.
 */
const CALM_STEP_MS = { untraced: 250, traced: 2000 };
/** After this many reads of keys of one shape, further reads add little, so only one is allowed per `everyMs`. */
const FAMILIAR = { untraced: 300, traced: 30, everyMs: 5000 };
const MAX_SHAPES = 10_000;

/** Decides which keys of one database are still worth reading, and how fast to scan. Times are monotonic. */
export class Novelty {
  readonly #seen: SeenKeys;
  readonly #trace: () => TraceKnowledge | undefined;
  readonly #shapes = new Map<string, { readings: number; lastMs: number }>();
  #lockShapes = -1;
  #noveltyMs = 0;

  /** @param trace returns undefined unless MONITOR is kept open */
  constructor(seen: SeenKeys, trace: () => TraceKnowledge | undefined) {
    this.#seen = seen;
    this.#trace = trace;
  }

  /** The least time between two SCAN steps. */
  stepPauseMs(nowMs: number): number {
    const trace = this.#trace();
    if (this.#lockShapes !== this.#seen.lockShapes) this.#noveltyMs = nowMs;
    this.#lockShapes = this.#seen.lockShapes;
    if (nowMs - Math.max(this.#noveltyMs, trace?.noveltyMs ?? -Infinity) < CALM_AFTER_MS) return 0;
    return trace ? CALM_STEP_MS.traced : CALM_STEP_MS.untraced;
  }

  /** Whether to read a key that is new or has changed. If so, the reading is counted. */
  admits(name: string, nowMs: number): boolean {
    const shape = shapeOf(name);
    const read = this.#shapes.get(shape) ?? { readings: 0, lastMs: nowMs };
    if (this.#shapes.size < MAX_SHAPES) this.#shapes.set(shape, read);
    const trace = this.#trace();
    const isFamiliar = read.readings >= (trace?.knows(shape) ? FAMILIAR.traced : FAMILIAR.untraced);
    // Always read a sampled key that is held, because a missed release would make the next grant look like an
    // overwrite. This is unnecessary once MONITOR has proven that the keys are locks.
    const isFollowed = this.#seen.isHeld(name) && !trace?.hasProven?.(shape);
    if (isFamiliar && nowMs - read.lastMs < FAMILIAR.everyMs && !isFollowed) return false;
    read.readings += 1;
    read.lastMs = nowMs;
    return true;
  }
}
