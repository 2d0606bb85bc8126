import type { Clock } from '../../../contract/clock.js';
import type { KnownHold } from './events.js';
import { MAX_UNREAD_MS } from './guards.js';
import type { Monitor } from './monitor.js';
import type { KeyHolders } from './seeding.js';
import type { Stopped } from './stopped.js';

export interface LastWindowOptions {
  readonly clock: Pick<Clock, 'monoMs'>;
  readonly windowMs: number;
  readonly read: (keys: readonly string[]) => Promise<readonly KeyHolders[]>;
  /**
   * Called for each lock that was gone before the end of its lease. `expiresUs` is the time at which it was found gone.
   */
  readonly onVanished: (hold: KnownHold) => void;
}

interface BrokenStream {
  readonly monitor: Pick<Monitor, 'findLargeValue'>;
  /** The locks that were still held, as far as the stream showed, when it broke. */
  readonly holds: readonly KnownHold[];
}

/**
 * Allows one last period of MONITOR (a window) before tracing is turned off because of a value that is too large for
 * Redis's spare memory. The output buffer for that value may have made Redis evict locks, and the stream broke before
 * it could show which locks were simply released. So the last window waits for the holders of all locks that are gone.
 * Only a later command with a holder's token proves that it lost its lock.
 */
export class LastWindow {
  /** Why tracing will be off after the last window. Undefined unless that window is due or open. */
  stop: Stopped | undefined;
  readonly #options: LastWindowOptions;
  #broken: BrokenStream | undefined;
  #brokenMs = Number.NEGATIVE_INFINITY;

  constructor(options: LastWindowOptions) {
    this.#options = options;
  }

  /** Whether {@link examine} must come before the next stream. */
  get needsExamination(): boolean {
    return this.#broken !== undefined && this.#ageMs() < MAX_UNREAD_MS;
  }

  get isOver(): boolean {
    return this.#ageMs() >= this.#options.windowMs;
  }

  /** Records a stream that has hit a limit or lost its connection, so that {@link examine} can find the cause. */
  streamBroke(stream: BrokenStream): void {
    if (this.stop) return;
    this.#broken = stream;
    this.#brokenMs = this.#options.clock.monoMs();
  }

  /** Sets `stop` if a large value has broken the stream. If Redis does not reply, the examination stays due. */
  async examine(): Promise<void> {
    const { read, onVanished } = this.#options;
    const { monitor, holds = [] } = this.#broken ?? {};
    const stop = await monitor?.findLargeValue();
    if (stop?.reason === 'connection') return;
    this.#broken = undefined;
    if (!stop?.isLargeValue) return;
    const readings = new Map((await read(holds.map(({ key }) => key))).map((one) => [one.key, one]));
    for (const hold of holds) {
      const now = readings.get(hold.key);
      if (now === undefined || now.isElsewhere || now.atUs >= (hold.expiresUs ?? Infinity)) continue;
      if (now.holds.every(({ owner }) => owner !== hold.owner)) onVanished({ ...hold, expiresUs: now.atUs });
    }
    this.stop = stop;
  }

  #ageMs(): number {
    return this.#options.clock.monoMs() - this.#brokenMs;
  }
}
