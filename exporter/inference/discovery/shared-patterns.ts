import { LIBRARIES } from '../../libraries/all.js';
import { MAX_INNER_STARS, matcherOf, prefixOf, readPattern } from '../../libraries/patterns.js';
import { foundPrefix, joinPrefixes, MAX_PREFIXES } from '../watch/watched-prefixes.js';
import { isDataUnderLockPattern } from './judge.js';
import { type Choice, MAX_IGNORED_EACH } from './plan.js';
import type { KeyFamily } from './seen-keys.js';
import { siblingGroups, variantsOf } from './siblings.js';

const OPEN_LIBRARY_PATTERNS = LIBRARIES.flatMap(({ keys }) => keys.filter((key) => key.startsWith('*')));

/**
 * Wider key patterns, each with the siblings that it can replace: `*:import:*` for `acme:import:*` and its like.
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
    // A pattern such as `shop:*:*` would have Redis report the application's other keys too.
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

/** Widens the shape of data beside one sibling's lock: `acme:import:*:rows` under `*:import:*` is `*:import:*:rows`. */
export function forAllSiblings(data: string, patterns: readonly string[]): string {
  const isBeside = (shape: string) => patterns.some((one) => shape !== one && shape.startsWith(one));
  return isBeside(data) ? data : (variantsOf(data).find(isBeside) ?? data);
}

/**
 * Key prefixes of the locks whose pattern begins with `*`. Change notifications need a prefix, and scans rarely find a
 * short lock. One prefix beyond the limit shows that the limit is reached.
 */
export function prefixesUnder(patterns: readonly string[], locks: readonly KeyFamily[]): readonly string[] {
  const isOpen = matcherOf(patterns.filter((pattern) => pattern.startsWith('*')));
  const prefixes = locks
    .filter(({ keys }) => keys.some(({ name }) => isOpen(name)))
    .map(({ shape }) => prefixOf(shape.split('*')));
  // A library's prefix ends with its fixed text, so that all job classes share one.
  const names = locks.flatMap(({ keys }) => keys[0]?.name ?? []);
  const ofLibraries = OPEN_LIBRARY_PATTERNS.flatMap((pattern) =>
    names
      .filter(matcherOf([pattern]))
      .map((name) => Buffer.from(foundPrefix(name, readPattern(pattern)), 'latin1').toString()),
  );
  return joinPrefixes([...ofLibraries, ...prefixes].filter(Boolean)).slice(0, MAX_PREFIXES + 1);
}
