import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { OPTIONS } from '../../../../exporter/config/options.js';
import { printConfig } from '../../../../exporter/config/print-config.js';
import { makeAuthority } from '../../../support/certificates.js';
import { makeTempDir } from '../../../support/temp-dir.js';

const TLS = 'rediss://cache --redis-ca=ca.pem --redis-server-name=cache.internal';
/** Command lines that together give every flag a value other than its default. */
const COMMANDS = [
  '',
  ...[
    'redis://cache',
    'redis://cache:6380',
    'redis://cache/0',
    'redis://cache/10',
    'redis://me@[::1]',
    'unix:/run/0',
    'unix:/run/redis.sock?db=0',
    'redis+sentinel://a:1,b:2/0',
    'redis+sentinel://a:1/main/0',
    'redis+cluster://a:1,b:2',
  ].flatMap((url) => [url, `--redis-url=${url}`]),
  'redis://cache --sample-mode=held',
  'redis://cache --key-pattern=job:*',
  '--redis-user=me --redis-password-file=secret',
  'redis+sentinel://a:1/main --redis-sentinel-password-file=secret --sample-from=replica --sample-mode=sweep',
  `${TLS} --redis-cert=ca.pem --redis-key=ca.key`,
  '--store=007 --team=no',
  '--discover --ignore=cache:* --ignore=#*',
  '--key-prefix=a: --key-prefix=b"c:',
  '--key-pattern=*:锁',
  '--locks-of=shedlock',
  '--resource-rule=billing:<kind>:*=billing-$kind',
  '--sample-mode=off',
  '--watch-limit=500 --watch-all-keys --watch-notifications --watch-connections',
  '--sample-schedule=*/5+*+*+*+*+* --sample-duty=0.07% --sample-commands=plain --sample-max-keys=1000',
  '--trace=auto --watch-connections=ticket',
  '--trace=auto --trace-budget=1MB',
  '--trace=after-expiry --trace-accept-risk --trace-budget=1536kB --trace-window=90500ms --trace-share=2.9%',
  '--metrics-listen=[::]:9000 --local-listen=unix:/run/locks.sock --max-connections=10',
  '--token-file=secret --web.config.file=web.yml',
  '--reveal-keys --publish-hot-keys=all',
  '--first-increment-hold=0s --final-scrape-wait=1500ms --shutdown-grace=2m',
  '--trace-link=https://traces.example/#/{traceId}',
  '--state-dir=state --state-max-age=36h --log-level=debug',
  '--ca-file=ca.pem --client-cert-file=ca.pem --client-key-file=ca.key --web-user=me --web-password-file=secret',
];
const FILES = [
  'resources:\n  "*": { page: false }\n  mail: { kind: cron, interval: 1h, team: post }',
  'stores:\n  - { store: a, redis-url: "redis://one" }\n  - { store: b, redis-url: "redis://two/2", key-pattern: ["job:*"] }',
  'redis-url: redis://one\nstores:\n  - { store: a }',
];

const dir = makeTempDir('print-config');
makeAuthority(dir.path);
afterAll(() => dir.remove());

function load(argv: string[], file = '') {
  const reading = loadConfig({
    argv,
    env: {},
    readFile: (path) =>
      ({ 'settings.yml': file, 'web.yml': '{}', secret: 'a-secret-of-some-length' })[path] ??
      readFileSync(join(dir.path, path), 'utf8'),
  });
  if (!reading.ok) throw new Error(reading.problems.join());
  return reading.config;
}
const loadFile = (text: string) => load(['--config', 'settings.yml'], text);

it('the command lines of this file use every flag', () => {
  const used = COMMANDS.flatMap((command) => command.match(/--[\w.-]+/g) ?? []);
  expect(Object.values(OPTIONS).filter(({ flag }) => flag && !used.includes(flag))).toEqual([]);
});

it.each(COMMANDS)('--print-config prints settings that mean the same as: %s', (command) => {
  const config = load(
    command
      .split(' ')
      .filter(Boolean)
      .map((word) => word.replaceAll('+*', ' *')),
  );
  expect(loadFile(printConfig(config)).settings).toEqual(config.settings);
});

it.each(FILES)('--print-config prints settings that mean the same as the file %j', (file) => {
  const config = loadFile(file);
  expect(loadFile(printConfig(config)).settings).toEqual(config.settings);
});
