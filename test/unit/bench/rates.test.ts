import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { HoldCounter } from '../../bench/hold-counter.js';
import { type Locker, LockLoad, planHold } from '../../bench/rates-load.js';
import { judgeRate, type Measurement, type Usage } from '../../bench/rates-result.js';
import { sumOf } from '../../support/exporter-process.js';

describe('the result of the lock rate benchmark', () => {
  const reader: Usage = { cpuMs: [50, 50], commands: 12_000, holds: 3000, peakBytes: 5e7, trace: 'none' };
  const off: Usage = { ...reader, cpuMs: [250, 250] };
  const exporter: Usage = {
    cpuMs: [750, 750],
    commands: 13_500,
    holds: 3000,
    peakBytes: 15e7,
    trace: 'always, ok',
  };
  const measured: Measurement = { rate: 100, locks: 3000, loadMs: 30_000, exporter, reader, off };
  const guard = { againstReader: 15, againstOff: 3, commands: 0.5, peakMb: 150 };

  it('passes when every figure is exactly at its limit', () => {
    expect(judgeRate('a', measured, guard)).toMatchObject({
      ratio: 15,
      againstOff: 3,
      locksPerSecond: 100,
      cpuPercent: 5,
      peakMb: 150,
      addedCommandsPerLock: 0.5,
      countedShare: 1,
      pass: true,
      failed: [],
    });
  });

  it.each<[string, string, Partial<Measurement>]>([
    [
      'too much exporter CPU time relative to a minimal MONITOR reader',
      'ratio',
      { reader: { ...reader, cpuMs: [49.5, 49.5] } },
    ],
    [
      'too much CPU time relative to an exporter that only receives events',
      'againstOff',
      { off: { ...off, cpuMs: [245, 245] } },
    ],
    ['a missing reference measurement', 'againstOff', { off: undefined }],
    ['peak memory above the limit', 'peakMb', { exporter: { ...exporter, peakBytes: 16e7 } }],
    [
      'too many Redis commands per lock',
      'addedCommandsPerLock',
      { exporter: { ...exporter, commands: 14_000 } },
    ],
    [
      'an exporter that uses little CPU time but misses holds',
      'countedShare',
      { exporter: { ...exporter, cpuMs: [0.5, 0.5], holds: 2900 } },
    ],
    ['holds that are counted twice', 'countedShare', { exporter: { ...exporter, holds: 6000 } }],
    ['an unanswered scrape', 'countedShare', { exporter: { ...exporter, holds: Number.NaN } }],
    [
      'a minimal MONITOR reader (the baseline) that misses holds',
      'referenceCountedShare',
      { reader: { ...reader, holds: 0 } },
    ],
    ['a load generator that fell behind the target rate', 'locksPerSecond', { loadMs: 40_000 }],
  ])('fails for %s', (_, figure, change) => {
    expect(judgeRate('a', { ...measured, ...change }, guard)).toMatchObject({
      pass: false,
      failed: [figure],
    });
  });
});

describe('the load generator of the lock rate benchmark', () => {
  it('holds distinct keys for 5 to 200 ms, renews one in 20, and contends for one in 20', () => {
    const plans = Array.from({ length: 1000 }, (_, number) => planHold(number));
    const times = plans.map(({ holdMs }) => holdMs);
    expect(new Set(plans.map(({ key }) => key)).size).toBe(1000);
    expect([Math.min(...times), Math.max(...times)]).toEqual([5, 200]);
    expect(plans.filter(({ halfway }) => halfway === 'renewal')).toHaveLength(50);
    expect(plans.filter(({ halfway }) => halfway === 'second caller')).toHaveLength(50);
  });

  it('takes no further locks while too many are open', async () => {
    let [open, mostOpen] = [0, 0];
    const slow: Locker = {
      tryAcquire: async () => {
        open += 1;
        mostOpen = Math.max(mostOpen, open);
        await sleep(500);
        return { renew: async () => {}, release: async () => (open -= 1) };
      },
      close: async () => {},
    };
    await new LockLoad([slow]).run(3, 5);
    expect([open, mostOpen <= 2]).toEqual([0, true]);
  });

  it('fails when a lock is not granted, because the true count would be wrong', async () => {
    const refusing: Locker = { tryAcquire: async () => undefined, close: async () => {} };
    await expect(new LockLoad([refusing]).run(1, 1000)).rejects.toThrow('was not granted');
  });
});

describe('the benchmark’s minimal MONITOR reader', () => {
  function countsOf(...commands: (readonly [seconds: number, ...words: string[]])[]) {
    const counter = new HoldCounter();
    counter.read('+OK\r');
    for (const [seconds, ...words] of commands)
      counter.read(`+${seconds.toFixed(6)} [0 lua] "${words.join('" "')}"\r`);
    const count = (family: string) => sumOf(counter.page(), family);
    return {
      calls: count('calls_total'),
      refused: count('refused_total'),
      renewals: count('renewals_total'),
      late: count('late_total'),
      holds: count('redis_lock_hold_seconds_count'),
    };
  }

  it('counts the calls, refusal, renewal and hold when a second caller is refused a renewed lock', () => {
    const counts = countsOf(
      [1, 'set', 'order:1', 'a', 'PX', '1000', 'NX'],
      [1.5, 'pexpire', 'order:1', '1000'],
      [2.2, 'set', 'order:1', 'b', 'PX', '1000', 'NX'],
      [2.3, 'evalsha', 'sha', '1', 'order:1', 'a'],
      [2.3, 'del', 'order:1'],
    );
    expect(counts).toEqual({ calls: 2, refused: 1, renewals: 1, late: 0, holds: 1 });
  });

  it('counts a release after the lease as late', () => {
    const counts = countsOf(
      [1, 'set', 'order:1', 'a', 'PX', '1000', 'NX'],
      [3, 'evalsha', 'sha', '1', 'order:1', 'a'],
    );
    expect(counts).toMatchObject({ late: 1, holds: 0 });
  });

  it('counts one hold when this project’s lock client writes both a lock key and a fencing token key', () => {
    const counts = countsOf(
      [1, 'SET', 'fence:order:1', '7 1000000', 'PX', '60000'],
      [1, 'SET', 'lock:order:1', 'a', 'PX', '1000'],
      [1.1, 'DEL', 'lock:order:1'],
    );
    expect(counts).toMatchObject({ calls: 1, holds: 1 });
  });
});
