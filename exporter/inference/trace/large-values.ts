import { z } from 'zod';
import type { Clock } from '../../../contract/clock.js';

const HOUR_MS = 3_600_000;
/**
 * A value is expected again for twice the longest gap between two, within these limits. They let the first value cover
 * an hourly job, and the second a nightly one.
 */
const EXPECTED_MS = { least: 2 * HOUR_MS, most: 48 * HOUR_MS };

const amount = z.number().finite().min(0);
/** `lastAtMs` is wall time, because it must survive a restart. */
export const savedLargeValueSchema = z.object({ bytes: amount, lastAtMs: amount, expectedForMs: amount });

/** Remembers the values that were too large for a stream's room in one store, for as long as they may come again. */
export class LargeValues {
  /** All that is remembered, as the state file has it. */
  saved: z.infer<typeof savedLargeValueSchema> | undefined;
  readonly #clock: Pick<Clock, 'wallMs'>;

  constructor(clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock;
  }

  /** The size of the largest value that may come again; 0 without any. */
  get expectedBytes(): number {
    return this.saved && this.#ageMs() < this.saved.expectedForMs ? this.saved.bytes : 0;
  }

  seen(bytes: number): void {
    const gapMs = this.#ageMs();
    const earlier = gapMs < EXPECTED_MS.most ? this.saved : undefined;
    const forMs = earlier ? Math.max(earlier.expectedForMs, 2 * gapMs) : EXPECTED_MS.least;
    this.saved = {
      bytes: Math.max(bytes, this.expectedBytes),
      lastAtMs: this.#clock.wallMs(),
      expectedForMs: Math.min(forMs, EXPECTED_MS.most),
    };
  }

  #ageMs(): number {
    return this.#clock.wallMs() - (this.saved?.lastAtMs ?? Number.NEGATIVE_INFINITY);
  }
}
