import { table } from '../../../docs/generator/markdown.js';
import type { Day } from '../day.js';
import { isHealthyUse, LOCKS, resourceNamed } from '../locks.js';
import type { Alert } from './alerts.js';
import type { Score, ScoredLoss } from './score.js';

/** The score as Markdown. The totals come last, where a terminal shows them. */
export function scoreText(day: Day, score: Score): string {
  const { script, trace, cache } = day.variant;
  const second = (atMs: number) => String(Math.round((atMs - day.startedMs) / 1000));
  const losses = [...score.scriptedLosses, ...score.otherLosses].map((loss) => [
    second(loss.lostMs),
    loss.key,
    LOCKS[loss.resource].library,
    loss.label || `not scripted: ${loss.outcome}`,
    resultOf(loss) + (loss.wasCalledSafe ? '; **shown as "No loss seen"**' : ''),
  ]);
  const alerts = score.alerts.map((alert) => [
    second(alert.atMs),
    alert.kind,
    alert.name,
    alert.resource ?? '',
    score.falseAlerts.includes(alert) ? '**no**' : 'yes',
  ]);
  const falseFindings = score.falseFindings.map(({ foundAtMs, key, kind }) => [second(foundAtMs), key, kind]);
  return [
    `# Fleet: --script ${script} --trace ${trace} --cache ${cache}`,
    `Redis ${day.redisVersion}, ${second(day.endedMs)} s, ${score.holds.length} holds, load average ${day.load.toFixed(1)}.`,
    ...section('Losses', ['second', 'key', 'library', 'truth', 'result'], losses),
    ...section('Alerts', ['second', 'kind', 'alert', 'resource', 'has a cause'], alerts),
    ...section('False findings', ['second', 'key', 'finding'], falseFindings),
    ...section('Score', ['measure', 'result'], [...totals(score), ...costs(day)]),
    ...section(
      'Not played as scripted',
      ['problem'],
      score.problems.map((problem) => [problem]),
    ),
  ].join('\n\n');
}

function section(title: string, head: string[], rows: string[][]): string[] {
  return rows.length === 0 ? [] : [`## ${title}`, table(head, rows)];
}

function totals(score: Score): string[][] {
  const { scriptedLosses, otherLosses, alerts, falseAlerts, answersWithoutLoss: answers } = score;
  const losses = [...scriptedLosses, ...otherLosses];
  const delays = losses.flatMap((loss) => delaySeconds(loss) ?? []).sort((a, b) => a - b);
  const paged = (list: readonly ScoredLoss[]) =>
    `${list.filter(({ page }) => page).length} of ${list.length}`;
  const falseOf = (kind: Alert['kind']) =>
    [falseAlerts, alerts].map((list) => list.filter((alert) => alert.kind === kind).length).join(' of ');
  const share = (wanted: string) =>
    percent(answers.filter((answer) => answer === wanted).length, answers.length);
  return [
    ['scripted losses that paged', paged(scriptedLosses)],
    ['other losses that paged', paged(otherLosses)],
    [
      'seconds to a new page: median, longest',
      delays.length > 0 ? `${delays[Math.floor(delays.length / 2)]}, ${delays.at(-1)}` : '–',
    ],
    ['false pages', falseOf('page')],
    ['needless tickets', falseOf('ticket')],
    ['alerts for the leader, the job or the throttle', `${alerts.filter(namesHealthyUse).length}`],
    ['false findings that page or join a page', `${score.falseFindings.length}`],
    ['false "No loss seen"', `${losses.filter(({ wasCalledSafe }) => wasCalledSafe).length}`],
    ['verdicts without a loss: Not known, Unsafe', `${share('unknown')}, ${share('unsafe')}`],
  ];
}

function costs({ commandsPerSecond: rates, exporterCpuSeconds, startedMs, endedMs }: Day): string[][] {
  const ofCore = percent(exporterCpuSeconds * 1000, endedMs - startedMs);
  return [
    ['commands a second: exporter, all others', `${Math.round(rates.exporter)}, ${Math.round(rates.others)}`],
    ["the exporter's CPU time", `${exporterCpuSeconds.toFixed(1)} s, ${ofCore} of a core`],
  ];
}

function resultOf(loss: ScoredLoss): string {
  if (!loss.page) return `**no page** (${loss.findings.map(({ kind }) => kind).join(', ') || 'no finding'})`;
  const seconds = delaySeconds(loss);
  return seconds === undefined ? 'joined a page' : `paged after ${seconds} s`;
}

function delaySeconds({ page, lostMs }: ScoredLoss): number | undefined {
  return page && page.atMs >= lostMs ? Math.round((page.atMs - lostMs) / 1000) : undefined;
}

function namesHealthyUse(alert: Alert): boolean {
  const resource = resourceNamed(alert.resource ?? '');
  return resource !== undefined && isHealthyUse(resource);
}

function percent(part: number, whole: number): string {
  return whole === 0 ? '–' : `${((100 * part) / whole).toFixed(1)} %`;
}
