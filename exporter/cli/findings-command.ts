import type { ShownFinding } from '../correlation/findings.js';
import { countText, plainText, shortTime } from '../text/plain-text.js';
import { type Command, readSettings } from './command.js';
import { readFlagsOnly } from './command-line.js';
import { ExporterClient } from './exporter-client.js';
import { type Column, tableLines } from './text/table.js';

const FLAGS = { exporter: 'text', resource: 'text', json: 'switch' } as const;

interface FindingsAnswer {
  readonly sinceAtMs: number;
  readonly total: number;
  readonly findings: readonly ShownFinding[];
}

/** Lists an exporter's recent findings. */
export const FINDINGS: Command = {
  name: 'findings',
  usage: '[--resource NAME] [--json] [--exporter ADDRESS] [options]',
  purpose: 'lists what a running exporter found: overlaps, losses, dead holders',
  help: `Lists the findings that a running exporter remembers, newest first. LOCK is an id:
\`redis-lock-exporter timeline LOCK\` shows what led to the finding.

  --resource NAME    only those of one resource
  --json             the exporter's own answer
  --exporter ADDRESS its --local-listen, such as 127.0.0.1:9723 or unix:/path; by default that of these settings
`,
  run: async (argv, tools) => {
    const line = readFlagsOnly(argv, FLAGS);
    const settings = readSettings(line, tools);
    const exporter = new ExporterClient(line.flags.exporter, settings, tools);
    const answer = (await exporter.ask('/api/v1/findings')) as FindingsAnswer;
    const { resource, json } = line.flags;
    const findings = answer.findings.filter((one) => resource === undefined || one.resource === resource);
    if (json) tools.writeOut(`${JSON.stringify({ ...answer, findings }, null, 2)}\n`);
    else tools.writeOut(findingsText({ ...answer, findings }, tools.clock.wallMs(), tools.width));
  },
};

function findingsText({ sinceAtMs, total, findings }: FindingsAnswer, nowMs: number, width?: number): string {
  const start = `the exporter's start ${shortTime(nowMs - sinceAtMs)} ago`;
  if (findings.length === 0)
    return `Nothing was found since ${start}.\nFindings need a lock client; \`report\` counts expired locks of other libraries.\n`;
  const columns: readonly Column<ShownFinding>[] = [
    { title: 'AGO', text: ({ foundAtMs }) => shortTime(nowMs - foundAtMs), align: 'right' },
    { title: 'FOUND', text: ({ kind }) => kind },
    { title: 'RESOURCE', text: (one) => plainText(one.resource), minWidth: 10 },
    { title: 'LOCK', text: ({ lock }) => lock },
    { title: 'HOLDER', text: ({ holder }) => partyText(holder), minWidth: 8 },
    { title: 'OTHER', text: ({ other }) => partyText(other), minWidth: 8 },
    { title: 'CAUSE', text: ({ cause }) => cause ?? '' },
  ];
  return `${[`${countText(total, 'finding')} since ${start}`, '', ...tableLines(findings, columns, width)].join('\n')}\n`;
}

function partyText(party: ShownFinding['other']): string {
  const { app, instance, owner } = party ?? {};
  return plainText([app, instance].filter(Boolean).join(' ') || (owner?.slice(0, 8) ?? ''));
}
