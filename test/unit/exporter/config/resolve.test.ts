import { expect, it } from 'vitest';
import { OPTIONS } from '../../../../exporter/config/options.js';
import { namesYamlFile } from '../../../../exporter/config/resolve.js';

it('a configuration of only flags and a Redis address does not need the YAML parser', () => {
  expect(namesYamlFile({ argv: ['redis://cache', '--sample-mode', 'held'], env: {} })).toBe(false);
});

it.each([
  { argv: ['--config', 'a.yml'], env: {} },
  { argv: ['--web.config.file=a.yml'], env: {} },
  { argv: [], env: { REDIS_LOCK_CONFIG: 'a.yml' } },
  { argv: [], env: { [String(OPTIONS.webConfigFile.env[0])]: 'a.yml' } },
])('the configuration %j names a YAML file, and so needs the YAML parser', (sources) => {
  expect(namesYamlFile(sources)).toBe(true);
});
