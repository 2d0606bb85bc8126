import { SEGMENT_SEPARATOR } from '../../../contract/key-ids.js';
import type { ResourceRule } from '../../../contract/resource.js';
import { clearlySaysLock, resourceNameOf, steadyName, tidy } from '../../libraries/key-shape.js';
import { groupBy } from '../../model/basics.js';
import { ruleOf } from './resources.js';

/** If this many key name patterns differ in only one word, that word is taken for an id, such as a user name. */
const MANY_SIBLINGS = 8;

/**
 * Rules that merge key name patterns which differ in one word (siblings) into one resource.
 * @param resources resource names by shape: a key name with `*` for each id
 */
export function siblingRules(resources: ReadonlyMap<string, string>): ResourceRule[] {
  return siblingGroups([...resources.keys()])
    .filter(({ members }) => new Set(members.map((own) => resources.get(own))).size > 1)
    .map(({ shape, name }) => ruleOf(shape, name));
}

/** Groups the shapes that differ in one word. A group's `shape` has `*` for that word, and `name` is its resource. */
export function siblingGroups(
  shapes: readonly string[],
): { shape: string; name: string; members: string[] }[] {
  const variants = shapes.flatMap((own) => variantsOf(own).map((shape) => ({ own, shape })));
  const groups = [...groupBy(variants, ({ shape }) => shape)].sort(([, a], [, b]) => b.length - a.length);
  const left = new Set(shapes);
  return groups.flatMap(([shape, all]) => {
    const members = all.map(({ own }) => own).filter((own) => left.has(own));
    const name = members.length < MANY_SIBLINGS ? '' : steadyName(tidy(shape));
    if (name === '') return [];
    for (const own of members) left.delete(own);
    return [{ shape, name, members }];
  });
}

/**
 * Variants of a key name pattern with `*` for one segment, or for all of a segment but its first or last word. The
 * widest come first.
 */
export function variantsOf(shape: string): string[] {
  const parts = shape.split(SEGMENT_SEPARATOR);
  const variants = parts.flatMap((part, at) => {
    if (at % 2 === 1 || !hasText(part)) return [];
    const before = parts.slice(0, at).findLast(hasText);
    // Do not replace a word before an id if it begins the key or follows "lock". There it names a resource, as `order`
    // does in `lock:order:*`.
    const isBeforeId = parts[at + 2] === '*';
    if (isBeforeId && before !== undefined && clearlySaysLock(before)) return [];
    const whole = isBeforeId && before === undefined ? undefined : '*';
    const first = /^[^._\- ]+[._\- ]+(?=.)/.exec(part)?.[0];
    const last = /(?<=.)[._\- ][^._\- ]+$/.exec(part)?.[0];
    // Offer the variant `word-*` only if the resource name starts with that word. Otherwise the word is a prefix that a
    // framework adds to all keys.
    const head = first && resourceNameOf(part).startsWith(first) ? `${first}*` : undefined;
    return [whole, head, last && `*${last}`].flatMap((one) => (one ? parts.with(at, one).join('') : []));
  });
  return [...new Set(variants)];
}

function hasText(part: string): boolean {
  return /\p{L}/u.test(part);
}
