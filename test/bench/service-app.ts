// The application of the `service` bench. Each line on stdin sets the locks a second, and is answered by the totals so far.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import { makeRedlock } from '../peers/redlock.js';

const RESOURCES = ['order', 'stock', 'cart', 'seat', 'report'];
const LEASE_MS = 5000;
/** Most that the load catches up after a stall, so that a busy machine builds no backlog. */
const MAX_BEHIND_MS = 200;

/** Given as JSON in the variable `BENCH_APP`. */
export interface AppSettings {
  readonly redisUrl: string;
  /** The built lock client, and the address to which it reports. Without it, the application uses redlock. */
  readonly client?: { readonly path: string; readonly exporterUrl: string } | undefined;
}

export interface AppTotals {
  released: number;
  failed: number;
}

type WithLock = (key: string, work: () => Promise<void>) => Promise<unknown>;

async function connect({ redisUrl, client }: AppSettings): Promise<WithLock> {
  if (client === undefined) {
    const redlock = await makeRedlock([new Redis(redisUrl)]);
    return async (key, work) => {
      const lock = await redlock.acquire([key], LEASE_MS);
      await work().finally(() => lock.release());
    };
  }
  const built: typeof import('../../client/index.js') = await import(pathToFileURL(client.path).href);
  const locks = new built.LockClient({
    redis: built.createLockConnection({ url: redisUrl }),
    emitter: built.createHttpEmitter({ app: 'shop', url: client.exporterUrl }),
  });
  return (key, work) => locks.withLock(key, { leaseMs: LEASE_MS, waitMs: 1000 }, work);
}

const withLock = await connect(JSON.parse(process.env.BENCH_APP ?? ''));
const totals: AppTotals = { released: 0, failed: 0 };
let [perSecond, nextMs, calls] = [0, 0, 0];
let timer: NodeJS.Timeout | undefined;

/** Starts the calls that are due. They arrive at random, and each holds a new key for 5 to 200 ms. */
function callDue(): void {
  for (
    nextMs = Math.max(nextMs, performance.now() - MAX_BEHIND_MS);
    nextMs <= performance.now();
    calls += 1
  ) {
    const holdMs = 5 + ((calls * 73) % 196);
    withLock(`lock:${RESOURCES[calls % RESOURCES.length]}:${1_000_000 + calls}`, () => sleep(holdMs)).then(
      () => (totals.released += 1),
      () => (totals.failed += 1),
    );
    nextMs -= (Math.log(1 - Math.random()) * 1000) / perSecond;
  }
  timer = setTimeout(callDue, Math.ceil(nextMs - performance.now()));
}

process.stdout.write('ready\n');
for await (const line of createInterface({ input: process.stdin })) {
  if (Number(line) !== perSecond) {
    clearTimeout(timer);
    [perSecond, nextMs] = [Number(line), performance.now()];
    if (perSecond > 0) callDue();
  }
  process.stdout.write(`${JSON.stringify(totals)}\n`);
}
