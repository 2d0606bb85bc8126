import { describe, expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import { EXAMPLE_EVENTS } from '../../contract/examples.js';
import { type Metrics, makeMetrics, readSeries, sampleReport } from './page-reader.js';

const NIGHTLY = {
  kind: 'cron',
  page: false,
  expiry: 'required',
  events: 'none',
  pageOn: 'expiries',
  intervalMs: 90_000_000,
} as const;

function metricsWithPolicies(): Metrics {
  const policies = { byResource: new Map([['nightly', NIGHTLY]]), byDefault: DEFAULT_POLICY };
  return makeMetrics({ store: 'shop', policies });
}

async function infos(metrics: Metrics): Promise<string[]> {
  return [...(await readSeries(metrics))].flatMap(([series, value]) =>
    series.includes('_resource_i') ? [`${series} ${value}`] : [],
  );
}

const NIGHTLY_SERIES = [
  'redis_lock_resource_info{store="shop",resource="nightly",kind="cron",page="false",expiry="required",events="none"} 1',
  'redis_lock_resource_interval_seconds{store="shop",resource="nightly"} 90000',
];
const STOCK_SERIES =
  'redis_lock_resource_info{store="shop",resource="stock",kind="mutex",page="true",expiry="optional",events="expected"} 1';

describe('the policy of a resource in redis_lock_resource_info', () => {
  it('is published from startup for a configured resource, so that a job that never ran can alert', async () => {
    expect(await infos(metricsWithPolicies())).toEqual(NIGHTLY_SERIES);
  });

  it.each([
    ['mutex', undefined, 1],
    ['mutex', 'expiries', undefined],
    ['unknown', undefined, undefined],
    ['unknown', 'overruns', 1],
  ] as const)('with kind %s and page-on %s gives overruns_only the value %s', async (kind, pageOn, value) => {
    const byResource = new Map([['job', { ...DEFAULT_POLICY, kind, pageOn }]]);
    const metrics = makeMetrics({ store: 'shop', policies: { byResource, byDefault: DEFAULT_POLICY } });
    const series = await readSeries(metrics);
    expect(series.get('redis_lock_resource_overruns_only{store="shop",resource="job"}')).toBe(value);
  });

  it('is the default policy, published once, for an unconfigured resource first seen in an event or a sample', async () => {
    const byEvent = metricsWithPolicies();
    const [release] = EXAMPLE_EVENTS.release;
    if (release === undefined) throw new Error('no example');
    for (let times = 0; times < 2; times += 1) byEvent.recordEvent(release);
    const bySample = metricsWithPolicies();
    const resources = [{ resource: 'stock', keys: 1, withoutExpiry: 0 }];
    bySample.publishSample(sampleReport({ resources }));
    for (const metrics of [byEvent, bySample]) {
      expect((await infos(metrics)).sort()).toEqual([...NIGHTLY_SERIES, STOCK_SERIES].sort());
    }
  });
});
