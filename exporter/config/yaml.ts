import { type Document, isAlias, isMap, isScalar, type YAMLError } from 'yaml';
import { InvalidValue, quote, type ValueType } from './values.js';

/** The value of a scalar node. Null for an empty value, and undefined for a list, a map or an alias. */
export function scalarValue(node: unknown): unknown {
  return isScalar(node) ? node.value : node === null ? null : undefined;
}

/** The text of a scalar as it is written, so that `007` keeps its zeros. @throws InvalidValue */
export function scalarText(node: unknown, { range }: ValueType<unknown>): string {
  if (isAlias(node))
    throw new InvalidValue('begins with *, which means an alias in YAML: put the value in quotes');
  if (isMap(node))
    throw new InvalidValue(
      'has a map where a text belongs; a text that ends in a colon needs quotes: "lock:"',
    );
  if (scalarValue(node) === null) throw new InvalidValue('has no value; give one or drop the line');
  if (!isScalar(node)) throw new InvalidValue(`must be one value: ${range}`);
  return typeof node.value === 'string' ? node.value : (node.source ?? String(node.value));
}

/**
 * Plain messages for YAML errors, tried in order. A pattern matches the parser's error code, or its message where the
 * code is ambiguous.
 */
const ERROR_TEXTS: readonly (readonly [RegExp, string])[] = [
  [/closing ['"].*quote/i, 'has a quote that is never closed'],
  [/end with a [\]}]/, 'has a [ or { that is never closed'],
  [/alias/i, 'has a value that begins with *, an alias in YAML: put the value in quotes'],
  [/^TAB_AS_INDENT/, 'is indented with a tab; use spaces'],
  [
    /^BLOCK_AS_IMPLICIT_KEY/,
    'has a second ": ", or the line after it is indented too far; text with ": " in it or a colon at its end needs quotes',
  ],
  [/^MULTILINE_IMPLICIT_KEY|followed by map values/, 'has no ": " between key and value'],
  [/^BAD_SCALAR_START/, 'has a value that must be in quotes, because of its first character'],
  [/^UNEXPECTED_TOKEN/, 'has something after the end of its value'],
  [/^BAD_INDENT/, 'is not indented like its neighbours'],
];

/**
 * Describes the parser's errors, one for each line. An unclosed quote or bracket is reported at the entry that opens
 * it, because the parser only notices it at the end of the file.
 * @param at writes file and line of an offset
 */
export function describeYamlErrors(
  document: Document.Parsed,
  text: string,
  at: (offset: number) => string,
): string[] {
  const byLine = new Map<string, string>();
  for (const error of document.errors) {
    const words = wordsOf(error, text);
    const start = words.endsWith('never closed') ? openedAt(document, error.pos[0]) : error.pos[0];
    if (!byLine.has(at(start))) byLine.set(at(start), words);
  }
  return [...byLine].map(([line, words]) => `${line} ${words}`);
}

function wordsOf({ code, message, pos }: YAMLError, text: string): string {
  if (code === 'DUPLICATE_KEY') {
    // Quote only the key, up to its colon, because the value may be a secret.
    const [, key = 'a key'] = /^["']?([\w.*<>:$-]*[\w.*<>$-])["']?\s*:/.exec(text.slice(pos[0])) ?? [];
    return `${quote(key)} appears twice`;
  }
  const known = ERROR_TEXTS.find(([pattern]) => pattern.test(code) || pattern.test(message));
  return known?.[1] ?? `is no YAML (${code})`;
}

function openedAt({ contents }: Document.Parsed, offset: number): number {
  if (!isMap(contents)) return offset;
  const starts = contents.items.flatMap(({ key }) => (isScalar(key) ? (key.range?.[0] ?? []) : []));
  return starts.findLast((start) => start < offset) ?? offset;
}
