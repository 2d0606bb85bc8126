import { shapeOf } from '../../libraries/key-shape.js';
import type { SeenKeys } from './seen-keys.js';

/** Evidence from an open trace about the keys of one database. */
export interface TraceKnowledge {
  /** Monotonic time at which a key of a new or rare shape was last written as locks are. */
  readonly noveltyMs: number;
  /** Whether the trace has shown how keys of this shape are written. */
  knows(shape: string): boolean;
  /** Whether it has shown that they are locks. Default never. */
  hasProven?(shape: string): boolean;
}

/** Discovery slows down when no new kind of possible lock has appeared for this long. */
const CALM_AFTER_MS = 30_000;
/** Pause between two SCAN steps from then on. It is longer beside an open trace, which reports new kinds by itself. */
const CALM_STEP_MS = { untraced: 250, traced: 2000 };
/** After this many readings, more keys of a shape say little. One is still read now and then. */
const FAMILIAR = { untraced: 300, traced: 30, everyMs: 5000 };
const MAX_SHAPES = 10_000;

/** Decides which readings can still add to the sample of one database. Times are monotonic. */
export class Novelty {
  readonly #seen: SeenKeys;
  readonly #trace: () => TraceKnowledge | undefined;
  readonly #shapes = new Map<string, { readings: number; lastMs: number }>();
  #lockShapes = -1;
  #noveltyMs = 0;

  /** @param trace returns undefined while no stream stays open */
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
    // A hold that is in the sample is followed to its end, or its release would look like an overwrite. Proof outweighs that.
    const isFollowed = this.#seen.isHeld(name) && !trace?.hasProven?.(shape);
    if (isFamiliar && nowMs - read.lastMs < FAMILIAR.everyMs && !isFollowed) return false;
    read.readings += 1;
    read.lastMs = nowMs;
    return true;
  }
}
