import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { USAGE as PREVIEW_USAGE } from '../../../dashboards/preview/command/options.js';
import { commandHelp } from '../../../exporter/cli/command.js';
import { COMMANDS } from '../../../exporter/cli/commands.js';
import { ACTIONS, OPTIONS } from '../../../exporter/config/options.js';
import { USAGE as LAB_USAGE } from '../../../lab/command/options.js';
import { HELP as SIMULATION_HELP } from '../../simulation/options.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Flags of other programs that our pages name. */
const OTHERS = [
  '--storage',
  '--query',
  '--reuse-values',
  '--no-git-tag-version',
  '--max-semi-space-size',
  '--max-old-space-size',
  '--cluster',
  '--bigkeys',
  '--minutes',
  '--rounds',
  '--turn-ms',
  '--build',
  '--profile',
  '--web',
  '--alert',
  '--save-dev',
  '--save',
  '--port',
  '--global',
  '--prefix',
  '--silent',
  '--loglevel',
  '--allow-git',
  '--allow-net',
  '--allow-env',
  '--allow-sys',
  '--tag',
  '--target',
  '--isolation',
  '--bundle',
  '--platform',
  '--format',
  '--outfile',
  '--banner',
  '--all',
  '--stage',
  '--values',
  '--from-file',
  '--patch-file',
  '--cascade',
  '--sbom-format',
  '--omit',
  '--filename',
  '--local',
  '--max-tasks-per-child',
  '--alertmanager',
  '--annotation',
  '--duration',
  '--comment',
  '--pack-destination',
  '--output',
];
/** Codes of Node's process warnings that the client emits. */
const WARNING_CODES = /^REDIS_LOCK_(CONNECTION|UNSAFE|OPTIONS|[A-Z]*WARNING)/;

const rows = [...Object.values(OPTIONS), ...Object.values(ACTIONS)];
const flags = new Set<string>([
  ...rows.flatMap(({ flag }) => flag ?? []),
  ...COMMANDS.flatMap((command) => commandHelp(command).match(/--[a-z][a-z-]*/g) ?? []),
  ...(LAB_USAGE.match(/--[a-z][a-z-]*/g) ?? []),
  ...(PREVIEW_USAGE.match(/--[a-z][a-z-]*/g) ?? []),
]);
const variables = new Set<string>(rows.flatMap(({ env }): readonly string[] => env));

const pages = [
  'README.md',
  'README.zh.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
];

/** The flags and variables in a text that no option has. */
function strangers(text: string): string[] {
  const named = text.match(/(?<![\w!-])--[a-z][a-z-]*[a-z]/g) ?? [];
  const inCapitals = text.match(/\bREDIS_LOCK_[A-Z_]+/g) ?? [];
  return [
    ...named.filter((flag) => !flags.has(flag) && !OTHERS.includes(flag)),
    ...inCapitals.filter((name) => !variables.has(name) && !WARNING_CODES.test(name)),
  ];
}

describe('flags and environment variables in the documentation', () => {
  it.each(pages)('%s mentions only ones that exist', (page) => {
    // Outside its command, a flag of the simulation is a mistake for one of the exporter's.
    const text = readFileSync(join(ROOT, page), 'utf8').replaceAll(/^npm run simulate .*/gm, (command) =>
      strangers(command)
        .filter((name) => !strangers(SIMULATION_HELP).includes(name))
        .join(' '),
    );
    expect(strangers(text)).toEqual([]);
  });

  it('the check reports an unknown flag and an unknown variable', () => {
    expect(strangers('set `--stor` or REDIS_LOCK_STOR, not --store')).toEqual(['--stor', 'REDIS_LOCK_STOR']);
  });
});
