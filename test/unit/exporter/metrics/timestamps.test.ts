import { describe, expect, it } from 'vitest';
import type { AcquireEvent } from '../../../../contract/wire/event.js';
import { FakeClock } from '../../../support/clocks.js';
import type { Metrics } from './page-reader.js';
import { makeMetrics, readSeries, sampleReport } from './page-reader.js';

const HOUR_MS = 3_600_000;
const TAKEN: AcquireEvent = {
  kind: 'acquire',
  outcome: 'acquired',
  atMs: 1_796_000_000_000,
  resource: 'stock',
  lock: '0123456789abcdef',
  owner: 'fedcba9876543210',
  mode: 'wait',
  waitMs: 1,
  attempts: 1,
  leaseMs: 3000,
  watchdog: false,
};

/** A grant and a sample now, then a minute without either. */
async function setUp() {
  const clock = new FakeClock();
  const metrics = makeMetrics({ clock });
  metrics.recordEvent(TAKEN);
  const takenAtMs = clock.wallMs();
  const resources = [{ resource: 'stock', keys: 1, withoutExpiry: 0, latestExpiryMs: takenAtMs + 5000 }];
  metrics.publishSample(sampleReport({ takenAtMs, resources }));
  await clock.advance(60_000);
  return { clock, metrics };
}

/** Seconds from each time on the page until now, as a rule works them out with a clock that is right. */
async function ages(metrics: Metrics, clock: FakeClock): Promise<(number | undefined)[]> {
  const series = await readSeries(metrics);
  const age = (name: string) => clock.wallMs() / 1000 - (series.get(`redis_lock_${name}`) ?? Number.NaN);
  return [
    age('last_acquired_timestamp_seconds{store="default",resource="stock"}'),
    age('sample_timestamp_seconds{store="default"}'),
    age('latest_expiry_timestamp_seconds{store="default",resource="stock"}'),
  ];
}

describe('timestamp gauges on /metrics', () => {
  it.each([
    ['back', -HOUR_MS],
    ['forward', HOUR_MS],
  ])('keep their age when the wall clock jumps %s by an hour', async (_, jumpMs) => {
    const { clock, metrics } = await setUp();
    clock.jumpWall(jumpMs);
    expect(await ages(metrics, clock)).toEqual([60, 60, 55]);
  });

  it('do not change when the wall clock is adjusted by less than a second', async () => {
    const { clock, metrics } = await setUp();
    const before = await readSeries(metrics);
    clock.jumpWall(999);
    const after = await readSeries(metrics);
    const times = [...before].filter(([name]) => /^redis_lock_.*timestamp/.test(name));
    expect(times.length).toBe(4);
    for (const [name, value] of times) expect(after.get(name)).toBe(value);
  });
});
