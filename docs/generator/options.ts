import { commandHelp } from '../../exporter/cli/command.js';
import { COMMANDS } from '../../exporter/cli/commands.js';
import { ACTIONS, OPTIONS, type OptionSpec } from '../../exporter/config/options.js';
import { POLICY_FIELDS } from '../../exporter/config/policy.js';
import { code, table } from './markdown.js';

const POLICY_ROWS = Object.entries(POLICY_FIELDS);
const COUNTS = { one: 'one', optional: 'one', many: 'several' } as const;

/** The generated parts of `options.md`. */
export const OPTION_PARTS = {
  options: () =>
    table(
      ['flag', 'variable', 'YAML key', 'values', 'range', 'default', 'what it does'],
      Object.values(OPTIONS).map(row),
    ),
  policy: () => table(['field', 'range', 'default', 'what it does'], POLICY_ROWS.map(policyRow)),
  actions: () => table(['flag', 'variable', 'what it does'], Object.values(ACTIONS).map(actionRow)),
  commands: () => COMMANDS.map((command) => `\`\`\`text\n${commandHelp(command)}\`\`\``).join('\n\n'),
};

function row(spec: OptionSpec): string[] {
  return [
    spec.flag === null ? '–' : code(spec.flag),
    spec.env.map(code).join(', '),
    spec.flag === null ? '–' : code(spec.flag.slice(2)),
    COUNTS[spec.count],
    spec.type.range,
    spec.default === undefined ? '–' : code(spec.default),
    spec.description,
  ];
}

function policyRow([name, field]: (typeof POLICY_ROWS)[number]): string[] {
  return [code(name), field.type.range, code(field.default), field.description];
}

function actionRow(action: (typeof ACTIONS)[keyof typeof ACTIONS]): string[] {
  return [
    code(action.type.form === 'none' ? `${action.flag}` : `${action.flag} ${action.type.form.toUpperCase()}`),
    action.env.map(code).join(', '),
    action.description,
  ];
}
