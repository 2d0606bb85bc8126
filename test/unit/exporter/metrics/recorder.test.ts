import { collectDefaultMetrics, Registry, register } from 'prom-client';
import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { FakeClock } from '../../../support/clocks.js';
import { EXAMPLE_EVENTS } from '../../contract/examples.js';
import { fillWithEverything, ODD_NAMES, of } from './example-metrics.js';
import { labelOf, makeMetrics, readPage, readSeries } from './page-reader.js';

const [GRANT] = EXAMPLE_EVENTS.acquire;
const [LOST] = EXAMPLE_EVENTS.lost;
const [RELEASE] = EXAMPLE_EVENTS.release;

const LOST_SERIES = 'redis_lock_lost_total{store="default",resource="stock",detected_by="deadline"}';

describe('the complete /metrics response', () => {
  it('matches the snapshot golden-page.txt', async () => {
    const metrics = makeMetrics();
    fillWithEverything(metrics);
    await expect(await readPage(metrics)).toMatchFileSnapshot('golden-page.txt');
  });

  it('has no per-sample timestamps, whatever time the events carry', async () => {
    const metrics = makeMetrics();
    for (const atMs of [1_000_000_000_000, 9_999_999_999_999])
      metrics.recordEvent({ ...of(LOST, 'stock'), atMs });
    for (const line of (await readPage(metrics)).split('\n')) {
      if (!line.startsWith('#')) expect(line).toMatch(/^$|^[^ ]+ \S+$/);
    }
  });

  it('contains no lock keys, owner digests or lock ids from events', async () => {
    const metrics = makeMetrics();
    fillWithEverything(metrics);
    const page = await readPage(metrics);
    for (const secret of ['bG9jazpzdG9jazox', 'fedcba9876543210', '0123456789abcdef', '4bf92f3577b34da6']) {
      expect(page).not.toContain(secret);
    }
  });
});

describe('the first-increment hold, which shows a new series as 0 for a while', () => {
  it('a new resource’s loss shows as 0 until the hold time has passed, and then as 1', async () => {
    const clock = new FakeClock();
    const metrics = makeMetrics({ clock, firstIncrementHoldMs: 60_000 });
    metrics.recordEvent(of(GRANT, 'stock'));
    metrics.recordEvent(of(LOST, 'stock'));
    await clock.advance(59_999);
    expect((await readSeries(metrics)).get(LOST_SERIES)).toBe(0);
    await clock.advance(1);
    expect((await readSeries(metrics)).get(LOST_SERIES)).toBe(1);
  });

  it('a loss shows at once if its resource is older than the hold time', async () => {
    const clock = new FakeClock();
    const metrics = makeMetrics({ clock, firstIncrementHoldMs: 60_000 });
    metrics.recordEvent(of(GRANT, 'stock'));
    await clock.advance(60_000);
    metrics.recordEvent(of(LOST, 'stock'));
    expect((await readSeries(metrics)).get(LOST_SERIES)).toBe(1);
  });

  it('uses the monotonic clock, so a wall clock jump neither shortens nor extends it', async () => {
    const clock = new FakeClock();
    const metrics = makeMetrics({ clock, firstIncrementHoldMs: 60_000 });
    metrics.recordEvent(of(LOST, 'stock'));
    clock.jumpWall(3_600_000);
    expect((await readSeries(metrics)).get(LOST_SERIES)).toBe(0);
    clock.jumpWall(-7_200_000);
    await clock.advance(60_000);
    expect((await readSeries(metrics)).get(LOST_SERIES)).toBe(1);
  });

  it('applies to overlaps and histograms, but not to gauges or the exporter’s own counters', async () => {
    const metrics = makeMetrics({ firstIncrementHoldMs: 60_000 });
    metrics.recordEvent(of(RELEASE, 'stock'));
    metrics.recordFinding({ kind: 'overlap', resource: 'stock' });
    metrics.count('exporter_events_total', 1, 'release');
    const series = await readSeries(metrics);
    const labels = '{store="default",resource="stock"}';
    expect(series.get(`redis_lock_overlaps_total${labels}`)).toBe(0);
    expect(series.get(`redis_lock_hold_seconds_count${labels}`)).toBe(0);
    expect(series.get(`redis_lock_hold_seconds_sum${labels}`)).toBe(0);
    expect(series.get(`redis_lock_last_hold_lease_ratio${labels}`)).toBeCloseTo(0.27, 2);
    expect(series.get('redis_lock_exporter_events_total{kind="release"}')).toBe(1);
  });

  it('leaves no timer pending after an event and a scrape', async () => {
    const clock = new FakeClock();
    const metrics = makeMetrics({ clock, firstIncrementHoldMs: 60_000 });
    metrics.recordEvent(of(LOST, 'stock'));
    await readPage(metrics);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('resource names as label values', () => {
  it('stay distinct and unchanged on /metrics, whatever characters they contain', async () => {
    const metrics = makeMetrics();
    for (const name of ODD_NAMES) metrics.recordEvent(of(LOST, name));
    const lost = [...(await readSeries(metrics))].filter(
      ([series]) =>
        series.startsWith('redis_lock_lost_total') && labelOf(series, 'detected_by') === 'deadline',
    );
    expect(lost.map(([series, value]) => [labelOf(series, 'resource'), value])).toEqual(
      ODD_NAMES.map((name) => [name, 1]),
    );
    expect(({} as Record<string, unknown>).polluted).toBeUndefined();
  });

  it('merge into one series when they differ only in lone surrogates, to avoid duplicate series in a scrape', async () => {
    const metrics = makeMetrics();
    for (const name of ['\ud800', '\ud801', '\ufffd']) metrics.recordEvent(of(LOST, name));
    const series = await readSeries(metrics);
    expect(
      series.get('redis_lock_lost_total{store="default",resource="\ufffd",detected_by="deadline"}'),
    ).toBe(3);
    expect(series.get('redis_lock_exporter_resources')).toBe(1);
  });
});

describe('the cardinality limit on resources', () => {
  it('reduces 200,000 resources to 200 names plus __other__, without losing an event from the total', async () => {
    const metrics = makeMetrics();
    for (let index = 0; index < 200_000; index += 1) metrics.recordEvent(of(LOST, `r${index}`));
    const series = await readSeries(metrics);
    const lost = [...series].filter(([name]) => name.startsWith('redis_lock_lost_total{'));
    expect(new Set(lost.map(([name]) => labelOf(name, 'resource'))).size).toBe(201);
    expect(lost.reduce((sum, [, value]) => sum + value, 0)).toBe(200_000);
    expect(series.get('redis_lock_exporter_label_overflow_total{label="resource"}')).toBe(199_800);
    expect(series.get('redis_lock_exporter_resources')).toBe(50_200);
    expect(series.size).toBeLessThan(201 * 132);
  });

  it('lets an admitted resource keep counting in its own series after the limit is reached', async () => {
    const metrics = makeMetrics({ resourceCap: 2 });
    for (const name of ['a', 'b', 'c', 'a', 'd', 'a']) metrics.recordEvent(of(LOST, name));
    const series = await readSeries(metrics);
    const lost = (name: string) =>
      series.get(`redis_lock_lost_total{store="default",resource="${name}",detected_by="deadline"}`);
    expect(['a', 'b', 'c', '__other__'].map(lost)).toEqual([3, 1, undefined, 2]);
  });
});

describe('NaN, negative or infinite values from a release event', () => {
  it('are omitted and counted as refused, while the release itself is still counted', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent(of(RELEASE, 'stock'));
    const bad = { ...of(RELEASE, 'stock'), holdMs: Number.NaN, peakUse: -1 } as LockEvent;
    metrics.recordEvent(bad);
    metrics.recordEvent({ ...of(RELEASE, 'stock'), leaseMs: 0 } as LockEvent);
    const series = await readSeries(metrics);
    const labels = '{store="default",resource="stock"}';
    expect(series.get(`redis_lock_release_total${labels}`)).toBe(3);
    expect(series.get(`redis_lock_hold_seconds_count${labels}`)).toBe(2);
    expect(series.get(`redis_lock_hold_seconds_sum${labels}`)).toBeCloseTo(1.6245, 4);
    expect(series.get(`redis_lock_last_hold_lease_ratio${labels}`)).toBeCloseTo(0.2707, 4);
    const refused = (family: string) =>
      series.get(`redis_lock_exporter_values_refused_total{family="redis_lock_${family}"}`);
    expect(['hold_seconds', 'lease_peak_use_ratio', 'hold_lease_ratio'].map(refused)).toEqual([1, 1, 2]);
  });
});

describe('the exporter’s own metrics', () => {
  it('change only the series being counted or set, and no other', async () => {
    const metrics = makeMetrics();
    const before = await readSeries(metrics);
    metrics.count('exporter_batches_total', 1, 'accepted');
    metrics.count('exporter_events_received_total', 9);
    metrics.count('exporter_producer_dropped_total', 7, 'queue_full');
    metrics.count('exporter_producer_dropped_total', 5, 'other');
    metrics.count('exporter_requests_refused_total', 2, 'local', 'bad_query');
    metrics.setProducers(8);
    const moved = [...(await readSeries(metrics))].filter(([name, value]) => value !== before.get(name));
    expect(
      Object.fromEntries(moved.map(([name, value]) => [name.replace('redis_lock_exporter_', ''), value])),
    ).toEqual({
      'batches_total{result="accepted"}': 1,
      events_received_total: 9,
      'producer_dropped_total{reason="queue_full"}': 7,
      'producer_dropped_total{reason="other"}': 5,
      'requests_refused_total{listener="local",reason="bad_query"}': 2,
      producers: 8,
    });
    const counter = 'exporter_producer_dropped_total';
    expect([metrics.totalOf(counter), metrics.totalOf(counter, 'other')]).toEqual([12, 5]);
  });

  it('show build_info, and event and drop counters at 0, before any event arrives', async () => {
    const series = await readSeries(makeMetrics());
    expect(series.get('redis_lock_exporter_build_info{version="1.2.3"}')).toBe(1);
    expect(series.get('redis_lock_exporter_events_total{kind="lost"}')).toBe(0);
    expect(series.get('redis_lock_exporter_producer_dropped_total{reason="queue_full"}')).toBe(0);
  });
});

describe('metrics recorders in one process', () => {
  // prometheus/client_js#196, #334, willsoto/nestjs-prometheus#1928.
  it('count independently, and register nothing in prom-client’s global registry', async () => {
    collectDefaultMetrics({ register: new Registry() });
    const [first, second] = [makeMetrics({ processMetrics: true }), makeMetrics({ processMetrics: true })];
    first.recordEvent(of(LOST, 'stock'));
    expect((await readSeries(first)).get(LOST_SERIES)).toBe(1);
    expect((await readSeries(second)).has(LOST_SERIES)).toBe(false);
    expect(register.getMetricsAsArray()).toEqual([]);
  });

  it('render identical output for two concurrent scrapes', async () => {
    const metrics = makeMetrics();
    for (let index = 0; index < 30; index += 1) metrics.recordEvent(of(RELEASE, `r${index}`));
    const [first, second] = await Promise.all([readPage(metrics), readPage(metrics)]);
    expect(first).toBe(second);
    expect(first).toBe(await readPage(metrics));
  });
});

/** Everything that can be on a page, small. */
