import { DROP_REASONS } from '../../../contract/wire/outcomes.js';

// A producer is a lock client that sends its events to the exporter in batches with consecutive sequence numbers. This
// file detects resent and missing batches, and counts the events that a producer says it has dropped.

/**
 * How many recent sequence numbers are remembered for each producer. Our client has only one batch in flight, so a few
 * would do. 64 also covers clients that send in parallel, and proxies that delay a request.
 */
export const SEQ_WINDOW = 64;

/**
 * If the sequence number jumps by more than this, the producer is assumed to have renumbered its batches, and the
 * skipped numbers do not count as lost. The value equals 7 hours at four batches a second.
 */
const MAX_STEP = 100_000;

/**
 * Sliding window over the recent sequence numbers of one producer. Within the window, a late or reordered batch is not
 * mistaken for a resend. A missing number counts as a gap (a lost batch) only once it leaves the window, because until
 * then the batch may still arrive. Numbers below the first one seen are not gaps.
 */
export class SeqWindow {
  readonly #seen: boolean[];
  readonly #size: number;
  #first: number;
  #highest: number;

  constructor(first: number, size: number = SEQ_WINDOW) {
    this.#size = size;
    this.#seen = new Array<boolean>(size).fill(false);
    this.#first = first;
    this.#highest = first;
  }

  get highest(): number {
    return this.#highest;
  }

  /** Whether a batch may be accepted: it was not seen, and is not too old to be recognised. */
  isNew(seq: number): boolean {
    return seq > this.#highest || (seq > this.#highest - this.#size && !this.#seen[seq % this.#size]);
  }

  /** Records a new batch. Returns how many missing numbers have now left the window, and so count as lost batches. */
  add(seq: number): number {
    const gaps = seq > this.#highest ? this.#advance(seq) : 0;
    this.#seen[seq % this.#size] = true;
    return gaps;
  }

  /** Counts the numbers that are still missing within the window. They count as lost when the producer is forgotten. */
  openGaps(): number {
    let gaps = 0;
    for (let seq = this.#oldest(); seq <= this.#highest; seq += 1) {
      if (!this.#seen[seq % this.#size]) gaps += 1;
    }
    return gaps;
  }

  #oldest(): number {
    return Math.max(this.#first, this.#highest - this.#size + 1);
  }

  #advance(to: number): number {
    if (to - this.#highest > MAX_STEP) return this.#startAgain(to);
    let gaps = 0;
    for (let seq = this.#highest + 1; seq <= to; seq += 1) {
      const slot = seq % this.#size;
      if (seq - this.#size >= this.#first && !this.#seen[slot]) gaps += 1;
      this.#seen[slot] = false;
    }
    this.#highest = to;
    return gaps;
  }

  #startAgain(first: number): number {
    const gaps = this.openGaps();
    this.#seen.fill(false);
    this.#first = first;
    this.#highest = first;
    return gaps;
  }
}

/** How many more events a producer has dropped for one reason. A reason that this version does not know is `other`. */
export type DropIncrement = readonly [reason: string, events: number];

/**
 * Turns the cumulative counts of one producer into increments. Counts may come out of order: a value below one
 * that was seen adds nothing.
 */
export class DropCounts {
  readonly #seen = new Map<string, number>();

  /** Returns the increments that are above 0. */
  advance(dropped: Readonly<Record<string, number>>): DropIncrement[] {
    const increments: DropIncrement[] = [];
    for (const [reason, total] of sumByReason(dropped)) {
      const before = this.#seen.get(reason) ?? 0;
      if (total <= before) continue;
      this.#seen.set(reason, total);
      increments.push([reason, total - before]);
    }
    return increments;
  }
}

function sumByReason(dropped: Readonly<Record<string, number>>): Map<string, number> {
  const sums = new Map<string, number>();
  for (const [name, total] of Object.entries(dropped)) {
    const reason = DROP_REASONS.find((known) => known === name) ?? 'other';
    sums.set(reason, (sums.get(reason) ?? 0) + total);
  }
  return sums;
}
