import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { cronSchedule, type Schedule } from '../../../../exporter/sources/schedule.js';

describe('the ticks of a cron schedule', () => {
  let schedule: Schedule | undefined;
  const ticks: number[] = [];

  function start(random = 0, tick = async () => {}): Schedule {
    ticks.length = 0;
    schedule = cronSchedule(
      '*/15 * * * * *',
      systemClock(),
      () => random,
    )(() => {
      ticks.push(Date.now() % 60_000);
      return tick();
    });
    return schedule;
  }

  beforeEach(() => {
    vi.useFakeTimers({ now: Date.UTC(2026, 2, 8, 6, 59, 50) });
  });
  afterEach(() => {
    schedule?.stop();
    // A spy that a later test file restores would put the fake timer back.
    vi.restoreAllMocks();
    vi.useRealTimers();
  });

  it('fire at the times of the cron expression plus a random offset', async () => {
    const { msToNext } = start(0.5);
    expect(typeof msToNext).toBe('function');
    expect(schedule?.msToNext()).toBe(10_000 + 2500);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(ticks.map((at) => Math.round(at / 100) * 100)).toEqual([2500, 17_500, 32_500, 47_500]);
  });

  it('fire even while the previous tick is still running, so that skipped runs can be counted', async () => {
    start(0, () => new Promise((resolve) => setTimeout(resolve, 20_000)));
    await vi.advanceTimersByTimeAsync(69_000);
    expect(ticks).toHaveLength(4);
  });

  it('keep firing when the wall clock is set back by an hour', async () => {
    start();
    await vi.advanceTimersByTimeAsync(12_000);
    vi.setSystemTime(Date.now() - 3_600_000);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(ticks.length).toBeGreaterThanOrEqual(4);
  });

  // node-cron/node-cron#492, #509; kelektiv/node-cron#120: a catch-up loop, or silence for an hour or a day.
  it.each([
    ['America/New_York', 'in March', Date.UTC(2026, 2, 8, 6, 59, 50)],
    ['America/New_York', 'in November', Date.UTC(2026, 10, 1, 5, 59, 50)],
    ['Europe/Vienna', 'in March', Date.UTC(2026, 2, 29, 0, 59, 50)],
    ['Europe/Vienna', 'in October', Date.UTC(2026, 9, 25, 0, 59, 50)],
  ])('keep their interval in %s across the daylight saving change %s', async (zone, _, now) => {
    vi.stubEnv('TZ', zone);
    try {
      vi.setSystemTime(now);
      const offset = () => new Date().getTimezoneOffset();
      const before = offset();
      start();
      const timers = vi.spyOn(globalThis, 'setTimeout');
      await vi.advanceTimersByTimeAsync(300_000);
      expect(offset()).not.toBe(before);
      expect(ticks.map((at) => (Math.round(at / 100) * 100) % 60_000)).toEqual(
        Array.from({ length: 20 }, (_unused, at) => (at * 15_000) % 60_000),
      );
      // A few for each tick: its next run, the watch over that, and the phase.
      expect(timers.mock.calls.length).toBeLessThanOrEqual(20 * 4);
    } finally {
      vi.unstubAllEnvs();
    }
  });

  it('end with stop(), even while a tick is waiting for its random offset', async () => {
    start(0.999);
    await vi.advanceTimersByTimeAsync(11_000);
    schedule?.stop();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(ticks).toEqual([]);
    expect(vi.getTimerCount()).toBe(0);
  });
});
