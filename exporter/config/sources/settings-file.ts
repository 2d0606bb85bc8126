import { isMap, isSeq, LineCounter, parseDocument } from 'yaml';
import type { ReadFile } from '../../process/read-regular-file.js';
import { OPTION_ROWS } from '../options/options.js';
import { suggest } from '../values/message-text.js';
import { POLICIES_KEY, type ResourcePolicy } from '../values/resource-policy.js';
import { InvalidValue } from '../values/value-type.js';
import { type Given, orFault, type Problems } from './given.js';
import { codeOf } from './option-file.js';
import { readPolicies } from './policies.js';
import { describeYamlErrors } from './yaml-faults.js';
import { scalarText, scalarValue } from './yaml-text.js';

/** In UTF-16 units. Real settings files are short, and parsing must not stall startup. */
const MAX_LENGTH = 262_144;

export interface SettingsFile {
  readonly given: Given;
  readonly policies: ReadonlyMap<string, ResourcePolicy>;
}

/**
 * Reads a settings file in YAML: one map, whose keys are the flags without their dashes. Faults name file and line and
 * never quote the text, which may hold a URL with a password.
 */
export function readSettingsFile(
  path: string | undefined,
  readFile: ReadFile,
  problems: Problems,
): SettingsFile {
  const { faults } = problems;
  const lines = new LineCounter();
  const at = (offset: number) => `${path}:${lines.linePos(offset).line}`;
  const given: Given = {};
  let policies: SettingsFile['policies'] = new Map();
  const text = path === undefined ? '' : (orFault(faults, '--config', () => readText(path, readFile)) ?? '');
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, logLevel: 'silent' });
  faults.push(...describeYamlErrors(document, text, at));
  const isReliable = document.errors.every(({ code }) => code === 'DUPLICATE_KEY');
  const { contents } = document;
  if (isReliable && !isMap(contents) && scalarValue(contents) !== null)
    faults.push(`${path} must be a map: one "option: value" a line`);
  for (const { key, value } of isReliable && isMap(contents) ? contents.items : []) {
    const origin = at(key.range[0]);
    const name = scalarValue(key);
    const row = OPTION_ROWS.find(([, { flag }]) => flag === `--${name}`);
    if (name === POLICIES_KEY) policies = readPolicies(value, at, origin, problems);
    else if (row === undefined) faults.push(`${origin} ${unknownKey(name)}`);
    else {
      const [option, { type, count }] = row;
      const subject = `${origin} ${name}`;
      const nodes = isSeq(value) && count === 'many' ? value.items : [value];
      const texts = orFault(faults, subject, () => nodes.map((node) => scalarText(node, type)));
      if (texts !== undefined) given[option] = { texts, origin, subject };
    }
  }
  return { given, policies };
}

function readText(path: string, readFile: ReadFile): string {
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    throw new InvalidValue(`${path} cannot be read (${codeOf(error)})`);
  }
  if (text.length > MAX_LENGTH) throw new InvalidValue(`${path} is larger than ${MAX_LENGTH} characters`);
  if (/[\0\ufffd]/.test(text))
    throw new InvalidValue(`${path} is not saved as UTF-8 (perhaps as UTF-16): save it as UTF-8`);
  // The parser does not end a line at a bare CR, so the first comment would swallow the rest of the file.
  return text.replace(/\r\n?/g, '\n');
}

function unknownKey(key: unknown): string {
  if (typeof key !== 'string') return 'has a key that is no text';
  const known = [...OPTION_ROWS.flatMap(([, { flag }]) => flag?.slice(2) ?? []), POLICIES_KEY];
  return `${JSON.stringify(key.slice(0, 64))} is not an option${suggest(key, known)}; --help shows all`;
}
