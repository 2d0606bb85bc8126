import { CommandFault } from '../command.js';
import type { ExporterClient } from '../exporter-client.js';
import type { CountedSample } from './counted-series.js';
import { type HotLock, REPORT_FAMILIES, type ReportNumbers } from './report-source.js';

interface Status {
  readonly uptimeS: number;
  readonly listeners: { readonly metrics: string };
}

const LINE = /^redis_lock_(\w+)\{(.*)\} (\S+)$/;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;
const ESCAPES: Readonly<Record<string, string>> = { '\\n': '\n', '\\"': '"', '\\\\': '\\' };

/** Reads one exporter's counts since its start. @throws CommandFault */
export async function readFromExporter(exporter: ExporterClient): Promise<ReportNumbers> {
  const { uptimeS, listeners } = (await exporter.ask('/api/v1/status')) as Status;
  const { locks } = (await exporter.ask('/api/v1/hot')) as { locks: readonly HotLock[] };
  const page = await exporter.readPage(`${listeners.metrics}/metrics`);
  return {
    source: `the exporter at ${exporter.address}, since its start`,
    periodMs: uptimeS * 1000,
    samples: parseMetrics(page),
    hotLocks: locks,
  };
}

/** The series of a metrics page that a report needs. @throws CommandFault when the page has no lock metrics */
function parseMetrics(page: string): CountedSample[] {
  if (!page.includes('redis_lock_')) throw new CommandFault('the page of metrics has nothing about locks');
  return page.split('\n').flatMap((line) => {
    const [, name = '', labels = '', value] = LINE.exec(line) ?? [];
    if (!Object.hasOwn(REPORT_FAMILIES, name)) return [];
    const pairs = [...labels.matchAll(LABEL)].map(([, label, text = '']) => [
      label,
      text.replace(/\\[n"\\]/g, (escaped) => ESCAPES[escaped] ?? escaped),
    ]);
    return [{ name, labels: Object.fromEntries(pairs), value: Number(value) }];
  });
}
