import { escapeRegex } from '../../contract/text.js';
import { FENCE_MARKER } from '../../lua/fence-key.js';

/**
 * A pattern of key names, as the literal parts between its wildcards: `lock:*` is `['lock:', '']`. One character stands
 * for each byte, as in all names of sampled keys.
 */
export type KeyPattern = readonly string[];

/** Maximum number of `*` inside a pattern, because each multiplies the time to match a long name. */
export const MAX_INNER_STARS = 3;

/** Reads a pattern in which `*` stands for any text, an empty one included. No other character is special. */
export function readPattern(text: string): KeyPattern {
  return toBytes(text).split(/\*+/);
}

/** All keys that begin with a literal text. */
export function prefixPattern(prefix: string): KeyPattern {
  return [toBytes(prefix), ''];
}

/** The literal text that every match begins with. */
export function prefixOf([prefix = '']: KeyPattern): string {
  return prefix;
}

/** A regular expression that matches the whole name. */
export function toRegExp(pattern: KeyPattern): RegExp {
  const escaped = pattern.map(escapeRegex);
  return new RegExp(`^${escaped.join('.*')}$`, 's');
}

/** The equivalent Lua pattern. */
export function toLuaPattern(pattern: KeyPattern): Buffer {
  const escaped = pattern.map((text) => text.replace(/[!-/:-@[-`{-~]/g, '%$&').replaceAll('\0', '%z'));
  return Buffer.from(`^${escaped.join('.*')}$`.replace(/^\^\.\*/, '').replace(/\.\*\$$/, ''), 'latin1');
}

/** The equivalent pattern for SCAN MATCH. */
export function toScanPattern(pattern: KeyPattern): Buffer {
  return Buffer.from(pattern.map(escapeGlob).join('*'), 'latin1');
}

/** Escapes the special characters of Redis's glob patterns, those of character classes included. */
function escapeGlob(text: string): string {
  return text.replace(/[*?[\]\\^-]/g, '\\$&');
}

function toBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** Selects the keys that may be locks: those that match one of the patterns, except keys that store fencing tokens. */
export interface LockKeys {
  /** SCAN MATCH pattern that finds all selected keys in one pass, and few others. */
  readonly pattern: Buffer;
  /** Lua patterns that filter the results of SCAN further. Empty if `pattern` already matches only the wanted keys. */
  readonly luaPatterns: readonly Buffer[];
  /** Literal prefixes of the patterns, which may appear in an error of Redis. */
  readonly prefixes: readonly Buffer[];
  /** Whether a key is a lock. @param name one character for each byte (`latin1`) */
  readonly matches: (name: string) => boolean;
}

export const ANY_KEY: KeyPattern = ['', ''];

/** Selects every key, except keys that store fencing tokens. */
export const ALL_KEYS = lockKeys([ANY_KEY]);

/** Builds a test for whether a name matches any of these patterns, in which `*` stands for any text. */
export function matcherOf(patterns: readonly string[]): (name: string) => boolean {
  const expressions = patterns.map(readPattern).map(toRegExp);
  return (name) => expressions.some((expression) => expression.test(name));
}

/** Builds only the {@link LockKeys.matches} function. Unlike `lockKeys`, it also accepts an empty list of patterns. */
export function lockMatcher(
  patterns: readonly KeyPattern[],
  ignore: readonly string[] = [],
): LockKeys['matches'] {
  const expressions = patterns.map(toRegExp);
  const isIgnored = matcherOf(ignore);
  return (name) =>
    expressions.some((expression) => expression.test(name)) &&
    !name.includes(FENCE_MARKER) &&
    !isIgnored(name);
}

/** @param patterns at least one. @param ignore patterns of keys that are never locks */
export function lockKeys(patterns: readonly KeyPattern[], ignore: readonly string[] = []): LockKeys {
  const needed = withoutCovered(patterns);
  const [only, ...others] = needed;
  const prefixes = needed.map(prefixOf);
  const isSingle = only !== undefined && others.length === 0;
  return {
    pattern: isSingle ? toScanPattern(only) : scanPattern(prefixes),
    luaPatterns: isSingle ? [] : needed.map(toLuaPattern),
    prefixes: prefixes.map((prefix) => Buffer.from(prefix, 'latin1')),
    matches: lockMatcher(needed, ignore),
  };
}

/** Drops patterns that a prefix pattern already covers. */
function withoutCovered(patterns: readonly KeyPattern[]): readonly KeyPattern[] {
  return patterns.filter(
    (pattern, at) =>
      !patterns.some((other, index) => {
        const isPrefix = other.length === 2 && other[1] === '';
        const isSame = other.join('*') === pattern.join('*');
        return isPrefix && prefixOf(pattern).startsWith(prefixOf(other)) && (!isSame || index < at);
      }),
  );
}

/**
 * Builds one character class per position, up to the length of the shortest prefix: `[lb][ou][cl][kl]:*` for `lock:`
 * and `bull:`. SCAN itself then filters out nearly all other keys in one pass, at no extra cost per key.
 */
function scanPattern(prefixes: readonly string[]): Buffer {
  const length = Math.min(...prefixes.map((prefix) => prefix.length));
  const classes = Array.from({ length }, (_, at) => {
    const characters = new Set(prefixes.map((prefix) => prefix[at]));
    const escaped = escapeGlob([...characters].join(''));
    return characters.size === 1 ? escaped : `[${escaped}]`;
  });
  return Buffer.from(`${classes.join('')}*`, 'latin1');
}
