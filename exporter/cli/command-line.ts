import { type CommandSyntax, readArguments } from '../config/flags.js';
import { type Given, orProblem } from '../config/given.js';
import { type ConfigSources, loadWithFlags } from '../config/load.js';
import type { Count, FlagSpec, FlagValue } from '../config/options.js';
import { type Settings, storesOf } from '../config/settings.js';
import { NO_VALUE, suggest, type ValueType } from '../config/values.js';
import { CommandError, UsageError } from './command.js';
import { helpLines } from './help.js';

/** One of a command's own flags. Unlike an option of the exporter, it has no variable and no key in the settings file. */
export interface CommandFlag<T = unknown, C extends Count = Count> extends FlagSpec<T, C> {
  /** The flag as help shows it: `--for TIME`. */
  readonly head: string;
  /** Do not split the values of a repeatable flag at commas, for example because they are paths. Default false. */
  readonly keepsCommas?: boolean;
}

type CommandFlags = Readonly<Record<string, CommandFlag>>;

/** The arguments after the name of a command. */
export interface CommandLine<Flags extends CommandFlags = Record<never, never>> {
  /**
   * The parsed values. Despite the type, an invalid value is undefined, so rely on them only after {@link
   * readSettings}, which throws in that case.
   */
  readonly flags: { readonly [Name in keyof Flags]: FlagValue<Flags[Name]> };
  /** Whether a flag was typed, also with an invalid value. */
  readonly isGiven: { readonly [Name in keyof Flags]: boolean };
  readonly words: readonly string[];
  readonly options: Given;
  readonly typedOptions: readonly string[];
  /** A command adds its own problems, and {@link readSettings} reports all of them together. */
  readonly problems: string[];
}

/** Defines a flag with a value. By default the flag is optional. @param head such as `--for TIME` */
export function valueFlag<T, C extends Count = 'optional'>(
  head: `--${string} ${string}`,
  type: ValueType<T>,
  row: Pick<FlagSpec, 'default' | 'description'> & Pick<CommandFlag, 'keepsCommas'> & { readonly count?: C },
): CommandFlag<T, C> {
  return { head, flag: head.split(' ')[0] as `--${string}`, type, count: 'optional' as C, ...row };
}

/** Defines a flag without a value. */
export function switchFlag(flag: `--${string}`, description: string): CommandFlag<boolean, 'optional'> {
  return {
    head: flag,
    flag,
    type: { ...NO_VALUE, read: () => true, write: String },
    count: 'optional',
    description,
  };
}

/** Text that is taken as it is, even if it is empty. */
export function anyText(range: string): ValueType<string> {
  return { form: 'text', range, read: String, write: String };
}

/** Wraps a type so that an empty value counts as not given, as in `--last "$LAST"` with an unset variable. */
export function orEmpty<T>(type: ValueType<T>): ValueType<T | undefined> {
  return { ...type, read: (text, warn) => (text === '' ? undefined : type.read(text, warn)) };
}

/** Parses and checks a command's own flags. Never throws for bad input. */
export function readCommandLine<Flags extends CommandFlags>(
  argv: readonly string[],
  rows: Flags,
  takes: CommandSyntax['takes'] = 'nothing',
): CommandLine<Flags> {
  const problems: string[] = [];
  const { own, words, options, typedOptions } = readArguments(argv, problems, { flags: rows, takes });
  if (takes === 'nothing') problems.push(...words.map((_, at) => `word ${at + 1} belongs to no option`));
  const flags: Record<string, unknown> = {};
  const isGiven: Record<string, boolean> = {};
  for (const [name, row] of Object.entries(rows)) {
    flags[name] = readFlag(row, own[name]?.texts, problems);
    isGiven[name] = name in own;
  }
  const parsed = { flags, isGiven } as Pick<CommandLine<Flags>, 'flags' | 'isGiven'>;
  return { ...parsed, words, options, typedOptions, problems };
}

function readFlag(row: CommandFlag, given: readonly string[] | undefined, problems: string[]): unknown {
  const texts = given ?? (row.default === undefined ? [] : [row.default]);
  const read = (text: string) => orProblem(problems, `${row.flag}`, () => row.type.read(text, () => {}));
  if (row.count !== 'many') return texts.map(read)[0];
  if (row.keepsCommas) return texts.map(read);
  return texts.flatMap((text) => text.split(',')).map((part) => read(part.trim()));
}

/** Column at which the meaning of a flag begins in help. */
const MEANING_AT = 22;

/** The lines of a command's help about these flags. */
export function flagsHelp(rows: CommandFlags): string {
  return Object.values(rows)
    .map(({ head, description, default: text, count }) => {
      const meaning = [description, text && `${text} by default`, count === 'many' && 'may be repeated'];
      return helpEntry(head, meaning.filter(Boolean).join('; '));
    })
    .join('\n');
}

/** An entry in the layout of {@link flagsHelp}, for an option of the exporter that a command gives a meaning of its own. */
export function helpEntry(head: string, meaning: string): string {
  const start = `  ${head} `;
  const text = helpLines(meaning, ' '.repeat(MEANING_AT)).join('\n');
  return start.length > MEANING_AT ? `  ${head}\n${text}` : start + text.slice(start.length);
}

/** Reads the exporter's options that a command was given. @throws UsageError with all problems of the command line */
export function readSettings({ options, problems }: CommandLine, sources: ConfigSources): Settings {
  const reading = loadWithFlags(options, problems, sources);
  if (!reading.ok) throw new UsageError(reading.problems);
  return reading.config.settings;
}

/**
 * The store (configured Redis database) that the `--store` flag selects; undefined selects all. A store name from the
 * settings file or a variable is ignored here.
 */
export function chosenStore({ options }: CommandLine): string | undefined {
  return options.store?.texts[0]?.trim();
}

/** The settings of each Redis that a command reads. @throws CommandError when `--store` is not in `stores:` */
export function chosenStores(line: CommandLine, settings: Settings): readonly Settings[] {
  const name = chosenStore(line);
  const all = storesOf(settings);
  if (name === undefined) return all;
  const chosen = all.filter(({ store }) => store === name);
  if (chosen.length > 0) return chosen;
  const names = all.map(({ store }) => store);
  throw new CommandError(
    `the settings have no store "${name}"${suggest(name, names)}; they have ${names.join(', ')}`,
  );
}

/** The settings of the Redis, for a command that reads only one. @throws CommandError */
export function oneChosenStore(line: CommandLine, top: Settings): Settings {
  const [settings, ...others] = chosenStores(line, top);
  if (settings === undefined || others.length > 0)
    throw new CommandError('it reads one server at a time: choose a store with --store');
  return settings;
}

/**
 * The store name to send in a request to an exporter. Undefined without a `stores:` list, because an exporter for a
 * single Redis may know it under another name.
 */
export function exporterStore(top: Settings, { store }: Settings): string | undefined {
  return top.stores.length > 0 ? store : undefined;
}
