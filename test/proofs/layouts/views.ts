// Reads a played workload as its users would: by the guides' queries, the panels, the web UI and `report`.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { Counter, Histogram, Registry } from 'prom-client';
import { DEFAULT_OPTIONS, type RecordingRule } from '../../../alerts/source/rule.js';
import { verdictRules } from '../../../alerts/source/verdict-rule.js';
import { DIAGNOSTICS_CHANNEL } from '../../../client/index.js';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import { overviewPage } from '../../../exporter/web/overview.js';
import { SECOND, START_MS } from '../../simulation/clock.js';
import type { SimulatedExporter } from '../../simulation/exporter.js';
import { labelsOf } from '../../simulation/scrapes.js';
import { askHistory, replayRule, writeHistory } from '../../support/history.js';
import type { WrittenSeries } from '../../support/remote-write.js';
import { recordingsOf } from '../../unit/alerts/shipped.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

/** The cells of a table, by resource and then by the title of the column. */
export type Table = Record<string, Record<string, string>>;

function blocksOf(guide: string, language: string): string[] {
  const text = readFileSync(new URL(`../../../docs/${guide}`, import.meta.url), 'utf8');
  return [...text.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)].flatMap(([, name, code = '']) =>
    name === language ? code : [],
  );
}

/** The first code block of a guide that has this text. */
export function guideBlock(guide: string, language: string, text: string): string {
  const block = blocksOf(guide, language).find((code) => code.includes(text));
  if (block === undefined) throw new Error(`docs/${guide} has no ${language} block with ${text}`);
  return block;
}

/** The query of a guide whose comment begins with this name. */
export function guideQuery(guide: string, name: string): string {
  const queries = blocksOf(guide, 'promql').flatMap((block) => block.split(/^# /m));
  return queries.find((text) => text.toLowerCase().startsWith(name.toLowerCase()))?.replace(/.*\n/, '') ?? '';
}

/** Runs the example for metrics without an exporter. It counts the calls of all pods until `stop`. */
export function startOwnMetrics() {
  const register = new Registry();
  const samples = new Map<string, [number, number][]>();
  let stop = () => {};
  const imports = {
    ...{ Counter, Histogram, register, DIAGNOSTICS_CHANNEL },
    subscribe: (name: string, listener: () => void) => {
      subscribe(name, listener);
      stop = () => void unsubscribe(name, listener);
    },
  };
  const code = guideBlock('../examples/own-metrics.md', 'js', 'DIAGNOSTICS_CHANNEL').replace(
    /^import .*/gm,
    '',
  );
  new Function(...Object.keys(imports), code)(...Object.values(imports));
  return {
    stop,
    async scrape(wallMs: number): Promise<void> {
      for (const [, series = '', value] of (await register.metrics()).matchAll(/^(app_.*) (\S+)$/gm))
        samples.set(series, [...(samples.get(series) ?? []), [wallMs, Number(value)]]);
    },
    series: (): WrittenSeries[] =>
      [...samples].map(([text, samples]) => ({
        labels: { __name__: text.replace(/\{.*/, ''), ...labelsOf(text) },
        samples,
      })),
  };
}

const STATUS_RULES = verdictRules(DEFAULT_OPTIONS.job);

async function replay(url: string, rules: readonly RecordingRule[], endS: number): Promise<void> {
  for (const rule of rules) {
    const step = /^sidecars:|hot_recorded/.test(rule.record) ? 600 : 30;
    await writeHistory(url, await replayRule(url, rule, { start: START_MS / SECOND + 70, end: endS, step }));
  }
}

/**
 * Writes the series, and what the shipped recording rules make of them until `endS`.
 * @param beforeStatus records what else the status reads
 */
export async function record(
  url: string,
  series: readonly WrittenSeries[],
  endS: number,
  beforeStatus = async () => {},
): Promise<void> {
  await writeHistory(url, series);
  const rules = recordingsOf('recording-rules.yml');
  const status = rules.findIndex((rule) => rule.record === STATUS_RULES[0]?.record);
  await replay(url, rules.slice(0, status), endS);
  await beforeStatus();
  await replay(url, rules.slice(status), endS);
}

/** The values of a query by resource. */
export async function valuesOf(url: string, expr: string, atS: number): Promise<Record<string, number>> {
  const { result } = await askHistory(url, expr, { start: atS, end: atS, step: 1 });
  return Object.fromEntries(result.map(({ metric, values }) => [metric.resource, Number(values[0]?.[1])]));
}

export async function runReport(url: string, atS: number, ...flags: string[]): Promise<string> {
  const { out } = await runCli(['report', '--prometheus', url, ...flags], {
    width: 250,
    fetchAnswer: (address, headers) => fetchAnswer(`${address}&time=${atS}`, headers),
  });
  return out;
}

/** The table of resources in the text of `report`. Its numbers end where the two lines of their title end. */
export function reportTable(text: string): Table {
  const [upper = '', lower = '', ...lines] = text.split('\nResources\n')[1]?.split('\n') ?? [];
  const cellsOf = (line: string) =>
    new Map([...line.matchAll(/\S+( \S+)*/g)].map((cell) => [cell.index + cell[0].length, cell[0]]));
  const titles = [...cellsOf(lower)].map(([end, word]) => ({
    end,
    title: [cellsOf(upper).get(end), word].join(' ').trim(),
  }));
  return Object.fromEntries(
    lines.map((line) => [
      line.split(' ')[0],
      Object.fromEntries(titles.map(({ end, title }) => [title, cellsOf(line).get(end)])),
    ]),
  );
}

export function webPage(exporter: SimulatedExporter, wallMs: number): string {
  const view = { store: undefined, resource: undefined, all: true, still: true, sort: undefined };
  return overviewPage(exporter.answers(), view, wallMs);
}

export function textOf(html: string): string {
  return html
    .replace(/<style[\s\S]*?<\/style>|<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
}

/** The table of resources in the web UI. */
export function webTable(page: string): Table {
  const [table = ''] = page.split('<h2>Resources')[1]?.split('</table>') ?? [];
  const [titles = [], ...rows] = table
    .split('<tr')
    .slice(1)
    .map((row) => [...row.matchAll(/<t[hd]\b[^>]*>([\s\S]*?)<\/t[hd]>/g)].map(([, cell = '']) => cell));
  return Object.fromEntries(
    rows.map((cells) => [
      textOf(/<b>([\s\S]*?)<\/b>/.exec(cells[0] ?? '')?.[1] ?? ''),
      Object.fromEntries(cells.map((cell, at) => [textOf(titles[at] ?? ''), textOf(cell)])),
    ]),
  );
}
