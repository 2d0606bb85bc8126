import { expect, it } from 'vitest';
import { simulatedStore } from './simulated-store.js';

it('repeated reloads of the settings leak no timers of the replaced samplers', async () => {
  const settingsOf = (round: number) => `key-pattern: ['unused-${round}:*']`;
  const { clock, reload } = simulatedStore(settingsOf(0));
  const timers = [];
  for (let round = 1; round <= 8; round += 1) {
    reload(settingsOf(round));
    await clock.advance(15_000);
    timers.push(clock.pendingTimers);
  }
  expect(timers.at(-1)).toBeLessThanOrEqual(timers[0] ?? 0);
});
