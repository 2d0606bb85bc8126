import type { Clock } from '../../../contract/clock.js';
import type { KnownHold } from './events.js';
import type { Stopped } from './stopped.js';

/** Within this time after the end of a stream, the watch has reported the locks that its buffer pushed out. */
const AFTERMATH_MS = 3000;
const MAX_UNEXPLAINED = 10_000;

/**
 * The one window that follows a value which was too large for the room. The buffer of the stream may have made Redis
 * evict locks, and the stream is closed at once, before it can show which were only released. So the holders of all
 * locks that vanished then are awaited, and only their tokens prove anything.
 */
export class LastWindow {
  /** Why the trace will be off afterwards. Undefined unless the window is due or open. */
  stop: Stopped | undefined;
  readonly #clock: Pick<Clock, 'monoMs'>;
  readonly #windowMs: number;
  /** Holds that vanished while Redis evicted keys, and of which no stream has shown whether they were released. */
  readonly #unexplained = new Set<KnownHold>();
  /** The end of the latest stream other than this window; Infinity while one is open. */
  #closedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, 'monoMs'>, windowMs: number) {
    this.#clock = clock;
    this.#windowMs = windowMs;
  }

  streamOpened(): void {
    if (this.stop) return;
    this.#closedMs = Number.POSITIVE_INFINITY;
    this.#unexplained.clear();
  }

  streamClosed(): void {
    this.#closedMs = Math.min(this.#closedMs, this.#clock.monoMs());
  }

  vanished(hold: KnownHold): void {
    if (this.#ageMs() < AFTERMATH_MS && this.#unexplained.size < MAX_UNEXPLAINED) this.#unexplained.add(hold);
  }

  explained(hold: KnownHold): void {
    this.#unexplained.delete(hold);
  }

  /** Takes a stop for lack of memory. Returns true if the window begins; a second such stop ends it. */
  beginsAfter(stop: Stopped): boolean {
    if (this.stop) this.end();
    else if (stop.isLargeValue && this.#ageMs() < AFTERMATH_MS) this.stop = stop;
    return this.stop !== undefined;
  }

  /** Returns each hold once whose holder the window must await. */
  takeHolds(): KnownHold[] {
    const holds = [...this.#unexplained];
    this.#unexplained.clear();
    return holds;
  }

  isOver({ awaitsHolder }: { readonly awaitsHolder: boolean }): boolean {
    return this.#ageMs() >= AFTERMATH_MS + (awaitsHolder ? this.#windowMs : 0);
  }

  end(): void {
    this.stop = undefined;
    this.#closedMs = Number.NEGATIVE_INFINITY;
  }

  #ageMs(): number {
    return this.#clock.monoMs() - this.#closedMs;
  }
}
