import { describe, expect, it } from 'vitest';
import { type ConfigSources, loadConfig } from '../../../../exporter/config/load.js';
import { readAction } from '../../../../exporter/config/resolve.js';
import type { Settings } from '../../../../exporter/config/settings.js';

const CANARY = 'p@ss:w/o#r%d,"$}';

interface Given {
  argv?: string[];
  env?: Record<string, string>;
  files?: Record<string, string>;
}

function load({ argv = [], env = {}, files = {} }: Given) {
  const sources: ConfigSources = {
    argv,
    env,
    readFile: (path) => {
      const text = files[path];
      if (text === undefined) throw Object.assign(new Error('gone'), { code: 'ENOENT' });
      return text;
    },
  };
  return loadConfig(sources);
}

function settings(given: Given): Settings {
  const reading = load(given);
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  return reading.config.settings;
}

function warnings(given: Given): string[] {
  return [...load(given).warnings];
}

function problems(given: Given): string[] {
  const reading = load(given);
  return reading.ok ? [] : [...reading.problems];
}

describe('loading settings from flags, environment and file', () => {
  it('uses the defaults when nothing is given', () => {
    expect(settings({})).toMatchObject({
      store: 'default',
      keyPrefixes: ['lock:'],
      resourceRules: [],
      sampleMode: 'watch',
      sampleDuty: 0.01,
      revealKeys: false,
      firstIncrementHoldMs: 60_000,
      shutdownGraceMs: 5000,
      tokenFile: undefined,
      metricsListen: { kind: 'tcp', host: '0.0.0.0', port: 9722 },
      localListen: { kind: 'tcp', host: '127.0.0.1', port: 9723 },
      redisUrl: { address: { kind: 'tcp', host: '127.0.0.1', port: 6379, tls: false }, db: 0 },
    });
  });

  it('prefers a flag to the environment, the environment to the file, and the file to the default', () => {
    const files = { 'c.yaml': 'store: file\nsample-duty: 2%\nshutdown-grace: 1s\n' };
    const reading = load({
      argv: ['--config', 'c.yaml', '--store=flag'],
      env: { REDIS_LOCK_STORE: 'env', REDIS_LOCK_SAMPLE_DUTY: '3%' },
      files,
    });
    expect(reading).toMatchObject({
      ok: true,
      config: {
        settings: { store: 'flag', sampleDuty: 0.03, shutdownGraceMs: 1000, sampleMode: 'watch' },
        origins: {
          store: '--store',
          sampleDuty: 'REDIS_LOCK_SAMPLE_DUTY',
          shutdownGraceMs: 'c.yaml:3',
          sampleMode: 'default',
        },
      },
    });
  });

  it('REDIS_LOCK_REDIS_URL wins over REDIS_URL, and REDIS_LOCK_CONFIG names the file', () => {
    const env = {
      REDIS_URL: 'redis://a:1',
      REDIS_LOCK_REDIS_URL: 'redis://b:2',
      REDIS_LOCK_CONFIG: 'c.yaml',
    };
    const { redisUrl, store } = settings({ env, files: { 'c.yaml': 'store: x' } });
    expect([redisUrl.address, store]).toMatchObject([{ host: 'b', port: 2 }, 'x']);
  });

  it('repeated flags, a list in the file and commas in a variable all give several values', () => {
    const two = ['a:', 'b:'];
    expect(settings({ argv: ['--key-prefix', 'a:', '--key-prefix=b:'] }).keyPrefixes).toEqual(two);
    expect(settings({ env: { REDIS_LOCK_KEY_PREFIX: 'a:,b:' } }).keyPrefixes).toEqual(two);
    const files = { c: 'key-prefix: ["a:", "b:"]' };
    expect(settings({ argv: ['--config=c'], files }).keyPrefixes).toEqual(two);
  });

  it('commas separate list values in flags, variables and the file, and spaces around them are trimmed', () => {
    const two = ['a:', 'b:'];
    expect(settings({ argv: ['--key-prefix', 'a:, b:'] }).keyPrefixes).toEqual(two);
    expect(settings({ env: { REDIS_LOCK_KEY_PREFIX: ' a: ,b:' } }).keyPrefixes).toEqual(two);
    expect(settings({ argv: ['--config=c'], files: { c: 'key-prefix: "a:, b:"' } }).keyPrefixes).toEqual(two);
    const rules = settings({ argv: ['--resource-rule', 'a:1,2:*=x,b:*=y'] }).resourceRules;
    expect(rules).toEqual([
      { pattern: 'a:1,2:*', name: 'x' },
      { pattern: 'b:*', name: 'y' },
    ]);
  });

  it('a wildcard in --key-prefix is taken literally, with a warning that suggests --key-pattern', () => {
    const argv = ['--key-prefix', 'bull:*:*:lock'];
    expect(settings({ argv }).keyPrefixes).toEqual(['bull:*:*:lock']);
    expect(warnings({ argv })).toEqual([expect.stringContaining('--key-pattern')]);
  });

  it('a number-like value in the file, such as 007 or 1e3, keeps its original text', () => {
    const files = { c: 'store: 007\nmax-connections: 5000\nkey-prefix: [1e3, 0x1]' };
    const { store, maxConnections, keyPrefixes } = settings({ argv: ['--config=c'], files });
    expect([store, maxConnections, keyPrefixes]).toEqual(['007', 5000, ['1e3', '0x1']]);
  });

  it('accepts a file with CR or CRLF line ends and upper-case values', () => {
    const files = { c: 'store: a\rreveal-keys: FALSE\r\nlog-level: WARN' };
    expect(settings({ argv: ['--config=c'], files })).toMatchObject({
      store: 'a',
      revealKeys: false,
      logLevel: 'warn',
    });
  });

  it('the last value wins when a single-value flag is given twice', () => {
    expect(settings({ argv: ['--store', 'a', '--store=b'] }).store).toBe('b');
  });

  it('an empty environment variable counts as unset', () => {
    expect(settings({ env: { REDIS_LOCK_STORE: '', REDIS_URL: '' } }).store).toBe('default');
  });

  it('a boolean flag works alone, with =false, or with true as the next argument', () => {
    expect(settings({ argv: ['--reveal-keys'] }).revealKeys).toBe(true);
    expect(settings({ argv: ['--reveal-keys=Masked'] })).toMatchObject({
      revealKeys: true,
      showsSecrets: false,
    });
    expect(settings({ argv: ['--reveal-keys=false'] }).revealKeys).toBe(false);
    expect(settings({ argv: ['--reveal-keys', 'true', '--store', 'x'] })).toMatchObject({
      revealKeys: true,
      store: 'x',
    });
  });
});

describe('configuration errors', () => {
  it('are all reported together, each with its flag, variable or line of the file', () => {
    const given = {
      argv: [
        '--sample-dutty',
        '5%',
        '--store',
        'a b',
        '--shutdown-grace',
        '5',
        '--config',
        'c.yaml',
        'stray',
      ],
      env: { REDIS_LOCK_SAMPEL_MODE: 'off', REDIS_LOCK_LOG_LEVEL: 'loud' },
      files: { 'c.yaml': 'sample-duty: 300%\n\nkey-prefx: a\nreveal-keys: yes\nresources: 5\n' },
    };
    expect(problems(given)).toEqual([
      '--sample-dutty is not an option (did you mean --sample-duty?); --help shows all',
      '"stray" belongs to no flag; every setting has one, --help shows all',
      'c.yaml:3 "key-prefx" is not an option (did you mean key-prefix?); --help shows all',
      'c.yaml:5 resources must be a map from resources to their policy',
      '--store "a b" must be 1 to 64 of A-Z a-z 0-9 _ . -',
      'c.yaml:1 sample-duty "300%" must be from 0.01% to 100%',
      'c.yaml:4 reveal-keys "yes" must be true, false or masked',
      '--shutdown-grace "5" must be a number with a unit ms, s, m, h or d, such as 60s or 3m21s',
      'REDIS_LOCK_LOG_LEVEL "loud" must be debug, info, warn or error',
    ]);
  });

  it.each([
    [['--store'], '--store needs a value'],
    [['--store', '--redis-url', 'redis://h'], '--store needs a value'],
    [['--check-config=yes'], '--check-config takes no value'],
    [['--config'], '--config needs a value: path'],
    [['--sample-mode', 'all'], 'must be watch, sweep, held or off'],
    [['--sample-from', 'replica'], 'needs a --redis-url with redis+sentinel:// or redis+cluster://'],
    [['--redis-sentinel-password-file', 'ca.pem'], 'needs a --redis-url with redis+sentinel://'],
    [['--sample-schedule', 'x'], 'is not a cron expression'],
    [['--resource-rule', 'abc'], 'it has no "=" between'],
    [['--key-prefix='], 'must not be empty'],
    [['--key-prefix', '"lock:'], 'drop the quotes'],
    [['--metrics-listen', 'unix:/tmp/x'], 'must be host:port'],
    [['--local-listen', `unix:/${'x'.repeat(120)}`], 'more than 107 bytes'],
    [['--local-listen', '0.0.0.0:1'], 'can be reached from other machines: give --token-file too'],
    [['--local-listen', '127.0.0.1:9722'], 'have the same port 9722'],
    [['--redis-ca', 'ca.pem'], 'needs a --redis-url with rediss://'],
    [['--redis-cert', 'ca.pem'], 'needs a --redis-url with rediss://'],
    [['--token-file', 'none'], '--token-file names no file that exists (ENOENT): give the path of a file'],
    [['--token-file', 'comments'], '--token-file has only comments'],
    [['--token-file', 'blank'], '"blank" is empty'],
    [['--config', 'none'], 'none cannot be read (ENOENT)'],
    [['foo'], '"foo" belongs to no flag'],
    [
      ['conf/exporter.yaml'],
      '"conf/exporter.yaml" belongs to no flag; a settings file is named with --config',
    ],
    [['s3cr3t!'], 'argument 1 belongs to no flag'],
  ])('the arguments %j give exactly one error, containing: %s', (argv, problem) => {
    const found = problems({
      argv,
      env: {},
      files: { blank: '\n', comments: '# Ansible managed\n', 'ca.pem': '-----BEGIN CERTIFICATE-----' },
    });
    expect(found).toEqual([expect.stringContaining(problem)]);
  });

  it.each([
    ['a duplicate key', 'store: a\nstore: b\nbogus: c\n', ['c:2 "store" appears twice', 'c:3 "bogus"']],
    [
      'a duplicate policy field',
      'resources:\n  a: {page: true, page: false}\n',
      ['c:2 "page" appears twice'],
    ],
    [
      'an unclosed quote',
      'log-level: info\nstore: "abc\nredis-url: x\n',
      ['c:2 has a quote that is never closed'],
    ],
    ['an unclosed list', 'key-prefix: [a, b\nlog-level: info\n', ['c:1 has a [ or { that is never closed']],
    ['an unquoted value that ends in a colon', 'key-prefix: lock:\n', ['c:1 has a second ": "']],
    [
      'unquoted list items that end in a colon',
      'key-prefix: [lock:, order:]\n',
      ['c:1 key-prefix has a map where a text belongs; a text that ends in a colon needs quotes'],
    ],
    [
      'an unquoted value that begins with *',
      'sample-schedule: */15 * * * * *\n',
      ['c:1 has a value that begins with *'],
    ],
    [
      'an unquoted list item that begins with *',
      'key-prefix: [*a]\n',
      ['c:1 key-prefix begins with *, which means an alias in YAML: put the value in quotes'],
    ],
    [
      'a key in capitals',
      'LOG-LEVEL: info\n',
      ['c:1 "LOG-LEVEL" is not an option (did you mean log-level?)'],
    ],
    [
      'UTF-16 bytes that were decoded as UTF-8',
      Buffer.from('\ufeffstore: a\n', 'utf16le').toString(),
      ['c is not saved as UTF-8'],
    ],
    ['a tab as indentation', 'store: a\n\tlog-level: b\n', ['c:2 is indented with a tab; use spaces']],
    ['a line without a colon', 'store: a\nlog-level\n', ['c:2 has no ": " between key and value']],
    ['a first line without a colon', 'store a\nlog-level: b\n', ['c:1 has no ": " between key and value']],
    ['two colons in one line', 'store: a: b\n', ['c:1 has a second ": "']],
    ['a reserved first character', 'store: @x\n', ['c:1 has a value that must be in quotes']],
  ])('a settings file with %s gives a plain-language error with its location', (_, text, expected) => {
    const found = problems({ argv: ['--config', 'c'], env: {}, files: { c: text } });
    expect(found).toEqual(expected.map((start) => expect.stringContaining(start)));
  });

  it.each([
    ['127.0.0.1:9722', '127.0.0.2:9722', 0],
    ['127.0.0.1:9722', '[::1]:9722', 0],
    ['127.0.0.1:0', '127.0.0.1:0', 0],
    ['localhost:9722', '127.0.0.1:9722', 1],
    ['127.0.0.1:9722', '[::]:9722', 1],
  ])('--local-listen %s with --metrics-listen %s gives %i port conflict errors', (local, metrics, count) => {
    expect(problems({ argv: ['--local-listen', local, '--metrics-listen', metrics] })).toHaveLength(count);
  });

  it('the variables that Kubernetes injects for a service named redis-lock-exporter cause no error', () => {
    const env = {
      REDIS_LOCK_EXPORTER_SERVICE_HOST: '10.0.0.1',
      REDIS_LOCK_EXPORTER_SERVICE_PORT_METRICS: '9722',
      REDIS_LOCK_EXPORTER_PORT: 'tcp://10.0.0.1:9722',
      REDIS_LOCK_EXPORTER_PORT_9722_TCP_ADDR: '10.0.0.1',
    };
    expect(problems({ env })).toEqual([]);
  });

  it('a non-loopback --local-listen causes no error when --token-file is given', () => {
    expect(
      problems({ argv: ['--local-listen', '[::]:1', '--token-file', 't'], files: { t: 'abc' } }),
    ).toEqual([]);
  });
});

describe('settings input that the exporter ignores', () => {
  it('unknown REDIS_LOCK_ variables give one warning, with a suggestion for a misspelled one', () => {
    const env = {
      REDIS_LOCK_TTL: '30',
      REDIS_LOCK_SAMPEL_MODE: 'off',
      REDIS_LOCK_STORE: 'a',
      REDIS_LOCKS: 'x',
    };
    expect(settings({ env })).toMatchObject({ store: 'a', sampleMode: 'watch' });
    expect(warnings({ env })).toEqual([
      'ignored, because the exporter has no such variable: REDIS_LOCK_TTL, ' +
        'REDIS_LOCK_SAMPEL_MODE (did you mean REDIS_LOCK_SAMPLE_MODE?)',
    ]);
  });

  it('URL parameters of Redis client libraries give one warning that names them without their values', () => {
    const env = {
      REDIS_URL: `"rediss://:x@h:7/0?family=0&ssl_cert_reqs=${encodeURIComponent(CANARY)}&family=6"\n`,
    };
    expect(settings({ env }).redisUrl).toMatchObject({ address: { host: 'h', port: 7, tls: true }, db: 0 });
    expect(warnings({ env })).toEqual([
      expect.stringMatching(
        /^REDIS_URL has parameters that are ignored: family, ssl_cert_reqs\. The .*-name$/,
      ),
    ]);
  });

  it('whitespace around a value is trimmed, except around a password', () => {
    const env = { REDIS_LOCK_STORE: ' prod\n', REDIS_LOCK_REDIS_PASSWORD: ' a ' };
    const { store, redisPassword } = settings({ env });
    expect([store, redisPassword?.reveal()]).toEqual(['prod', ' a ']);
  });
});

describe('a configuration error', () => {
  it.each([
    { argv: ['--redis-password', CANARY] },
    { argv: [`--redis-password=${CANARY}`] },
    { argv: [`--redis-url=redis://:${CANARY}@h:1`] },
    { argv: [`redis://:${CANARY}@h:1`] },
    { argv: ['--redis-url', `redis://:${encodeURIComponent(CANARY)}@h:1/x`] },
    { env: { REDIS_URL: `redis://u:${CANARY}@h` } },
    { env: { REDIS_URL: `http://u:${encodeURIComponent(CANARY)}@h` } },
    { argv: ['--config', 'c'], files: { c: `redis-url: {"a": "redis://:${CANARY}@h"\n` } },
    { argv: ['--config', 'c'], files: { c: `redis-url: redis://:${encodeURIComponent(CANARY)}@h/x\n` } },
    { argv: ['--config', 'c'], files: { c: `redis-url: [redis://:${encodeURIComponent(CANARY)}@h]\n` } },
    { argv: ['--token-file', CANARY] },
    { argv: [`--redis-password-file=${CANARY}`] },
    { env: { REDIS_LOCK_REDIS_SENTINEL_PASSWORD_FILE: CANARY } },
    { argv: ['--config', 'c'], files: { c: `redis-key: '${CANARY}'\n` } },
    { argv: ['--config', 'c'], files: { c: `redis-password: ${encodeURIComponent(CANARY)}\n` } },
  ])('does not reveal the password when the invalid input is %j', (given) => {
    const found = problems(given);
    expect(found.length).toBeGreaterThan(0);
    expect(found.join('\n')).not.toMatch(/p@ss|p%40ss|%25d|w\/o/);
  });
});

it('an error about a URL or a secret’s file in the settings file names the line and the option', () => {
  const text = 'redis-password-file: SECRET\ntoken-file: OTHER\nredis-url: SECRET\n';
  expect(problems({ argv: ['--config', 'c'], files: { c: text } })).toEqual([
    expect.stringMatching(/^c:3 redis-url must be /),
    expect.stringMatching(/^c:1 redis-password-file names no file that exists/),
    expect.stringMatching(/^c:2 token-file names no file that exists/),
  ]);
});

it('the error for an overlong secret passed as a file path does not reveal the secret', () => {
  expect(problems({ argv: ['--redis-key', CANARY.repeat(500)] })).toEqual([
    '--redis-key must have at most 4096 bytes',
  ]);
});

it('--help and --version are recognised beside invalid flags, and --help takes precedence', () => {
  expect(readAction(['--nonsense', '--version', '-h'])).toBe('help');
  expect(readAction(['--store', '--version'])).toBe('version');
  expect(readAction(['--print-config', '--check-config'])).toBe('checkConfig');
});
