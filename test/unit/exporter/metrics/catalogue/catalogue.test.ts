import { describe, expect, it } from 'vitest';
import {
  ACQUIRE_FAILURE_REASONS,
  ACQUIRE_MODES,
  REDIS_REASONS,
} from '../../../../../contract/wire/outcomes.js';
import { BATCH_RESULTS, REJECT_REASONS } from '../../../../../contract/wire/refusals.js';
import { Evidence } from '../../../../../exporter/findings/evidence.js';
import { NOBODY } from '../../../../../exporter/findings/finding.js';
import { KeptFinding } from '../../../../../exporter/findings/list.js';
import { showFinding } from '../../../../../exporter/findings/shown-finding.js';
import {
  CATALOGUE,
  LEFT_OUT_PROCESS_FAMILIES,
  PROCESS_FAMILIES,
} from '../../../../../exporter/metrics/catalogue/catalogue.js';
import { EVENT_FAMILIES } from '../../../../../exporter/metrics/catalogue/events.js';
import { EXPORTER_FAMILIES } from '../../../../../exporter/metrics/catalogue/exporter.js';
import type { FamilySpec } from '../../../../../exporter/metrics/catalogue/spec.js';
import { createProcessRegistry } from '../../../../../exporter/metrics/process.js';
import { FakeClock } from '../../../../support/clocks.js';
import { itNeeds } from '../../../../support/platform.js';
import { exampleBatch } from '../../../contract/examples.js';
import { makeMetrics, readPage, sampleReport } from '../page-reader.js';

const OWN = CATALOGUE.filter(({ name }) => name.startsWith('redis_lock_'));
const SUFFIX: Record<FamilySpec['unit'], RegExp> = {
  seconds: /_seconds(_total)?$/,
  timestamp_seconds: /_timestamp_seconds$/,
  ratio: /_ratio$/,
  count: /^(?!.*_(seconds|ratio|bytes|info)$)/,
  rank: /_(verdict|rank)$/,
  boolean: /(_up|_truncated|_incomplete|_watching|_tracing|_listed|_only|_successful|_would_page|_expected)$/,
  info: /_info$/,
  bytes: /_bytes(_total)?$/,
};

describe('the metric catalogue', () => {
  it('has no duplicate metric names', () => {
    const names = CATALOGUE.map(({ name }) => name);
    expect(names).toEqual([...new Set(names)]);
  });

  it.each(OWN)('$name: name, help and labels follow the conventions', (spec) => {
    expect(spec.name).toMatch(/^redis_lock_[a-z]+(_[a-z]+)*$/);
    expect(spec.name.endsWith('_total')).toBe(spec.type === 'counter');
    expect(spec.name).toMatch(SUFFIX[spec.unit]);
    expect(spec.help).toMatch(/^["A-Z0-9].{20,}\.$/s);
    if (spec.sources.length > 0) expect(spec.labels[0]).toBe('store');
    expect(spec.labels.indexOf('resource')).toBeLessThanOrEqual(1);
    expect(new Set(spec.labels).size).toBe(spec.labels.length);
  });

  it.each(OWN)(
    '$name: each pre-created series has a value for every label other than store and resource',
    (spec) => {
      const own = spec.labels.filter((label) => label !== 'store' && label !== 'resource');
      for (const seed of spec.seeds ?? []) expect(seed).toHaveLength(own.length);
      if (own.length === 0) expect(spec.seeds).toBeUndefined();
    },
  );

  it.each(OWN.filter((spec) => spec.type === 'histogram'))(
    '$name: bucket bounds increase strictly, and a ratio has no bound of exactly 1',
    (spec) => {
      if (spec.type !== 'histogram') throw new Error('filtered above');
      expect(spec.buckets).toEqual([...spec.buckets].sort((a, b) => a - b));
      expect(new Set(spec.buckets).size).toBe(spec.buckets.length);
      if (spec.unit === 'ratio') expect(spec.buckets).not.toContain(1);
    },
  );

  it('has hold_lease_ratio buckets at 0.8, several around 1, and up to at least 5', () => {
    const { buckets } = EVENT_FAMILIES.hold_lease_ratio;
    expect(Math.max(...buckets)).toBeGreaterThanOrEqual(5);
    expect(buckets).toContain(0.8);
    expect(buckets.filter((bound) => bound > 0.8 && bound < 1.3).length).toBeGreaterThanOrEqual(4);
  });

  it('pre-creates failure series only with modes and reasons that the event contract defines', () => {
    for (const [mode, reason] of EVENT_FAMILIES.acquire_failures_total.seeds) {
      expect(ACQUIRE_MODES).toContain(mode);
      expect(ACQUIRE_FAILURE_REASONS).toContain(reason);
    }
    for (const [reason] of EVENT_FAMILIES.release_failures_total.seeds)
      expect(REDIS_REASONS).toContain(reason);
  });

  it('pre-creates a series for exactly each batch result and each event rejection reason', () => {
    expect(EXPORTER_FAMILIES.exporter_batches_total.seeds.flat()).toEqual([...BATCH_RESULTS]);
    expect(EXPORTER_FAMILIES.exporter_events_rejected_total.seeds.flat()).toEqual([...REJECT_REASONS]);
  });
});

describe('the /metrics response and the metric catalogue', () => {
  it('have exactly the same metrics, types, help texts and labels', async () => {
    const policy = {
      kind: 'cron',
      page: true,
      expiry: 'required',
      events: 'expected',
      pageOn: 'overruns',
      intervalMs: 60_000,
    } as const;
    const byResource = new Map([['nightly', policy]]);
    const metrics = makeMetrics({ policies: { byResource, byDefault: policy, team: 'shop' } });
    for (const event of exampleBatch().events) metrics.recordEvent(event);
    const sample = sampleReport({
      truncated: true,
      incomplete: ['max_keys'],
      libraries: { redisson: 3 },
      resources: [
        {
          resource: 'stock',
          keys: 3,
          withoutExpiry: 1,
          earliestExpiryMs: 1_796_000_001_000,
          latestExpiryMs: 1_796_000_002_000,
          oldestHoldS: 4,
          oldestRenewedHoldS: 3,
        },
      ],
    });
    metrics.publishSample(sample);
    metrics.publishBlocked([{ resource: 'stock', troubled: { stuck: 1 }, waiters: 2, oldestMutexHoldS: 3 }]);
    metrics.publishRefusals([{ cause: 'readonly', risingMs: 0 }]);
    metrics.watchChanged('ok', 1_796_000_000_000);
    for (const kind of ['ghost_holder', 'zombie_renewal', 'fence_regression'] as const)
      metrics.recordFinding({ kind, resource: 'stock' });
    metrics.recordFinding({ kind: 'abandoned', takenOver: true, resource: 'stock' });
    metrics.recordFinding({ kind: 'overlap_end', resource: 'stock', lengthMs: 1500 });
    metrics.countOverruns('stock', 1);
    metrics.countLikelyLost('stock');
    metrics.countUnmatched('stock', 'not_holder');
    metrics.countUnwatched('stock', 1500);
    metrics.publishTracing({ mode: 'always', reason: 'ok' });
    metrics.publishHolders([{ resource: 'stock', holders: 3, unsure: 1 }]);
    metrics.publishStandings([{ resource: 'stock', unreported: 2, orphans: 1, reportingWithoutExpiry: 0 }]);
    const hot = {
      attempts: 12,
      holds: 4,
      contendedRatio: 0.5,
      busyRatio: 0.75,
      meanHoldMs: 1500,
      gaveUpCalls: 2,
      longestHoldMs: 2500,
    };
    metrics.publishSources(
      [['stock', 'watch']],
      () => 'redis-py',
      () => true,
    );
    metrics.publishExpectedRefusals([['stock', true]]);
    metrics.publishVerdict([['stock', 'safe']]);
    metrics.publishPaging([['stock', 'ok']]);
    metrics.publishReadingNotes({ own: true, others: false, clients: undefined });
    metrics.publishMissingEvents([['stock', 'not_here', 'shop']]);
    metrics.markEvent('joined', 'lost', new FakeClock().wallMs() - 60_000);
    metrics.markEvent('joined', 'lost');
    metrics.publishSaving('ok');
    metrics.services.add({ resource: 'stock', kind: 'failure', app: 'shop', reason: 'no_auth' });
    metrics.services.setHolders([{ resource: 'stock', kind: 'hang', app: 'shop', instance: 'a', heldMs: 1 }]);
    const holder = { ...NOBODY, app: 'shop' };
    const loss = showFinding(
      { kind: 'lost', resource: 'stock', lock: '', holder, loss: null, goneUs: undefined, cause: 'pause' },
      { id: '', store: '', foundAtMs: 0 },
    );
    const publishedAs = [{ resource: 'stock', kinds: ['lost' as const], atMs: Number.MAX_SAFE_INTEGER }];
    metrics.readLossesFrom({
      findings: () => [new KeptFinding({ ...loss, publishedAs }, new Evidence())],
      appOf: () => undefined,
    });
    metrics.publishHotLocks([{ resource: 'stock', lock: '0123456789abcdef', ...hot }]);
    metrics.publishHotKeys([{ resource: 'stock', lock: '0123456789abcdef', key: 'lock:stock:1' }]);
    metrics.recordEvent({ ...exampleReleaseOfRenewed(), holdMs: Number.NaN });
    expect(familiesOn(await readPage(metrics))).toEqual(
      OWN.map(({ name, type, help, labels }) => ({
        name,
        type,
        help: escapeHelp(help),
        labels: [...labels].sort(),
      })).map(
        // Nothing failed to render.
        (family) => (family.name.endsWith('render_errors_total') ? { ...family, labels: [] } : family),
      ),
    );
  });

  itNeeds('Linux')('have the same default process metrics of prom-client', () => {
    const registered = createProcessRegistry().getMetricsAsArray() as unknown as {
      name: string;
      help: string;
      type: string;
      labelNames: string[];
    }[];
    expect(
      registered.map(({ name, help, type, labelNames }) => ({ name, help, type, labels: labelNames })),
    ).toEqual(PROCESS_FAMILIES.map(({ name, help, type, labels }) => ({ name, help, type, labels })));
    for (const name of LEFT_OUT_PROCESS_FAMILIES)
      expect(registered.map((family) => family.name)).not.toContain(name);
  });
});

function exampleReleaseOfRenewed() {
  const release = exampleBatch().events.find((event) => event.kind === 'release');
  if (release?.kind !== 'release') throw new Error('the example batch has no release');
  return { ...release, renewals: 3 };
}

interface FamilyOnPage {
  name: string;
  type: string;
  help: string;
  labels: string[];
}

function familiesOn(page: string): FamilyOnPage[] {
  const families: FamilyOnPage[] = [];
  for (const line of page.trim().split('\n')) {
    const [, kind, name = '', rest = ''] = /^# (HELP|TYPE) (\S+) (.*)$/.exec(line) ?? [];
    const last = families.at(-1);
    if (kind === 'HELP') families.push({ name, type: '', help: rest, labels: [] });
    else if (kind === 'TYPE' && last) last.type = rest;
    else if (last) last.labels = [...new Set([...last.labels, ...labelsIn(line)])].sort();
  }
  return families;
}

function labelsIn(line: string): string[] {
  return [...line.matchAll(/[{,]([a-z_]+)="/g)]
    .map(([, label = '']) => label)
    .filter((label) => label !== 'le');
}

function escapeHelp(help: string): string {
  return help.replace(/\\/g, '\\\\').replace(/\n/g, '\\n');
}
