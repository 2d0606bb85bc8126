import { SEGMENT_SEPARATOR } from '../../../contract/key-ids.js';
import { namesOfKey, tidy, WORD_SEPARATOR } from '../../libraries/key-shape.js';
import { groupBy } from '../../model/basics.js';
import { isFoundByDeletions, type KeyFamily } from './seen-keys.js';

/**
 * If this many different words appear just before an id in key names, those words count as ids too. With fewer, each
 * word names a resource, as `order` does in `shop:order:*`.
 */
const MANY_RESOURCES = 20;
const MANY_WORDS = 5;

/**
 * Merges groups of keys whose names differ in one part, taking that part for an id without digits: `user:ann:lock` and
 * `user:bob:lock` become `user:*:lock`.
 * @param least a segment of the name counts as an id if it has at least this many different values
 * @param accepts returns false to keep the groups separate
 */
export function mergeFamilies(
  families: readonly KeyFamily[],
  least: number,
  accepts: (merged: KeyFamily) => boolean,
): readonly KeyFamily[] {
  const bySegment = mergeBy(SEGMENT_SEPARATOR, families, least, accepts);
  return mergeBy(WORD_SEPARATOR, bySegment, Math.max(least, MANY_WORDS), accepts);
}

function mergeBy(
  separator: RegExp,
  families: readonly KeyFamily[],
  least: number,
  accepts: (merged: KeyFamily) => boolean,
): readonly KeyFamily[] {
  const variants = families.flatMap((family) => variantsOf(family, separator, least));
  const groups = groupBy(
    variants,
    ({ shape, family }) =>
      `${family.library?.id ?? family.category} ${isFoundByDeletions(family) ? family.release : family.traced} ${shape}`,
  );
  const left = new Set(families);
  const merged: KeyFamily[] = [];
  for (const group of [...groups.values()].sort((a, b) => b.length - a.length)) {
    const members = [...new Set(group.map(({ family }) => family))].filter((family) => left.has(family));
    const [first] = group;
    if (first === undefined || members.length < first.least) continue;
    const family = {
      ...first.family,
      shape: first.shape,
      keys: members.flatMap(({ keys }) => keys),
      hasMore: members.some(({ hasMore }) => hasMore),
      hasKeyWithoutExpiry: members.some(({ hasKeyWithoutExpiry }) => hasKeyWithoutExpiry),
    };
    if (!accepts(family)) continue;
    merged.push(family);
    for (const member of members) left.delete(member);
  }
  return [...left, ...merged];
}

/**
 * All variants of the keys' pattern with one more part replaced by `*`. The first word of the name is never replaced; a
 * leading tenant id does not count as that word.
 */
function variantsOf(family: KeyFamily, separator: RegExp, least: number) {
  const parts = family.shape.split(separator);
  const { own, plain } = namesOfKey(family.keys[0]?.name ?? '');
  const firstText = parts.findIndex(
    (part) => /\p{L}/u.test(part) && (own === plain || !part.startsWith(plain)),
  );
  return parts.flatMap((part, at) => {
    if (at % 2 === 1 || at <= firstText || part === '') return [];
    const shape = tidy(parts.with(at, '*').join(''));
    const isBeforeId = part.includes('*') || parts[at + 2] === '*';
    if (shape.split('*').length > 5) return [];
    return [{ family, shape, least: isBeforeId ? MANY_RESOURCES : least }];
  });
}
