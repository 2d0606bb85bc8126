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
export const savedLargeValueSchema = z.object({
  bytes: amount,
  lastAtMs: amount,
  expectedForMs: amount,
  /** The size of the largest value that blocked Redis for too long, however much memory it had. */
  blockingBytes: amount.optional(),
});

/**
 * Remembers that a Redis deployment received values so large that their MONITOR output might not fit into its spare
 * memory, or blocks it for too long. They are remembered for as long as they are likely to recur.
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

  /** As `expectedBytes`, for the values that block Redis for too long. */
  get blockingBytes(): number {
    return this.expectedBytes && (this.saved?.blockingBytes ?? 0);
  }

  seen(bytes: number, blockingBytes = 0): void {
    const mostBlocking = Math.max(blockingBytes, this.blockingBytes);
    const gapMs = this.#ageMs();
    const earlier = gapMs < EXPECTED_MS.most ? this.saved : undefined;
    const forMs = earlier ? Math.max(earlier.expectedForMs, 2 * gapMs) : EXPECTED_MS.least;
    this.saved = {
      bytes: Math.max(bytes, blockingBytes, this.expectedBytes),
      ...(mostBlocking > 0 && { blockingBytes: mostBlocking }),
      lastAtMs: this.#clock.wallMs(),
      expectedForMs: Math.min(forMs, EXPECTED_MS.most),
    };
  }

  #ageMs(): number {
    return this.#clock.wallMs() - (this.saved?.lastAtMs ?? Number.NEGATIVE_INFINITY);
  }
}
