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
} from '../config/options.js';
import { paragraph } from '../text/paragraphs.js';

/** Columns of a description, without its indentation. */
const WIDTH = 94;

/** A command's entry in `--help`. */
export interface CommandHelp {
  readonly name: string;
  readonly purpose: string;
}

const USAGE = `Usage: redis-lock-exporter [ADDRESS] [options]
       redis-lock-exporter COMMAND [options]
`;

const SETTINGS_NOTE = `An ADDRESS, such as redis://host:6379, stands for --redis-url. Except in a sidecar, it also sets --discover and
--watch-connections=ticket. While the web UI listens only on this machine, it sets --reveal-keys=masked.
Each of the three switches can be set to false.
A setting is taken from its flag, else from its variable, the YAML file (keys are the flags without dashes)
or its default. If a flag is given twice, the last one applies.
`;

const EXAMPLES = `Reports lost Redis locks to Prometheus. As a sidecar of the lock client:
  redis-lock-exporter redis://127.0.0.1:6379 --sample-mode held
For other libraries' locks, with one central exporter:
  redis-lock-exporter redis://127.0.0.1:6379 --trace auto
`;

/** The options that most people need, each with a summary of one line. Their full entries are in the sections. */
const COMMON: readonly (readonly [option: OptionSpec, value: string, summary: string])[] = [
  [OPTIONS.sampleMode, 'held', 'reads only the keys that its lock clients hold'],
  [OPTIONS.trace, 'auto', 'proves losses with MONITOR, within a CPU budget'],
  [OPTIONS.stateDir, 'FOLDER', 'keeps findings and found locks across restarts'],
  [ACTIONS.config, 'FILE', 'reads settings from a YAML file'],
  [OPTIONS.redisPasswordFile, 'FILE', 'reads the password of Redis from a file'],
  [OPTIONS.keyPatterns, 'TEXT', "adds locks that are not found, such as 'job:*'"],
  [OPTIONS.ignore, 'TEXT', 'leaves out keys that are not locks'],
  [OPTIONS.metricsListen, 'ADDRESS', `serves /metrics; default ${OPTIONS.metricsListen.default}`],
  [OPTIONS.localListen, 'ADDRESS', `serves the web UI; default ${OPTIONS.localListen.default}`],
];

/** All options, by heading. */
const SECTIONS: Readonly<Record<string, Readonly<Record<string, OptionSpec>>>> = {
  'Connection to Redis': REDIS_OPTIONS,
  'Finding and watching locks': SAMPLING_OPTIONS,
  'Trace with MONITOR': TRACE_OPTIONS,
  'Listeners and access': LISTENER_OPTIONS,
  'Process and saved findings': PROCESS_OPTIONS,
  'Commands that ask an exporter with TLS or users': COMMAND_OPTIONS,
  'Settings file and actions': ACTIONS,
};

/** The text of `-h`, which fits a terminal of 24 lines. */
export function shortHelpText(commands: readonly CommandHelp[]): string {
  return [EXAMPLES, USAGE, commandsSection(commands), '--help shows every option.\n'].join('\n');
}

export function helpText(commands: readonly CommandHelp[]): string {
  const common = COMMON.map(([{ flag }, value, purpose]) => ({ name: `${flag} ${value}`, purpose }));
  return [
    EXAMPLES,
    USAGE,
    section('Common options', summaryLines(common)),
    commandsSection(commands),
    SETTINGS_NOTE,
    ...Object.entries(SECTIONS).map(([heading, table]) =>
      section(heading, Object.values(table).flatMap(entry)),
    ),
    section('Libraries for --locks-of', helpLines(OPTIONS.locksOf.type.range, '  ')),
  ].join('\n');
}

function commandsSection(commands: readonly CommandHelp[]): string {
  return section('Commands, each with a --help of its own', summaryLines(commands));
}

function summaryLines(rows: readonly { name: string; purpose: string }[]): string[] {
  const width = Math.max(...rows.map(({ name }) => name.length));
  return rows.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`);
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
  return [`  ${head}`, ...helpLines(meaning.filter(Boolean).join(' '), '      ')];
}

export function helpLines(text: string, indent: string): string[] {
  return paragraph(text, indent.length + WIDTH, indent, indent);
}
