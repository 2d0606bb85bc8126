import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { Clock, LockConnection } from '../../../../client/index.js';
import type { ScriptArgument } from '../../../../lua/connection.js';
import { type Request, readRequest } from '../model/model-wire.js';

export const START_MS = Date.UTC(2024, 0, 1);

/** The one true time, in whole ms, and everything that is due in it. */
export class Timeline {
  nowMs = 0;
  /** The next one last. */
  readonly #due: { atMs: number; act: () => void }[] = [];

  at(ms: number, act: () => void): void {
    const atMs = Math.max(this.nowMs, Math.ceil(ms));
    this.#due.splice(this.#due.findLastIndex((one) => one.atMs > atMs) + 1, 0, { atMs, act });
  }

  /** Runs until nothing is due any more. */
  async run(limitMs: number, afterEach: () => void): Promise<void> {
    for (let next = this.#due.pop(); next; next = this.#due.pop()) {
      if (next.atMs > limitMs) throw new Error('the history does not end');
      this.nowMs = next.atMs;
      next.act();
      await setImmediate();
      afterEach();
    }
  }
}

/** A process that can pause and crash. */
export class SimulatedProcess implements Clock {
  pausedUntilMs = 0;
  isDead = false;

  constructor(readonly time: Timeline) {}

  wallMs = () => START_MS + this.time.nowMs;
  monoMs = () => this.time.nowMs;

  setTimer(callback: () => void, delayMs: number) {
    let isCancelled = false;
    const fire = () => {
      if (isCancelled || this.isDead) return;
      if (this.time.nowMs < this.pausedUntilMs) this.time.at(this.pausedUntilMs, fire);
      else callback();
    };
    this.time.at(this.time.nowMs + delayMs, fire);
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(resolve, ms));
  }
}

export type Fate =
  'answered' | 'request lost' | 'answer lost' | 'applied, then an error' | 'sent twice' | 'slow';

/** A connection that keeps the order of its commands, as TCP does. */
export class SimulatedConnection extends EventEmitter implements LockConnection {
  readonly status = 'ready';
  readonly isCluster = false;
  readonly options = {};
  #lastArrivalMs = 0;

  constructor(
    readonly owner: SimulatedProcess,
    readonly serve: (request: Request) => string,
    readonly draw: () => { fate: Fate; delayMs: number; blockedUntilMs?: number },
  ) {
    super();
  }

  connect = async () => {};
  info = async () => '';
  eval = () => Promise.reject(new Error('the model knows every script'));

  evalsha(sha: string, keys: number, ...args: ScriptArgument[]): Promise<unknown> {
    const request = readRequest(sha, keys, args);
    const { fate, delayMs, blockedUntilMs = 0 } = this.draw();
    const { time } = this.owner;
    this.#lastArrivalMs = Math.max(
      this.#lastArrivalMs,
      blockedUntilMs,
      time.nowMs + delayMs * (fate === 'slow' ? 60 : 1),
    );
    return new Promise((resolve, reject) =>
      time.at(this.#lastArrivalMs, () => {
        if (fate === 'request lost') return;
        if (fate === 'sent twice') this.serve(request);
        const reply = this.serve(request);
        if (fate === 'applied, then an error')
          this.owner.setTimer(() => reject(new Error('Connection is closed.')), delayMs);
        else if (fate !== 'answer lost') this.owner.setTimer(() => resolve(reply), delayMs);
      }),
    );
  }
}
