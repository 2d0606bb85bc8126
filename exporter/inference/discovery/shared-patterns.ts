// Lets "siblings" share one key pattern. Siblings are patterns that differ in only one word, such as the tenant in
// `acme:import:*` and `globex:import:*`. A "shape" is a key name with `*` for each id.

import { LIBRARIES } from '../../libraries/all.js';
import { MAX_INNER_STARS, matcherOf, prefixOf, readPattern } from '../../libraries/patterns.js';
import { foundPrefix, joinPrefixes, MAX_PREFIXES } from '../../sources/watch/watched-prefixes.js';
import { isDataUnderLockPattern } from './judge.js';
import { type Choice, MAX_IGNORED_EACH } from './plan.js';
import type { KeyFamily } from './seen-keys.js';
import { siblingGroups, variantsOf } from './siblings.js';

const OPEN_LIBRARY_PATTERNS = LIBRARIES.flatMap(({ keys }) => keys.filter((key) => key.startsWith('*')));

/**
 * Proposes wider key patterns, each with the siblings that it can replace: for example `*:import:*` for
 * `acme:import:*`, `globex:import:*` and so on.
 * @param others sampled keys that are not known to be locks
 */
export function sharedPatterns(
  patterns: readonly string[],
  locks: readonly KeyFamily[],
  others: Choice['others'],
): ReturnType<typeof siblingGroups> {
  const names = locks.flatMap(({ keys }) => keys.map(({ name }) => name));
  return siblingGroups(patterns).filter(({ shape }) => {
    if (shape.slice(1, -1).split('*').length - 1 > MAX_INNER_STARS) return false;
    const data = [
      ...new Set(
        dataShapesUnder(matcherOf([shape]), locks, others).map((one) => forAllSiblings(one, [shape])),
      ),
    ];
    // Reject a pattern such as `shop:*:*` if it matches unrelated data, because Redis would send change notifications
    // for all that data too.
    if (!shape.startsWith('*') && data.some((one) => !one.startsWith(shape))) return false;
    return data.length <= MAX_IGNORED_EACH && !names.some(matcherOf(data));
  });
}

/** Shapes of the sampled keys that `isSelected` matches, and that have turned out not to be locks. */
export function dataShapesUnder(
  isSelected: (name: string) => boolean,
  locks: readonly KeyFamily[],
  others: Choice['others'],
): string[] {
  const matched = new Set(others.flatMap(({ name, family }) => (isSelected(name) ? [family] : [])));
  return [...matched].filter((family) => isDataUnderLockPattern(family, locks)).map(({ shape }) => shape);
}

/**
 * Widens the shape of non-lock keys found under one sibling, so that it covers all siblings. With the lock pattern
 * `*:import:*`, `acme:import:*:rows` becomes `*:import:*:rows`.
 */
export function forAllSiblings(data: string, patterns: readonly string[]): string {
  const isBeside = (shape: string) => patterns.some((one) => shape !== one && shape.startsWith(one));
  return isBeside(data) ? data : (variantsOf(data).find(isBeside) ?? data);
}

/**
 * Key prefixes of the locks whose pattern begins with `*`. Change notifications need a prefix, and scans rarely find a
 * short lock. Returns up to one prefix more than `MAX_PREFIXES`, so that the caller can see that the limit is exceeded.
 */
export function prefixesUnder(patterns: readonly string[], locks: readonly KeyFamily[]): readonly string[] {
  const isOpen = matcherOf(patterns.filter((pattern) => pattern.startsWith('*')));
  const prefixes = locks
    .filter(({ keys }) => keys.some(({ name }) => isOpen(name)))
    .map(({ shape }) => prefixOf(shape.split('*')));
  // For a library's pattern, end the prefix after the pattern's literal text. The locks of all job classes, whose names
  // follow that text, then share one prefix.
  const names = locks.flatMap(({ keys }) => keys[0]?.name ?? []);
  const ofLibraries = OPEN_LIBRARY_PATTERNS.flatMap((pattern) =>
    names
      .filter(matcherOf([pattern]))
      .map((name) => Buffer.from(foundPrefix(name, readPattern(pattern)), 'latin1').toString()),
  );
  return joinPrefixes([...ofLibraries, ...prefixes].filter(Boolean)).slice(0, MAX_PREFIXES + 1);
}
