import { expect, it } from 'vitest';
import { loadConfig } from '../../../../../exporter/config/load.js';
import { lockKeys } from '../../../../../exporter/libraries/patterns.js';
import { selectedPatterns } from '../../../../../exporter/libraries/selection.js';
import { A } from '../../inference/trace/rules/stream.js';
import { auditFiles, monitorLines } from './audit-files.js';

const holds = (keys: readonly string[]) =>
  monitorLines(
    ...keys.flatMap((key, at) => [
      `${at * 10} 1 set ${key} ${A}${at} NX PX 1000`,
      `${at * 10 + 5} 1 evalsha r 1 ${key} ${A}${at} | get ${key} | del ${key}`,
    ]),
  );
const FILE = "key-pattern: ['order:*']\n";
const WORDS = [...'abcdefghijklm'].map((letter) => `queue-${letter}x:1`);

it.each<readonly [string, readonly string[], readonly string[]]>([
  ['no key selection', ['order:1', 'lock:stock:1', 'bull:mail:1:lock'], []],
  ['many kinds of keys', WORDS, []],
  [
    'a rare kind of key in a busy resource',
    [...WORDS.map((_, at) => `order:${at}`), 'order:1:lock', 'order/1'],
    [],
  ],
  ['a pattern', ['order:1'], ['--key-pattern', 'order:*']],
  ['a prefix', ['app:order:1'], ['--key-prefix', 'app:']],
  ['a library', ['redlock:order:1'], ['--locks-of', 'redlock-net']],
  ['a settings file', ['order:1'], ['--config', 'locks.yml']],
  ['a settings file and a flag', ['cart:1'], ['--config', 'locks.yml', '--key-pattern', 'cart:*']],
])(
  'the exporter command that a MONITOR audit suggests selects all audited keys, given %s',
  async (_, keys, flags) => {
    const { out } = await auditFiles([holds(keys)], flags, FILE);
    const command = out.slice(out.lastIndexOf('--trace auto')).replaceAll('\\\n', '');
    const argv = (command.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''));
    const reading = loadConfig({ argv, env: {}, readFile: () => FILE });
    if (!reading.ok) throw new Error(reading.problems.join());
    expect(keys.filter(lockKeys(selectedPatterns(reading.config.settings)).matches)).toEqual(keys);
  },
);

it('the audit of a MONITOR file suggests --trace auto without asking for a buffer limit in Redis', async () => {
  const { out } = await auditFiles([holds(['order:1'])]);
  expect(out).toContain('--trace auto');
  expect(out).not.toContain('buffer');
});

it('the audit of a MONITOR file names the database that the suggested exporter must read', async () => {
  const { out } = await auditFiles([holds(['order:1']).map((line) => line.replace('[0 ', '[3 '))]);
  expect(out).toMatch(/must end in \/3:\n.*--key-pattern 'order:\*'/);
});

it('the audit of a MONITOR file says that no key pattern can select a key that is only an id', async () => {
  expect((await auditFiles([holds(['1234'])])).out).toContain('No pattern selects keys that are only an id');
});
