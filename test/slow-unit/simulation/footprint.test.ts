import { expect, it } from 'vitest';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import { play } from '../../simulation/play.js';
import type { World } from '../../simulation/scenario.js';

/** The exporter's commands a second in the second to fourth minute. The first has its search for locks. */
async function commandsPerS(redis: World['redis']): Promise<number> {
  const until = async (lengthMs: number) =>
    (await play({ name: 'idle', seed: 1, lengthMs, redis, scenarios: [] })).cost.commands;
  return ((await until(4 * MINUTE)) - (await until(MINUTE))) / ((3 * MINUTE) / SECOND);
}

it.each(['quiet', 'no-monitor'] as const)(
  'the exporter sends an idle Redis at most 15 commands a second, whether or not MONITOR is allowed (simulated Redis: %s)',
  async (redis) => {
    const rate = await commandsPerS(redis);
    expect(rate).toBeGreaterThan(1);
    expect(rate).toBeLessThanOrEqual(15);
  },
);
