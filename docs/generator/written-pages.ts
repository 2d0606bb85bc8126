import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROMETHEUS_REASONS, REASONS } from '../../exporter/model/reasons.js';
import { page, table } from './markdown.js';

const TITLES = {
  'running.md': 'Details of operation',
  'paging.md': 'Details of paging',
  'trace.md': 'Details of the trace',
  'alerts.md': 'All alerts',
  'chart.md': 'Details of the Helm chart',
  'report.md': 'The capacity report',
  'panels.md': 'Panels of the dashboards',
};

/** Reference pages that are written by hand, in the files of the same names in this folder. */
export function writtenPages(): [name: string, text: string][] {
  return Object.entries(TITLES).map(([name, title]) => {
    const text = readFileSync(join(process.cwd(), 'docs', 'generator', name), 'utf8');
    return [name, page(title, text.replace('<!-- reasons -->', reasonsTable).trimEnd())];
  });
}

function reasonsTable(): string {
  const rows = Object.entries({ ...REASONS, ...PROMETHEUS_REASONS })
    .sort(([, a], [, b]) => b.rank - a.rank)
    .map(([code, { rank, text }]) => [String(rank), code in REASONS ? `\`${code}\`` : '–', text]);
  return table(['value', '`reason`', 'shown as'], rows);
}
