import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { duration } from '../../../../exporter/config/values.js';
import { readRegularFile } from '../../../../exporter/model/read-file.js';
import { makeTempDir } from '../../../support/temp-dir.js';

const readMs = (text: string) => duration(0, 1e12).read(text, () => {});

it.each([
  ['3m21s', 201_000],
  ['1d', 86_400_000],
  ['1d2h', 93_600_000],
  ['10 s', 10_000],
  ['5min', 300_000],
  ['1h 30 Minutes', 5_400_000],
  ['2 weeks', 1_209_600_000],
  ['2.4s', 2400],
])('parses the duration "%s" into milliseconds', (text, ms) => {
  expect(readMs(text)).toBe(ms);
});

it.each(['10', '1m30', '1M', '1y', 's', '-1s', '1,5s'])('rejects "%s" as a duration', (text) => {
  expect(() => readMs(text)).toThrow('must be a number with a unit');
});

const TEXT = 'key-prefix:\r\n  - "锁:"\r\n';
it.each([
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])('loads a settings file encoded as %s', (_, bytes) => {
  const dir = makeTempDir('settings');
  onTestFinished(() => dir.remove());
  const file = join(dir.path, 'locks.yml');
  writeFileSync(file, bytes);
  expect(loadConfig({ argv: ['--config', file], env: {}, readFile: readRegularFile })).toMatchObject({
    config: { settings: { keyPrefixes: ['锁:'] } },
  });
});
