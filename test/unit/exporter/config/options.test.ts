import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { helpText } from '../../../../exporter/cli/help.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { ACTIONS, OPTIONS, type OptionSpec } from '../../../../exporter/config/options.js';
import { printConfig } from '../../../../exporter/config/print-config.js';

const rows = Object.entries(OPTIONS) as [string, OptionSpec][];
const noFiles = () => '';

it('no two options share a flag or an environment variable', () => {
  const all = [...Object.values(OPTIONS), ...Object.values(ACTIONS)];
  for (const names of [all.map((row) => row.flag), all.flatMap((row): readonly string[] => row.env)]) {
    const known = names.filter((name) => name !== null);
    expect(known).toEqual([...new Set(known)]);
  }
});

it.each(rows)(
  'the option %s has a valid default where it needs one, a name that ends in Ms only for a duration, and a description',
  (name, spec) => {
    if (spec.default !== undefined) expect(spec.type.read(spec.default, expect.fail)).toBeDefined();
    expect(spec.default !== undefined).toBe(spec.count === 'one' || name === 'keyPrefixes');
    expect(name.endsWith('Ms')).toBe(spec.type.form === 'duration');
    expect(spec.description).toMatch(/\.$/);
  },
);

it('--help names every flag, variable and default', () => {
  const help = helpText([{ name: 'locks', purpose: 'lists locks' }]);
  const flat = help.replace(/\s+/g, ' ');
  for (const row of Object.values(ACTIONS)) expect(help).toContain(`  ${row.flag}`);
  for (const [, spec] of rows) {
    if (spec.flag !== null) expect(help).toContain(`  ${spec.flag}`);
    for (const name of [...spec.env, spec.default ?? '']) expect(flat).toContain(name);
  }
  expect(Math.max(...help.split('\n').map((line) => line.length))).toBeLessThanOrEqual(120);
});

it('--help begins with the README’s two example commands and the common options, within an 80x24 terminal', () => {
  const screen = helpText([]).split('\nCommands, ')[0]?.split('\n') ?? [];
  const readme = readFileSync(new URL('../../../../README.md', import.meta.url), 'utf8');
  const commands = readme.match(/redis-lock-exporter redis:\S+( [\w-]+)*/g);
  expect([screen[1], screen[3]]).toEqual(commands?.map((command) => `  ${command}`));
  expect(screen[1]).toContain('--sample-mode held');
  expect(screen.join('\n')).toContain('Common options:\n  --sample-mode held ');
  expect(screen.length).toBeLessThan(24);
  expect(screen.filter((line) => line.length > 80)).toEqual([]);
});

it('--help has one full entry for each option, and the list of libraries last', () => {
  const others = helpText([]).split('\nCommands, ')[1]?.split('\n\n') ?? [];
  const heads = others.join('\n').match(/^ {2}(--[\w.-]+|\(variable only\))/gm);
  expect(heads).toHaveLength(rows.length + Object.keys(ACTIONS).length);
  expect(others.at(-1)?.replace(/\s+/g, ' ')).toContain(OPTIONS.locksOf.type.range);
});

it('--print-config shows every option with its origin, masks secrets, and can be loaded as a settings file', () => {
  const reading = loadConfig({
    argv: ['--redis-url', 'redis://u:canary@h:1/2', '--resource-rule', 'a:*=b', '--reveal-keys'],
    env: { REDIS_LOCK_REDIS_PASSWORD: 'canary' },
    readFile: noFiles,
  });
  if (!reading.ok) throw new Error(reading.problems.join());
  const printed = printConfig(reading.config);
  expect(printed).toContain('redis-url: "redis://u:***@h:1/2" # --redis-url\n');
  expect(printed).toContain('# REDIS_LOCK_REDIS_PASSWORD: "***" # REDIS_LOCK_REDIS_PASSWORD\n');
  expect(printed).toContain('resource-rule: ["a:*=b"] # --resource-rule\n');
  expect(printed.split('\n')).toHaveLength(rows.length + 1);
  expect(`${printed}${inspect(reading, { depth: 9 })}${JSON.stringify(reading)}`).not.toContain('canary');

  const again = loadConfig({
    argv: ['--config', 'printed'],
    env: {},
    readFile: () => printed,
  });
  if (!again.ok) throw new Error(again.problems.join());
  const { redisUrl, redisPassword, ...rest } = again.config.settings;
  expect(reading.config.settings).toMatchObject(rest);
});
