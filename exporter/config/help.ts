import { ALL_ROWS } from './options/options.js';

/** Lines of up to 94 characters that end before a space; a longer word has a line of its own. */
const LINES = /\S.{0,93}(?= |$)|\S+/g;

/** A command's entry in `--help`. */
export interface CommandHelp {
  readonly name: string;
  readonly purpose: string;
}

const USAGE = `Usage: redis-lock-exporter [options]
       redis-lock-exporter COMMAND [options]

Shows what happens to Redis locks as Prometheus metrics: from events of lock clients, and from Redis itself.
A setting is taken from its flag, else from its variable, the YAML file (keys are the flags without dashes)
or its default. If a flag is given twice, the last one applies.
`;

export function helpText(commands: readonly CommandHelp[]): string {
  const entries = ALL_ROWS.map(([, { flag, env, type, count, default: text, description }]) => {
    const value = { switch: '[=true|false]', none: '' }[type.form as string] ?? ` ${type.form.toUpperCase()}`;
    const meaning = [
      description,
      count === 'many' && 'May be repeated.',
      type.form !== 'none' && `Value: ${type.range}.`,
      text !== undefined && `Default: ${text}.`,
      flag !== null && env.length > 0 && `Variable: ${env.join(', ')}.`,
    ];
    const lines = meaning.filter(Boolean).join(' ').match(LINES) ?? [];
    const head = flag === null ? `(variable only) ${env.join(', ')}` : `${flag}${value}`;
    return [`  ${head}`, ...lines.map((line) => `      ${line}`)].join('\n');
  });
  const width = Math.max(...commands.map(({ name }) => name.length));
  const purposes = commands.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`);
  const lines = [USAGE, 'Commands, each with a --help of its own:', ...purposes, '', 'Options:', ...entries];
  return `${lines.join('\n')}\n`;
}
