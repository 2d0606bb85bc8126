// Maps lock keys to resources. A resource is a group of locks, such as `stock` for `lock:stock:1` and `lock:stock:2`.
// Metrics are labelled by resource and not by key, which keeps their cardinality bounded.

import { createHash } from 'node:crypto';
import { RedisLockError } from './errors.js';
import { beforeLongRandomText, isHashOrUuid, isPersonal } from './key-ids.js';
import { CONTROL_CHARACTERS, escapeRegex } from './text.js';

/** Name of the resource when no rule and no segment gives one. */
export const DEFAULT_RESOURCE = 'default';
/** The resource under which all resources beyond the cap are counted. */
export const OTHER_RESOURCE = '__other__';
/** Default number of resources with series of their own. */
export const DEFAULT_RESOURCE_CAP = 200;
/** Longest resource name in UTF-16 units; a longer one is truncated and gets a hash suffix. */
export const MAX_RESOURCE_LENGTH = 64;
/** Default prefix of lock keys. */
export const DEFAULT_KEY_PREFIX = 'lock:';

const MAX_STARS = 2;
const MAX_MATCHED_LENGTH = 1024;
const CUT_HASH_DIGITS = 8;
const EVERY_CONTROL_CHARACTER = new RegExp(`[${CONTROL_CHARACTERS}]`, 'g');

/** One rule: keys that match `pattern` belong to the resource `name`. */
export interface ResourceRule {
  /**
   * The whole key: literal text, `*` for any run of characters (at most two), `<word>` for one segment that the
   * name may use. A segment stands between colons, braces or the ends, and has at least one character. (So
   * matching stays at most quadratic in the length that is read, whatever the key.)
   */
  pattern: string;
  /** Literal text, with `$word` for what `<word>` matched. */
  name: string;
}

/** Maps a key, as stored, to its resource. Pure; the same key always gives the same resource. */
export type ResourceClassifier = (key: string | Uint8Array) => string;

/**
 * Parses `PATTERN=NAME`. Splits at the last `=`, so the pattern may contain one.
 * @throws RedisLockError `invalid_resource_rule`
 */
export function parseResourceRule(text: string): ResourceRule {
  const at = text.lastIndexOf('=');
  if (at < 1 || at === text.length - 1) throw ruleError(text, 'it has no "=" between a pattern and a name');
  const rule = { pattern: text.slice(0, at), name: text.slice(at + 1) };
  compileRule(rule);
  return rule;
}

/**
 * Makes the classifier. Rules are tried in order and the first match wins. Without a match the resource is the
 * segment after the prefix when another segment follows (`lock:stock:1` → `stock`). A last segment may be an id, so it
 * is a resource only when it was listed (`lock:nightly-report` → `nightly-report`); all others are `default`, and so is a hash, a
 * token or a UUID. A segment with personal data ({@link isPersonal}) is a resource only when it was listed.
 * Only the first 1,024 characters of a key are read.
 * @param names listed resources, such as those with a policy; the names of rules are listed too
 * @param replacePersonal gives the name for a segment with personal data. Default: `default`
 * @throws RedisLockError `invalid_resource_rule`
 */
export function createResourceClassifier(
  rules: readonly ResourceRule[] = [],
  keyPrefixes: readonly string[] = [DEFAULT_KEY_PREFIX],
  names: readonly string[] = [],
  replacePersonal: (segment: string) => string = () => DEFAULT_RESOURCE,
): ResourceClassifier {
  const compiled = rules.map(compileRule);
  const listed = new Set([...names, ...rules.map(({ name }) => name)]);
  return (key) => {
    const text = (typeof key === 'string' ? key : Buffer.from(key).toString('utf8')).slice(
      0,
      MAX_MATCHED_LENGTH,
    );
    const ruled = nameByRule(compiled, text);
    if (ruled !== undefined) return cleanResourceName(ruled);
    const segment = segmentAfterPrefix(text, keyPrefixes, listed);
    return cleanDerivedName(isPersonal(segment) && !listed.has(segment) ? replacePersonal(segment) : segment);
  };
}

/**
 * Turns any text into a valid resource name: never empty, with control characters and broken surrogates replaced. A name
 * above 64 characters is truncated and gets a hash of the full text, so that long names stay distinct.
 */
export function cleanResourceName(text: string): string {
  const clean = text.toWellFormed().replace(EVERY_CONTROL_CHARACTER, '_');
  if (clean === '') return DEFAULT_RESOURCE;
  if (clean.length <= MAX_RESOURCE_LENGTH) return clean;
  const hash = createHash('sha256').update(text).digest('hex').slice(0, CUT_HASH_DIGITS);
  return `${clean.slice(0, MAX_RESOURCE_LENGTH - CUT_HASH_DIGITS - 1).toWellFormed()}~${hash}`;
}

/**
 * As {@link cleanResourceName}, for a name that comes from a key. A name that is too long ends before its first secret,
 * because a truncated secret could not be recognised and removed later.
 */
export function cleanDerivedName(text: string): string {
  return cleanResourceName(text.length > MAX_RESOURCE_LENGTH ? beforeLongRandomText(text) : text);
}

/**
 * Keeps the number of distinct resources bounded: the first `cap` keep their name, later ones become `__other__`.
 * A resource once admitted stays, so that its counters never go down.
 */
export class ResourceCap {
  readonly #cap: () => number;
  readonly #admitted = new Set<string>();
  readonly #overflow = new Set<string>();
  /** Distinct names beyond the cap are counted up to this number, to bound memory. */
  static readonly MAX_COUNTED_OVERFLOW = 50_000;

  /** @param cap the limit, or a function that returns it. The function is called whenever a name is not admitted yet */
  constructor(cap: number | (() => number) = DEFAULT_RESOURCE_CAP) {
    this.#cap = typeof cap === 'function' ? cap : () => cap;
  }

  /** Returns the label value for a resource: its own name if it fits under the cap, otherwise `__other__`. */
  admit(resource: string): string {
    if (this.#admitted.has(resource) || resource === OTHER_RESOURCE) return resource;
    if (this.#admitted.size < this.#cap()) {
      this.#admitted.add(resource);
      return resource;
    }
    if (this.#overflow.size < ResourceCap.MAX_COUNTED_OVERFLOW) this.#overflow.add(resource);
    return OTHER_RESOURCE;
  }

  /** Whether this resource was refused its own name. Unlike `admit`, it records nothing. */
  isRefused(resource: string): boolean {
    return this.#overflow.has(resource) && !this.#admitted.has(resource);
  }

  /** Forgets a resource, so that it no longer counts towards the cap. */
  release(resource: string): void {
    this.#admitted.delete(resource);
    this.#overflow.delete(resource);
  }

  /** How many resources keep their own name. */
  get admitted(): number {
    return this.#admitted.size;
  }

  /** How many distinct resources were seen, those folded into `__other__` included (exact up to cap + 50,000). */
  get distinct(): number {
    return this.#admitted.size + this.#overflow.size;
  }
}

/** The name from the first matching rule; undefined when none matches. */
function nameByRule(rules: readonly CompiledRule[], text: string): string | undefined {
  for (const { beginning, regex, render } of rules) {
    const match = text.startsWith(beginning) ? regex.exec(text) : null;
    if (match) return render(match.groups ?? {});
  }
  return undefined;
}

interface CompiledRule {
  /** Literal text that every match begins with. */
  beginning: string;
  regex: RegExp;
  render(groups: Record<string, string>): string;
}

function compileRule(rule: ResourceRule): CompiledRule {
  const captures = new Set<string>();
  let stars = 0;
  const source = rule.pattern.replace(
    /<([A-Za-z][A-Za-z0-9]*)>|([*])|([\s\S])/g,
    (all, word, star, literal, offset) => {
      if (star) stars += 1;
      if (star) return '.*';
      if (word === undefined) return escapeRegex(literal);
      if (captures.has(word)) throw ruleError(rule.pattern, `<${word}> stands in it twice`);
      if (!isWholeSegment(rule.pattern, offset, all.length)) {
        throw ruleError(rule.pattern, `<${word}> is not a whole segment between colons, braces or the ends`);
      }
      captures.add(word);
      return `(?<${word}>[^:{}]+)`;
    },
  );
  if (stars > MAX_STARS) throw ruleError(rule.pattern, `it has more than ${MAX_STARS} "*"`);
  if (rule.name === '') throw ruleError(rule.pattern, 'its name is empty');
  for (const [, word] of rule.name.matchAll(/\$([A-Za-z][A-Za-z0-9]*)/g)) {
    if (!captures.has(word ?? ''))
      throw ruleError(rule.pattern, `its name uses $${word}, but the pattern has no <${word}>`);
  }
  const render = (groups: Record<string, string>) =>
    rule.name.replace(/\$([A-Za-z][A-Za-z0-9]*)/g, (_, word: string) => groups[word] ?? '');
  const [beginning = ''] = rule.pattern.split(/[*]|<[A-Za-z][A-Za-z0-9]*>/, 1);
  return { beginning, regex: new RegExp(`^${source}$`, 's'), render };
}

function isWholeSegment(pattern: string, offset: number, length: number): boolean {
  const delimiters = ':{}';
  const before = pattern[offset - 1];
  const after = pattern[offset + length];
  return (
    (before === undefined || delimiters.includes(before)) &&
    (after === undefined || delimiters.includes(after))
  );
}

function segmentAfterPrefix(
  key: string,
  keyPrefixes: readonly string[],
  listed: ReadonlySet<string>,
): string {
  const prefix = keyPrefixes.find((candidate) => key.startsWith(candidate));
  if (prefix === undefined) return DEFAULT_RESOURCE;
  const end = key.indexOf(':', prefix.length);
  if (end >= 0 && end < key.length - 1) {
    const segment = key.slice(prefix.length, end);
    return isHashOrUuid(segment) ? DEFAULT_RESOURCE : segment;
  }
  const rest = key.slice(prefix.length);
  return listed.has(rest) ? rest : DEFAULT_RESOURCE;
}

function ruleError(rule: string, fault: string): RedisLockError {
  return new RedisLockError('invalid_resource_rule', `The resource rule "${rule}" cannot be used: ${fault}`);
}
