import { FENCE_MARKER } from '../../../lua/fence-key.js';
import {
  beginningOf,
  type KeyPattern,
  toLuaPattern,
  toRegExp,
  toScanPattern,
} from '../../layouts/key-pattern.js';

/** Selects the keys that may be locks: those that match one of the patterns, except fence keys. */
export interface LockKeys {
  /** SCAN MATCH pattern that finds all selected keys in one pass, and few others. */
  readonly pattern: Buffer;
  /** The patterns for Lua; empty if SCAN finds no other keys. */
  readonly luaPatterns: readonly Buffer[];
  /** Literal prefixes of the patterns, which may appear in an error of Redis. */
  readonly beginnings: readonly Buffer[];
  /** Whether a key is a lock. @param name one character for each byte (`latin1`) */
  readonly matches: (name: string) => boolean;
}

/** The special characters of Redis's glob patterns. */
const SPECIAL = new Set([...'*?[]\\^-'].map((character) => character.charCodeAt(0)));
const STAR = '*'.charCodeAt(0);
const [OPEN, CLOSE, BACKSLASH] = ['['.charCodeAt(0), ']'.charCodeAt(0), '\\'.charCodeAt(0)];

/** @param patterns at least one */
export function lockKeys(patterns: readonly KeyPattern[]): LockKeys {
  const needed = withoutCovered(patterns);
  const [only, ...others] = needed;
  const expressions = needed.map(toRegExp);
  const beginnings = needed.map((pattern) => Buffer.from(beginningOf(pattern), 'latin1'));
  const isSingle = only !== undefined && others.length === 0;
  return {
    pattern: isSingle ? toScanPattern(only) : scanPattern(beginnings),
    luaPatterns: isSingle ? [] : needed.map(toLuaPattern),
    beginnings,
    matches: (name) =>
      expressions.some((expression) => expression.test(name)) && !name.includes(FENCE_MARKER),
  };
}

/** Drops patterns that a prefix pattern already covers. */
function withoutCovered(patterns: readonly KeyPattern[]): readonly KeyPattern[] {
  return patterns.filter(
    (pattern, at) =>
      !patterns.some((other, index) => {
        const isPrefix = other.length === 2 && other[1] === '';
        const isSame = other.join('*') === pattern.join('*');
        return isPrefix && beginningOf(pattern).startsWith(beginningOf(other)) && (!isSame || index < at);
      }),
  );
}

/**
 * Builds one character class per position, up to the length of the shortest prefix: `[lb][ou][cl][kl]:*` for `lock:`
 * and `bull:`. SCAN itself then filters out nearly all other keys in one pass, at no extra cost per key.
 */
function scanPattern(beginnings: readonly Buffer[]): Buffer {
  const length = Math.min(...beginnings.map((beginning) => beginning.length));
  const places = Array.from({ length }, (_, at) => [
    ...new Set(beginnings.flatMap((beginning) => beginning[at] ?? [])),
  ]);
  return Buffer.from([...places.flatMap(placePattern), STAR]);
}

function placePattern(bytes: readonly number[]): number[] {
  const escaped = bytes.flatMap((byte) => (SPECIAL.has(byte) ? [BACKSLASH, byte] : [byte]));
  return bytes.length === 1 ? escaped : [OPEN, ...escaped, CLOSE];
}
