// The exporter tracks a client's held locks (holds) from its events. When the exporter may have missed events, the
// client resynchronises it by sending the full set of holds. A large set is split into parts, one for each batch.

import type { Clock } from '../../../contract/clock.js';
import type { Answer, Hold } from '../../../contract/wire/batch.js';
import { MAX_BATCH_HOLDS, MAX_BODY_BYTES } from '../../../contract/wire/constants.js';
import type { EmitterSource } from '../emitter.js';

/** Maximum bytes of holds in one batch. Half of the body is left for events, even if all keys are long. */
const MAX_HOLDS_BYTES = MAX_BODY_BYTES / 2;

/**
 * Minimum pause after a set that needed several batches. Holds leave less space for events, so sending a big set right
 * after every dropped event would cause the next drop.
 */
const BIG_SET_PAUSE_MS = 1000;

/** Reserved for the next hold, whose size is not known in advance. Enough for a hold with the longest key. */
const HOLD_RESERVE_BYTES = 4096;

/** A serialized part of the full set of holds, for one batch. */
export interface HoldsPart {
  /** A JSON array. */
  readonly json: string;
  readonly bytes: number;
  /** True for the first part of a set. */
  readonly first: boolean;
  /** True for the last part of a set. */
  readonly last: boolean;
}

/**
 * Decides when to send the full set of holds: in the first batch, after events were dropped, when the exporter has
 * restarted (its `epoch` changes), and when a response or the lock client asks for the set.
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

  /**
   * Whether holds must be sent in batches without events. True from the refusal of a batch with holds until such a
   * batch is accepted, so that another refusal loses no events.
   */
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
    // Reset the state before reading, so that the next batch starts a new set if the source throws.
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

  /** Handles the response to an accepted batch. @returns true if the exporter has restarted and still needs the set */
  answered(
    part: HoldsPart | undefined,
    { epoch, wantsHolds }: Pick<Answer, 'epoch' | 'wantsHolds'>,
  ): boolean {
    if (part) this.#alone = false;
    if (wantsHolds) this.invalidate();
    if (epoch === this.#epoch) return false;
    this.#epoch = epoch;
    // If the restarted exporter has just received the first part, it will get the whole set. Otherwise send a new set.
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
