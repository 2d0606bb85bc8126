import {
  cleanDerivedName,
  cleanResourceName,
  createResourceClassifier,
  DEFAULT_RESOURCE,
  type ResourceRule,
} from '../../contract/resource.js';
import { LIBRARIES } from './all.js';
import { withoutPersonalData } from './key-shape.js';
import type { Library } from './library.js';
import { LibraryNames } from './names.js';
import { type KeyPattern, prefixOf, prefixPattern, readPattern, toRegExp } from './patterns.js';

/**
 * Matches text that looks like an id and so must not become a resource name: only digits, or at least four digits. A
 * key that the user's own pattern selects may come from another library, and have an id where a name is expected.
 */
const ID = /^(?:\d+$|(?:\D*\d){4})/;

/** Settings that select the lock keys. */
export interface KeySelection {
  readonly keyPrefixes: readonly string[];
  readonly keyPatterns: readonly string[];
  /** Ids of libraries. */
  readonly locksOf: readonly string[];
}

/** Adds the settings that name the resources. */
export interface SelectionSettings extends KeySelection {
  readonly resourceRules: readonly ResourceRule[];
  /** Resources with a policy. */
  readonly resources: readonly string[];
}

/** Patterns of all keys that were selected: first those that the user wrote, then those of libraries. */
export function selectedPatterns({ keyPrefixes, keyPatterns, locksOf }: KeySelection): readonly KeyPattern[] {
  const libraryKeys = librariesOf(locksOf).flatMap(({ keys }) => keys);
  return [
    ...keyPatterns.map(readPattern),
    ...keyPrefixes.map(prefixPattern),
    ...libraryKeys.map(readPattern),
  ];
}

/**
 * Creates the function that maps a key, as Redis stores it, to its resource. Order of precedence: a rule of the user,
 * the segment after a prefix, the library's naming scheme, the literal prefix of the matching pattern.
 * @param safeName removes personal data from a name that comes from the key and has no policy
 */
export function createLockClassifier(
  settings: SelectionSettings,
  safeName = withoutPersonalData,
): (key: Buffer) => string {
  const { keyPrefixes, keyPatterns, locksOf, resourceRules, resources } = settings;
  const byRuleOrPrefix = createResourceClassifier(resourceRules, keyPrefixes, resources, safeName);
  const resourceOf = (bytes: string) => {
    const text = Buffer.from(bytes, 'latin1').toString();
    return cleanDerivedName(resources.includes(text) ? text : safeName(text));
  };
  const prefixes = keyPrefixes.map((prefix) => Buffer.from(prefix).toString('latin1'));
  const libraries = librariesOf(locksOf).map((library) => new LibraryNames(library));
  const patterns = keyPatterns.map((text) => ({
    names: toRegExp(readPattern(text)),
    resource: nameOf(text),
  }));
  return (key) => {
    const resource = byRuleOrPrefix(key);
    const name = key.toString('latin1');
    if (resource !== DEFAULT_RESOURCE || prefixes.some((prefix) => name.startsWith(prefix))) return resource;
    const library = libraries.find((names) => names.isDefault(name));
    if (library) return resourceOf(library.resourceOf(name) ?? library.library.id);
    const renamed = libraries.map((names) => names.resourceOf(name)).find((one) => one && !ID.test(one));
    if (renamed) return resourceOf(renamed);
    return patterns.find(({ names }) => names.test(name))?.resource ?? resource;
  };
}

function librariesOf(ids: readonly string[]): readonly Library[] {
  return LIBRARIES.filter(({ id }) => ids.includes(id));
}

/** Resource of a pattern: `order` for `order:*`, and `locks` for `{locks}:*`. */
function nameOf(pattern: string): string {
  const prefix = prefixOf(pattern.split('*'));
  return cleanResourceName(prefix.replace(/[^\p{L}\p{N}]+$/u, '').replace(/^\{([^}]*)$/, '$1'));
}
