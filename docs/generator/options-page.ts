import { commandHelp } from '../../exporter/cli/command.js';
import { COMMANDS } from '../../exporter/cli/commands.js';
import { ACTIONS, OPTIONS, type OptionSpec } from '../../exporter/config/options.js';
import { POLICIES_KEY, POLICY_FIELDS } from '../../exporter/config/policy.js';
import { code, page, table } from './markdown.js';

const POLICY_ROWS = Object.entries(POLICY_FIELDS);
const COUNTS = { one: 'one', optional: 'none or one', many: 'any number' } as const;

/** `docs/reference/options.md`: the option table. */
export function optionsPage(): string {
  return page(
    'Options of the exporter',
    `Precedence: flag, variable, YAML file (${code('--config')}), default. For several values, repeat the flag, write a list in the file, or separate them by commas.`,
    table(
      ['flag', 'variable', 'YAML key', 'values', 'range', 'default', 'what it does'],
      Object.values(OPTIONS).map(row),
    ),
    '## Policy of resources',
    `Only in the file, under the key ${code(POLICIES_KEY)}: a map from a resource to these fields. It becomes labels of ${code('redis_lock_resource_info')}, which the alert rules join, so that no rule has to be changed for one lock. A policy of ${code('nightly-report')} also covers the lock whose key is a key prefix and that name. The policy of ${code('"*"')} is for every resource without one of its own; except for the team, policies are not mixed, so a field that is left out has the default below.`,
    table(['field', 'range', 'default', 'what it does'], POLICY_ROWS.map(policyRow)),
    '## Actions',
    table(['flag', 'variable', 'what it does'], Object.values(ACTIONS).map(actionRow)),
    '## Commands',
    'Without one, the exporter runs. Each command also takes the options above, and reads the same variables and file: so it finds the Redis and the exporter that they name.',
    ...COMMANDS.map((command) => `\`\`\`text\n${commandHelp(command)}\`\`\``),
  );
}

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
