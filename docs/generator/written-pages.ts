import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OPTIONS } from '../../exporter/config/options.js';
import { aclBlock, BLOCKS } from './blocks.js';

/** Stops at the next comment, so that a missing end marker cannot swallow written text. */
const GENERATED_PART = /<!--generated:(\S+?)-->(?:(?!<!--)[\s\S])*(<!--end-->)?/g;

/** The pages of `docs/reference/`, with their generated parts up to date. */
export function writtenPages(): [name: string, text: string][] {
  const names = readdirSync(join(process.cwd(), 'docs/reference')).filter((name) => name.endsWith('.md'));
  return names.map((name) => [name, fillIn(read(`docs/reference/${name}`))]);
}

/**
 * Rewrites the text between `<!--generated:PART-->` and `<!--end-->`. PART is `FILE:NAME` for a number in a source
 * file, `option:NAME` for the default of an option, `acl:PURPOSES` for a Redis user, or a name in `BLOCKS`.
 */
export function fillIn(text: string): string {
  return text.replaceAll(GENERATED_PART, (_, part: string, end: string | undefined) => {
    if (end === undefined) throw new Error(`add <!--end--> after the generated part ${part}`);
    return `<!--generated:${part}-->${generate(part)}${end}`;
  });
}

function generate(part: string): string {
  const block = BLOCKS[part];
  if (block !== undefined) return `\n\n${block()}\n\n`;
  const [source = '', name] = part.split(':');
  if (name === undefined) throw new Error(`there is no generated part ${part}`);
  if (source === 'acl') return `\n\n${aclBlock(name.split(','))}\n\n`;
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

const read = (path: string) => readFileSync(join(process.cwd(), path), 'utf8');
