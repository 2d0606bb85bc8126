// A web service that sells stock. `POST /orders/ITEM` takes the item's lock, and its write is fenced, so a holder that
// has lost its lock cannot overwrite a later one. On SIGTERM, running orders finish before the process ends.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import {
  AcquireError,
  createHttpEmitter,
  createLockConnection,
  LockClient,
} from 'redis-lock-exporter-client';

const {
  REDIS_URL = 'redis://127.0.0.1:6379',
  EXPORTER_URL = 'http://127.0.0.1:9723',
  PORT = '3000',
  WORK_MS = '100',
} = process.env;

const redis = createLockConnection({ url: REDIS_URL });
const locks = new LockClient({ redis, emitter: createHttpEmitter({ app: 'shop', url: EXPORTER_URL }) });

// A hash in Redis stands in for a row of your database. docs/client.md has the same two steps in SQL.
const database = new Redis(REDIS_URL);
database.on('error', (error) => console.error(error.message));
const CLAIM = `if tonumber(redis.call('hget', KEYS[1], 'fence') or 0) > tonumber(ARGV[1]) then return false end
  redis.call('hset', KEYS[1], 'fence', ARGV[1])
  return redis.call('hget', KEYS[1], 'count') or 100`;
const WRITE = `if redis.call('hget', KEYS[1], 'fence') ~= ARGV[1] then return false end
  return redis.call('hset', KEYS[1], 'count', ARGV[2])`;

/**
 * Runs one of the two scripts. Both refuse a holder whose row a later holder has claimed.
 * @param {import('redis-lock-exporter-client').Lease} lease
 * @param {string} script
 * @param {string} row
 * @param {number[]} values
 */
async function fenced(lease, script, row, ...values) {
  const reply = await database.eval(script, 1, row, String(lease.fence), ...values);
  if (reply !== null) return Number(reply);
  lease.reportFence('rejected', Number(await database.hget(row, 'fence')));
  throw new Error('the write was refused, because a later holder has claimed the row');
}

/**
 * Sells one item, and resolves with the number left.
 * @param {string} item
 */
function sell(item) {
  // The key is lock:KIND:ID, so all items share the resource "stock" in metrics and alerts.
  return locks.withLock(`lock:stock:${item}`, { leaseMs: 10_000, waitMs: 2000 }, async (lease) => {
    const count = await fenced(lease, CLAIM, `example:stock:${item}`);
    if (count < 1) throw new Error('sold out');
    await sleep(Number(WORK_MS), undefined, { signal: lease.signal }); // your work, such as a payment
    await fenced(lease, WRITE, `example:stock:${item}`, count - 1);
    lease.committed();
    return count - 1;
  });
}

const server = createServer(async (request, response) => {
  const [, item] = /^\/orders\/(\d+)$/.exec(request.url ?? '') ?? [];
  if (request.method !== 'POST' || item === undefined) return void response.writeHead(404).end();
  const [status, text] = await sell(item).then(
    (left) => [200, `${left} left`],
    // After an AcquireError no work has begun, so the caller can safely try again.
    (error) => [error instanceof AcquireError ? 503 : 409, `${error.name}: ${error.message}`],
  );
  // An idle keep-alive connection would delay the shutdown.
  response.writeHead(Number(status), server.listening ? {} : { connection: 'close' }).end(`${text}\n`);
});
server.listen(Number(PORT), '127.0.0.1', () => console.log(`Try: curl -X POST 127.0.0.1:${PORT}/orders/42`));

async function stop() {
  console.log('stopping');
  await new Promise((resolve) => server.close(resolve)); // waits for the running requests
  await locks.close(); // sends the last events
  redis.disconnect();
  database.disconnect();
}
process.once('SIGTERM', stop).once('SIGINT', stop);
