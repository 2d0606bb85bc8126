import {
  cleanResourceName,
  DEFAULT_KEY_PREFIX,
  DEFAULT_RESOURCE,
  DEFAULT_RESOURCE_CAP,
  type ResourceRule,
} from '../../../contract/resource.js';
import {
  namesOfKey,
  resourceNameOf,
  shapeOf,
  steadyName,
  withoutRandomIds,
} from '../../libraries/key-shape.js';
import { LibraryNames } from '../../libraries/names.js';
import { matcherOf } from '../../libraries/patterns.js';
import { createLockClassifier, type KeySelection } from '../../libraries/selection.js';
import { groupBy } from '../../model/basics.js';
import type { SelectedLock as Lock, LockCandidate } from './candidate.js';
import { isDeletedLikeData } from './confirmation.js';
import { type Kind, kindOf } from './judge.js';
import { isFoundByDeletions, type KeyFamily } from './seen-keys.js';

export interface Resource {
  readonly name: string;
  readonly kind: Kind;
  readonly locks: readonly LockCandidate[];
  /** The key names or values are unmistakably those of a lock library. */
  readonly isOfLibrary: boolean;
  /**
   * The keys are not named like locks, and are deleted without a check of their value, like ordinary data. So a DEL
   * after the expiry does not prove a lost lock. Default false.
   */
  readonly isLikeData?: boolean;
  /**
   * The keys may be ordinary data, so they never page. A DEL after the expiry is only recorded for the user to review.
   * Default false.
   */
  readonly mayBeData?: boolean;
}

export interface Naming {
  readonly rules: readonly ResourceRule[];
  readonly resources: readonly Resource[];
}

/**
 * Lists the resources under the names that the exporter will give them. Adds a rule where the default name would be
 * an id or hard to read.
 */
export function nameResources(locks: readonly Lock[], selection: KeySelection): Naming {
  const unruled = resourcesReader(selection, []);
  const wanted = locks.flatMap((lock) => ruleFor(lock, unruled(lock.family)) ?? []);
  // Sort longer, more specific patterns first, because the first matching rule wins.
  const rules = [...new Map(wanted.map((rule) => [rule.pattern, rule])).values()].sort(
    (a, b) => b.pattern.length - a.pattern.length,
  );
  const ruled = resourcesReader(selection, rules);
  const named = locks.flatMap((lock) =>
    [...new Set(ruled(lock.family).map(withoutRandomIds))].map((name) => ({ ...lock, name })),
  );
  const resources = [...groupBy(named, ({ name }) => name)].map(([name, members]) => ({
    name,
    // The catch-all default resource is always a mutex, because it also gets locks that discovery has not seen.
    kind: name === DEFAULT_RESOURCE ? 'mutex' : kindOf(members.map(({ family }) => family)),
    locks: members,
    isOfLibrary: members.every(({ family }) => family.category === 'library'),
  }));
  return { rules, resources: resources.slice(0, DEFAULT_RESOURCE_CAP) };
}

function resourcesReader(selection: KeySelection, resourceRules: readonly ResourceRule[]) {
  const classify = createLockClassifier({ ...selection, resourceRules, resources: [] });
  return ({ keys }: KeyFamily) => [...new Set(keys.map(({ name }) => classify(Buffer.from(name, 'latin1'))))];
}

export function isOwn({ library }: LockCandidate): boolean {
  return library?.isOwnClient === true;
}

/**
 * A resource rule that gives these locks a better name, if they need one.
 * @param names the resource names that the keys have without a rule
 */
function ruleFor(lock: Lock, names: readonly string[]): ResourceRule | undefined {
  // Locks of this project's lock client get no rule, because the client reports its own resource names, and a rule
  // would contradict them.
  const name = isOwn(lock) ? '' : betterName(lock, names);
  if (name === '' || (names.length === 1 && names[0] === name)) return undefined;
  return ruleOf(lock.family.shape, name);
}

/**
 * The rule from key pattern to resource name that `--discover` applies at run time, without the user's review. The name
 * depends only on the key names, so it is the same after a restart. Undefined if the lock library's own naming scheme
 * gives the resource name.
 */
export function stableRuleFor({ family, library }: Lock): ResourceRule | undefined {
  const scheme = family.library && new LibraryNames(family.library);
  if (family.keys.every(({ name }) => scheme?.resourceOf(name) !== undefined)) return undefined;
  return ruleOf(family.shape, resourceNameFor(family, library));
}

/** Resource name for locks that no resource rule covers: the fixed part of their key names, or their library's id. */
export function resourceNameFor(family: KeyFamily, library = family.library): string {
  const [name, ...others] = new Set(family.keys.map((key) => namesOfKey(key.name).own));
  return cleanResourceName(
    (others.length === 0 ? name : steadyName(family.shape)) || (library?.id ?? 'locks'),
  );
}

/**
 * Rules for keys that may be ordinary data, but would get the same resource name as real locks. They move to
 * `<resource>:other`, because the locks' resource can page.
 */
export function separatingRules(families: readonly KeyFamily[]): ResourceRule[] {
  const doubtful = families.filter((family) => isFoundByDeletions(family) && isDeletedLikeData(family));
  if (doubtful.length === 0) return [];
  const locks = groupBy(
    families.filter((family) => !doubtful.includes(family)),
    (family) => resourceNameFor(family),
  );
  return doubtful.flatMap((family) => {
    const resource = resourceNameFor(family);
    const rule = ruleOf(family.shape, `${resource}:other`);
    const names = locks.get(resource)?.flatMap(({ keys }) => keys.map(({ name }) => name));
    return names && !names.some(matcherOf([rule.pattern])) ? [rule] : [];
  });
}

export function ruleOf(shape: string, name: string): ResourceRule {
  const parts = shape.split('*');
  // A resource rule may have at most two wildcards, so drop the fixed parts in the middle if there are more.
  const pattern = (parts.length > 3 ? [parts[0], parts.at(-2), parts.at(-1)] : parts).join('*');
  return { pattern, name: cleanResourceName(name) };
}

/** A more readable resource name than `names`; empty if they are good as they are. */
function betterName({ family, library, patterns }: Lock, names: readonly string[]): string {
  const { shape } = family;
  const [first = ''] = names;
  const firstShape = shapeOf(Buffer.from(first).toString('latin1'));
  const isPoor = names.length > 1 || first === DEFAULT_RESOURCE || firstShape.includes('*');
  if (family.library?.keys.length) {
    if (!isPoor) return '';
    return (first !== DEFAULT_RESOURCE && resourceNameOf(firstShape)) || family.library.id;
  }
  if (patterns.length > 0) return resourceNameOf(shape) || (isPoor ? (library?.id ?? 'locks') : '');
  // Do not name a resource after a single key under the default prefix, because its last segment may be a user name.
  const mayBeId =
    shape.startsWith(DEFAULT_KEY_PREFIX) && !shape.includes('*') && kindOf([family]) === 'mutex';
  if (!isPoor || mayBeId) return '';
  return resourceNameOf(shape) || (shape.endsWith('*') ? '' : DEFAULT_RESOURCE);
}
