import { describe, expect, it } from 'vitest';
import { LargeValues } from '../../../../../exporter/inference/trace/large-values.js';
import type { Stopped } from '../../../../../exporter/inference/trace/stopped.js';
import { FakeClock } from '../../../../support/clocks.js';
import { LOST_CONNECTION, start, TOKEN } from './start-tracing.js';

const HOUR = 3_600_000;
const KEY = 'job:1';
const TOO_LARGE: Stopped = { reason: 'low_memory', message: 'too large', isLargeValue: true };
const OFF = { mode: 'off', reason: 'low_memory' };
const EVICTED = [{ isEvicted: true, endedBy: 'removed', proof: 'token' }];

/** One lock with a long lease on a Redis that evicts keys. */
async function cache({ bytesPerS = 0 } = {}) {
  const stage = await start({ mode: 'auto', share: undefined, windowMs: 150_000 });
  const { redis, part, expiries, seen, watch, pass, now } = stage;
  Object.assign(redis, { bytesPerS, mayEvict: true });
  part.isEvicting = true;
  await pass(4000);
  const args = [KEY, TOKEN, 'NX', 'PX', String(HOUR)];
  redis.stream?.onCommand({ atUs: now(), db: 0, client: 'a:1', name: 'set', args, inner: [] });
  expiries.set(KEY, now() / 1000 + HOUR);
  watch(KEY);
  await pass(1000);
  return {
    ...stage,
    vanish: () => {
      expiries.delete(KEY);
      watch(KEY);
    },
    largeValue: () => {
      redis.stop = TOO_LARGE;
      redis.breakStream(TOO_LARGE);
    },
    losses: () => seen.events.filter(({ kind }) => kind === 'lost'),
  };
}

describe('a lock that vanishes while Redis evicts keys', () => {
  it.each([1000, 600_000])(
    'is reported as lost by eviction when its holder tries to release it after %d ms',
    async (lateMs) => {
      const { vanish, pass, release, losses } = await cache();
      vanish();
      await pass(lateMs);
      expect(losses()).toEqual([]);
      release(KEY);
      expect(losses()).toMatchObject(EVICTED);
    },
  );

  it('is reported as lost by eviction even if it was granted before MONITOR started', async () => {
    const { expire, vanish, pass, release, losses } = await cache({ bytesPerS: 2e6 });
    await expire('job:2');
    await pass(1000);
    vanish();
    await pass(1000);
    release(KEY);
    expect(losses()).toMatchObject(EVICTED);
  });

  it('is not reported as lost if MONITOR shows its release just after the change notification, even if the release is sent again', async () => {
    const { vanish, pass, release, kinds } = await cache();
    vanish();
    release(KEY);
    await pass(1000);
    release(KEY);
    expect(kinds().filter((kind) => kind !== 'acquire')).toEqual(['release']);
  });

  it('does not start MONITOR on a Redis that is traced only after expiries', async () => {
    const { redis, vanish, pass } = await cache({ bytesPerS: 2e6 });
    vanish();
    await pass(5000);
    expect(redis.attempts).toBe(0);
  });
});

describe('when tracing stops because a written value is too large for Redis’s free memory,', () => {
  it.each(['long before', 'just before'])(
    'MONITOR runs one last time to catch the holder of a lock that vanished %s the stop',
    async (when) => {
      const { tracing, redis, vanish, largeValue, pass, release, losses } = await cache();
      vanish();
      if (when === 'long before') await pass(1000);
      largeValue();
      await pass(500);
      await pass(100_000);
      release(KEY);
      await pass(5000);
      expect(losses()).toMatchObject(EVICTED);
      expect([tracing.state(), redis.stream]).toEqual([OFF, undefined]);
    },
  );

  it('MONITOR runs one last time even if the value stalled Redis and no notification showed the eviction', async () => {
    const { redis, expiries, pass, release, losses } = await cache();
    redis.stop = LOST_CONNECTION;
    redis.breakStream(LOST_CONNECTION);
    await pass(5000);
    expiries.delete(KEY);
    redis.stop = TOO_LARGE;
    await pass(1000);
    release(KEY);
    expect(losses()).toMatchObject(EVICTED);
  });

  it('MONITOR stays off if no lock has vanished', async () => {
    const { tracing, seen, expire, largeValue, pass } = await cache();
    largeValue();
    await pass(100);
    const { openMs } = seen;
    await expire('job:2');
    await pass(10_000);
    expect([tracing.state(), seen.openMs]).toEqual([OFF, openMs]);
  });

  it('a second oversized value also stops the final MONITOR run, which was waiting for the holder of a vanished lock', async () => {
    const { tracing, redis, vanish, largeValue, pass } = await cache();
    vanish();
    largeValue();
    await pass(1000);
    expect(redis.stream).toMatchObject({ isLastWindow: true });
    largeValue();
    await pass(2500);
    expect([tracing.state(), redis.stream]).toEqual([OFF, undefined]);
  });

  it.each([
    ['once', [], 2],
    ['every hour', [1, 1, 1], 2],
    ['every night', [24], 48],
    ['once more after a week', [24, 168], 2],
  ])(
    'the value’s size is remembered for $2 hours if such a value is written %s',
    (_, gaps: number[], hours) => {
      const clock = new FakeClock();
      const values = new LargeValues(clock);
      for (const gap of [0, ...gaps]) {
        clock.jumpWall(gap * HOUR);
        values.seen(4e6);
      }
      clock.jumpWall(hours * HOUR - 1);
      expect(values.expectedBytes).toBe(4e6);
      clock.jumpWall(1);
      expect(values.expectedBytes).toBe(0);
    },
  );
});
