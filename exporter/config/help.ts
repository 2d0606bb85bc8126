import {
  ACTIONS,
  COMMAND_OPTIONS,
  LISTENER_OPTIONS,
  OPTIONS,
  type OptionSpec,
  PROCESS_OPTIONS,
  REDIS_OPTIONS,
  SAMPLING_OPTIONS,
  TRACE_OPTIONS,
} from './options.js';

/** Lines of up to 94 characters that end before a space; a longer word has a line of its own. */
const LINES = /\S.{0,93}(?= |$)|\S+/g;

/** A command's entry in `--help`. */
export interface CommandHelp {
  readonly name: string;
  readonly purpose: string;
}

const USAGE = `Usage: redis-lock-exporter [ADDRESS] [options]
       redis-lock-exporter COMMAND [options]
`;

const INTRODUCTION = `Shows what happens to Redis locks as Prometheus metrics: from Redis itself, and from events of lock clients.
An ADDRESS, such as redis://host:6379, stands for --redis-url, --discover and --watch-connections, and for
--reveal-keys while the web UI listens only on this machine. Each of the three switches can be set to false.
A setting is taken from its flag, else from its variable, the YAML file (keys are the flags without dashes)
or its default. If a flag is given twice, the last one applies.
`;

const EXAMPLES = `Examples:
  redis-lock-exporter redis://HOST --trace auto  sees which locks are lost
  redis-lock-exporter rules > lock-rules.yml     writes the Prometheus alerts
  redis-lock-exporter --config locks.yml         runs with a settings file
`;

const COMMON: readonly OptionSpec[] = [
  OPTIONS.redisUrl,
  ACTIONS.config,
  OPTIONS.discover,
  OPTIONS.keyPatterns,
  OPTIONS.locksOf,
  OPTIONS.metricsListen,
  OPTIONS.revealKeys,
];

/** The headings after the common options. */
const SECTIONS: Readonly<Record<string, Readonly<Record<string, OptionSpec>>>> = {
  'Connection to Redis': REDIS_OPTIONS,
  'Finding and watching locks': SAMPLING_OPTIONS,
  'Trace with MONITOR': TRACE_OPTIONS,
  'Listeners and access': LISTENER_OPTIONS,
  'Process and saved findings': PROCESS_OPTIONS,
  'Commands that ask an exporter with TLS or users': COMMAND_OPTIONS,
  Actions: ACTIONS,
};

/** The text of `-h`, which fits a terminal of 24 lines. */
export function shortHelpText(commands: readonly CommandHelp[]): string {
  return [USAGE, EXAMPLES, commandsSection(commands), '--help shows every option.\n'].join('\n');
}

export function helpText(commands: readonly CommandHelp[]): string {
  const others = Object.entries(SECTIONS).map(([heading, table]) => {
    const rows = Object.values(table).filter((row) => !COMMON.includes(row));
    return section(heading, rows.flatMap(entry));
  });
  return [
    USAGE,
    INTRODUCTION,
    commandsSection(commands),
    section('Common options', COMMON.flatMap(entry)),
    ...others,
    section('Libraries for --locks-of', wrap(OPTIONS.locksOf.type.range, '  ')),
  ].join('\n');
}

function commandsSection(commands: readonly CommandHelp[]): string {
  const width = Math.max(...commands.map(({ name }) => name.length));
  const purposes = commands.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`);
  return section('Commands, each with a --help of its own', purposes);
}

function section(heading: string, lines: readonly string[]): string {
  return `${heading}:\n${lines.join('\n')}\n`;
}

function entry(row: OptionSpec): string[] {
  const { flag, env, type, count, default: text, description } = row;
  const value = { switch: '[=true|false]', none: '' }[type.form as string] ?? ` ${type.form.toUpperCase()}`;
  const range = row === OPTIONS.locksOf ? 'see the list at the end' : type.range;
  const meaning = [
    description,
    count === 'many' && 'May be repeated.',
    type.form !== 'none' && `Value: ${range}.`,
    text !== undefined && `Default: ${text}.`,
    flag !== null && env.length > 0 && `Variable: ${env.join(', ')}.`,
  ];
  const head = flag === null ? `(variable only) ${env.join(', ')}` : `${flag}${value}`;
  return [`  ${head}`, ...wrap(meaning.filter(Boolean).join(' '), '      ')];
}

export function wrap(text: string, indent: string): string[] {
  return (text.match(LINES) ?? []).map((line) => indent + line);
}
