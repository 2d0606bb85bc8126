// Decides which nested reads pass the queue. A nested read must not wait behind a writer, because that writer waits for
// the outer read. But if every nested read passed, reads that each start the next one and then end could keep the
// writer out forever. So each read has a generation, and only the first few pass:
//
// - 0: a read that went through the queue.
// - 1: a read at any depth within a running read of generation 0.
// - 2: a read at any depth within a read of generation 1, after the read of generation 0 has ended or was lost.

import type { HeldLock } from '../hold/held-lock.js';

const LAST_PASSING_GENERATION = 2;

/** The generation of each read that was allowed to pass the queue. */
const GENERATIONS = new WeakMap<HeldLock, number>();

/**
 * Returns the generation of a new read, which is 0 if the read has to go through the queue.
 * @param outerReads the running reads of the same lock around the caller
 */
export function generationWithin(outerReads: readonly HeldLock[]): number {
  const oldest = outerReads.reduce((min, hold) => Math.min(min, GENERATIONS.get(hold) ?? 0), Infinity);
  return oldest < LAST_PASSING_GENERATION ? oldest + 1 : 0;
}

export function recordGeneration(hold: HeldLock, generation: number): void {
  if (generation > 0) GENERATIONS.set(hold, generation);
}
