import type { LockArgs } from '../../../lua/arguments.js';
import { fenceKey } from '../../../lua/fence-key.js';
import type { LockScripts } from '../../../lua/scripts.js';
import type { FakeClock } from '../../support/clocks.js';
import { ModelRedis } from './model/model-redis.js';

const FENCE_TTL_MS = 3_600_000;

/** The planned outcome of the next command of a `BenchServer`. */
export type Fate =
  /** Carried out at once; the answer comes `replyMs` later. */
  | { kind: 'answer'; replyMs?: number }
  /** Carried out, but the answer never comes. */
  | { kind: 'silence' }
  /** Not carried out; rejects. */
  | { kind: 'fail'; error: Error }
  /** Carried out, but rejects. */
  | { kind: 'lose'; error: Error };

/**
 * The model of Redis on a fake clock, for tests whose times must be exact. A test chooses the fate of each command. The
 * server's clock runs 5 s ahead of the client's wall clock.
 */
export class BenchServer extends ModelRedis {
  readonly #clock: FakeClock;
  /** Every command so far: `acquire lock:a`. */
  readonly commands: string[] = [];
  readonly fates: Fate[] = [];
  fate: Fate = { kind: 'answer' };
  lastFence = 40;
  onCommand: () => void = () => {};

  constructor(clock: FakeClock) {
    super('bench', () => this.serverUs);
    this.#clock = clock;
  }

  get serverUs(): number {
    return Math.round((this.#clock.monoMs() + 1_700_000_005_000) * 1000);
  }

  get scripts(): LockScripts {
    return {
      acquire: (_, args) => this.#send('acquire', args, () => this.acquire(args)),
      renew: (_, args) => this.#send('renew', args, () => this.renew(args)),
      release: (_, args) => this.#send('release', args, () => this.release(args)),
      check: (_, args) => this.#send('check', args, () => this.check(args)),
      sample: () => Promise.reject(new Error('not used')),
    };
  }

  /** Takes or replaces a lock from outside. */
  steal(key: string, leaseMs = 10_000): void {
    this.delete(key);
    this.acquire({
      key,
      token: 'the-other-token',
      leaseMs,
      fenceKey: fenceKey(key),
      fenceTtlMs: FENCE_TTL_MS,
    });
  }

  /** Time goes on for this lock alone, as it does for all of them while the client's machine sleeps. */
  age(key: string, ms: number): void {
    const leftMs = this.leftMs(key);
    if (leftMs !== undefined) this.set(key, this.valueOf(key), leftMs - ms);
  }

  leftMs(key: string): number | undefined {
    const endMs = this.endMsOf(key);
    return endMs === undefined ? undefined : endMs - this.nowMs();
  }

  /** Counts fences from 41 instead of taking them from the clock, so that a test can name them. */
  protected override nextFence(): number {
    this.lastFence += 1;
    return this.lastFence;
  }

  #send<Reply>(name: string, args: LockArgs, act: () => Reply): Promise<Reply> {
    this.commands.push(`${name} ${String(args.key)}`);
    this.onCommand();
    const fate = this.fates.shift() ?? this.fate;
    switch (fate.kind) {
      case 'answer': {
        const reply = act();
        if (fate.replyMs === undefined) return Promise.resolve(reply);
        return new Promise((resolve) => this.#clock.setTimer(() => resolve(reply), fate.replyMs ?? 0));
      }
      case 'silence':
        act();
        return new Promise(() => {});
      case 'lose':
        act();
        return Promise.reject(fate.error);
      case 'fail':
        return Promise.reject(fate.error);
      default:
        return fate satisfies never;
    }
  }
}
