import { COMMANDS } from '../../exporter/cli/commands.js';
import { ACTIONS, OPTIONS, type OptionSpec } from '../../exporter/config/options.js';
import { POLICY_FIELDS } from '../../exporter/config/policy.js';
import { code, table } from './markdown.js';

const POLICY_ROWS = Object.entries(POLICY_FIELDS);

/** The generated parts of `options.md`. */
export const OPTION_PARTS = {
  options: () => table(['option', 'values', 'default', 'what it does'], Object.values(OPTIONS).map(row)),
  policy: () => table(['field', 'values', 'default', 'what it does'], POLICY_ROWS.map(policyRow)),
  actions: () => table(['flag', 'what it does'], Object.values(ACTIONS).map(actionRow)),
  commands: () =>
    table(
      ['command', 'what it does', 'flags'],
      COMMANDS.map(({ name, purpose, help }) => [code(name), purpose, flagsIn(help).map(code).join(', ')]),
    ),
};

/** The flags that a command's help lists. */
export function flagsIn(help: string): string[] {
  return help.match(/(?<=^ {2})--[\w-]+/gm) ?? [];
}

/** Names only the variables that do not follow from the flag. */
function row({ flag, env, count, type, default: value, description }: OptionSpec): string[] {
  const usual = `REDIS_LOCK_${flag?.slice(2).replaceAll(/[-.]/g, '_').toUpperCase()}`;
  return [
    [flag ?? [], env.filter((name) => name !== usual)].flat().map(code).join(', '),
    count === 'many' ? `list: ${type.range}` : type.range,
    value === undefined ? '' : code(value),
    description,
  ];
}

function policyRow([name, field]: (typeof POLICY_ROWS)[number]): string[] {
  return [code(name), field.type.range, code(field.default), field.description];
}

function actionRow(action: (typeof ACTIONS)[keyof typeof ACTIONS]): string[] {
  return [[actionUsage(action), ...action.env].map(code).join(', '), action.description];
}

/** An action's flag with its argument, such as `--config FILE`. */
export function actionUsage({ flag, type }: (typeof ACTIONS)[keyof typeof ACTIONS]): string {
  return type.form === 'none' ? `${flag}` : `${flag} ${type.form.toUpperCase()}`;
}
