import type { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';

/** The part of redlock that the demo uses. Its manifest hides its types. */
interface Redlock {
  acquire(resources: readonly string[], leaseMs: number): Promise<{ release(): Promise<unknown> }>;
}
type RedlockModule = { default: new (clients: readonly Redis[], settings: object) => Redlock };

/** Flags that let the exporter find and trace the locks of the libraries below. */
export const LIBRARY_FLAGS = [
  '--locks-of',
  'redlock,redis-semaphore',
  '--key-pattern',
  'invoice:*',
  '--trace',
  'auto',
];

const INVOICE_LEASE_MS = 1500;
const PRICE_LEASE_MS = 3000;
const PAUSE_MS = 400;

/**
 * Acquires locks with two other libraries until `stopped` returns true. One invoice in six takes longer than its
 * lease, so that its lock expires during the work.
 */
export async function useOtherLibraries(
  redis: Redis,
  random: () => number,
  stopped: () => boolean,
): Promise<void> {
  // The cast keeps TypeScript from looking for the hidden types. The bundler still sees the name.
  const { default: RedlockClass }: RedlockModule = await import('redlock' as string);
  const redlock = new RedlockClass([redis], { retryCount: 3 });
  const invoices = async () => {
    const key = `invoice:${Math.floor(random() * 3)}`;
    const lock = await redlock.acquire([key], INVOICE_LEASE_MS);
    await sleep(random() < 1 / 6 ? INVOICE_LEASE_MS + 500 : random() * INVOICE_LEASE_MS * 0.8);
    await lock.release();
  };
  const prices = async () => {
    const mutex = new Mutex(redis, 'price:1', { lockTimeout: PRICE_LEASE_MS });
    await mutex.acquire();
    await sleep(random() * 2 * PRICE_LEASE_MS);
    await mutex.release();
  };
  await Promise.all([repeat(invoices, stopped), repeat(prices, stopped)]);
}

/** A lock that was not granted, or was lost, is an answer and no fault. */
async function repeat(work: () => Promise<void>, stopped: () => boolean): Promise<void> {
  while (!stopped()) {
    await work().catch(() => {});
    await sleep(PAUSE_MS);
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
