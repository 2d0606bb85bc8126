import { ownerDigest } from '../../../../../contract/lock-id.js';
import type { KeyReading } from '../../../../../lua/exporter/sampling-scripts.js';
import type { FakeClock } from '../../../../support/clocks.js';

/** Redis's clock is ahead of the exporter's by this much. */
const AHEAD_MS = 7_000_000;

/** Delivers in order, each item after the current delay. */
export class Wire {
  delayMs = 1;
  #lastMs = 0;

  constructor(readonly clock: FakeClock) {}

  send(deliver: () => void): void {
    const nowMs = this.clock.monoMs();
    this.#lastMs = Math.max(this.#lastMs + 0.001, nowMs + this.delayMs);
    this.clock.setTimer(deliver, this.#lastMs - nowMs);
  }

  answer<T>(value: T): Promise<T> {
    return new Promise((resolve) => this.send(() => resolve(value)));
  }
}

/** String locks with lazy expiry, and the true end of each hold. */
export class SimulatedRedis {
  readonly #keys = new Map<string, { token: string; expiresMs: number }>();
  /** By the digest of the token. */
  readonly ends = new Map<string, 'released' | 'expired' | 'lost'>();
  onChange: (name: string, isEnd: boolean) => void = () => {};

  constructor(readonly clock: FakeClock) {}

  get serverUs(): number {
    return Math.round((this.clock.monoMs() + AHEAD_MS) * 1000);
  }

  names(): string[] {
    return [...this.#keys.keys()];
  }

  take(name: string, token: string, leaseMs: number): void {
    if (this.#live(name)) return;
    this.#keys.set(name, { token, expiresMs: this.clock.monoMs() + leaseMs });
    this.onChange(name, false);
  }

  renew(name: string, token: string, leaseMs: number): void {
    if (this.#live(name)?.token !== token) return;
    this.#keys.set(name, { token, expiresMs: this.clock.monoMs() + leaseMs });
    this.onChange(name, false);
  }

  release(name: string, token: string): void {
    if (this.#live(name)?.token === token) this.#end(name, token, 'released');
  }

  /** Another master takes over, which has none of the locks. */
  failOver(): void {
    for (const name of this.names()) {
      const key = this.#live(name);
      if (key) this.ends.set(ownerDigest(key.token), 'lost');
    }
    this.#keys.clear();
  }

  read(name: string): KeyReading {
    const key = this.#live(name);
    if (key === undefined) return { state: 'gone' };
    const leftMs = Math.floor(key.expiresMs - this.clock.monoMs());
    return {
      state: 'there',
      type: 'string',
      leftMs,
      owner: ownerDigest(key.token),
      reply: Buffer.from(key.token),
    };
  }

  #live(name: string) {
    const key = this.#keys.get(name);
    if (key && key.expiresMs < this.clock.monoMs()) this.#end(name, key.token, 'expired');
    return this.#keys.get(name);
  }

  #end(name: string, token: string, how: 'released' | 'expired'): void {
    this.#keys.delete(name);
    this.ends.set(ownerDigest(token), how);
    this.onChange(name, true);
  }
}
