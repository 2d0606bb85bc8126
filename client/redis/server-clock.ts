import type { Answer } from './command.js';
import type { RedisRun } from './redis-run.js';

const US_PER_MS = 1000;

export interface ServerTime {
  /** Redis's clock when it replied. */
  readonly serverUs: number;
  /** Local monotonic time when the reply arrived. */
  readonly receivedMs: number;
  readonly redisRun: RedisRun;
}

/**
 * Computes a lower bound of Redis's clock from the replies for one hold. A reply with the Redis time `u` that arrived
 * at the local time `r` was written no later than `r`. So at any local time `w`, before or after `r`, Redis's clock
 * shows at least `u + (w - r)`. Only the largest `u - r` is kept, because it gives the tightest bound. Replies of
 * different servers are never mixed.
 */
export class ServerClock {
  #redisRun: RedisRun | undefined;
  #offsetUs = Number.NEGATIVE_INFINITY;

  add(time: ServerTime): void {
    const offsetUs = time.serverUs - time.receivedMs * US_PER_MS;
    const isSame = this.#redisRun?.isSameServer(time.redisRun) === true;
    this.#offsetUs = isSame ? Math.max(this.#offsetUs, offsetUs) : offsetUs;
    this.#redisRun = time.redisRun;
  }

  /** Updates the bound from a reply, and returns the reply's server time if it has one. */
  learn(answer: Answer<{ word: string; serverUs?: number }>): ServerTime | undefined {
    if (!answer.ok || answer.reply.serverUs === undefined) return undefined;
    const { receivedMs, redisRun } = answer;
    const time = { serverUs: answer.reply.serverUs, receivedMs, redisRun };
    this.add(time);
    return time;
  }

  /** The server that replied last, to which the bound applies. */
  get redisRun(): RedisRun | undefined {
    return this.#redisRun;
  }

  /** Lower bound of Redis's clock at a monotonic time, in whole µs. */
  lowerBoundUs(atMs: number): number | undefined {
    if (this.#redisRun === undefined) return undefined;
    const boundUs = Math.floor(this.#offsetUs + atMs * US_PER_MS);
    return Number.isSafeInteger(boundUs) && boundUs >= 0 ? boundUs : undefined;
  }
}
