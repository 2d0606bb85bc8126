import { namingLines } from '../libraries/fixed-names.js';
import type { FixedName, ResourceFigures, Use } from '../model/figures.js';

export const USE_WORDS: Readonly<Record<Use, string>> = {
  mutex: 'a mutex',
  leader: 'a leader',
  expiring: 'a throttle',
  marker: 'a job’s marker',
};

/** The locks whose keys contain no id, such as `lock:payroll`, as the web UI and `report` list them. */
export interface FixedNames {
  readonly locks: readonly (FixedName & Pick<ResourceFigures, 'store' | 'resource'>)[];
  /** Number of locks beyond the limit. */
  readonly omitted: number;
  /** Lines for the settings file. Empty unless keys are revealed. */
  readonly setting: readonly string[];
}

/**
 * Lists the keys without an id in the `chosen` resources, and suggests settings that give each key its own resource.
 * @param all all existing resources, whose names the suggestions must avoid
 */
export function listFixedNames(
  chosen: readonly ResourceFigures[],
  all: readonly ResourceFigures[],
  limit = Infinity,
): FixedNames {
  const known = chosen.flatMap(({ store, resource, fixedNames = [] }) =>
    fixedNames.map((one) => ({ store, resource, ...one })),
  );
  const locks = known.slice(0, limit);
  const keys = locks.flatMap(({ key }) => key ?? []);
  return {
    locks,
    omitted: known.length - locks.length,
    setting: namingLines(
      keys,
      all.map(({ resource }) => resource),
    ),
  };
}

/** The explanation that is printed above the suggested settings. */
export function namingAdvice({ setting }: FixedNames): string[] {
  return [
    'Keys without an id share the figures and alerts of one resource.',
    setting.length > 0
      ? 'To give each its own, add this to the settings file, or pass each rule as --resource-rule.'
      : 'To give one its own, pass `--resource-rule lock:payroll=payroll`. With --reveal-keys, your rules are listed here.',
    'Leave out keys that are named after a user or a customer, because metrics show the name of a resource.',
  ];
}
