// A service with a server, a queue worker and a scheduled job. The test appends the guide's SIGTERM handler.
import { createServer } from 'node:http';
import { Queue, Worker } from 'bullmq';
import { createHttpEmitter, createLockConnection, LockClient } from 'redis-lock-exporter-client';
import { checkOut, connection, fillQueue, OPTIONS, pause } from './work.js';

const locks = new LockClient({
  redis: createLockConnection(process.env.REDIS_URL, { commandTimeoutMs: 60_000, connectTimeoutMs: 60_000 }),
  emitter: createHttpEmitter({ app: 'shop', url: process.env.EXPORTER_URL }),
  commandTimeoutMs: 60_000,
});

// The job pauses before its lock, so it fails if the client closes first.
async function ship({ data: { id } }) {
  await pause('queue');
  await locks.withLock(`lock:shipment:${id}`, OPTIONS, () => {});
}
const worker = new Worker('shipments', ship, { connection });
await fillQueue(new Queue('shipments', { connection }), worker);

// The handler has no step for this scheduled job, so only `workMs` waits for it.
setTimeout(() => locks.withLock('lock:invoice:all', OPTIONS, () => pause('schedule')));

const server = createServer(async ({ url }, response) => {
  response.end(await checkOut(locks, url.slice(1)).catch(({ name }) => name));
});
server.on('close', () => console.log('server closed'));
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
