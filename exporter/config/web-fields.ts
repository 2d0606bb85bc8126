import { orProblem } from './given.js';
import { InvalidValue, quote, suggest } from './values.js';

/** One section of the web configuration. Every scalar is text. */
export type Fields = ReadonlyMap<string, unknown>;

function isEmpty(value: unknown): boolean {
  return ['', '~', 'null'].includes((value ?? '') as string);
}

/**
 * Reads a YAML section as a map.
 * @param problems receives a message for each field that is not in `known`
 */
export function fieldsOf(
  value: unknown,
  section: string,
  known?: readonly string[],
  problems: string[] = [],
): Fields {
  if (isEmpty(value)) return new Map();
  if (!(value instanceof Map) || [...value.keys()].some((name) => typeof name !== 'string'))
    throw new InvalidValue(`needs lines of the form "name: value" in ${section}`);
  for (const name of value.keys()) {
    if (known === undefined || known.includes(name)) continue;
    const hint = suggest(name, known) || ` (supported there: ${known.join(', ')})`;
    problems.push(`has ${quote(name)} in ${section}, which is not supported${hint}`);
  }
  return value;
}

export function textOf(fields: Fields, name: string): string | undefined {
  const value = fields.get(name);
  if (isEmpty(value)) return undefined;
  if (typeof value !== 'string') throw new InvalidValue(`needs one value for ${name}, not a list or a map`);
  return value.trim();
}

export function choiceOf<T>(
  fields: Fields,
  name: string,
  choices: Readonly<Record<string, T>>,
): T | undefined {
  const text = textOf(fields, name);
  if (text === undefined) return undefined;
  if (Object.hasOwn(choices, text)) return choices[text];
  throw new InvalidValue(`has ${name} ${quote(text)}; supported: ${Object.keys(choices).join(', ')}`);
}

export function listOf(fields: Fields, name: string): string[] | undefined {
  const value = fields.get(name);
  if (isEmpty(value)) return undefined;
  if (!Array.isArray(value) || value.some((item) => typeof item !== 'string'))
    throw new InvalidValue(`needs a list for ${name}`);
  return value;
}

/**
 * Runs `read`, and adds a validation error to `problems` instead of throwing, so that all errors are reported together.
 */
export function collect<T>(problems: string[], read: () => T): T | undefined {
  return orProblem(problems, '', read);
}
