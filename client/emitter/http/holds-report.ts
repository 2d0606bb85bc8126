import type { Clock } from '../../../contract/clock.js';
import type { Answer, Hold } from '../../../contract/wire/batch.js';
import { MAX_BATCH_HOLDS, MAX_BODY_BYTES } from '../../../contract/wire/constants.js';
import type { EmitterSource } from '../emitter.js';

/** Maximum bytes of holds in one batch. Half of the body is left for events, even if all keys are long. */
const MAX_HOLDS_BYTES = MAX_BODY_BYTES / 2;

/**
 * Pause between two sets that span several batches. Holds leave less space for events, so sending a big set right after
 * every drop would cause the next drop.
 */
const BIG_SET_PAUSE_MS = 1000;

/** Reserved for the next hold, whose size is not known in advance. Enough for a hold with the longest key. */
const HOLD_RESERVE_BYTES = 4096;

/** A serialized part of the full set of holds, for one batch. */
export interface HoldsPart {
  /** A JSON array. */
  readonly json: string;
  readonly bytes: number;
  /** It opens a set. */
  readonly first: boolean;
  /** Nothing of its set is left. */
  readonly last: boolean;
}

/**
 * Decides when to send the full set of holds: in the first batch, after a drop, when the exporter's epoch changes, and when
 * an answer asks for the set.
 *
 * A started set is always completed, so that each set ends with a part without `holdsMore`.
 */
export class HoldsReport {
  readonly #source: EmitterSource;
  readonly #clock: Clock;
  #stale = true;
  #dropTotal = 0;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #set: Iterator<Hold> | undefined;
  #epoch: string | undefined;
  #alone = false;

  constructor(source: EmitterSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  /** A set is partly sent. */
  get unfinished(): boolean {
    return this.#set !== undefined;
  }

  /** A batch with holds was refused. Until one is accepted, holds are sent without events, so that no events are lost. */
  get alone(): boolean {
    return this.#alone;
  }

  /** Makes the next batch carry the full set, because the exporter's copy may be wrong. */
  invalidate(): void {
    this.#stale = true;
  }

  /**
   * The part that the next batch is to carry, if any.
   * @param dropTotal events dropped so far; an increase since the last set means that the exporter missed events
   */
  take(dropTotal: number): HoldsPart | undefined {
    const first = this.#set === undefined;
    if (first && !this.#isDue(dropTotal)) return undefined;
    const set = this.#set ?? this.#source.holds()[Symbol.iterator]();
    const isStale = !first && this.#stale;
    // If the source throws, this set has ended, and the next batch begins another.
    this.#set = undefined;
    this.#stale = true;
    const part = { ...readPart(set), first };
    this.#stale = isStale;
    if (first) this.#dropTotal = dropTotal;
    if (!part.last) this.#set = set;
    else if (!first) this.#notBeforeMs = this.#clock.monoMs() + BIG_SET_PAUSE_MS;
    return part;
  }

  #isDue(dropTotal: number): boolean {
    if (!this.#stale && dropTotal === this.#dropTotal) return false;
    return this.#clock.monoMs() >= this.#notBeforeMs;
  }

  /** A batch was answered. @returns true when the answer came from a new run of the exporter that lacks the set */
  answered(
    part: HoldsPart | undefined,
    { epoch, wantsHolds }: Pick<Answer, 'epoch' | 'wantsHolds'>,
  ): boolean {
    if (part) this.#alone = false;
    if (wantsHolds) this.invalidate();
    if (epoch === this.#epoch) return false;
    this.#epoch = epoch;
    // The new run gets a complete set only if it received the first part.
    if (part?.first) return false;
    this.invalidate();
    return true;
  }

  /** A batch was refused as a whole. */
  refused(part: HoldsPart | undefined): void {
    if (part) this.#alone = true;
  }
}

function readPart(holds: Iterator<Hold>): Omit<HoldsPart, 'first'> {
  const json: string[] = [];
  let bytes = 2;
  let last = false;
  while (json.length < MAX_BATCH_HOLDS && bytes + HOLD_RESERVE_BYTES <= MAX_HOLDS_BYTES) {
    const next = holds.next();
    if (next.done) {
      last = true;
      break;
    }
    const text = JSON.stringify(next.value);
    json.push(text);
    bytes += Buffer.byteLength(text) + 1;
  }
  return { json: `[${json.join(',')}]`, bytes, last };
}
