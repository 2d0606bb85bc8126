import { cleanResourceName, DEFAULT_RESOURCE } from '../../contract/resource.js';
import { libraryById } from './all.js';
import { resourceNameOf, shapeOf } from './key-shape.js';

/** Whether a resource collects unrelated keys, because their names give them no resource of their own. */
export function isCatchAll(resource: string): boolean {
  return resource === DEFAULT_RESOURCE || libraryById(resource) !== undefined;
}

/** Whether a key has no id, and so is its own pattern in a rule. @param name one character for each byte */
export function isFixedName(name: string): boolean {
  return !shapeOf(name).includes('*');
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
