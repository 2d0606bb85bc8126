import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import type { TracedKey } from '../../inference/trace/events.js';
import type { Stopped } from '../../inference/trace/stopped.js';
import { shapeOf } from '../../libraries/key-shape.js';
import { lockKeys } from '../../libraries/patterns.js';
import { type KeySelection, selectedPatterns } from '../../libraries/selection.js';
import { plainText, shellWord } from '../../text/plain.js';
import { type Line, listText } from './lines.js';

/** Input for the last section of an audit's report, which suggests a command line for running the exporter. */
export interface NextStep {
  /** The key prefixes, patterns and libraries that the audit ran with. */
  readonly settings: KeySelection;
  /** The value of `--config`. */
  readonly config: string | undefined;
  /** True if the keys were selected by flags, and not by the settings file or by variables. */
  readonly isSelectionTyped: boolean;
  /** The keys that appear in the report, and some example keys of each resource. */
  readonly keys: readonly TracedKey[];
  /** Why the exporter would refuse to use MONITOR on the masters. Undefined for a file, whose server is not known. */
  readonly obstacles: readonly Stopped[] | undefined;
}

type Flag = readonly [flag: string, value: string];

const START = 'redis-lock-exporter --trace auto';
/** Maximum number of flags in a one-line command. With more, each flag gets a line of its own. */
const FLAGS_IN_LINE = 4;

/**
 * Explains how to get alerts for the audited locks: what prevents the exporter from using MONITOR, if anything, and the
 * command that starts an exporter for the same keys.
 */
export function nextLines(step: NextStep): Line[] {
  const isUnnamed = (key: TracedKey) => shapeOf(key.key) === '*' && !selects(step.settings, key);
  const unnamed = step.keys.filter(isUnnamed);
  const named = step.keys.filter((key) => !isUnnamed(key));
  const databases = [...new Set(named.map(({ db }) => db))].sort((a, b) => a - b);
  return [
    'Next, be alerted to every lost lock.',
    ...(step.obstacles ?? []).slice(0, 1).map(({ message }) => `  ${message}`),
    ...databases.flatMap((db) => [
      `  Run this with your --redis-url${databases.some(Boolean) ? `, which must end in /${db}` : ''}:`,
      ...commandLines(flagsFor({ ...step, keys: step.keys.filter((key) => key.db === db) })),
    ]),
    ...(databases.length > 1
      ? ['  To monitor these databases with one exporter, give each a store in its settings.']
      : []),
    ...(unnamed.length > 0
      ? [
          `  No pattern selects keys that are only an id, so give them a prefix: ${listText([...new Set(unnamed.map(({ resource }) => resource))])}`,
        ]
      : []),
  ];
}

function flagsFor({ settings, config, isSelectionTyped, keys }: NextStep): Flag[] {
  const locksOf = [...new Set([...settings.locksOf, ...keys.flatMap(({ library }) => library ?? [])])].sort();
  const shapes = keys.filter((key) => !selects({ ...settings, locksOf }, key)).map(({ key }) => shapeOf(key));
  const keyPatterns = [...new Set([...settings.keyPatterns, ...shapes.sort()])].filter((one) => one !== '*');
  const keyPrefixes = settings.keyPrefixes.join() === DEFAULT_KEY_PREFIX ? [] : settings.keyPrefixes;
  const file: Flag[] = config === undefined ? [] : [['--config', config]];
  if (config !== undefined && !isSelectionTyped && keys.every((key) => selects(settings, key))) return file;
  // Repeat the values that are already configured, because a flag replaces the whole list of the settings file.
  const each = (flag: string, values: readonly string[]) => values.map((value): Flag => [flag, value]);
  return [
    ...file,
    ...each('--locks-of', locksOf),
    ...each('--key-prefix', keyPrefixes),
    ...each('--key-pattern', keyPatterns),
  ];
}

function selects(selection: KeySelection, { key }: TracedKey): boolean {
  return lockKeys(selectedPatterns(selection)).matches(key);
}

function commandLines(flags: readonly Flag[]): Line[] {
  const words = [START, ...flags.map(([flag, value]) => plainText(`${flag} ${shellWord(value)}`))];
  return [{ text: `    ${words.join(flags.length > FLAGS_IN_LINE ? ' \\\n      ' : ' ')}` }];
}
