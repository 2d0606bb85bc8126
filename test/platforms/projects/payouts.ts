// The work of the manual's queue worker, as payouts. A job's id says what happens to its first attempt.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { type Lease, LockClient } from 'redis-lock-exporter-client';

const redis = new Redis(process.env.REDIS_URL ?? '');
const others = new LockClient({ redis, onWarning: () => {} });
const tried = new Set<string>();
export const payments: string[] = [];

async function lose(lease: Lease): Promise<string> {
  await redis.del(lease.key);
  return (await lease.check()).outcome;
}

export async function ship(id: string, lease: Lease): Promise<string | undefined> {
  const firstTry = tried.has(id) ? undefined : id;
  tried.add(id);
  if (firstTry === 'stopped') await lose(lease);
  if (firstTry === 'nested') await others.withLock('lock:rate:1', {}, lose);
  lease.signal.throwIfAborted();
  payments.push(id);
  if (id === 'slow') {
    await sleep(lease.remainingMs() + 1000);
    return lease.isValid() ? 'valid' : 'expired';
  }
  if (id === 'lost' || id === 'void') await lose(lease);
  return id === 'void' ? undefined : 'receipt';
}

export const unpaidInvoices = async (): Promise<string[]> => [];
export const remind = ship;
