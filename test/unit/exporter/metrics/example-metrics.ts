import type { LockEvent } from '../../../../contract/wire/event.js';
import { EXAMPLE_EVENTS, exampleBatch } from '../../contract/examples.js';
import type { Metrics } from './page-reader.js';
import { sampleReport } from './page-reader.js';

const [RELEASE] = EXAMPLE_EVENTS.release;

/** Resource names that need escaping, or that look like something else. */
export const ODD_NAMES = [
  'a"b',
  'a\\b',
  'a\\',
  'a\\"b',
  'a\\nb',
  'a\nb',
  'a\rb',
  '\u{1F512} 锁',
  '__proto__',
  'constructor',
  'hasOwnProperty',
  'x,owner:y',
  'x",store="y',
  '{}',
  ' ',
  '# HELP x',
];

export function of(event: LockEvent | undefined, resource: string): LockEvent {
  if (event === undefined) throw new Error('the example is missing');
  return { ...event, resource };
}

export function fillWithEverything(metrics: Metrics): void {
  for (const event of exampleBatch().events) metrics.recordEvent(event);
  metrics.recordEvent({ ...of(RELEASE, 'stock'), holdMs: 9000, renewals: 9, peakUse: 0.4 } as LockEvent);
  metrics.recordFinding({ kind: 'overlap', resource: 'stock' });
  metrics.count('exporter_batches_total', 1, 'accepted');
  metrics.count('exporter_events_received_total', exampleBatch().events.length);
  for (const { kind } of exampleBatch().events) metrics.count('exporter_events_total', 1, kind);
  metrics.setProducers(1);
  const sample = sampleReport({
    durationMs: 12.5,
    truncated: true,
    incomplete: ['max_keys'],
    resources: [
      {
        resource: 'stock',
        keys: 3,
        withoutExpiry: 1,
        earliestExpiryMs: 1_796_000_001_000,
        latestExpiryMs: 1_796_000_002_000,
        oldestHoldS: 4,
      },
    ],
  });
  metrics.publishSample(sample);
  for (const kind of ['ghost_holder', 'zombie_renewal', 'fence_regression'] as const)
    metrics.recordFinding({ kind, resource: 'stock' });
  metrics.recordFinding({ kind: 'abandoned', takenOver: true, resource: 'stock' });
  metrics.recordFinding({ kind: 'overlap_end', resource: 'stock', lengthMs: 1500 });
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
  metrics.publishHotLocks([{ resource: 'stock', lock: 'ffffffffffffffff', ...hot }]);
}
