// Proposes resource rules for a flood of names, such as one name for each tenant. A proposal is only logged. The
// exporter never applies it, because only the user knows whether the words that vary are tenants or kinds of lock.

import { SEGMENT_SEPARATOR } from '../../contract/key-ids.js';
import { DEFAULT_KEY_PREFIX, type ResourceRule } from '../../contract/resource.js';
import { resourceNameOf, shapeOf, tidy, WORD_SEPARATOR } from './key-shape.js';

/** A key, with one character for each byte, and the resource that was derived from it. */
export type NamedKey = readonly [resource: string, key: string];

/** The keys that become equal if one part of them, which is also in their resource's name, is a wildcard. */
interface Group {
  readonly pattern: string;
  /** Maps each key to the text that the wildcard stands for. */
  readonly words: ReadonlyMap<string, string>;
  readonly isNameless: boolean;
  readonly weight: number;
}

/** Most parts of one tenant's name: three words and the separators between them. */
const MAX_PARTS = 5;
const MIN_WORDS = 8;
/** A group of this size is a flood even beside a larger one with other words. Smaller ones may be real kinds. */
const MANY_WORDS = 50;
const MIN_SHARED_WORDS = 3;
const MAX_RULES = 30;
/** Name for keys that consist of only a tenant and an id. */
const NAMELESS = 'tenant';

/**
 * Returns a rule for the largest group of keys, and for each group with the same tenants. Empty if there is no group.
 * @param kept resources that must keep their names
 */
export function proposeRules(examples: readonly NamedKey[], kept: readonly string[]): ResourceRule[] {
  const groups = groupsOf(examples).sort(
    (a, b) => b.weight - a.weight || b.words.size - a.words.size || b.pattern.length - a.pattern.length,
  );
  const tenants = new Set(groups[0]?.words.values());
  if (tenants.size < MIN_WORDS) return [];
  const covered = new Set<string>();
  const patterns: string[] = [];
  for (const { pattern, words } of groups.filter(({ isNameless }, at) => at === 0 || !isNameless)) {
    const left = [...new Set([...words].flatMap(([key, word]) => (covered.has(key) ? [] : word)))];
    if (left.length < MANY_WORDS && left.filter((word) => tenants.has(word)).length < MIN_SHARED_WORDS)
      continue;
    for (const key of words.keys()) covered.add(key);
    patterns.push(pattern);
  }
  // The first matching rule wins, so the narrower ones come first.
  const narrowFirst = patterns.slice(0, MAX_RULES).sort((a, b) => b.length - a.length);
  return narrowFirst.flatMap((pattern) => rulesOf(pattern, kept));
}

function rulesOf(pattern: string, kept: readonly string[]): ResourceRule[] {
  const name = resourceNameOf(pattern);
  if (name !== '') return [{ pattern, name }];
  // This pattern also matches the keys of other locks, so those get their own rules first.
  const [prefix = ''] = pattern.split('*');
  const others = kept.map((resource) => ({ pattern: `${prefix}${resource}:*`, name: resource }));
  if (prefix === '') others.push({ pattern: `${DEFAULT_KEY_PREFIX}<kind>:*`, name: '$kind' });
  return [...others, { pattern, name: NAMELESS }];
}

function groupsOf(examples: readonly NamedKey[]): Group[] {
  const groups = new Map<string, Map<string, string>>();
  for (const [resource, key] of examples)
    for (const [pattern, word] of patternsOf(shapeOf(key), resource))
      groups.set(pattern, (groups.get(pattern) ?? new Map()).set(key, word));
  return [...groups].map(([pattern, words]) => {
    // A pattern such as `lock:*` gathers other locks too, so it must not win by those few words.
    const isNameless = resourceNameOf(pattern) === '';
    return { pattern, words, isNameless, weight: new Set(words.values()).size / (isNameless ? 2 : 1) };
  });
}

/** Yields the shape with a wildcard in place of each run of words that the resource has too, together with that run. */
function* patternsOf(shape: string, resource: string): Generator<readonly [string, string]> {
  // The words are at the even positions, and the separators between them.
  const parts = shape.split(WORD_SEPARATOR);
  for (let at = 0; at < parts.length; at += 2)
    for (let count = 1; count <= MAX_PARTS; count += 2) {
      const word = parts
        .slice(at, at + count)
        .join('')
        .replace(/(?<=\p{L})\*$/u, '');
      if (word === '' || SEGMENT_SEPARATOR.test(word) || !resource.includes(word)) break;
      const open = parts.toSpliced(at, count, '*');
      yield [asPattern(open), word];
      // The last word may vary too, as a user's name does.
      const wider = asPattern(open.with(-1, '*'));
      if (resourceNameOf(wider) !== '') yield [wider, word];
    }
}

/** Joins the parts to a pattern with at most two wildcards, which is the limit of a rule. */
function asPattern(parts: readonly string[]): string {
  const texts = tidy(parts.join('')).split('*');
  return (texts.length > 3 ? [...texts.slice(0, 2), texts.at(-1)] : texts).join('*');
}
