import { CATALOGUE } from '../../exporter/metrics/catalogue/catalogue.js';
import { type FamilySpec, METRIC_PREFIX } from '../../exporter/metrics/catalogue/spec.js';
import type { Source } from '../../exporter/model/events.js';
import { code, page, table } from './markdown.js';

/** The metrics to begin with, and the question that each answers. */
const FIRST: Readonly<Record<string, string>> = {
  acquire_failures_total: 'How many calls did not get their lock?',
  hold_lease_ratio: 'How close do holders come to the end of their lease?',
  release_not_owned_total: 'Did an unlock return 0?',
  renewals_total: 'How often are leases renewed?',
  up: 'Can the exporter read Redis?',
  keys: 'How many locks are held?',
  keys_without_expiry: 'Would a lock stay forever if its holder died?',
  observed_expired_total: 'Do locks expire instead of being released?',
  lost_total: 'Did a holder work on after its lock was gone?',
  overlaps_total: 'Did two processes hold one lock at the same time?',
};

const SOURCES: Readonly<Record<Source, string>> = {
  sweep: 'periodic scans of the lock keys. Any library, on by default',
  watch: 'Redis reports each change of a lock key. Any library, on by default',
  trace: '[`--trace`](../security.md#the-trace) in any mode. Any library, with MONITOR',
  trace_always: '`--trace always`, or `--trace auto` on a quiet Redis',
  client: 'events of the [Node.js lock client](../client.md)',
};

/** `docs/reference/metrics.md`: the catalogue. */
export function metricsPage(): string {
  return page(
    'Metrics',
    '## Ten to begin with',
    Object.entries(FIRST).map(firstItem).join('\n'),
    '## Sources',
    `A metric needs one of the sources listed after **from**. For a resource without any of them it is absent, not 0. ${code('redis_lock_resource_source_info')} shows which sources each resource has.`,
    Object.entries(SOURCES)
      .map(([source, meaning]) => `- **${source}**: ${meaning}.`)
      .join('\n'),
    '## All metrics',
    `New counters and histograms about locks show 0 for ${code('--first-increment-hold')}, so that ${code('increase()')} sees their first increments. Metrics from **exporter** need no source. An **eager** metric appears with the first sign of its resource, a **lazy** one when its feature is first used. Names, labels and meanings change only with a new major version.`,
    table(['name', 'type', 'unit', 'labels', 'from', 'created', 'meaning'], CATALOGUE.map(row)),
    '## Seeded label values',
    'These series start at 0 as soon as their metric appears.',
    table(['name', 'labels', 'values'], CATALOGUE.flatMap(seedRow)),
    '## Buckets',
    table(['name', 'upper bounds'], CATALOGUE.flatMap(bucketRow)),
  );
}

function firstItem([key, question]: [string, string], at: number): string {
  const spec = CATALOGUE.find(({ name }) => name === METRIC_PREFIX + key);
  if (spec === undefined) throw new Error(`${key} is not in the catalogue`);
  return `${at + 1}. ${code(spec.name)}: ${question} From: ${spec.sources.join(', ')}.`;
}

function row(spec: FamilySpec): string[] {
  const { name, type, unit, labels, sources, created, help } = spec;
  return [
    code(name),
    type,
    unit,
    labels.map(code).join(', '),
    sources.join(', ') || 'exporter',
    created,
    help,
  ];
}

function seedRow({ name, labels, seeds }: FamilySpec): string[][] {
  if (!seeds || seeds.length === 0) return [];
  const own = labels.filter((label) => label !== 'store' && label !== 'resource');
  return [[code(name), own.map(code).join(', '), seeds.map((values) => code(values.join(' '))).join(', ')]];
}

function bucketRow(spec: FamilySpec): string[][] {
  return spec.type === 'histogram' ? [[code(spec.name), spec.buckets.join(', ')]] : [];
}
