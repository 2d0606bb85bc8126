// A NestJS application around the manual's provider, queue worker and scheduled job.
import { BullModule, getQueueToken } from '@nestjs/bullmq';
import { Bind, Controller, Get, Module, Param } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Reminders, Shipments } from './jobs.js';
import { LockService } from './lock-service.js';
import { checkOut, connection, fillQueue } from './work.js';

@Controller()
class ShopController {
  constructor(private readonly lockService: LockService) {}

  @Get(':name')
  @Bind(Param('name'))
  checkOut(name: string): Promise<string> {
    return checkOut(this.lockService.locks, name);
  }

  beforeApplicationShutdown(): void {
    console.log('server closing');
  }
}

@Module({ providers: [LockService], exports: [LockService] })
class LockModule {}

@Module({
  imports: [LockModule, BullModule.registerQueue({ name: 'shipments' })],
  controllers: [ShopController],
  providers: [Shipments, Reminders],
})
class ShopModule {}

@Module({ imports: [BullModule.forRoot({ connection }), ScheduleModule.forRoot(), ShopModule] })
class AppModule {}

async function main(): Promise<void> {
  const app = await NestFactory.create(AppModule, { logger: ['error', 'warn'] });
  app.enableShutdownHooks();
  await app.listen(0, '127.0.0.1');
  await fillQueue(app.get(getQueueToken('shipments')), app.get(Shipments).worker);
  void app.get(SchedulerRegistry).getCronJob('reminders').fireOnTick();
  console.log(await app.getUrl());
}

void main();
