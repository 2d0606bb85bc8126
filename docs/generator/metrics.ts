import { CATALOGUE } from '../../exporter/metrics/catalogue/catalogue.js';
import { type FamilySpec, METRIC_PREFIX } from '../../exporter/metrics/catalogue/spec.js';
import { code, table } from './markdown.js';

const isOurs = ({ name }: FamilySpec) => name.startsWith(METRIC_PREFIX);

/** The generated parts of `metrics.md`. */
export const METRIC_PARTS = {
  metrics: () =>
    table(
      ['name', 'type', 'unit', 'labels', 'from', 'created', 'meaning'],
      CATALOGUE.filter(isOurs).map(row),
    ),
  'process-metrics': () =>
    table(['name', 'type', 'unit', 'labels'], CATALOGUE.filter((spec) => !isOurs(spec)).map(processRow)),
  seeds: () => table(['name', 'labels', 'values'], CATALOGUE.flatMap(seedRow)),
  buckets: () => table(['name', 'upper bounds'], CATALOGUE.flatMap(bucketRow)),
};

function processRow({ name, type, unit, labels }: FamilySpec): string[] {
  return [code(name), type, unit, labels.map(code).join(', ') || '–'];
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
