import { cleanResourceName, createResourceClassifier, DEFAULT_RESOURCE } from '../../contract/resource.js';
import { libraryById } from './all.js';
import { resourceNameOf, shapeOf } from './key-shape.js';
import type { SelectionSettings } from './selection.js';

// A fixed name is a lock key that contains no id, such as `jobs:backup`. Unrelated locks with fixed names can end up in
// one resource, and then share their metrics. This file finds those keys, and suggests rules that separate them.

/** If more keys than this share their first word, the part that differs is assumed to be an id, such as a user name. */
const MAX_UNDER_ONE_WORD = 20;
const MAX_LISTED = 100;

/**
 * Whether a resource is a catch-all: the default resource, or one named after a library. A catch-all collects unrelated
 * keys from whose names no resource could be derived.
 */
export function isCatchAll(resource: string): boolean {
  return resource === DEFAULT_RESOURCE || libraryById(resource) !== undefined;
}

/**
 * Whether a key contains no id, so that a resource rule can match it literally, without a wildcard.
 * @param name one character for each byte
 */
export function isFixedName(name: string): boolean {
  return !shapeOf(name).includes('*');
}

/**
 * Selects the fixed names of a resource that the user may want to move to resources of their own. These are the keys of
 * a catch-all, or a few keys that share their first word, such as `jobs:backup` and `jobs:payroll`. In the second case
 * a key is left out if a rule or a key prefix gave it its resource, because the user chose that resource.
 */
export function sharedNames<Name extends { readonly key: string }>(
  resource: string,
  names: readonly Name[],
  { resourceRules, keyPrefixes }: Pick<SelectionSettings, 'resourceRules' | 'keyPrefixes'>,
): readonly Name[] {
  if (isCatchAll(resource)) return names.slice(0, MAX_LISTED);
  if (names.length < 2 || names.length > MAX_UNDER_ONE_WORD) return [];
  const classify = createResourceClassifier(resourceRules, keyPrefixes);
  const unnamed = names.filter(({ key }) => classify(Buffer.from(key, 'latin1')) === DEFAULT_RESOURCE);
  return unnamed.length > 1 ? unnamed : [];
}

/**
 * Builds the lines of a settings file that give each key its own resource. The lines use `resource-rule`, because an
 * entry under `resources` would also replace the policy that the exporter has discovered.
 * @param resources resource names that are already in use
 */
export function namingLines(keys: readonly string[], resources: readonly string[]): string[] {
  const taken = new Set(resources);
  const rules = [...new Set(keys)].map((key) => {
    const short = resourceNameOf(key) || 'lock';
    let name = cleanResourceName(short);
    for (let count = 2; taken.has(name) || isCatchAll(name); count += 1)
      name = cleanResourceName(`${short}-${count}`);
    taken.add(name);
    return `  - ${JSON.stringify(`${key}=${name}`)}`;
  });
  return rules.length > 0 ? ['resource-rule:', ...rules] : [];
}
