import { describe, expect, it } from 'vitest';
import { SAMPLE_FAMILIES } from '../../../../exporter/metrics/catalogue/sample.js';
import type { SampledResource } from '../../../../exporter/sources/keys/snapshot.js';
import type { SamplePort, SampleReport } from '../../../../exporter/sources/sweep/sample.js';
import { type Metrics, makeMetrics, readSeries, sampleReport } from './page-reader.js';

const STOCK: SampledResource = {
  resource: 'stock',
  keys: 3,
  withoutExpiry: 1,
  earliestExpiryMs: 1_796_000_001_000,
  latestExpiryMs: 1_796_000_002_500,
  oldestHoldS: 4.5,
};

function report(resources: Iterable<SampledResource>, more: Partial<SampleReport> = {}): SampleReport {
  return sampleReport({ resources, ...more });
}

/** The sampled series, without prefix and store label. */
async function sampled(metrics: Metrics): Promise<Record<string, number>> {
  const found: Record<string, number> = {};
  for (const [series, value] of await readSeries(metrics)) {
    const name = series.replace(/^redis_lock_/, '').replace(/\{.*/, '');
    if (name in SAMPLE_FAMILIES && series.includes('store="default"')) {
      found[
        series
          .replace(/^redis_lock_/, '')
          .replace('store="default",', '')
          .replace('{store="default"}', '')
      ] = value;
    }
  }
  return found;
}

const NO_ERRORS = {
  'sample_errors_total{reason="connection"}': 0,
  'sample_errors_total{reason="command_timeout"}': 0,
  'sample_skipped_total{reason="duty"}': 0,
  'sample_skipped_total{reason="busy"}': 0,
};
/** Born with the first sight of the resource. */
const UNCHANGED = {
  'observed_renewals_total{resource="stock"}': 0,
  'observed_handovers_total{resource="stock"}': 0,
  'observed_reporting_handovers_total{resource="stock"}': 0,
  'observed_released_total{resource="stock"}': 0,
  'observed_expired_total{resource="stock"}': 0,
  'observed_unknown_ends_total{resource="stock"}': 0,
  'observed_unreported_expired_total{resource="stock"}': 0,
};
const GOOD = {
  ...NO_ERRORS,
  'up{reason="ok"}': 1,
  sample_timestamp_seconds: 1_796_000_000,
  sample_duration_seconds: 0.12,
  sample_truncated: 0,
  sample_ignored_keys: 0,
  sample_unreadable_keys: 0,
  sample_failed_nodes: 0,
};

describe('publishing a sample of Redis to the metrics', () => {
  it('changes the sampled series when called through the SamplePort interface', async () => {
    const metrics = makeMetrics();
    const port: SamplePort = metrics;
    port.publishSample(report([STOCK]));
    expect(await sampled(metrics)).not.toEqual(await sampled(makeMetrics()));
  });

  it('sets the key counts and sample metrics, with times in seconds', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK]));
    expect(await sampled(metrics)).toEqual({
      ...GOOD,
      'keys{resource="stock"}': 3,
      'keys_without_expiry{resource="stock"}': 1,
      'earliest_expiry_timestamp_seconds{resource="stock"}': 1_796_000_001,
      'latest_expiry_timestamp_seconds{resource="stock"}': 1_796_000_002.5,
      'oldest_hold_seconds{resource="stock"}': 4.5,
      ...UNCHANGED,
    });
  });

  it('omits the expiry and hold-age gauges when a truncated sample has no values for them', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(
      report([{ resource: 'stock', keys: 1, withoutExpiry: 1 }], {
        truncated: true,
        incomplete: ['max_keys'],
      }),
    );
    expect(await sampled(metrics)).toEqual({
      ...GOOD,
      sample_truncated: 1,
      'sample_incomplete{reason="max_keys"}': 1,
      'keys{resource="stock"}': 1,
      'keys_without_expiry{resource="stock"}': 1,
      ...UNCHANGED,
    });
  });

  it('creates a resource’s observed_ counters at 0, and keeps them after its keys are gone', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK], { ignoredKeys: 4 }));
    metrics.publishSample(report([], { ignoredKeys: 4 }));
    const counters = [
      'renewals',
      'handovers',
      'reporting_handovers',
      'released',
      'expired',
      'unknown_ends',
      'unreported_expired',
    ];
    expect(await sampled(metrics)).toEqual({
      ...GOOD,
      sample_ignored_keys: 4,
      ...Object.fromEntries(counters.map((name) => [`observed_${name}_total{resource="stock"}`, 0])),
    });
  });

  it('creates none of the metrics that come from client events', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK]));
    expect([...(await readSeries(metrics)).keys()].join('\n')).not.toMatch(
      /^redis_lock_(acquire|hold|lost|release)/m,
    );
  });

  it('aggregates resources beyond the cardinality limit, which it shares with events, under __other__', async () => {
    const metrics = makeMetrics({ resourceCap: 1 });
    metrics.recordFinding({ kind: 'overlap', resource: 'first' });
    const b = { ...STOCK, resource: 'b', earliestExpiryMs: 1_796_000_000_500, oldestHoldS: 9 };
    metrics.publishSample(report([STOCK, b, { resource: 'c', keys: 1, withoutExpiry: 0 }]));
    expect(await sampled(metrics)).toMatchObject({
      'keys{resource="__other__"}': 7,
      'keys_without_expiry{resource="__other__"}': 2,
      'earliest_expiry_timestamp_seconds{resource="__other__"}': 1_796_000_000.5,
      'latest_expiry_timestamp_seconds{resource="__other__"}': 1_796_000_002.5,
      'oldest_hold_seconds{resource="__other__"}': 9,
    });
  });

  it('changes no metric when reading the sample’s resources throws midway', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK]));
    const before = await sampled(metrics);
    function* broken() {
      yield { ...STOCK, keys: 99 };
      throw new Error('cut');
    }
    expect(() => metrics.publishSample(report(broken(), { takenAtMs: 1_796_000_100_000 }))).toThrow('cut');
    expect(await sampled(metrics)).toEqual(before);
  });

  it('omits a NaN or negative value, and counts the rejection', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([{ ...STOCK, keys: Number.NaN, oldestHoldS: -1 }]));
    const series = await sampled(metrics);
    expect(series).not.toHaveProperty(['keys{resource="stock"}']);
    expect(series).not.toHaveProperty(['oldest_hold_seconds{resource="stock"}']);
    expect(series).toHaveProperty(['keys_without_expiry{resource="stock"}'], 1);
    const all = await readSeries(metrics);
    expect(all.get('redis_lock_exporter_values_refused_total{family="redis_lock_keys"}')).toBe(1);
  });
});

describe('withdrawing the sample when Redis cannot be read', () => {
  it('removes the sampled gauges, and keeps the failure reason and the time of the last good sample', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK]));
    metrics.withdrawSample('connection');
    expect(await sampled(metrics)).toEqual({
      ...NO_ERRORS,
      'up{reason="connection"}': 0,
      sample_timestamp_seconds: 1_796_000_000,
      ...UNCHANGED,
    });
  });

  it('always leaves exactly one redis_lock_up series, with the current reason', async () => {
    const metrics = makeMetrics();
    const up = async () =>
      Object.entries(await sampled(metrics)).filter(([series]) => series.startsWith('up'));
    metrics.withdrawSample('starting');
    expect(await up()).toEqual([['up{reason="starting"}', 0]]);
    metrics.publishSample(report([]));
    expect(await up()).toEqual([['up{reason="ok"}', 1]]);
    metrics.withdrawSample('loading');
    metrics.withdrawSample('connection');
    expect(await up()).toEqual([['up{reason="connection"}', 0]]);
  });

  it('does not change the event counters', async () => {
    const metrics = makeMetrics();
    metrics.recordFinding({ kind: 'overlap', resource: 'stock' });
    metrics.withdrawSample('connection');
    expect(
      (await readSeries(metrics)).get('redis_lock_overlaps_total{store="default",resource="stock"}'),
    ).toBe(1);
  });
});

describe('errors while sampling Redis', () => {
  it('are counted by reason, and leave the last sample’s metrics in place', async () => {
    const metrics = makeMetrics();
    metrics.publishSample(report([STOCK]));
    const before = await sampled(metrics);
    metrics.sampleError('command_timeout');
    metrics.sampleError('moved');
    metrics.sampleSkipped('duty');
    expect(await sampled(metrics)).toEqual({
      ...before,
      'sample_skipped_total{reason="duty"}': 1,
      'sample_errors_total{reason="command_timeout"}': 1,
      'sample_errors_total{reason="moved"}': 1,
    });
  });

  it('show as 0 at first for a new reason, so that increase() sees the first error', async () => {
    const metrics = makeMetrics({ firstIncrementHoldMs: 60_000 });
    metrics.sampleError('moved');
    expect(await sampled(metrics)).toHaveProperty(['sample_errors_total{reason="moved"}'], 0);
  });
});
