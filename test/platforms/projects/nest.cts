// A NestJS application around the manual's provider. All its work lasts until the standard input ends.
import { once } from 'node:events';
import { Controller, Get, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LockService } from './lock-service.cjs';

const OPTIONS = { leaseMs: 600_000, waitMs: 600_000 };
const inputEnded = once(process.stdin.resume(), 'end');

@Controller()
class ShopController {
  constructor(private readonly lockService: LockService) {}

  @Get('order')
  order(): Promise<string> {
    const ordered = this.lockService.locks.withLock('lock:checkout:1', OPTIONS, async () => {
      await inputEnded;
      return 'ordered';
    });
    console.log('admitted');
    return ordered;
  }

  /** Starts work that no request waits for, like a scheduled job. */
  @Get('job')
  job(): void {
    void this.lockService.locks.withLock('lock:job:1', OPTIONS, async (lease) => {
      console.log('working');
      await inputEnded;
      console.log((await lease.renew()).outcome);
    });
  }

  beforeApplicationShutdown(): void {
    console.log('stopping');
  }
}

@Module({ controllers: [ShopController], providers: [LockService] })
class ShopModule {}

async function main(): Promise<void> {
  const app = await NestFactory.create(ShopModule, { logger: ['error', 'warn'] });
  app.enableShutdownHooks();
  // Any input closes the application, as a test does at its end.
  process.stdin.once('data', () => app.close().then(() => console.log('closed')));
  await app.listen(0, '127.0.0.1');
  console.log(await app.getUrl());
}

void main();
