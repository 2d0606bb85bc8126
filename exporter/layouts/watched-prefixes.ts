import { type KeyPattern, prefixOf } from './key-pattern.js';

/** Redis compares every changed key with every prefix, so more would slow down all writes. */
const MAX_PREFIXES = 4;

/** Literal prefixes of lock keys, one character for each byte. */
export interface Prefixes {
  /** No prefix begins with another, because Redis refuses overlapping prefixes. */
  readonly watched: readonly string[];
  /** These locks are only swept. A pattern that begins with `*` has an empty prefix. */
  readonly unwatched: readonly string[];
}

/** Chooses the prefixes for which Redis reports changes. Earlier patterns have priority. */
export function choosePrefixes(patterns: readonly KeyPattern[]): Prefixes {
  const prefixes = [...new Set(patterns.map(prefixOf))];
  const literal = prefixes.filter(Boolean);
  const shortestFirst = literal.toSorted((a, b) => a.length - b.length);
  const widest = literal.map((one) => shortestFirst.find((other) => one.startsWith(other)) ?? one);
  const watched = [...new Set(widest)].slice(0, MAX_PREFIXES);
  return {
    watched,
    unwatched: prefixes.filter((one) => !watched.some((prefix) => one.startsWith(prefix))),
  };
}
