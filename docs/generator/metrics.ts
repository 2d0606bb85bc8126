import { CATALOGUE } from '../../exporter/metrics/catalogue/catalogue.js';
import { type FamilySpec, METRIC_PREFIX } from '../../exporter/metrics/catalogue/spec.js';
import { code, table } from './markdown.js';

const OURS = CATALOGUE.filter(({ name }) => name.startsWith(METRIC_PREFIX));

/** The generated parts of `metrics.md`. */
export const METRIC_PARTS = {
  metrics: () => [...new Set(OURS.map(sourcesOf))].map(section).join('\n\n'),
  'process-metrics': () =>
    CATALOGUE.filter((spec) => !OURS.includes(spec))
      .map(({ name }) => code(name))
      .join(', '),
};

function sourcesOf({ sources }: FamilySpec): string {
  return [...sources].sort().join(' or ') || 'the exporter itself';
}

function section(sources: string): string {
  const rows = OURS.filter((spec) => sourcesOf(spec) === sources).map(({ name, type, labels, help }) => [
    type === 'histogram' ? `${code(name)} (histogram)` : code(name),
    labels.map(code).join(', '),
    help,
  ]);
  return `### From ${sources}\n\n${table(['name', 'labels', 'meaning'], rows)}`;
}
