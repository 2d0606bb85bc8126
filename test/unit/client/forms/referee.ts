import type { Lease } from '../../../../client/index.js';
import { mayShare } from '../model/model-queue.js';
import type { ModelRedis } from '../model/model-redis.js';
import type { Request } from '../model/model-wire.js';

interface Work {
  readonly lease: Lease;
  /** Works of the same party may hold a lock together. */
  readonly party: unknown;
}

/** Compares what holders believe with the truth of the servers, and collects broken promises. */
export class Referee {
  readonly faults = new Set<string>();
  readonly #works: Work[] = [];
  #valid: Work[] = [];
  /** Callers that were queued and have kept asking, in the order of their arrival, with the time until which they count. */
  readonly #waiting = new Map<string, number>();

  constructor(
    readonly servers: readonly ModelRedis[],
    readonly seen: Set<string>,
  ) {}

  began(lease: Lease, party: unknown): void {
    if (!lease.isValid()) return;
    for (const other of this.#works.filter((one) => one.lease.key === lease.key)) {
      if (other.party !== party) {
        if (other.lease.isValid()) this.faults.add('two who exclude each other hold the lock');
        if (Number(lease.fence) <= Number(other.lease.fence)) this.faults.add('the fence did not rise');
      } else if (other.lease.isValid()) {
        this.seen.add('shared');
        if (lease.fence !== other.lease.fence) this.faults.add('sharing holds have different fences');
      }
    }
    this.#works.push({ lease, party });
    this.#valid.push({ lease, party });
  }

  checkLeases(): void {
    this.#valid = this.#valid.filter(({ lease }) => lease.isValid());
    for (const { lease } of this.#valid) {
      const backing = this.servers.filter(
        (server) => (server.endMsOf(String(lease.key)) ?? 0) >= server.nowMs() + lease.remainingMs(),
      );
      if (backing.length * 2 <= this.servers.length)
        this.faults.add('a lease seems longer than it is in Redis');
    }
  }

  /** Judges the order of grants by requests and replies alone. */
  answered({ name, args: { token, form, passesQueue } }: Request, reply: string, nowMs: number): void {
    const { waiterTimeoutMs = 0, maxWaiters = 0 } = form ?? {};
    for (const [waiter, untilMs] of this.#waiting) {
      if (untilMs < nowMs && this.#waiting.delete(waiter)) this.seen.add('dead waiter');
    }
    if (/^queued .* -$/.test(reply)) this.seen.add('full queue');
    else if (reply.startsWith('queued')) this.#waiting.set(token, nowMs + waiterTimeoutMs);
    if (this.#waiting.size > maxWaiters) this.faults.add('the queue is longer than its limit');
    const isGrant = reply.startsWith('granted');
    for (const waiter of isGrant ? this.#waiting.keys() : []) {
      if (waiter === token) break;
      if (mayShare(waiter, token)) continue;
      if (passesQueue) this.seen.add('nested read passed a writer');
      else this.faults.add('a waiter was passed over');
    }
    if (isGrant || name === 'release') this.#waiting.delete(token);
  }

  checkNothingLeft(keys: readonly string[]): void {
    const isInUse = (server: ModelRedis) =>
      keys.some((key) => server.valueOf(key) !== undefined || server.queueOf(key).size > 0);
    if (this.servers.some(isInUse)) this.faults.add('a lock or a waiter was left behind');
  }
}
