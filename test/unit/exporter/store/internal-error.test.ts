import { expect, it, onTestFinished, vi } from 'vitest';
import { RedisEvents } from '../../../../exporter/store/events/redis-events.js';
import { Chance } from '../../../simulation/chance.js';
import { MINUTE, SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { StagedRedis } from './staged-redis.js';

it('an internal error in a source makes the verdict unknown for 15 minutes', async () => {
  const clock = new VirtualClock();
  const server = new StagedRedis(clock);
  const errors: unknown[] = [];
  const exporter = new SimulatedExporter({
    clock,
    network: server.network,
    chance: new Chance('a'),
    flags: [],
    onLog() {},
    onInternalError: (error) => errors.push(error),
  });
  const verdictAfterHold = async (waitMs: number) => {
    await clock.runUntil(clock.monoMs() + waitMs);
    server.take('lock:stock:1', 'a'.repeat(32), 5000);
    await clock.runUntil(clock.monoMs() + SECOND);
    server.release('lock:stock:1', 'a'.repeat(32));
    await clock.runUntil(clock.monoMs() + 20 * SECOND);
    return exporter.answers().verdict();
  };
  await exporter.start();
  expect((await verdictAfterHold(20 * SECOND)).answer).toBe('safe');

  const bug = vi.spyOn(RedisEvents.prototype, 'apply').mockImplementationOnce(() => {
    throw new TypeError('a bug');
  });
  onTestFinished(() => bug.mockRestore());
  const { answer, reasons } = await verdictAfterHold(0);
  expect([errors.length, answer, reasons[0]?.statement]).toEqual([
    1,
    'unknown',
    expect.stringContaining('internal error'),
  ]);

  expect((await verdictAfterHold(16 * MINUTE)).answer).toBe('safe');
  await exporter.stop();
});
