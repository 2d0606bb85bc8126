// A web service that sells stock. `POST /orders/ITEM` takes the item's lock, and its write is fenced, so a holder that
// has lost its lock cannot overwrite a later one. On SIGTERM, running orders finish before the process ends.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import {
  createHttpEmitter,
  createLockConnection,
  LeaseLostError,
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
const database = new Redis(REDIS_URL, { commandTimeout: 2000 });
database.on('error', (error) => console.error(error.message));
const CLAIM = `if tonumber(redis.call('hget', KEYS[1], 'fence') or 0) > tonumber(ARGV[1]) then return false end
  redis.call('hset', KEYS[1], 'fence', ARGV[1])
  return redis.call('hget', KEYS[1], 'count') or 100`;
// Saves the order with the new count. It replies whether the order is saved, so it is safe for ioredis to resend.
const WRITE = `if redis.call('hget', KEYS[1], 'fence') == ARGV[1] then
    redis.call('hset', KEYS[1], 'count', ARGV[2], ARGV[3], 'sold')
  end
  return redis.call('hexists', KEYS[1], ARGV[3])`;

/**
 * Sells one item, and returns the answer. It throws only if it has sold nothing.
 * @param {import('redis-lock-exporter-client').Lease} lease
 * @param {string} row
 * @param {string} key the order's idempotency key
 */
async function sell(lease, row, key) {
  const claimed = await database.eval(CLAIM, 1, row, String(lease.fence));
  if (claimed === null) throw await refusal(lease, row);
  if (await database.hexists(row, `order:${key}`)) return { status: 200, text: `${claimed} left` }; // a repeat
  const left = Number(claimed) - 1;
  if (left < 0) return { status: 409, text: 'sold out' };
  await sleep(Number(WORK_MS), undefined, { signal: lease.signal }); // your work, without side effects
  const saved = await database
    .eval(WRITE, 1, row, String(lease.fence), left, `order:${key}`)
    .catch(console.error);
  if (saved === undefined) return { status: 500, text: `not known: repeat with Idempotency-Key: ${key}` };
  if (saved === 0) throw await refusal(lease, row);
  lease.committed();
  return { status: 200, text: `${left} left` };
}

/** @type {(lease: import('redis-lock-exporter-client').Lease, row: string) => Promise<Error>} */
async function refusal(lease, row) {
  lease.reportFence('rejected', Number(await database.hget(row, 'fence')));
  return new Error('the write was refused, because a later holder has claimed the row');
}

const server = createServer(async (request, response) => {
  const [, item] = /^\/orders\/(\d+)$/.exec(request.url ?? '') ?? [];
  if (request.method !== 'POST' || item === undefined) return void response.writeHead(404).end();
  const key = String(request.headers['idempotency-key'] || randomUUID());
  const { status, text } = await locks
    // The lock is named lock:KIND:ID, so all items share the resource "stock" in metrics and alerts.
    .withLock(`lock:stock:${item}`, { waitMs: 2000 }, (lease) => sell(lease, `example:stock:${item}`, key))
    .catch((error) => {
      // A lost lock pages, but the answer of finished work stands, because the fence has checked its write.
      if (error instanceof LeaseLostError && error.result) return error.result;
      return { status: 503, text: `try again: ${error.message}` };
    });
  if (!server.listening) response.setHeader('connection', 'close'); // or it would delay the shutdown
  response.writeHead(status, { 'content-type': 'text/plain' }).end(`${text}\n`);
});
server.listen(Number(PORT), '127.0.0.1', () => console.log(`Try: curl -X POST 127.0.0.1:${PORT}/orders/42`));

// Finishes the orders first, and closes the client last. Both limits together fit into a grace period of 30 s.
async function stop() {
  console.log('stopping');
  setInterval(() => server.closeIdleConnections(), 100).unref(); // or keep-alive would delay the end
  const finished = new Promise((resolve) => server.close(resolve)); // waits for the running requests
  await Promise.race([finished, sleep(15_000)]); // but not for one that hangs
  await locks.close({ workMs: 10_000 }); // waits for orders whose callers have hung up
  process.exit(); // closing the connection instead would stop the renewals of an order that is still running
}
process.once('SIGTERM', stop).once('SIGINT', stop);
