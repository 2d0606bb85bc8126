// A key without an id, such as `user:ann:lock`, is its own pattern when `--discover` finds it. An exporter that reveals
// no keys must therefore hide those patterns too.

import { cached } from '../model/cached.js';
import { MASK, maskOf } from '../model/masks.js';
import { type FoundSelection, type GivenSelection, LiveSelection } from './live-selection.js';

/** Matches the first word of a key with its separator, if more follows. */
const FIRST_WORD = /^[^\p{L}]*\p{L}+[:/|#{}._-](?=.)/u;
/** Size of the cache of selections. It is above the number of patterns that discovery creates. */
const MAX_CACHED = 500;

export function isWholeKey(pattern: string): boolean {
  return !pattern.includes('*');
}

/** Shortens a pattern that is a whole key to its first word, such as `user:…`. Other patterns stay as they are. */
export function shortenWholeKey(pattern: string): string {
  return isWholeKey(pattern) ? `${FIRST_WORD.exec(pattern)?.[0] ?? ''}…` : pattern;
}

/** The part of the discovered settings that commands need, with a mask in place of each whole key. */
export function withMaskedKeys(found: FoundSelection): FoundSelection {
  return mapPatterns(found, (pattern) => (isWholeKey(pattern) ? maskOf(pattern) : pattern));
}

/**
 * Builds the function that returns the selection by which to judge a key, for settings that may come from
 * {@link withMaskedKeys}. A key whose mask is in the settings gets a selection in which it replaces that mask.
 */
export function unmaskingSelection(
  given: GivenSelection,
  found: FoundSelection,
): (name: string) => LiveSelection {
  const common = new LiveSelection(given, found);
  const patterns = [
    ...found.keyPatterns,
    ...found.ignore,
    ...found.resourceRules.map((rule) => rule.pattern),
  ];
  const masks = new Set(patterns.filter((pattern) => MASK.test(pattern)));
  if (masks.size === 0) return () => common;
  const unmasked = cached(MAX_CACHED, (name) => {
    const key = Buffer.from(name, 'latin1');
    const mask = maskOf(key);
    return new LiveSelection(
      given,
      mapPatterns(found, (pattern) => (pattern === mask ? key.toString() : pattern)),
    );
  });
  return (name) => (masks.has(maskOf(Buffer.from(name, 'latin1'))) ? unmasked(name) : common);
}

/** Lists each field, so that no other field with key names, such as `prefixes`, is passed on. */
function mapPatterns(found: FoundSelection, map: (pattern: string) => string): FoundSelection {
  const mapRules = (rules: FoundSelection['resourceRules']) =>
    rules.map(({ pattern, name }) => ({ pattern: map(pattern), name }));
  return {
    keyPatterns: found.keyPatterns.map(map),
    locksOf: found.locksOf,
    resourceRules: mapRules(found.resourceRules),
    siblings: mapRules(found.siblings),
    ignore: found.ignore.map(map),
    ...(found.admitted && { admitted: found.admitted }),
  };
}
