import { expect, it } from 'vitest';
import { simulatedStore } from './simulated-store.js';

it.each([
  [10_000, 'lost'],
  [400_000, 'likely_lost'],
])('a lock without expiry that a flush removes after %i ms is listed as %s', async (ageMs, kind) => {
  const { clock, server, healthy, answers } = simulatedStore();
  await clock.advance(2000);
  await healthy();
  server.take('lock:stock:1', 'd'.repeat(32), Infinity);
  await clock.advance(ageMs);
  server.flush('own');
  await clock.advance(3000);
  expect(answers().findings().findings).toMatchObject([{ kind, cause: 'flush' }]);
});
