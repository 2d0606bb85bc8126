import { expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import { createMetrics } from '../../../../exporter/metrics/metrics.js';
import type { Source } from '../../../../exporter/model/events.js';
import { RECENT_MS, STEPS } from '../../../../exporter/model/figures.js';
import { CountHistory } from '../../../../exporter/store/resources/count-history.js';
import { Coverage } from '../../../../exporter/store/resources/coverage.js';

function createBench() {
  const options = {
    clock: systemClock(),
    version: '1',
    firstIncrementHoldMs: 3_600_000,
    processMetrics: false,
  };
  const metrics = createMetrics(options).addStore('s', { byResource: new Map(), byDefault: DEFAULT_POLICY });
  const coverage = new Coverage({ metrics, hasOwner: () => false });
  const history = new CountHistory({ store: 's', ...metrics, coverage, kindOf: () => 'mutex' }, 0);
  coverage.of('order').key = 'order:1';
  const release = (peakUse: number) =>
    metrics.recordEvent({
      kind: 'release',
      outcome: 'released',
      source: 'watch',
      resource: 'order',
      key: 'order:1',
      owner: 'a',
      ownerInfo: undefined,
      library: undefined,
      reports: 'no' as const,
      serverId: undefined,
      serverUs: 0,
      sinceUs: 0,
      holdMs: 1000 * peakUse,
      leaseMs: 1000,
      renewals: 0,
      peakUse,
    });
  const figuresAt = (nowMs: number, source: Source = 'watch', sinceMs: number | null = 0) => {
    coverage.tick(nowMs, {
      isSweeping: true,
      selects: () => true,
      watched: {
        sourcesOf: () => (source === 'watch' ? ['watch'] : []),
        watchedSinceMs: () => sinceMs ?? undefined,
      },
    });
    history.tick(nowMs);
    return history.figures(nowMs)[0];
  };
  return { release, figuresAt };
}

it('a resource’s statistics count new holds at once, and are null for values that no source measures', () => {
  const { release, figuresAt } = createBench();
  for (const peakUse of [0.05, 0.05, 0.6]) release(peakUse);
  expect(figuresAt(1000)).toMatchObject({
    holds: 3,
    renewals: 0,
    calls: null,
    notOwned: null,
    steps: [[3, 0, 0]],
    leaseUseP99: { above: 0.5, atMost: 0.6 },
  });
});

it('resource figures drop holds after 15 minutes, and keep a bounded history after a long pause', () => {
  const { release, figuresAt } = createBench();
  release(0.9);
  expect(figuresAt(RECENT_MS - 1000)?.holds).toBe(1);
  expect(figuresAt(RECENT_MS)).toMatchObject({ holds: 0, leaseUseP99: null });
  expect(figuresAt(100 * RECENT_MS)?.steps).toHaveLength(STEPS);
});

it('a resource’s monitored time (followedMs) excludes the period in which its keys were only scanned, not watched', () => {
  const { figuresAt } = createBench();
  expect(figuresAt(50_000, 'sweep')).toMatchObject({ followedMs: 0, holds: null, renewals: null });
  figuresAt(51_000);
  expect(figuresAt(60_000)).toMatchObject({ followedMs: 9000, periodMs: 60_000 });
});

it.each([
  ['that the settings select', 2000, 58_000],
  ['that was discovered late', null, 10_000],
])(
  'the monitored time (followedMs) of a resource %s starts when the exporter began to watch its keys',
  (_, sinceMs, followedMs) => {
    const { figuresAt } = createBench();
    figuresAt(50_000, 'watch', sinceMs);
    expect(figuresAt(60_000, 'watch', sinceMs)?.followedMs).toBe(followedMs);
  },
);
