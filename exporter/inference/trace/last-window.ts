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
  /** Called for each hold that is gone within its lease. Its `expiresUs` is when that was read. */
  readonly onVanished: (hold: KnownHold) => void;
}

interface BrokenStream {
  readonly monitor: Pick<Monitor, 'findLargeValue'>;
  /** The holds that it has shown no end of. */
  readonly holds: readonly KnownHold[];
}

/**
 * The one window that follows a value which was too large for the room. The buffer of the stream may have made Redis
 * evict locks, and the stream ends before it can show which were only released. So the holders of all locks that are
 * gone afterwards are awaited, and only their tokens prove anything.
 */
export class LastWindow {
  /** Why the trace will be off afterwards. Undefined unless the window is due or open. */
  stop: Stopped | undefined;
  readonly #options: LastWindowOptions;
  #broken: BrokenStream | undefined;
  #brokenMs = Number.NEGATIVE_INFINITY;

  constructor(options: LastWindowOptions) {
    this.#options = options;
  }

  /** Whether {@link examine} must come before the next stream. */
  get isInQuestion(): boolean {
    return this.#broken !== undefined && this.#ageMs() < MAX_UNREAD_MS;
  }

  get isOver(): boolean {
    return this.#ageMs() >= this.#options.windowMs;
  }

  /** A stream has ended at a limit, or with its connection. */
  streamBroke(stream: BrokenStream): void {
    if (this.stop) return;
    this.#broken = stream;
    this.#brokenMs = this.#options.clock.monoMs();
  }

  /** Sets `stop` if a large value has broken the stream. The question stays open while Redis does not answer. */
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
