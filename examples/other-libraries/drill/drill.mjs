import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const connection = { host: '127.0.0.1', port: 6379 };
const queue = new Queue('drill', { connection, defaultJobOptions: { removeOnComplete: true } });
let jobs = 0;
const work = async () => {
  const end = Date.now() + (jobs++ === 20 ? 6000 : 0);
  while (Date.now() < end);
  await sleep(1000);
};
const worker = new Worker('drill', work, { connection, lockDuration: 3000, name: 'drill-1' });
worker.on('error', (lost) => console.log(lost.message));
for (let job = 0; job < 25; job++) await queue.add('drill', {});
await sleep(40_000);
await worker.close();
await queue.obliterate({ force: true });
await queue.close();
