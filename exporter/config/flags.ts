import { type Given, type GivenTexts, orProblem } from './given.js';
import { ALL_ROWS, type FlagSpec } from './options.js';
import { isAddress } from './redis-url.js';
import { InvalidValue, quote, suggest, type ValueForm } from './values.js';

/** The arguments that a command takes besides the exporter's options. */
export interface CommandSyntax {
  readonly flags: Readonly<Record<string, FlagSpec>>;
  /**
   * Which positional arguments the command takes. With `key`, an argument that begins with a single dash is a Redis
   * key, because a command's flags begin with two.
   */
  readonly takes: 'nothing' | 'words' | 'key';
}

/** A command line whose values are not parsed yet. */
export interface Arguments {
  /** The exporter's options and actions. */
  readonly options: Given;
  /** The arguments behind `options`, as they were typed. */
  readonly typedOptions: string[];
  /** The command's own flags, under the same names as in {@link CommandSyntax.flags}. */
  readonly own: Record<string, GivenTexts | undefined>;
  readonly words: string[];
}

/**
 * How messages name the source of `--redis-url` when it was given as a bare address, without the flag. The settings
 * that a bare address turns on have this source too.
 */
export const ADDRESS = 'the address';

/**
 * Suggestions for flags of redis_exporter and redis-cli. The closest match by spelling would suggest the wrong flag.
 */
const FOREIGN_FLAGS: Readonly<Record<string, string>> = {
  '--redis.addr': '--redis-url',
  '--redis.password': '--redis-password-file',
  '--cacert': '--redis-ca',
  '--insecure': '--redis-ca with the server’s own certificate',
  '--sni': '--redis-server-name',
  '--web.listen-address': '--metrics-listen',
};

/** Captures a flag and, after `=`, its value. */
const FLAG = /^(--?[^=]+)(?:=(.*))?$/s;

/**
 * Reads the command line of the exporter, or the arguments after the name of a command. `--flag=value` and
 * `--flag value` are the same; a switch needs no value. When a flag with one value is repeated, the last one counts, so
 * that a wrapper's flags can be overridden. A command's arguments after `--` are positional. Error messages never
 * quote a value, because it may be a misplaced secret.
 *
 * We do not use Node's `parseArgs`, because its errors quote the arguments.
 */
export function readArguments(
  argv: readonly string[],
  problems: string[],
  command?: CommandSyntax,
): Arguments {
  const found: Arguments = { options: {}, typedOptions: [], own: {}, words: [] };
  const rows = rowsOf(command);
  const addresses: string[] = [];
  for (let at = 0; at < argv.length; at += 1) {
    const arg = argv[at] ?? '';
    if (command && arg === '--') {
      found.words.push(...argv.slice(at + 1));
      break;
    }
    const [, flag, inline] = FLAG.exec(arg === '-h' ? '--help' : arg) ?? [];
    if (flag === undefined || (command?.takes === 'key' && !flag.startsWith('--'))) {
      if ((command?.takes ?? 'nothing') === 'nothing' && isAddress(arg)) addresses.push(arg);
      else if (command) found.words.push(arg);
      else problems.push(strayArgument(arg, at));
      continue;
    }
    const row = rows.find(([, spec]) => spec.flag === flag);
    const next = inline === undefined ? valueAfter(row?.[1].type.form, argv[at + 1], command) : undefined;
    if (next !== undefined) at += 1;
    if (row === undefined) {
      problems.push(unknownFlag(flag, command));
      continue;
    }
    const [name, spec] = row;
    const isOwn = command?.flags[name] === spec;
    if (!isOwn) found.typedOptions.push(arg, ...(next === undefined ? [] : [next]));
    orProblem(problems, flag, () => {
      const given: Arguments['own'] = isOwn ? found.own : found.options;
      const before = spec.count === 'many' ? (given[name]?.texts ?? []) : [];
      given[name] = { texts: [...before, textOf(spec, inline ?? next)], origin: flag, subject: flag };
    });
  }
  addAddress(addresses, found, problems);
  return found;
}

function addAddress([address, ...others]: readonly string[], found: Arguments, problems: string[]): void {
  if (address === undefined) return;
  if (others.length > 0 || found.options.redisUrl)
    problems.push('Redis is named twice: give one address, or list several under stores: in a settings file');
  found.options.redisUrl = { texts: [address], origin: ADDRESS, subject: ADDRESS };
  found.typedOptions.push('--redis-url', address);
}

function rowsOf(command: CommandSyntax | undefined): [string, FlagSpec][] {
  return [...Object.entries(command?.flags ?? {}), ...ALL_ROWS];
}

/** The argument after a flag, if it is the flag's value. An unknown flag is assumed to have a value. */
function valueAfter(
  form: ValueForm | undefined,
  next: string | undefined,
  command: CommandSyntax | undefined,
): string | undefined {
  if (next === undefined || next.startsWith('--') || form === 'none') return undefined;
  // In a command, a switch never takes the next word as its value: in `who --reveal-keys true`, `true` is the Redis
  // key.
  if (form === 'switch') return !command && /^(true|false)$/i.test(next) ? next : undefined;
  return next;
}

/** @throws InvalidValue */
function textOf({ type: { form, range } }: FlagSpec, value: string | undefined): string {
  if (form === 'none' && value !== undefined) throw new InvalidValue('takes no value');
  if (value !== undefined) return value;
  if (form === 'switch' || form === 'none') return 'true';
  throw new InvalidValue(`needs a value: ${range}`);
}

/** The problem for an unknown flag. An unusual name is not quoted, because it may be a misplaced secret. */
function unknownFlag(flag: string, command: CommandSyntax | undefined): string {
  const known = rowsOf(command).flatMap(([, spec]) => spec.flag ?? []);
  const shown = /^--?[A-Za-z0-9.-]{1,64}$/.test(flag) ? flag : 'an argument that begins with "-"';
  const foreign = FOREIGN_FLAGS[flag.replace(/^-+/, '--')];
  const hint = foreign ? ` (did you mean ${foreign}?)` : suggest(flag, known);
  // A command needs no pointer to --help here, because it prints its usage after all problems.
  return `${shown} is not an option${hint}${command ? '' : '; --help shows all'}`;
}

/**
 * The error message for an argument that belongs to no flag. It quotes only a plain word or the name of a settings
 * file, because anything else may be a misplaced secret.
 */
function strayArgument(text: string, index: number): string {
  if (/^[\w./-]{1,80}\.ya?ml$/.test(text))
    return `${quote(text)} belongs to no flag; a settings file is named with --config`;
  const name = /^[A-Za-z][A-Za-z-]{0,31}$/.test(text) ? quote(text) : `argument ${index + 1}`;
  return `${name} belongs to no flag; every setting has one, --help shows all`;
}
