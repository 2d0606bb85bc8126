import { describe, expect, it } from 'vitest';
import type { StoreTracingOptions } from '../../../../../exporter/inference/trace/tracing.js';
import { OVERLOAD, start } from '../../../../unit/exporter/inference/trace/start-tracing.js';

const [ALWAYS, WINDOWS] = ['always', 'after-expiry'].map((mode) => ({ mode, reason: 'ok' }));
const [STARTING, OFF] = ['starting', 'over_budget'].map((reason) => ({ mode: 'off', reason }));
const MINUTE = 60_000;

type Load = Partial<Awaited<ReturnType<typeof start>>['redis']>;

/** 1 MB a second costs 5 % of a core, unless the load says otherwise. */
async function auto(load: Load = {}, options: Partial<StoreTracingOptions> = {}) {
  const stage = await start({ mode: 'auto', share: undefined, windowMs: 150_000, ...options });
  Object.assign(stage.redis, load);
  await stage.pass(4000);
  return stage;
}

describe('the tracing mode that --trace auto chooses', () => {
  it.each([
    [950_000, false, ALWAYS],
    [1_050_000, false, WINDOWS],
    [450_000, true, ALWAYS],
    [550_000, true, WINDOWS],
  ])(
    'is "always" only below 1 MB/s of Redis traffic, or half of that if --trace-budget is explicit (%d bytes a second, explicit: %s)',
    async (bytesPerS, isBudgetSet, state) => {
      const { seen, redis, pass } = await auto({ bytesPerS }, { isBudgetSet });
      await pass(10 * MINUTE);
      expect(seen.states).toEqual([STARTING, state]);
      expect(redis.attempts).toBe(Number(state === ALWAYS));
    },
  );

  it('ignores the traffic burst of the exporter’s own startup', async () => {
    const { seen, redis, pass } = await start({ mode: 'auto' });
    redis.bytesPerS = 4e6;
    await pass(1000);
    redis.bytesPerS = 0;
    await pass(3000);
    expect(seen.states).toEqual([STARTING, ALWAYS]);
  });

  it('stays "always" when one large value is written each minute', async () => {
    const { seen, redis, pass } = await auto();
    for (let value = 0; value < 5; value += 1) {
      redis.bytesPerS = 18e9;
      await pass(1);
      redis.bytesPerS = 0;
      await pass(MINUTE);
    }
    expect([seen.states, redis.attempts]).toEqual([[STARTING, ALWAYS], 1]);
  });

  it('changes to "after-expiry" when a minute’s budget is spent, and back to "always" after a quiet minute', async () => {
    const { seen, redis, pass } = await auto();
    redis.bytesPerS = 4e6;
    await pass(MINUTE);
    expect(redis.addedMs).toBeLessThan(0.055 * MINUTE);
    redis.bytesPerS = 0;
    await pass(MINUTE);
    expect(seen.states).toEqual([STARTING, ALWAYS, WINDOWS, ALWAYS]);
  });

  it.each([
    [1.6e6, ALWAYS],
    [2.4e6, WINDOWS],
  ])(
    'stays "always" up to twice the budget while an expired lock’s holder is awaited, and is "after-expiry" afterwards (%d bytes a second)',
    async (bytesPerS, state) => {
      const { tracing, redis, pass, expire } = await auto();
      redis.bytesPerS = bytesPerS;
      await expire('job:1');
      await pass(2 * MINUTE);
      expect(tracing.state()).toEqual(state);
      await pass(MINUTE);
      expect([tracing.state(), redis.stream]).toEqual([WINDOWS, undefined]);
    },
  );

  it('changes to "after-expiry" if MONITOR costs more CPU than predicted, and retries "always" after an hour', async () => {
    const { seen, redis, pass } = await auto({ bytesPerS: 800_000, msPerMb: 110, cpuShare: 0.1 });
    await pass(30 * MINUTE);
    expect(seen.states).toEqual([STARTING, ALWAYS, WINDOWS]);
    expect(seen.cpuMs / redis.addedMs).toBeCloseTo(1, 1);
    redis.msPerMb = 50;
    await pass(35 * MINUTE);
    expect(seen.states).toEqual([STARTING, ALWAYS, WINDOWS, ALWAYS]);
  });

  it.each([
    [4e6, ALWAYS],
    [6e6, WINDOWS],
  ])(
    'is "always" up to about 5 MB/s once a short MONITOR run has shown a low CPU cost per byte (%d bytes a second)',
    async (bytesPerS, state) => {
      const { tracing, pass, expire } = await auto({ bytesPerS, msPerMb: 5 });
      await expire('job:1');
      await pass(4 * MINUTE);
      expect(tracing.state()).toEqual(state);
    },
  );

  it('stays "always" when Redis’s CPU use rises for reasons other than MONITOR', async () => {
    const { seen, redis, pass } = await auto({ bytesPerS: 100_000 });
    redis.cpuShare = 0.6;
    await pass(3 * MINUTE);
    expect(seen.states).toEqual([STARTING, ALWAYS]);
  });

  it.each([
    ['uses nearly a full core', { cpuShare: 0.85 }],
    ['would use nearly a full core with MONITOR', { cpuShare: 0.6, bytesPerS: 5e6 }],
    ['would spend 45 % of a core on MONITOR', { bytesPerS: 9e6 }],
  ])('is off while Redis %s', async (_, load) => {
    const { tracing, seen, redis, pass, expire } = await auto(load, { windowMs: 10_000 });
    await expire('job:1');
    await pass(20_000);
    expect([tracing.state(), redis.attempts, seen.unfollowed]).toEqual([OFF, 0, ['over_budget']]);
    Object.assign(redis, { cpuShare: 0.5, bytesPerS: 5e6 });
    await pass(10_000);
    expect(tracing.state()).toEqual(WINDOWS);
  });

  it('is "off" when Redis has too little free memory to start MONITOR', async () => {
    const { tracing, redis, pass } = await auto({ bytesPerS: 5e6 });
    redis.stop = { reason: 'low_memory', message: 'full' };
    await pass(6000);
    expect(tracing.state()).toEqual({ mode: 'off', reason: 'low_memory' });
  });
});

describe('a MONITOR window of --trace auto, opened after an expiry,', () => {
  it('still catches a late release that the continuous stream was waiting for when it went over budget', async () => {
    const { tracing, seen, redis, pass, expire, release, kinds } = await auto();
    await expire('job:1');
    redis.breakStream(OVERLOAD);
    await pass(1000);
    release('job:1');
    await pass(1000);
    expect([kinds(), seen.unfollowed]).toEqual([['ended', 'lost', 'release'], []]);
    expect([tracing.state(), redis.stream]).toEqual([WINDOWS, undefined]);
  });

  it.each([
    ['may exceed the default budget', false, 0, true],
    ['may not exceed an explicit --trace-budget', true, 0, false],
    ['may not exceed the default budget if INFO shows no CPU time', false, undefined, false],
  ])('%s', async (_, isBudgetSet, cpuShare, mayExceedBudget) => {
    const { redis, expire } = await auto({ bytesPerS: 5e6, cpuShare }, { isBudgetSet });
    await expire('job:1');
    expect(redis.stream).toMatchObject({ mayExceedBudget });
  });

  it('closes and stays closed if it adds more than 40 % of a core to Redis', async () => {
    const { tracing, redis, pass, expire } = await auto({ bytesPerS: 5e6, msPerMb: 110 });
    await expire('job:1');
    await pass(MINUTE);
    expect([tracing.state(), redis.attempts]).toEqual([OFF, 1]);
    expect(redis.addedMs).toBeLessThan(2000);
  });
});

describe('the CPU budget of --trace auto, where MONITOR adds 20 % of a core to Redis,', () => {
  const COSTLY = { bytesPerS: 4e6 };

  it('covers the first 30 s after every expiry, even with twelve killed holders an hour', async () => {
    const { tracing, seen, pass, expire, release, kinds } = await auto(COSTLY);
    for (let round = 0; round < 18; round += 1) {
      await expire(`job:killed:${round}`);
      await pass(3 * MINUTE);
      await expire(`job:late:${round}`);
      await pass(29_500);
      release(`job:late:${round}`);
      await pass(1.5 * MINUTE);
    }
    expect(kinds().filter((kind) => kind === 'lost')).toHaveLength(18);
    expect([tracing.reach(), new Set(seen.unfollowed)]).toEqual(['first', new Set(['short_wait'])]);
  });

  it.each([
    [undefined, 0.05, 'no_cpu', 'over_budget'],
    [0.1, 0.02, 'no_time', 'time_share'],
  ])(
    'limits the mean added CPU to $1 of a core, and reports when the budget is spent (--trace-share: %s)',
    async (share, mean, reach, reason) => {
      const { tracing, seen, redis, pass, expire } = await auto(COSTLY, { share });
      for (let round = 0; round < 120; round += 1) {
        await expire(`job:${round}`);
        await pass(20_000 - 1050);
      }
      // It starts with an hour's savings.
      expect(redis.addedMs / (100 * MINUTE)).toBeCloseTo(mean, 3);
      expect([tracing.reach(), seen.unfollowed.at(-1)]).toEqual([reach, reason]);
      await pass(15 * MINUTE);
      expect(tracing.reach()).toBe('first');
    },
  );

  it('allows only a tenth of the budget for keys that seem meant to expire', async () => {
    const { tracing, redis, pass, expire } = await auto(COSTLY);
    for (let round = 0; round < 120; round += 1) {
      await expire(`throttle:${round}`);
      await pass(20_000 - 1050);
    }
    expect(redis.addedMs / (100 * MINUTE)).toBeCloseTo(0.005, 3);
    expect(tracing.reach()).toBe('whole');
  });

  it('is also charged for the MONITOR streams of other stores and exporters', async () => {
    const { tracing, seen, redis, pass } = await auto({ ...COSTLY, hasOtherStream: true });
    await pass(40 * MINUTE);
    expect([tracing.reach(), seen.cpuMs]).toEqual(['no_cpu', 0]);
    redis.hasOtherStream = false;
    await pass(3 * MINUTE);
    expect(tracing.reach()).toBe('first');
  });
});

describe('--trace auto and Redis’s reply latency', () => {
  const CHEAP = { bytesPerS: 800_000 };

  it.each([60, 700])(
    'stops MONITOR with growing backoff while it raises latency to %d ms, and resumes when that ends',
    async (slowMs) => {
      const { tracing, redis, pass } = await auto(CHEAP);
      redis.answerMs = () => (redis.stream ? slowMs : 1);
      await pass(2000);
      expect([tracing.state(), redis.stream]).toEqual([OFF, undefined]);
      await pass(10 * MINUTE);
      expect(redis.attempts).toBe(4);
      redis.answerMs = () => 1;
      await pass(10 * MINUTE);
      expect(tracing.state()).toEqual(ALWAYS);
    },
  );

  it('stops MONITOR when latency rises gradually during it', async () => {
    const { seen, redis, pass, clock } = await auto(CHEAP);
    const startMs = clock.monoMs();
    redis.answerMs = () => (redis.stream ? (clock.monoMs() - startMs) / 2000 : 1);
    await pass(2 * MINUTE);
    expect(seen.states).toContainEqual(OFF);
  });

  it('stops MONITOR only once, briefly, if latency is equally high without it', async () => {
    const { tracing, redis, pass } = await auto(CHEAP);
    redis.answerMs = () => 200;
    await pass(3000);
    expect(tracing.state()).toEqual(ALWAYS);
    await pass(5 * MINUTE);
    expect(redis.attempts).toBe(2);
  });

  it.each([
    ['a distant Redis', (probe: number) => 150 + 40 * (probe % 3)],
    ['single stalls', (probe: number) => (probe % 20 === 10 ? 4000 : 1)],
  ])('keeps MONITOR running despite the latency of %s', async (_, answerMs) => {
    let probes = 0;
    const { seen, pass } = await auto({ ...CHEAP, answerMs: () => answerMs(probes++) });
    await pass(2 * MINUTE);
    expect(seen.states).toEqual([STARTING, ALWAYS]);
  });
});
