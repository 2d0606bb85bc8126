// Gives the manual's queue worker some jobs with three attempts each, and prints how they ended.
import { BullModule, getQueueToken } from '@nestjs/bullmq';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type Queue, QueueEvents } from 'bullmq';
import { Shipments } from './jobs.js';
import { LockService } from './lock-service.js';
import { payments } from './payouts.js';

const { hostname: host, port } = new URL(process.env.REDIS_URL ?? '');
const connection = { host, port: Number(port) };

@Module({
  imports: [BullModule.forRoot({ connection }), BullModule.registerQueue({ name: 'shipments' })],
  providers: [LockService, Shipments],
})
class AppModule {}

async function main(): Promise<void> {
  const app = await NestFactory.createApplicationContext(AppModule, { logger: false });
  const queue = app.get<Queue>(getQueueToken('shipments'));
  const events = new QueueEvents('shipments', { connection });
  await events.waitUntilReady();
  const ends: Record<string, unknown> = {};
  for (const id of ['lost', 'void', 'stopped', 'nested', 'slow']) {
    const added = await queue.add('pay', { id }, { attempts: 3, jobId: id });
    await added.waitUntilFinished(events).catch(() => {}); // the state shows a failure
    const job = await queue.getJob(id);
    ends[id] = {
      state: await job?.getState(),
      attempts: job?.attemptsMade,
      result: job?.returnvalue ?? null,
      payments: payments.filter((paid) => paid === id).length,
    };
  }
  await app.close();
  process.stdout.write(JSON.stringify(ends), () => process.exit());
}

void main();
