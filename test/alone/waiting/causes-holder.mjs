// Holds one lock with a watchdog and one without. Each line of its input names a step, and the work ends with the input.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { createHttpEmitter, createLockConnection, LockClient } from '../../../dist/client/index.js';

const { connection, url, options, isForgotten } = JSON.parse(process.argv[2]);
const redis = createLockConnection({ ...connection, onError() {} });
const locks = new LockClient({
  redis,
  emitter: createHttpEmitter({ app: 'shop', instance: 'shop-7d9f-x2k', url }),
});
const say = (line) => process.stdout.write(`${line}\n`);
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

const STEPS = {
  block: () => block(5000),
  overload: () => setInterval(block, 1, 150),
  blpop: () => redis.blpop('queue', 8).catch(() => {}),
};
const input = createInterface({ input: process.stdin }).on('line', (step) => STEPS[step]());
const ended = once(input, 'close');

async function hold(name, watchdog) {
  const args = [`lock:${name}:42`, { ...options, watchdog, waitMs: 60_000 }];
  const work = async (lease) => {
    say(`held ${name}`);
    await ended;
    while ((await lease.check()).outcome === 'error');
    lease.committed();
    if (isForgotten) throw lease.loss;
  };
  const error = await (isForgotten ? locks.acquire(...args).then(work) : locks.withLock(...args, work)).catch(
    (one) => one,
  );
  say(JSON.stringify({ name, cause: error?.reason, text: error?.message }));
}
await Promise.all([hold('plain', false), hold('renewed', true)]);
