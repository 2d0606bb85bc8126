import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createHttpEmitter, createLockConnection, LockClient } from '../../client/index.js';
import type { RedisServer } from '../support/redis-server.js';

const RESOURCES = ['order', 'stock', 'cart', 'seat', 'report'];
const LEASE_MS = 5000;
const CONNECTIONS = 16;
/** Most open holds, in seconds of the rate. On a busy machine the load then slows down, and builds no backlog. */
const MAX_OPEN_S = 0.3;
const IF_OWNER = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end";
const RELEASE = `${IF_OWNER} return redis.call('del', KEYS[1])`;
const RENEW = `${IF_OWNER} return redis.call('pexpire', KEYS[1], ARGV[2])`;

/** One hold of the load. */
export interface PlannedHold {
  readonly key: string;
  readonly holdMs: number;
  readonly halfway: 'renewal' | 'second caller' | undefined;
}

/** A held lock. */
interface Held {
  renew(): Promise<unknown>;
  release(): Promise<unknown>;
}

/** An application's way to take locks on one server. */
export interface Locker {
  /** Resolves with undefined if the lock is refused. */
  tryAcquire(key: string): Promise<Held | undefined>;
  close(): Promise<void>;
}

/** Plans the hold with this number: 5 to 200 ms on its own key. One in 20 is renewed, and one in 20 refuses a caller. */
export function planHold(number: number): PlannedHold {
  // Shifted in each block of 20, so that every resource has renewals and refusals.
  const resource = RESOURCES[(number + Math.floor(number / 20)) % RESOURCES.length];
  return {
    key: `${resource}:${number}`,
    holdMs: 5 + ((number * 73) % 196),
    halfway: number % 20 === 3 ? 'second caller' : number % 20 === 7 ? 'renewal' : undefined,
  };
}

/** Locks as most libraries do: SET NX PX with a random token, and scripts that compare the token. */
export async function libraryLocker(server: RedisServer): Promise<Locker> {
  const first = server.client();
  const connections = [first, ...Array.from({ length: CONNECTIONS - 1 }, () => server.client())];
  const [release, renew] = [await first.script('LOAD', RELEASE), await first.script('LOAD', RENEW)];
  let calls = 0;
  return {
    tryAcquire: async (key) => {
      calls += 1;
      const [redis, token] = [connections[calls % CONNECTIONS] ?? first, randomUUID()];
      if ((await redis.set(key, token, 'PX', LEASE_MS, 'NX')) === null) return undefined;
      return {
        renew: () => redis.evalsha(String(renew), 1, key, token, LEASE_MS),
        release: () => redis.evalsha(String(release), 1, key, token),
      };
    },
    close: async () => {
      for (const redis of connections) redis.disconnect();
    },
  };
}

/** Locks with our client, which reports to the exporter at this address. */
export async function clientLocker({ host, port }: RedisServer, exporterUrl: string): Promise<Locker> {
  // Longer than the defaults, so that a stall of the machine does not end the bench.
  const redis = createLockConnection({ host, port, lazyConnect: true, commandTimeoutMs: LEASE_MS });
  await redis.connect();
  const emitter = createHttpEmitter({ url: exporterUrl, app: 'bench' });
  const client = new LockClient({ redis, emitter, commandTimeoutMs: LEASE_MS });
  return {
    tryAcquire: async (key) => {
      const result = await client.tryAcquire(`lock:${key}`, { leaseMs: LEASE_MS });
      if (result.outcome === 'acquired') return result.lease;
      if (result.outcome === 'contended') return undefined;
      throw new Error(`the call for ${key} failed`, { cause: result });
    },
    close: () => client.close().finally(() => redis.disconnect()),
  };
}

/** Takes the same locks at the same time with each locker. */
export class LockLoad {
  readonly #lockers: readonly Locker[];
  #planned = 0;

  constructor(lockers: readonly Locker[]) {
    this.#lockers = lockers;
  }

  /**
   * Takes this many locks at a steady rate, and resolves when all are released.
   * @throws Error when a free lock was refused, or a held one granted
   */
  async run(locks: number, perSecond: number): Promise<void> {
    const startMs = performance.now();
    const open = new Set<Promise<unknown>>();
    const errors: unknown[] = [];
    for (let taken = 0; taken < locks && errors.length === 0; taken += 1) {
      const waitMs = startMs + (taken * 1000) / perSecond - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      while (open.size >= perSecond * MAX_OPEN_S) await sleep(1);
      const plan = planHold(this.#planned++);
      const holds: Promise<unknown> = Promise.all(this.#lockers.map((locker) => hold(locker, plan)))
        .catch((error: unknown) => errors.push(error))
        .finally(() => open.delete(holds));
      open.add(holds);
    }
    await Promise.all(open);
    if (errors.length > 0) throw errors[0];
  }
}

async function hold(locker: Locker, { key, holdMs, halfway }: PlannedHold): Promise<void> {
  const held = await locker.tryAcquire(key);
  if (held === undefined) throw new Error(`the free lock ${key} was not granted`);
  if (halfway !== undefined) await sleep(holdMs / 2);
  if (halfway === 'renewal') await held.renew();
  if (halfway === 'second caller' && (await locker.tryAcquire(key)))
    throw new Error(`the held lock ${key} was granted again`);
  await sleep(halfway === undefined ? holdMs : holdMs / 2);
  await held.release();
}
