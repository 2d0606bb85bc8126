import { afterEach, beforeEach, expect, test } from 'vitest';
import { systemClock } from '../../../contract/clock.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

const HOUR_MS = 3_600_000;

let server: RedisServer;

beforeEach(async () => {
  server = await startRedis();
});

afterEach(async () => {
  await closeClients();
  await server.stop();
});

test('after a wall clock jump, the client checks Redis: an existing lock stays valid, and a missing one is lost', async () => {
  let aheadMs = 0;
  const clock = { ...systemClock(), wallMs: () => Date.now() + aheadMs };
  const { client } = realClient(server, { clock });
  const kept = await client.acquire('lock:kept', { leaseMs: 60_000 });
  const gone = await client.acquire('lock:gone', { leaseMs: 60_000 });
  const { signal } = gone;
  await server.client().del('lock:gone');
  aheadMs = HOUR_MS;
  expect([kept.isValid(), gone.isValid()]).toEqual([false, false]);
  await waitFor(() => kept.isValid(), { what: 'Redis to confirm the lock' });
  expect(kept.remainingMs()).toBeGreaterThan(30_000);
  await waitFor(() => signal.aborted, { what: 'the loss' });
  expect(gone.loss).toMatchObject({ by: 'deadline' });
  expect(await kept.release()).toEqual({ outcome: 'released' });
});
