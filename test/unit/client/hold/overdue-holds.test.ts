import { expect, test, vi } from 'vitest';
import { makeBench } from '../lock-bench.js';

test('a lost lock in one client does not abort an overdue lease of a client that uses a different clock', async () => {
  const [running, stopped] = [makeBench(), makeBench()];
  const { signal: lost } = await running.client.acquire('lock:job:1', { leaseMs: 1000, watchdog: false });
  const { signal: other } = await stopped.client.acquire('lock:job:2', { leaseMs: 1000, watchdog: false });
  vi.spyOn(stopped.clock, 'monoMs').mockReturnValue(stopped.clock.monoMs() + 2000);
  await running.clock.advance(2000);
  expect([lost.aborted, other.aborted]).toEqual([true, false]);
});
