import { suggest } from '../config/values.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { FindingAnswer, FindingsAnswer } from '../store/answers.js';
import { mergeFindings } from '../store/merge-answers.js';
import { mergeVerdicts, type Verdict } from '../store/verdict.js';
import { findingFacts } from '../text/finding.js';
import { partyText, REVEAL_HINT, revealedKeyText } from '../text/names.js';
import { capital, countText, plainText, shellWord, shortTime } from '../text/plain.js';
import { type Column, tableLines } from '../text/table.js';
import { entriesText } from '../text/timeline.js';
import { type Command, CommandError } from './command.js';
import { anyText, flagsHelp, readCommandLine, switchFlag, valueFlag } from './command-line.js';
import { ExporterGroup, GROUP_FLAGS, GROUP_HELP } from './exporter-client.js';

const FLAGS = {
  resource: valueFlag('--resource NAME', anyText('name of a resource'), {
    description: 'only those of one resource',
  }),
  json: switchFlag('--json', "the exporter's own answer"),
  ...GROUP_FLAGS,
};

const MAX_TROUBLES = 10;

/** Lists an exporter's recent findings, or shows one with its timeline. */
export const FINDINGS: Command = {
  name: 'findings',
  usage: '[ID] [--resource NAME] [--store NAME] [--json] [--exporter ADDRESS] [options]',
  purpose: 'lists expired and lost locks, and holders that overlapped',
  help: `Lists the findings that a running exporter remembers, newest first. With an ID from that list or
from the log, it shows all facts of one finding, and the timeline around it. The list ends with trouble
that is no loss, such as a stuck holder or a lock without expiry.

${flagsHelp(FLAGS)}
${GROUP_HELP}`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS, 'words');
    const { resource, json } = line.flags;
    const [id, ...rest] = line.words.map((word) => word.trim().toLowerCase());
    if (rest.length > 0) line.problems.push('takes at most one ID');
    else if (id !== undefined && !/^[0-9a-f]{12}$/.test(id))
      line.problems.push(
        'an ID has 12 hex digits; for a key or a lock id use `timeline`, for a resource --resource',
      );
    const exporters = new ExporterGroup(line, tools);
    const nowMs = tools.clock.wallMs();
    const writeJson = (answer: object) => tools.writeOut(`${JSON.stringify(answer, null, 2)}\n`);
    if (id !== undefined) {
      const [finding] = await exporters.ask<FindingAnswer>(`/api/v1/findings/${id}`);
      return json ? writeJson(finding) : tools.writeOut(findingText(finding, nowMs));
    }
    const answers = await exporters.ask<FindingsAnswer>('/api/v1/findings');
    const all = answers.length === 1 ? answers[0] : mergeFindings(answers);
    const findings = all.findings.filter((one) => resource === undefined || one.resource === resource);
    const answer = { ...all, findings };
    if (json) writeJson(answer);
    else {
      const verdict = await askVerdict(exporters, resource);
      const lines =
        findings.length > 0
          ? listLines(answer, resource, nowMs, tools.width)
          : nothingLines(all, resource, verdict, nowMs);
      tools.writeOut(`${[...lines, ...savingLines(all), ...troubleLines(verdict)].join('\n')}\n`);
    }
    exporters.requireAll();
  },
};

function findingText(finding: FindingAnswer, nowMs: number): string {
  const facts = findingFacts(finding, nowMs);
  const width = Math.max(...facts.map(([label]) => label.length));
  const lines = [
    `Finding ${finding.id} of store ${finding.store}`,
    '',
    ...facts.map(([label, text]) => `${label.padEnd(width)}  ${text}`),
    ...(finding.keysRevealed ? [] : ['', REVEAL_HINT]),
    '',
  ];
  if (finding.entries.length === 0) return `${lines.join('\n')}\nIts timeline was not saved.\n`;
  return `${lines.join('\n')}\nThe timeline around it; of other holds only the nearest entries are kept.\n${entriesText(finding.entries)}`;
}

/** Undefined from exporters of a version that gives none. */
async function askVerdict(
  exporters: ExporterGroup,
  resource: string | undefined,
): Promise<Verdict | undefined> {
  const query = resource === undefined ? '' : `?${new URLSearchParams({ resource })}`;
  try {
    return mergeVerdicts(await exporters.ask<Verdict>(`/api/v1/verdict${query}`), resource);
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}

/** Says since when nothing was found, and what may have been missed. */
function nothingLines(
  { sinceAtMs, findings }: FindingsAnswer,
  resource: string | undefined,
  verdict: Verdict | undefined,
  nowMs: number,
): string[] {
  const others = [...new Set(findings.map((one) => plainText(one.resource)))];
  const start = `the exporter's start ${shortTime(nowMs - sinceAtMs)} ago`;
  const doubts = (verdict?.reasons ?? [])
    .filter(({ answer }) => answer !== 'trouble')
    .map(({ statement }) => plainText(statement));
  const hint = resource !== undefined && !verdict?.resources.length ? suggest(resource, others) : '';
  return [
    resource !== undefined && others.length > 0
      ? `No finding of resource "${plainText(resource)}" is listed${hint} since ${start}. Resources with findings: ${others.join(', ')}`
      : `Nothing was found since ${start}.`,
    ...(doubts.length > 0
      ? [`That does not mean that locks are safe: ${[...new Set(doubts)].join('; ')}.`]
      : []),
  ];
}

function troubleLines(verdict: Verdict | undefined): string[] {
  const troubles = verdict?.troubles ?? [];
  const lines = troubles
    .slice(0, MAX_TROUBLES)
    .flatMap(({ resource, statement, advice, held }) => [
      '',
      `${capital(statement)}. Resource: ${plainText(resource)}`,
      ...(held
        ? [
            `  ${revealedKeyText(held) || `Lock ${held.lock}`} is held by ${partyText(held) || 'somebody'} for at least ${shortTime(held.heldMs)}${held.locks > 1 ? `, and there are ${held.locks - 1} more such locks` : ''}.`,
            `  \`redis-lock-exporter locks --resource ${shellWord(plainText(resource))}\` shows its key and holder.`,
          ]
        : []),
      `  ${advice}`,
    ]);
  return troubles.length > MAX_TROUBLES
    ? [...lines, '', `… and ${troubles.length - MAX_TROUBLES} more: --resource chooses one`]
    : lines;
}

function listLines(
  answer: FindingsAnswer,
  resource: string | undefined,
  nowMs: number,
  width?: number,
): string[] {
  const { sinceAtMs, findings, keysRevealed } = answer;
  const earlier = findings.filter(({ foundAtMs }) => foundAtMs < sinceAtMs).length;
  const listed = findings.length - earlier;
  const total = resource === undefined ? Math.max(answer.total, listed) : listed;
  const start = `the exporter's start ${shortTime(nowMs - sinceAtMs)} ago`;
  const head = [
    earlier > 0
      ? `${countText(total + earlier, 'finding')}, ${total || 'none'} of them since ${start}`
      : `${countText(total, 'finding')} since ${start}`,
    total > listed && `${findings.length} of them listed`,
  ];
  const columns: readonly Column<ShownFinding>[] = [
    { title: 'ID', text: ({ id = '' }) => id },
    { title: 'AGO', text: ({ foundAtMs }) => shortTime(nowMs - foundAtMs), align: 'right' },
    {
      title: 'FOUND',
      text: ({ kind, holderSeenAlive }) => `${plainText(kind)}${holderSeenAlive ? ', holder alive' : ''}`,
    },
    { title: 'STORE', text: ({ store = '' }) => (answer.store === null ? store : '') },
    { title: 'RESOURCE', text: (one) => plainText(one.resource), minWidth: 10 },
    { title: 'LOCK', text: (one) => revealedKeyText(one) || one.lock, minWidth: 16 },
    { title: 'HOLDER', text: ({ holder }) => partyText(holder), minWidth: 8 },
    { title: 'OTHER', text: ({ other }) => partyText(other), minWidth: 8 },
    { title: 'CAUSE', text: ({ cause }) => plainText(cause ?? '') },
    { title: 'TRACE', text: ({ traceUrl }) => plainText(traceUrl ?? '') },
  ];
  const hints = [
    findings.some(({ id }) => id) &&
      '`redis-lock-exporter findings ID` shows all facts of one, and its timeline.',
    keysRevealed === false && REVEAL_HINT,
  ].filter((hint) => hint !== false);
  return [
    head.filter(Boolean).join(', '),
    '',
    ...tableLines(findings, columns, width),
    ...(hints.length > 0 ? ['', ...hints] : []),
  ];
}

function savingLines({ saving = 'ok' }: FindingsAnswer): string[] {
  if (saving === 'ok') return [];
  if (saving === 'off') return ['A restart forgets all findings, unless the exporter has a --state-dir.'];
  return [`Findings are not being saved (${plainText(saving)}): the exporter's log says what to do.`];
}
