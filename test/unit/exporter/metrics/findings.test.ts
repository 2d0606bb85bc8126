import { describe, expect, it } from 'vitest';
import { acquired } from '../sources/client/events.js';
import { makeMetrics, readSeries } from './page-reader.js';

const OF = { resource: 'stock' } as const;
const of = (family: string, more = '') => `redis_lock_${family}{store="default",resource="stock"${more}}`;

describe('recording a finding in the metrics', () => {
  it.each([
    ['ghost_holder', 'ghost_holders_total'],
    ['zombie_renewal', 'zombie_renewals_total'],
    ['fence_regression', 'fence_regressions_total'],
    ['overlap', 'overlaps_total'],
  ] as const)('counts %s in %s', async (kind, family) => {
    const metrics = makeMetrics();
    metrics.recordFinding({ kind, ...OF });
    expect((await readSeries(metrics)).get(of(family))).toBe(1);
  });

  it.each([true, false])('counts an abandoned hold with the label taken_over="%s"', async (takenOver) => {
    const metrics = makeMetrics();
    metrics.recordFinding({ kind: 'abandoned', takenOver, ...OF });
    const series = await readSeries(metrics);
    expect(series.get(of('abandoned_total', `,taken_over="${takenOver}"`))).toBe(1);
  });

  it.each([true, false])(
    'counts a split brain with the label certain="%s", in a series that starts at 0',
    async (certain) => {
      const metrics = makeMetrics();
      const read = async () =>
        (await readSeries(metrics)).get(
          `redis_lock_split_brains_total{store="default",certain="${certain}"}`,
        );
      expect(await read(), 'only clients can show one').toBeUndefined();
      metrics.recordFinding({ kind: 'overlap', ...OF });
      expect(await read(), 'from the first report on, so that the first one is an increase').toBe(0);
      metrics.recordFinding({ kind: 'split_brain', certain, ...OF });
      metrics.recordFinding({ kind: 'split_brain_end', ...OF });
      expect(await read()).toBe(1);
    },
  );

  it('counts a ghost holder in lost_total with detected_by="sample"', async () => {
    const metrics = makeMetrics();
    metrics.recordFinding({ kind: 'ghost_holder', ...OF });
    expect((await readSeries(metrics)).get(of('lost_total', ',detected_by="sample"'))).toBe(1);
  });

  it('observes the length of an ended overlap in seconds', async () => {
    const metrics = makeMetrics();
    metrics.recordFinding({ kind: 'overlap_end', lengthMs: 2500, ...OF });
    const series = await readSeries(metrics);
    expect(series.get(of('overlap_seconds_sum'))).toBe(2.5);
    expect(series.get(of('overlap_seconds_count'))).toBe(1);
  });

  it('uses counters that are created at 0 on a resource’s first event, so that alerts see the first increase', async () => {
    const metrics = makeMetrics();
    metrics.recordEvent(acquired());
    const series = await readSeries(metrics);
    for (const family of ['ghost_holders_total', 'fence_regressions_total'])
      expect(series.get(of(family))).toBe(0);
    for (const takenOver of ['true', 'false'])
      expect(series.get(of('abandoned_total', `,taken_over="${takenOver}"`))).toBe(0);
  });
});

describe('the gauges of current holds', () => {
  it('lose their series when the next update no longer lists the resource', async () => {
    const metrics = makeMetrics();
    metrics.publishHolders([{ resource: 'stock', holders: 3, unsure: 1 }]);
    metrics.publishStandings([{ resource: 'stock', unreported: 2, orphans: 1, reportingWithoutExpiry: 0 }]);
    const series = await readSeries(metrics);
    expect(
      ['holders', 'unsure_holders', 'foreign_keys', 'orphan_keys'].map((family) => series.get(of(family))),
    ).toEqual([3, 1, 2, 1]);
    metrics.publishHolders([]);
    metrics.publishStandings([]);
    const after = await readSeries(metrics);
    expect(['holders', 'foreign_keys', 'orphan_keys'].map((family) => after.get(of(family)))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('add up the resources beyond the cardinality limit under __other__', async () => {
    const metrics = makeMetrics({ resourceCap: 1 });
    const counts = ['a', 'b', 'c'].map((resource) => ({ resource, holders: 2, unsure: 0 }));
    metrics.publishHolders(counts);
    expect((await readSeries(metrics)).get('redis_lock_holders{store="default",resource="__other__"}')).toBe(
      4,
    );
  });

  it('omit hot_hold_seconds for a hot lock that has no completed hold', async () => {
    const metrics = makeMetrics();
    const lock = {
      lock: '0123456789abcdef',
      attempts: 5,
      holds: 0,
      contendedRatio: 0.2,
      busyRatio: 1,
      meanHoldMs: null,
    };
    metrics.publishHotLocks([{ resource: 'stock', ...lock }]);
    const series = await readSeries(metrics);
    expect(series.get(of('hot_busy_ratio', ',lock="0123456789abcdef"'))).toBe(1);
    expect(series.get(of('hot_hold_seconds', ',lock="0123456789abcdef"'))).toBeUndefined();
  });
});
