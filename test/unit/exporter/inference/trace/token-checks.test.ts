import { expect, it } from 'vitest';
import type { KeyHolders } from '../../../../../exporter/inference/trace/seeding.js';
import { TokenChecks } from '../../../../../exporter/inference/trace/token-checks.js';
import { FakeClock } from '../../../../support/clocks.js';

const RANDOM = 'lock_k3j4h5g6f7d';
const NAME = 'lock_abrakadabra';

it.each([
  [[NAME], 1],
  [[RANDOM, NAME, RANDOM, NAME], 0],
  [[RANDOM, NAME, NAME], 1],
])(
  'a name-like lock token is reported as not random, unless the previous token was random (tokens %j, reports: %d)',
  async (tokens, expected) => {
    const clock = new FakeClock(0);
    let unfit = 0;
    const checks = new TokenChecks(clock, () => (unfit += 1));
    for (const token of tokens) {
      await checks.granted('order', async () => [
        { key: 'k', atUs: 0, holds: [{ token }] } as unknown as KeyHolders,
      ]);
      clock.jumpMono(600_000);
    }
    expect(unfit).toBe(expected);
  },
);
