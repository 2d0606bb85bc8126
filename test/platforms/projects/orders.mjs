import { Redis } from 'ioredis';

/** The work that the manual's function imports. The orders `lost` and `stopped` lose their lock. */
export async function ship(orderId, lease) {
  if (orderId === 'lost' || orderId === 'stopped') {
    await new Redis(process.env.REDIS_URL).del(lease.key);
    await lease.check();
  }
  if (orderId === 'stopped') lease.signal.throwIfAborted();
  return `shipped ${orderId}`;
}
