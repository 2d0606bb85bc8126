import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Mutex } from 'redis-semaphore';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster } from '../../../support/redis-cluster.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { runCommand } from './run-command.js';

let server: RedisServer;
let folder: string;
beforeAll(async () => {
  server = await startRedis({ acl: ['reader on >secret ~* +@all -monitor'] });
  folder = await mkdtemp(join(tmpdir(), 'trace-'));
});
afterAll(async () => {
  await server.stop();
  await rm(folder, { recursive: true });
});

const SECRET = 'card-4111111111111111';
const [A, B] = ['0b9f6c1e7d2a4f58a3c1', '77e1d0c95b3f4a26b8d4'];
const line = (at: string, client: string, ...words: string[]) =>
  `179822313${at}00000 [0 ${client}] ${words.map((word) => `"${word}"`).join(' ')}\n`;
const KEY = 'order:\\x1b[2J1';
const unlock = (at: string, client: string, token: string) =>
  line(at, client, 'evalsha', 'a'.repeat(40), '1', KEY, token) + line(at, 'lua', 'get', KEY);
const CAPTURE = [
  'OK\n',
  line('0.0', '10.0.0.1:1', 'set', 'cache:1', SECRET),
  line('0.1', '10.0.0.1:1', 'set', KEY, A, 'NX', 'PX', '1000'),
  line('1.5', '10.0.0.2:2', 'set', KEY, B, 'NX', 'PX', '1000'),
  unlock('1.7', '10.0.0.2:2', B) + line('1.7', 'lua', 'del', KEY),
  unlock('2.1', '10.0.0.1:1', A),
  line('9.0', '10.0.0.1:1', 'ping'),
].join('');

function traceFile(content: string | Buffer, ...argv: string[]) {
  const file = join(folder, 'monitor.txt');
  writeFileSync(file, content);
  return runCommand(server.url, ['trace', '--file', file, ...argv], {
    untilAsked: () => new Promise(() => {}),
  });
}

it.each([
  ['LF', CAPTURE],
  ['CRLF and a byte order mark', `\ufeff${CAPTURE.replaceAll('\n', '\r\n')}`],
  ['UTF-16LE', Buffer.from(`\ufeff${CAPTURE}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${CAPTURE}`, 'utf16le').swap16()],
  ['gzip', gzipSync(CAPTURE)],
  ['a truncated last line', `${CAPTURE}1798223139.500000 [0 10.0.0.1:1] "se`],
])('trace --file counts the grants, releases and losses of a MONITOR capture with %s', async (_, content) => {
  expect(JSON.parse((await traceFile(content, '--json')).out).resources).toMatchObject([
    { grants: 2, releases: 1, lost: 1, lateReleases: 1, lostByConnection: 0, holdP99Ms: 2000, leaseMs: 1000 },
  ]);
});

it('trace --file refuses UTF-16 without a byte order mark, and says how to save it', async () => {
  expect((await traceFile(Buffer.from(CAPTURE, 'utf16le'))).error).toContain(
    'zero bytes: if it is text, save it as UTF-8',
  );
});

it('trace --file reports a lost lock without printing tokens, values or terminal escapes', async () => {
  const { out, status } = await traceFile(CAPTURE);
  expect(status).toBe(0);
  expect(out).toMatch(/granted to another before the release: \w+ at 10.0.0.2:2/);
  expect(out).toContain('released 1s too late: unlock returned 0');
  const all = out + (await traceFile(CAPTURE, '--json')).out;
  for (const hidden of [SECRET, A, B, '\x1b']) expect(all).not.toContain(hidden);
});

it.each([
  ['the start of a second capture', CAPTURE.replace('1798223132.1', 'OK\n1798223132.1')],
  [
    'a backward jump in time',
    CAPTURE.replace('1798223132.1', `${line('0.0', '10.0.0.1:1', 'ping')}1798223132.1`),
  ],
])('trace --file treats %s as a gap, and infers no lost lock across it', async (_, content) => {
  const report = JSON.parse((await traceFile(content, '--json')).out);
  expect(report).toMatchObject({ gaps: 1, resources: [{ grants: 2, lost: 0, expiredUnseen: 1 }] });
});

it.each([
  ['', 'is empty'],
  [`${SECRET}\n`, 'has no complete line of MONITOR'],
  ['NOAUTH Authentication required.\n', 'refusal of the login'],
  [gzipSync(CAPTURE).subarray(0, 12), 'cut or damaged'],
])(
  'trace --file rejects a file that is not a MONITOR capture with the reason $1, and does not print its content',
  async (content, cause) => {
    const { status, out, error } = await traceFile(content);
    expect([status, out]).toEqual([1, '']);
    expect(error).toContain(cause);
    expect(error).not.toContain(SECRET);
  },
);

it('trace --file highlights a stuck holder, a lock without expiry and a nearly used-up lease before it suggests what to do next', async () => {
  const at = (second: number, client: string, ...words: string[]) =>
    line('0.0', client, ...words).replace(/^\d+/, String(1_798_223_130 + second));
  const renewal = (seconds: number) => [
    at(seconds, '10.0.0.1:1', 'EVAL', 'renew', '1', 'stuck:1', A, '1500'),
    at(seconds, 'lua', 'get', 'stuck:1'),
    at(seconds, 'lua', 'pexpire', 'stuck:1', '1500'),
  ];
  const capture = [
    at(0, '10.0.0.1:1', 'SET', 'stuck:1', A, 'NX', 'PX', '1500'),
    at(0, '10.0.0.2:1', 'SET', 'endless:1', B, 'NX'),
    at(0, '10.0.0.3:1', 'SET', 'tight:1', `${B}0`, 'NX', 'PX', '1100'),
    at(1, '10.0.0.3:1', 'EVAL', 'unlock', '1', 'tight:1', `${B}0`),
    at(1, 'lua', 'get', 'tight:1'),
    at(1, 'lua', 'del', 'tight:1'),
    ...Array.from({ length: 50 }, (_, second) => renewal(second + 1)).flat(),
  ];
  const { out } = await traceFile(
    capture.join(''),
    ...['stuck', 'endless', 'tight'].flatMap((name) => ['--key-pattern', `${name}:*`]),
  );
  expect(out).toMatch(
    /First, look at this:\n {2}In stuck, .*stuck.*In endless, .*no expiry.*In tight, .*nearly all.*Next, /s,
  );
});

it('trace --file reports that its path is a folder or does not exist', async () => {
  expect((await runCommand(server.url, ['trace', '--file', folder])).error).toContain('is a folder');
  expect((await runCommand(server.url, ['trace', '--file', join(folder, 'no')])).error).toContain(
    'does not exist',
  );
});

async function startTrace(url: string, form = ['--json']) {
  let progress = '';
  let interrupt = (_signal: string) => {};
  const running = runCommand(url, ['trace', '--for', '1h', ...form], {
    showsProgress: true,
    writeError: (text) => {
      progress += text;
    },
    untilAsked: () =>
      new Promise((resolve) => {
        interrupt = resolve;
      }),
  });
  await expect.poll(() => progress).toContain('0 grants');
  return {
    endAt: async (shown: string) => {
      await expect.poll(() => progress).toContain(shown);
      interrupt('SIGINT');
      return await running;
    },
  };
}

it('the trace command monitors every master of a cluster', async ({ onTestFinished }) => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const redis = cluster.client();
  const trace = await startTrace(`redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`);
  // These tags are in the slots of three different masters.
  for (const tag of ['a', 'b', 'c']) {
    const mutex = new Mutex(redis, `stock:{${tag}}`, { lockTimeout: 600_000, refreshInterval: 0 });
    await mutex.acquire();
    await mutex.release();
  }
  const { resources } = JSON.parse((await trace.endAt('3 grants')).out);
  expect(resources.reduce((sum: number, one: { grants: number }) => sum + one.grants, 0)).toBe(3);
});

it('the trace command blocks its MONITOR connection in WAIT, so that Redis itself can end the stream', async () => {
  const trace = await startTrace(server.url);
  expect(await server.client().client('LIST')).toMatch(
    /name=redis-lock-exporter-trace .*flags=Ob .*cmd=wait/,
  );
  await trace.endAt('0 grants');
});

it('the trace command counts a library’s locks in any database until SIGINT, and prints no token or value', async () => {
  const redis = server.client({ db: 3 });
  const trace = await startTrace(server.url);
  await redis.set('cache:1', SECRET);
  const mutex = new Mutex(redis, 'stock:1', { lockTimeout: 600_000, refreshInterval: 0 });
  await mutex.acquire();
  await mutex.release();
  await mutex.acquire();
  const { status, out } = await trace.endAt('2 grants');
  expect(status).toBe(0);
  expect(JSON.parse(out)).toMatchObject({
    stopped: { reason: 'interrupted' },
    resources: [{ databases: [3], grants: 2, releases: 1, stillHeld: 1, lost: 0 }],
  });
  for (const hidden of [SECRET, mutex.identifier]) expect(out).not.toContain(hidden);
});

it('on a Redis without WAIT, the trace command advises an output buffer limit until that limit is set', async ({
  onTestFinished,
}) => {
  const own = await startRedis({ args: ['--maxmemory', '200mb', '--rename-command', 'WAIT', ''] });
  onTestFinished(() => own.stop());
  const redis = own.client();
  const audit = async () => {
    const trace = await startTrace(own.url, []);
    const mutex = new Mutex(redis, 'stock:1', { lockTimeout: 600_000, refreshInterval: 0 });
    await mutex.acquire();
    await mutex.release();
    return (await trace.endAt('1 grant')).out.replace(/\s+/g, ' ');
  };
  const advice = /CONFIG SET (\S+) "(normal 13\dmb 0 0)".*pipeline.*--trace auto/s;
  const [, name = '', value = ''] = advice.exec(await audit()) ?? [];
  await redis.config('SET', name, value);
  expect(await audit()).not.toContain('CONFIG SET');
});

it('the trace command says in one line that MONITOR is denied, and suggests --file', async () => {
  const { status, error } = await runCommand(server.url.replace('//', '//reader:secret@'), ['trace']);
  expect(status).toBe(1);
  expect(error).toMatch(/^[^\n]*MONITOR[^\n]*--file[^\n]*\n$/);
});
