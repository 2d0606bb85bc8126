import { describe, expect, it } from 'vitest';
import { STEP_MS } from '../../../../exporter/model/figures.js';
import { BANDS, CHART_MS, LeaseUseLog } from '../../../../exporter/store/resources/lease-use.js';
import { TimeAxis } from '../../../../exporter/web/axis.js';
import { leaseChart } from '../../../../exporter/web/chart.js';
import type { Scene } from '../../../../exporter/web/parts.js';
import { makeStore, redisson, START_MS } from '../store/make-store.js';

const HOLDER = '285475da-9152-4c83-822a-67ee2f116a79:52';
const hold = (peakUse: number, resource = 'order') => ({
  resource,
  holdMs: peakUse * 1000,
  leaseMs: 1000,
  peakUse,
});

describe('the last hour’s holds kept for the lease-use chart', () => {
  it('stay bounded in number under heavy load, and retain the highest lease use and the longest hold', () => {
    const log = new LeaseUseLog('orders', (name) => name);
    const endMs = START_MS + 2 * CHART_MS;
    for (let atMs = START_MS; atMs <= endMs; atMs += 50) {
      log.add(hold((atMs % 1900) / 2000), atMs);
      if (atMs === START_MS + 1000) log.add(hold(9), atMs);
      if (atMs === endMs - 60_000) for (const share of [1.5, 3, 2]) log.add(hold(share), atMs);
    }
    const holds: { atMs: number; share: number }[] = [];
    log.read(endMs)[0]?.visitHolds((atMs, share) => holds.push({ atMs, share }));
    expect(holds.length).toBeLessThanOrEqual((CHART_MS / STEP_MS) * (BANDS + 1));
    expect(holds.filter(({ share }) => share > 1)).toEqual([{ atMs: endMs - 60_000, share: 3 }]);
    expect(Math.min(...holds.map(({ atMs }) => atMs))).toBeGreaterThan(endMs - CHART_MS);
    expect(log.longest('order', endMs)).toEqual({ holdMs: 3000, leaseMs: 1000, hasExpired: false });
    expect(log.longest('order', endMs + CHART_MS / 4)).toBeNull();
  });

  it('are grouped under one name for resources beyond the cardinality limit', () => {
    const log = new LeaseUseLog('orders', (name) => (name === 'order' ? name : 'other'));
    for (const resource of ['order', 'a', 'b']) log.add(hold(0.5, resource), START_MS);
    expect(log.read(START_MS).map(({ resource }) => resource)).toEqual(['order', 'other']);
  });
});

describe('the lease-use chart of the web UI', () => {
  function chartOf({ answers, clock }: ReturnType<typeof makeStore>): string {
    const scene = { ...answers.findings(), stores: [], nowMs: clock.wallMs() } as unknown as Scene;
    return leaseChart(answers.leaseUse(), scene, START_MS)?.text ?? '';
  }

  it('is left out until a hold has ended', () => {
    expect(chartOf(makeStore())).toBe('');
  });

  it('draws holds that use more of their lease as dots closer to the limit line', async () => {
    const bench = makeStore();
    for (const holdMs of [200, 500, 900]) {
      bench.watch('order:1', redisson(HOLDER, 1000));
      await bench.clock.advance(holdMs);
      bench.watch('order:1');
      await bench.clock.advance(20_000);
    }
    const chart = chartOf(bench);
    const dots = [...chart.matchAll(/M(\d+) (\d+)h0/g)].sort((a, b) => Number(a[1]) - Number(b[1]));
    const lease = Number(/class="limit"[^>]* y1="(\d+)"/.exec(chart)?.[1]);
    const [low = 0, middle = 0, high = 0] = dots.map(([, , y]) => Number(y) - lease);
    expect([middle / low, high / low].map((ratio) => ratio.toFixed(1))).toEqual(['0.6', '0.1']);
    expect(chart).toMatch(/Highest within its lease: 90%, in <a[^>]*>order/);
  });

  it('still counts losses whose findings were evicted from the full findings list', async () => {
    const bench = makeStore();
    bench.store.state.findings.list.limitTo({ grave: 2, expiries: 2 });
    for (const key of ['order:1', 'order:2', 'order:3', 'order:4', 'order:5'])
      await bench.expire(key, HOLDER);
    const listed = bench.answers.findings().findings;
    expect(listed).toHaveLength(2);
    const chart = chartOf(bench);
    expect(chart).toContain('aria-label="4 lost, 1 not known"');
    for (const { id } of listed) expect(chart).toContain(`href="/finding/${id}"`);
  });
});

it('marks every second label of a time axis, so that a phone can hide it', () => {
  const ticks = new TimeAxis(5000, 70_000).ticks(0, 10);
  expect(ticks.map(({ text }) => text.includes('"dim second"'))).toEqual([false, true, false, true]);
});
