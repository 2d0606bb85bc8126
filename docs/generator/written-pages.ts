import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OPTIONS } from '../../exporter/config/options.js';
import { PROMETHEUS_REASONS, REASONS } from '../../exporter/model/reasons.js';
import { table } from './markdown.js';

const WRITTEN_PAGES = [
  'alerts.md',
  'application-counters.md',
  'chart.md',
  'client-behaviour.md',
  'command-output.md',
  'glossary.md',
  'layouts.md',
  'limits.md',
  'lock-types.md',
  'migration.md',
  'paging.md',
  'panels.md',
  'redis.md',
  'report-a-loss.md',
  'report.md',
  'running.md',
  'trace.md',
];
/** Stops at the next comment, so that a missing end marker cannot swallow written text. */
const GENERATED_PART = /<!--generated:(\S+?)-->(?:(?!<!--)[\s\S])*(<!--end-->)?/g;

/** The pages of `docs/reference/` that are edited in place, with their generated parts up to date. */
export function writtenPages(): [name: string, text: string][] {
  return WRITTEN_PAGES.map((name) => [name, fillIn(read(`docs/reference/${name}`))]);
}

/**
 * Rewrites the text between `<!--generated:PART-->` and `<!--end-->`. PART is `FILE:NAME` for a number in a source
 * file, `option:NAME` for the default of an option, or `reasons` for the table of the verdict's reasons.
 */
export function fillIn(text: string): string {
  return text.replaceAll(GENERATED_PART, (_, part: string, end: string | undefined) => {
    if (end === undefined) throw new Error(`add <!--end--> after the generated part ${part}`);
    return `<!--generated:${part}-->${generate(part)}${end}`;
  });
}

function generate(part: string): string {
  if (part === 'reasons') return `\n\n${reasonsTable()}\n\n`;
  const [source = '', name] = part.split(':');
  if (name === undefined) throw new Error(`there is no generated part ${part}`);
  return (source === 'option' ? defaultOf(`--${name}`) : figureIn(source, name)).toLocaleString('en-US');
}

function figureIn(path: string, name: string): number {
  const [, number] = new RegExp(`\\b${name}\\b(?:: \\w+)? ?[:=] ?([\\d_]+)`).exec(read(path)) ?? [];
  if (number === undefined) throw new Error(`${path} has no number ${name}`);
  return Number(number.replaceAll('_', ''));
}

function defaultOf(flag: string): number {
  const number = Number(Object.values(OPTIONS).find((option) => option.flag === flag)?.default);
  if (Number.isNaN(number)) throw new Error(`${flag} has no number as its default`);
  return number;
}

function reasonsTable(): string {
  const rows = Object.entries({ ...REASONS, ...PROMETHEUS_REASONS })
    .sort(([, a], [, b]) => b.rank - a.rank)
    .map(([code, { rank, text }]) => [String(rank), code in REASONS ? `\`${code}\`` : '–', text]);
  return table(['value', '`reason`', 'shown as'], rows);
}

const read = (path: string) => readFileSync(join(process.cwd(), path), 'utf8');
