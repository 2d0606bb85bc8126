import type { Clock, Timer } from '../../contract/clock.js';

export const SECOND = 1000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;

/** Wall time at which every simulation begins. */
export const START_MS = Date.UTC(2026, 0, 5);

class VirtualTimer implements Timer {
  callback: (() => void) | undefined;

  constructor(callback: () => void) {
    this.callback = callback;
  }

  cancel(): void {
    this.callback = undefined;
  }
}

/**
 * A clock of whole milliseconds from 0, which runs as fast as its timers do. `FakeClock` searches all timers for each
 * step, which is too slow for hours.
 */
export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #due = new Map<number, VirtualTimer[]>();

  monoMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return START_MS + this.#nowMs;
  }

  /** As in Node.js, the shortest delay is 1 ms. */
  setTimer(callback: () => void, delayMs: number): Timer {
    const dueMs = this.#nowMs + Math.max(1, Math.ceil(delayMs || 0));
    const timer = new VirtualTimer(callback);
    const others = this.#due.get(dueMs);
    if (others) others.push(timer);
    else if (Number.isFinite(dueMs)) this.#due.set(dueMs, [timer]);
    return timer;
  }

  /** Promises settle after the timers of each millisecond. Real I/O is not waited for. */
  async runUntil(endMs: number): Promise<void> {
    while (this.#nowMs < endMs) {
      this.#nowMs += 1;
      if (this.#fire()) await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #fire(): boolean {
    const timers = this.#due.get(this.#nowMs);
    if (timers === undefined) return false;
    this.#due.delete(this.#nowMs);
    let hasFired = false;
    for (const { callback } of timers) {
      hasFired ||= callback !== undefined;
      callback?.();
    }
    return hasFired;
  }
}

/** A time of the simulation as `hours:minutes:seconds`. */
export function timeText(ms: number): string {
  const minutes = String(Math.floor(ms / MINUTE) % 60).padStart(2, '0');
  return `${Math.floor(ms / HOUR)}:${minutes}:${((ms % MINUTE) / SECOND).toFixed(3).padStart(6, '0')}`;
}
