// One caller of the local Redis on the port in REDIS_PORT. For each library named on stdin, it runs a round and prints a `Tally`.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLockConnection } from '../../client/index.js';
import { CONTENDERS } from './contenders.js';

const ROUND_MS = 10_000;
const HOLD_MS = 20;
const MAX_PAUSE_MS = 40;

/** One process's results in one round. */
export interface Tally {
  /** Of all calls, also those that timed out. */
  waitsMs: number[];
  timeouts: number;
  commands: number;
  grantsPerSecond: number;
}

async function runRound(name: string): Promise<Tally> {
  const tally: Tally = { waitsMs: [], timeouts: 0, commands: 0, grantsPerSecond: 0 };
  const redis = createLockConnection({ port: Number(process.env.REDIS_PORT), lazyConnect: true });
  await redis.connect();
  // Counted here, because Redis's statistics include the commands inside scripts.
  const send = redis.sendCommand.bind(redis);
  redis.sendCommand = (...args) => {
    tally.commands += 1;
    return send(...args);
  };
  const acquire = await CONTENDERS[name]?.(redis);
  if (acquire === undefined) throw new Error(`no library is named ${name}`);
  const endMs = performance.now() + ROUND_MS;
  while (performance.now() < endMs) {
    const startMs = performance.now();
    const lock = await acquire();
    tally.waitsMs.push(performance.now() - startMs);
    if (lock === undefined) tally.timeouts += 1;
    else {
      if (performance.now() < endMs) tally.grantsPerSecond += 1000 / ROUND_MS;
      await sleep(HOLD_MS);
      await lock.release();
    }
    await sleep(Math.random() * MAX_PAUSE_MS);
  }
  await redis.quit();
  return tally;
}

process.stdout.write('ready\n');
for await (const name of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(await runRound(name))}\n`);
