// The work of the services that are shut down. Each piece pauses until the test writes its name to the standard input.
import { createInterface } from 'node:readline';
import type { Queue, Worker } from 'bullmq';
import type { Lease, LockClient } from 'redis-lock-exporter-client';

const input = createInterface({ input: process.stdin });
const { hostname, port } = new URL(process.env.REDIS_URL ?? '');

/** BullMQ's connection settings. */
export const connection = { host: hostname, port: Number(port) };
export const OPTIONS = { leaseMs: 600_000, waitMs: 600_000 };

export function pause(name: string): Promise<void> {
  console.log(`paused ${name}`);
  return new Promise((resolve) => input.on('line', (line) => line === name && resolve()));
}

/** Handles a request that pauses `before`, `under` or `after` its lock. With any other name, it does not pause. */
export async function checkOut(locks: LockClient, name: string): Promise<string> {
  if (name === 'before') await pause(name);
  await locks.withLock(`lock:checkout:${name}`, OPTIONS, async () => {
    if (name === 'under') await pause(name);
  });
  if (name === 'after') await pause(name);
  return 'ok';
}

/** Adds 20 jobs, and prints the steps of the worker's shutdown. */
export async function fillQueue(queue: Queue, worker: Worker): Promise<void> {
  worker.on('closing', () => console.log('worker closing')).on('closed', () => console.log('worker closed'));
  await queue.addBulk(Array.from({ length: 20 }, (_, id) => ({ name: 'ship', data: { id: String(id) } })));
}

export async function ship(id: string, _lease: Lease): Promise<void> {
  if (id === '0') await pause('queue');
}

export async function unpaidInvoices(): Promise<string[]> {
  await pause('schedule');
  return ['1', '2'];
}

export async function remind(id: string, _lease: Lease): Promise<void> {
  console.log(`reminded ${id}`);
}
