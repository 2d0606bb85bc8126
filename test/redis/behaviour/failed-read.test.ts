import { expect, it } from 'vitest';
import { waitFor } from '../../support/wait-for.js';
import { LONG_MS, startSite } from './live.js';

it('the watch of lock changes restarts after Redis denied it the read of a changed key', async (context) => {
  const { redis, exporter, until } = await startSite(context, ['--sample-schedule', '0 0 29 2 *']);
  const since = () => exporter.value('redis_lock_watching_since_timestamp_seconds');
  await until('watching', 1);
  await until('up', 1);
  const firstSince = await since();

  await redis.acl('SETUSER', 'default', '-pttl');
  await redis.set('lock:pay:1', 'token', 'PX', LONG_MS);
  await waitFor(async () => (await since()) !== firstSince, { what: 'the watch to stop', everyMs: 40 });
  await redis.acl('SETUSER', 'default', '+pttl');

  await until('watching', 1);
  expect(await since()).toBeGreaterThan(Number(firstSince));
});
