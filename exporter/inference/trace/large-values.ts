import { z } from 'zod';
import type { Clock } from '../../../contract/clock.js';

const HOUR_MS = 3_600_000;
/**
 * Limits on how long a large value is expected to recur. Within them, the time is twice the longest gap seen between
 * two values. So one value is remembered long enough for an hourly job, and after two, a nightly job is covered too.
 */
const EXPECTED_MS = { least: 2 * HOUR_MS, most: 48 * HOUR_MS };

const amount = z.number().finite().min(0);
/** `lastAtMs` is wall time, because it must survive a restart. */
export const savedLargeValueSchema = z.object({ bytes: amount, lastAtMs: amount, expectedForMs: amount });

/**
 * Remembers that a Redis deployment received values so large that their MONITOR output might not fit into its spare
 * memory. They are remembered for as long as they are likely to recur.
 */
export class LargeValues {
  /** The whole state of this class, in the format of the state file. */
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
