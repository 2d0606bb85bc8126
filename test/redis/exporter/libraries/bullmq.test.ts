import { afterAll, beforeAll, expect, it } from 'vitest';
import { Queue, Worker } from '../../../peers/bullmq.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { waitFor } from '../../../support/wait-for.js';
import { makeSampler, type TestSamplerOptions } from '../sources/sweep/start-sampler.js';

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

async function sample(options: TestSamplerOptions) {
  const made = makeSampler(server.port, options);
  await made.sampler.tick();
  const { locks } = made.sampler.find(undefined, 1000);
  await made.stop();
  return locks.map(({ key, resource, leftMs, facts }) => [
    String(key),
    resource,
    leftMs !== null,
    facts.library,
  ]);
}

it('a BullMQ queue with 200 jobs, three of them active, shows three locks, whether selected by library or by prefix', async () => {
  const connection = { host: server.host, port: server.port, maxRetriesPerRequest: null };
  const queue = new Queue('mail', { connection });
  await queue.addBulk(
    Array.from({ length: 200 }, (_, at) => ({ name: 'send', data: { at, text: 'x'.repeat(2000) } })),
  );
  let finish = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const worker = new Worker('mail', () => finished, { connection, concurrency: 3 });
  await waitFor(async () => (await queue.getActiveCount()) === 3, { what: 'three active jobs' });
  const locks = [1, 2, 3].map((job) => [`bull:mail:${job}:lock`, 'mail', true, 'bullmq']);
  expect((await sample({ selection: { locksOf: ['bullmq'] } })).sort()).toEqual(locks);
  expect((await sample({ keyPrefixes: ['bull:'] })).sort()).toEqual(locks);
  finish();
  await worker.close(true);
  await queue.close();
});
