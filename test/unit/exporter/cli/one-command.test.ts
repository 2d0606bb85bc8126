import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { alertSpecs } from '../../../../alerts/source/alert-rules.js';
import { DEFAULT_OPTIONS } from '../../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../../alerts/source/thresholds.js';
import type { CliTools } from '../../../../exporter/cli/run.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { writeRedisTarget } from '../../../../exporter/config/redis-url.js';
import { type Log, MESSAGES } from '../../../../exporter/model/log.js';
import { runCli } from './run-cli.js';

function settingsOf(argv: string[], { env = {}, file = 'token' } = {}) {
  const reading = loadConfig({ argv, env, readFile: () => file });
  if (!reading.ok) throw new Error(reading.problems.join());
  return reading.config.settings;
}

describe('a Redis address as a positional argument', () => {
  it.each([
    ['redis://cache:6380/2', 'redis://cache:6380/2'],
    ['cache:6380', 'redis://cache:6380/0'],
    ['[::1]:6380/3', 'redis://[::1]:6380/3'],
    ['localhost', 'redis://localhost:6379/0'],
    ['valkey://cache', 'redis://cache:6379/0'],
    ['valkeys://cache', 'rediss://cache:6379/0'],
    ['valkey+cluster://a:1,b:2', 'redis+cluster://a:1,b:2'],
    ['unix:/run/redis.sock', 'unix:/run/redis.sock?db=0'],
  ])(
    '%s sets the Redis URL, and turns on --discover, --watch-connections=ticket and --reveal-keys',
    (address, url) => {
      const settings = settingsOf([address], { env: { REDIS_URL: 'redis://other' } });
      expect(writeRedisTarget(settings.redisUrl)).toBe(url);
      expect(settings).toMatchObject({ discover: true, watchConnections: 'ticket', revealKeys: true });
    },
  );

  it.each([
    [['--watch-connections'], {}],
    [[], { env: { REDIS_LOCK_WATCH_CONNECTIONS: 'true' } }],
    [['--config=c'], { file: 'watch-connections: true' }],
  ])('pages for open connections with the flags %j and the settings %j', (flags, around) => {
    expect(settingsOf(['redis://cache', ...flags], around).watchConnections).toBe(true);
  });

  it('differs from --redis-url, which leaves --discover, --watch-connections and --reveal-keys off', () => {
    const settings = settingsOf(['--redis-url', 'redis://cache']);
    expect(settings).toMatchObject({ discover: false, watchConnections: false, revealKeys: false });
  });

  it.each([
    [['--local-listen=0.0.0.0:9723', '--token-file=t'], {}],
    [['--reveal-keys=false'], {}],
    [['--token-file=t'], { env: { REDIS_LOCK_LOCAL_LISTEN: '10.0.0.1:9723' } }],
    [['--config=c'], { file: 'reveal-keys: false' }],
  ])('leaves --reveal-keys off with the flags %j and the settings %j', (flags, around) => {
    expect(settingsOf(['cache:6379', ...flags], around)).toMatchObject({ discover: true, revealKeys: false });
  });

  it.each([
    [['redis://a', 'redis://b'], 'Redis is named twice'],
    [['redis://a', '--redis-url=redis://b'], 'Redis is named twice'],
    [['http://user:hidden-word@cache'], 'the address must be redis://'],
    [['--redis.addr=cache:6379'], 'did you mean --redis-url?'],
  ])(
    'is rejected with an explanation, and without printing a password, when the arguments are %j',
    async (argv, cause) => {
      const { status, error } = await runCli(argv);
      expect({ status, error }).toEqual({ status: 2, error: expect.stringContaining(cause) });
      expect(error).not.toContain('hidden-word');
    },
  );
});

describe('the exporter’s startup output', () => {
  const start: CliTools['start'] = async (_, log: Log) => {
    log.info(MESSAGES.listening, { metrics: 'http://0.0.0.0:9722', local: 'http://127.0.0.1:9723' });
    log.warn(MESSAGES.notSampling, { reason: 'connection', error: 'connect ECONNREFUSED' });
    log.info('every change of a lock is seen');
    log.info(MESSAGES.found, {
      resource: 'order',
      library: 'redisson',
      kind: 'mutex',
      page: true,
    });
    log.info(MESSAGES.wouldPage, { resource: 'order', condition: 'when its process uses a lock again' });
    log.info(MESSAGES.found, { resource: 'upload', kind: 'mutex', page: false });
    return { reload: async () => {}, stop: async () => {} };
  };

  it('is plain sentences on a terminal when Redis is given as a positional address', async () => {
    const { out } = await runCli(['cache:6379'], { start, width: 80 });
    expect(out.split('\n')).toEqual([
      'Open http://127.0.0.1:9723/ to see your locks, and whether a loss would page. Prometheus scrapes port 9722.',
      'The address on the command line stands for --redis-url --discover --watch-connections=ticket --reveal-keys=masked.',
      'Cannot read cache:6379: connect ECONNREFUSED; check the address, and that Redis runs. Trying again.',
      'Found order (Redisson).',
      'Found upload (no known library).',
      '',
    ]);
  });

  it.each([
    [['cache:6379'], undefined, /--reveal-keys/],
    [['--redis-url=cache:6379'], 80, /listening/],
  ])(
    'is JSON lines when there is no terminal or --redis-url is used, here with the arguments %j',
    async (argv, width, first) => {
      const lines = (await runCli(argv, { start, width })).out.trimEnd().split('\n');
      expect(lines[0]).toMatch(first);
      for (const line of lines) expect(JSON.parse(line)).toHaveProperty('msg');
    },
  );
});

it('-h fits an 80x24 terminal, and --help also lists advanced options', async () => {
  const lines = (await runCli(['-h'])).out.trimEnd().split('\n');
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect((await runCli(['--help'])).out).toContain('--trace-budget');
});

it('findings --reveal-keys says to give that flag to the running exporter instead', async () => {
  expect((await runCli(['findings', '--reveal-keys'])).error).toContain('Give it to the running exporter');
});

describe('the rules command', () => {
  const shipped = (name: string) =>
    parse(readFileSync(new URL(`../../../../alerts/${name}.yml`, import.meta.url), 'utf8')).groups;
  const links = [
    '--runbooks=https://runbooks.example.com/redis-lock/',
    '--grafana=https://grafana.example.com',
    '--exporter=https://exporter.example.com',
  ];

  it('prints exactly the shipped Prometheus rules when given their example URLs', async () => {
    expect(parse((await runCli(['rules', ...links])).out).groups).toEqual(shipped('starter-rules'));
    expect(parse((await runCli(['rules', '--all', ...links])).out).groups).toEqual(
      ['alert-rules', 'recording-rules', 'recording-rules-daily'].flatMap(shipped),
    );
  });

  it.each([[[]], [['--all']]])(
    'begins with a table of exactly the alerts that it prints, for the flags %j',
    async (flags) => {
      const { out } = await runCli(['rules', ...flags]);
      const head = out.slice(0, out.indexOf('\ngroups:'));
      const alerts = [...out.matchAll(/- alert: (\w+)/g)].map(([, name]) => name);
      expect(new Set(head.match(/(?<=^# )RedisLock\w+/gm))).toEqual(new Set(alerts));
      expect(head).toMatch(/^# RedisLockLost +page +any +- +A Redis lock was lost/m);
      expect(head).toMatch(/^# RedisLockHoldNearLease +ticket +P99 of lease used over 80% +15m /m);
    },
  );

  it('states a threshold in that table for each alert that compares with a number other than 0', () => {
    const compared = alertSpecs(THRESHOLDS, DEFAULT_OPTIONS).filter(({ expr }) =>
      /[<>]=? (0\.|[1-9])/.test(expr),
    );
    expect(compared.length).toBeGreaterThan(15);
    expect(compared.filter(({ threshold }) => !threshold).map(({ name }) => name)).toEqual([]);
  });

  it('omits the links whose URL was not given, and uses the job label of --job', async () => {
    const { out } = await runCli([
      'rules',
      '--all',
      '--job',
      'shop/locks',
      '--exporter',
      'http://locks:9723',
      '--grafana=',
    ]);
    expect(out).toContain('findings_url: http://locks:9723/?store=');
    expect(out).toContain('job="shop/locks"');
    expect(out).not.toMatch(/example\.com|runbook_url|dashboard_url|undefined|job="redis-lock"/);
  });

  it.each([
    '--job=a"b',
    '--job=',
    '--grafana=grafana.local',
    '--exporter=https://x/{{.}}',
    '--runbooks=https://x/?a=b',
  ])('rejects the invalid flag %s with exit code 2', async (flag) => {
    expect(await runCli(['rules', flag])).toMatchObject({
      status: 2,
      out: '',
      error: expect.stringContaining('must be'),
    });
  });
});
