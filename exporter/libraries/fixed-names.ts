import { cleanResourceName, createResourceClassifier, DEFAULT_RESOURCE } from '../../contract/resource.js';
import { libraryById } from './all.js';
import { resourceNameOf, shapeOf } from './key-shape.js';
import type { SelectionSettings } from './selection.js';

/** More names than this under one word are taken for ids, such as the names of users. */
const MAX_UNDER_ONE_WORD = 20;
const MAX_LISTED = 100;

/** Whether a resource collects unrelated keys, because their names give them no resource of their own. */
export function isCatchAll(resource: string): boolean {
  return resource === DEFAULT_RESOURCE || libraryById(resource) !== undefined;
}

/** Whether a key has no id, and so is its own pattern in a rule. @param name one character for each byte */
export function isFixedName(name: string): boolean {
  return !shapeOf(name).includes('*');
}

/**
 * The fixed names that a user may want to separate: those of a catch-all, or a few that share their first word, such as
 * `jobs:backup` and `jobs:payroll`. A key that a rule or a key prefix has named is where the user put it.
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
 * The lines of a settings file that give each key with a fixed name its own resource. They use rules, because an entry
 * under `resources` would also replace the policy that was discovered.
 * @param resources the names that are taken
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
