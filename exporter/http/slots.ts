import type { Clock } from '../../contract/clock.js';

export interface Turn {
  /** Aborts the work. The work sets this callback, and `Slots` calls it when it gives the slot to newer work. */
  giveUp: () => void;
}

/** `limit` is the number of slots. `turnMs` is how long work may run before newer work can take its slot. */
interface SlotOptions {
  readonly clock: Pick<Clock, 'monoMs'>;
  readonly limit: number;
  readonly turnMs: number;
}

/**
 * Limits concurrent work. When all slots are taken, the oldest work is aborted if it has run for `turnMs`, so that slow
 * or stalled senders cannot block others.
 */
export class Slots {
  readonly #options: SlotOptions;
  readonly #turns = new Map<Turn, number>();

  constructor(options: SlotOptions) {
    this.#options = options;
  }

  /** Runs the work in a slot, and frees the slot when the work succeeds or fails. Undefined if no slot is available. */
  run<T>(work: (turn: Turn) => Promise<T>): Promise<T> | undefined {
    const nowMs = this.#options.clock.monoMs();
    if (this.#turns.size >= this.#options.limit && !this.#endOldest(nowMs)) return undefined;
    const turn: Turn = { giveUp: () => {} };
    this.#turns.set(turn, nowMs);
    return work(turn).finally(() => this.#turns.delete(turn));
  }

  #endOldest(nowMs: number): boolean {
    const [oldest] = this.#turns;
    if (!oldest || nowMs - oldest[1] < this.#options.turnMs) return false;
    const [turn] = oldest;
    this.#turns.delete(turn);
    turn.giveUp();
    return true;
  }
}
