import type { Clock } from '../../../contract/clock.js';
import { LIBRARIES } from '../../libraries/all.js';
import type { HelperProblem } from '../../libraries/library.js';
import { MS_PER_SECOND } from '../../model/basics.js';
import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';

/** Waiters count as dead once their lock has been free this long. A live waiter would take it within milliseconds. */
const DEAD_AFTER_MS = 30_000;
/** Each reading scans at most 10,000 keys for queues, in steps that take Redis well below a millisecond. */
const SCAN = { count: 500, steps: 20 } as const;
const MAX_QUEUES = 100;
/** The reply of PTTL for a missing key. */
const NO_KEY = -2;

const QUEUES = LIBRARIES.flatMap(({ id, helpers = [] }) =>
  helpers.flatMap(({ problem }) => (problem?.kind === 'queue_without_lock' ? [{ id, problem }] : [])),
);

/** A lock that nobody gets, because the first waiters in its queue are dead. */
export interface DeadQueue {
  /** The key of the lock, not of its queue, with one character for each byte. */
  readonly key: string;
  readonly waiters: number;
  /** Monotonic time since which the lock is known to be free. */
  readonly sinceMs: number;
}

export interface DeadQueuesContext {
  readonly clock: Pick<Clock, 'monoMs'>;
  /** Whether this library is in use on the monitored Redis. Only then are its queues searched for. */
  readonly usesLibrary: (id: string) => boolean;
  readonly selects: (key: string) => boolean;
}

interface Queue {
  readonly problem: HelperProblem;
  readonly key: string;
  waiters: number;
  freeSinceMs: number | undefined;
}

/** Finds the queues of fair locks on one master, and polls those that have waiters although their lock is free. */
export class DeadQueues {
  readonly #node: Pick<SampledNode, 'redis'>;
  readonly #context: DeadQueuesContext;
  /** The queues that are being polled, by the queue's key. */
  readonly #queues = new Map<string, Queue>();
  readonly #cursors = new Map<HelperProblem, string>();
  /**
   * Number of the connection on which Redis replied NOPERM. Nothing more is sent until a reconnect, because each
   * refused command adds to the server's ACL LOG.
   */
  #refusedOn: number | undefined;

  constructor(node: Pick<SampledNode, 'redis'>, context: DeadQueuesContext) {
    this.#node = node;
    this.#context = context;
  }

  get dead(): DeadQueue[] {
    const nowMs = this.#context.clock.monoMs();
    return [...this.#queues.values()].flatMap(({ key, waiters, freeSinceMs: sinceMs = nowMs }) =>
      nowMs - sinceMs >= DEAD_AFTER_MS ? [{ key, waiters, sinceMs }] : [],
    );
  }

  /**
   * Records a grant, which resets the time for which the lock counts as free. Otherwise a busy lock that happens to be
   * free at every poll would look blocked.
   */
  granted(key: string): void {
    for (const queue of this.#queues.values()) if (queue.key === key) queue.freeSinceMs = undefined;
  }

  /** Scans for new queues, and checks all known ones. Never rejects. */
  async read(): Promise<void> {
    for (const { id, problem } of QUEUES) if (this.#context.usesLibrary(id)) await this.#scan(problem);
    await Promise.all([...this.#queues].map(([name, queue]) => this.#check(name, queue)));
  }

  async #scan(problem: HelperProblem): Promise<void> {
    for (let step = 0; step < SCAN.steps && this.#queues.size < MAX_QUEUES; step += 1) {
      const from = this.#cursors.get(problem) ?? '0';
      const [reply] = await this.#ask([['SCAN', from, 'MATCH', problem.keys, 'COUNT', SCAN.count]]);
      const [cursor = '0', names = []] = Array.isArray(reply) ? (reply as [Buffer, Buffer[]]) : [];
      for (const name of names) this.#add(name.toString('latin1'), problem);
      this.#cursors.set(problem, String(cursor));
      if (String(cursor) === '0') return;
    }
  }

  #add(name: string, problem: HelperProblem): void {
    const key = problem.lockKeysOf(name).find(this.#context.selects);
    if (key !== undefined && !this.#queues.has(name))
      this.#queues.set(name, { problem, key, waiters: 0, freeSinceMs: undefined });
  }

  /**
   * Checks whether a queue has waiters although its lock is free. If not, it is forgotten until a scan finds it again.
   */
  async #check(name: string, queue: Queue): Promise<void> {
    const { lockKeysOf, deadlinesOf } = queue.problem;
    const waiting = Buffer.from(deadlinesOf?.(name) ?? name, 'latin1');
    const [time, waiters, last, ...locks] = await this.#ask([
      ['TIME'],
      ['ZCARD', waiting],
      ['ZRANGE', waiting, -1, -1, 'WITHSCORES'],
      ...lockKeysOf(name).map((key): BatchCommand => ['PTTL', Buffer.from(key, 'latin1')]),
    ]);
    // If even the last waiter's deadline has passed, the queue blocks nobody, because the next caller removes them all.
    const isOver = deadlinesOf !== undefined && !(numberAt(last, 1) > numberAt(time, 0) * MS_PER_SECOND);
    if (typeof waiters !== 'number' || waiters === 0 || isOver || locks.some((ttl) => ttl !== NO_KEY)) {
      this.#queues.delete(name);
      return;
    }
    queue.waiters = waiters;
    queue.freeSinceMs ??= this.#context.clock.monoMs();
  }

  async #ask(commands: readonly BatchCommand[]): Promise<readonly unknown[]> {
    const { redis } = this.#node;
    if (this.#refusedOn === redis.connections()) return [];
    const replies = await redis.batch(commands);
    if (replies.some((reply) => reply instanceof Error && reply.message.startsWith('NOPERM')))
      this.#refusedOn = redis.connections();
    return replies;
  }
}

function numberAt(reply: unknown, at: number): number {
  return Array.isArray(reply) ? Number(reply.flat()[at]) : Number.NaN;
}
