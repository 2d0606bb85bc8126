import type { Clock, Timer } from '../../contract/clock.js';
import type { Warnings } from '../warnings.js';
import type { EventTally } from './event-tally.js';

/**
 * The exporter counts as slow if it has not responded after this many short timers in a row. One long timer would blame
 * the exporter when this process blocks its own event loop. Between short timers, Node gets to read the response.
 */
const SLOW_AFTER = { timers: 10, eachMs: 10 };

/** Counts events dropped from a full queue by cause: the exporter is slow or unreachable, or this process is too busy. */
export class Overflow {
  readonly #tally: EventTally;
  readonly #clock: Clock;
  readonly #warnings: Warnings<string>;
  readonly #address: string;
  #slowTimer: Timer | undefined;
  /** The exporter is slow or unreachable. */
  #isBehind = false;
  /** Unsent events that were queued while the exporter was behind. */
  #backlog = 0;

  /** @param parts `address`: where events are posted, for warnings */
  constructor(tally: EventTally, parts: { clock: Clock; warnings: Warnings<string>; address: string }) {
    this.#tally = tally;
    this.#clock = parts.clock;
    this.#warnings = parts.warnings;
    this.#address = parts.address;
  }

  /** A batch is in flight. */
  posted(): void {
    this.#wait(SLOW_AFTER.timers);
  }

  /** An attempt to post the batch failed. */
  failed(): void {
    this.#slowTimer?.cancel();
    this.#isBehind = true;
  }

  /**
   * The exporter responded, or the batch was given up.
   * @param sent number of events in the batch
   * @param kept number of events in the queue
   */
  settled(sent: number, kept: number): void {
    this.#slowTimer?.cancel();
    this.#backlog = this.#isBehind ? kept : Math.max(0, this.#backlog - sent);
    this.#isBehind = false;
  }

  /** Counts one dropped event under its cause, and warns. @param kept number of events in the queue */
  drop(kept: number): void {
    const exporter = `redis-lock-exporter at ${this.#address}`;
    const full = `the queue of ${kept} is full, and the oldest are dropped`;
    if (this.#isBehind || this.#backlog > 0) {
      this.#tally.drop('queue_full');
      this.#warnings.give('queue_full', `${exporter} takes events too slowly or not at all: ${full}`);
      return;
    }
    this.#tally.drop('client_busy');
    this.#warnings.give(
      'client_busy',
      `This process emits lock events faster than it can post them, though ${exporter} is not slow: ${full}. A larger queueLimit helps with bursts; a process that is always busy needs less work`,
    );
  }

  #wait(timers: number): void {
    this.#slowTimer = this.#clock.setTimer(() => {
      if (timers > 1) this.#wait(timers - 1);
      else this.#isBehind = true;
    }, SLOW_AFTER.eachMs);
  }
}
