import { describe, expect, it } from 'vitest';
import { RedisLockError } from '../../../../contract/errors.js';
import type { CommandClients } from '../../../../exporter/cli/command.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';
import { runCli } from './run-cli.js';

describe('the command line', () => {
  it('--help and --version exit with 0, and --help does so even beside an unknown flag', async () => {
    expect(await runCli(['--help', '--nonsense'])).toMatchObject({ status: 0, error: '', started: 0 });
    expect(await runCli(['--version'])).toMatchObject({ status: 0, out: 'redis-lock-exporter 9.9.9\n' });
  });

  it('--help lists the timeline subcommand', async () => {
    expect((await runCli(['--help'])).out).toMatch(/^ {2}timeline +shows what/m);
  });

  it.each(['timelin', 'timelines', 'Timeline'])(
    'the unknown command %s exits with 2, and suggests timeline',
    async (word) => {
      expect(await runCli([word, 'lock:stock:1'])).toMatchObject({
        status: 2,
        started: 0,
        error: `redis-lock-exporter: "${word}" is not a command (did you mean timeline?); --help shows all\n`,
      });
    },
  );

  it('--check-config confirms a valid configuration without starting the exporter', async () => {
    const { status, out, started } = await runCli(['--check-config']);
    expect([status, out, started]).toEqual([0, 'The configuration has no faults.\n', 0]);
  });

  it.each([[['--check-config']], [['--print-config']], [[]]])(
    '%j with an invalid configuration exits with 2, and prints one line for each error',
    async (argv) => {
      const { status, error, started } = await runCli([...argv, '--store', 'a b', '--sample-duty', '5']);
      expect([status, started]).toEqual([2, 0]);
      expect(error.split('\n')).toEqual([
        'redis-lock-exporter: the configuration has 2 faults:',
        '  --store "a b" must be 1 to 64 of A-Z a-z 0-9 _ . -',
        '  --sample-duty "5" must be a percentage, such as 1% or 0.5%',
        '',
      ]);
    },
  );

  it('an unknown REDIS_LOCK_ variable causes a warning: in the log when serving, on stderr with --check-config', async () => {
    const env = { REDIS_LOCK_TTL: '30' };
    const warning = 'ignored, because the exporter has no such variable: REDIS_LOCK_TTL';
    const [checked, served] = [await runCli(['--check-config'], { env }), await runCli([], { env })];
    expect(checked).toMatchObject({ status: 0, error: `redis-lock-exporter: warning: ${warning}\n` });
    expect(served).toMatchObject({ status: 0, error: '', started: 1 });
    expect(JSON.parse(served.out.split('\n')[0] ?? '')).toMatchObject({ level: 'warn', warning });
  });

  it('without a command, the exporter runs until SIGTERM, and logs its shutdown', async () => {
    const { status, out, started, stopped } = await runCli([]);
    expect([status, started, stopped]).toEqual([0, 1, 1]);
    expect(
      out
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { level: 'info', msg: 'stopping', signal: 'SIGTERM' },
      { level: 'info', msg: 'stopped' },
    ]);
  });

  it.each([
    ['SIGTERM', false, 'after-scrape'],
    ['SIGTERM', true, 'after-scrape'],
    ['SIGINT', false, 'after-grace'],
    ['SIGINT', true, 'at-once'],
  ])(
    'shutdown waits for a final scrape on SIGTERM, and on SIGINT only for the grace period, which a terminal skips (%s, terminal: %s)',
    async (signal, isTerminal, how) => {
      const asked: string[] = [];
      const start = async () => ({
        reload: async () => {},
        stop: async (given: string) => void asked.push(given),
      });
      await runCli([], { start, isTerminal, untilAsked: async () => signal });
      expect(asked).toEqual([how]);
    },
  );

  it('a port in use prints a one-line error, and exits with 1', async () => {
    const start = () => Promise.reject(new RedisLockError('listen_failed', 'Cannot listen on 127.0.0.1:1'));
    const { status, error } = await runCli([], { start });
    expect(status).toBe(1);
    expect(error).toMatch(/^redis-lock-exporter: Cannot listen on 127\.0\.0\.1:1\. .*\n$/);
  });
});

it('the logger writes one JSON object per line, omits lower levels, and escapes line breaks', () => {
  const lines: string[] = [];
  const log = createLog('warn', (line) => lines.push(line), new FakeClock(0));
  log.info('no');
  log.warn('yes', { reason: 'a\n{"level":"error"}', count: 3, none: undefined });
  expect(lines).toHaveLength(1);
  expect(lines[0]?.match(/\n/g)).toHaveLength(1);
  expect(JSON.parse(lines[0] ?? '')).toEqual({
    time: '1970-01-01T00:00:00.000Z',
    level: 'warn',
    msg: 'yes',
    reason: 'a\n{"level":"error"}',
    count: 3,
  });
});

describe('the discover command', () => {
  it('passes --for and the Redis settings to the search, and prints the result', async () => {
    const asked: unknown[] = [];
    const discover: CommandClients['discover'] = async ({ redisUrl }, { deadlineMs }) => {
      asked.push([redisUrl.db, deadlineMs]);
      return { text: 'locks-of: [bullmq]\n' };
    };
    const argv = ['discover', '--redis-url', 'redis://h/3', '--for', '2m'];
    expect(await runCli(argv, { discover })).toMatchObject({
      status: 0,
      out: 'locks-of: [bullmq]\n',
      error: '',
    });
    expect(asked).toEqual([[3, 120_000]]);
  });

  it.each([
    ['a duration without a unit', ['discover', '--for', '5'], 2, '--for must be a number with a unit'],
    ['an unknown flag', ['discover', '--redis'], 2, '--redis is not an option'],
    ['a Redis that rejects the login', ['discover'], 1, 'no_auth'],
  ])('exits with an error message for %s', async (_, argv, status, words) => {
    const result = await runCli(argv, { discover: async () => ({ problem: 'no_auth' }) });
    expect([result.status, result.out]).toEqual([status, '']);
    expect(result.error).toContain(words);
  });

  it('shows progress only on a terminal, and erases it at the end', async () => {
    const discover: CommandClients['discover'] = async (_, { onProgress }) => {
      onProgress({ keys: 50, locks: 2, total: 100 });
      return { text: 'x' };
    };
    expect((await runCli(['discover'], { discover })).error).toBe('');
    const { error } = await runCli(['discover'], { discover, showsProgress: true });
    expect(error).toContain('50 %  50 keys, 2 locks');
    expect(error.endsWith('\r\x1b[K')).toBe(true);
  });
});
