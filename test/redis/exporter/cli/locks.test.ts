import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { lockId, ownerDigest } from '../../../../contract/lock-id.js';
import { openInspection } from '../../../../exporter/cli/locks/inspector.js';
import { createLog } from '../../../../exporter/model/log.js';
import { asJavaString } from '../../../../exporter/model/serialized.js';
import { seededRandom } from '../../../support/ids.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { runCommand } from './run-command.js';

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
beforeEach(async () => {
  await redis.flushall();
});
afterAll(() => server.stop());

const CLIENT = '285475da-9152-4c83-822a-67ee2f116a79';
const THREAD = `${CLIENT}:52`;

async function lockWithFiveLibraries() {
  await redis.hset('order:4711', THREAD, 1);
  const started = new Date(Date.now() - 7_500_000).toISOString();
  await redis.set('job-lock:prod:nightly', `ADDED:${started}@host-1`, 'PX', 600_000);
  await redis.set('bull:mail:12:lock', `${CLIENT}:3`, 'PX', 30_000);
  await redis.zadd('semaphore:gpu', Date.now(), CLIENT);
  await redis.pexpire('semaphore:gpu', 10_000);
  await redis.set('lock:stock:1', 'rle~abcdefghijklmnopqrstuvwx', 'PX', 60_000);
  await redis.set('session:1', CLIENT, 'PX', 60_000);
  await redis.set('report', 'text');
}

const locksOf = async (...argv: string[]) =>
  JSON.parse((await runCommand(server.url, ['locks', '--json', ...argv])).out).locks;
const keysOf = async (...argv: string[]) => (await locksOf(...argv)).map(({ key }: { key: string }) => key);

it('the locks command lists the locks of five libraries without configuration, and no ordinary keys', async () => {
  await lockWithFiveLibraries();
  const locks = await locksOf();
  expect(locks[0]).toMatchObject({
    key: 'order:4711',
    library: 'redisson',
    resource: 'order',
    leftMs: null,
    trouble: ['no_expiry'],
    owner: ownerDigest(THREAD),
    holder: { process: CLIENT, thread: '52' },
    holders: 1,
  });
  expect(locks[1]).toMatchObject({ key: 'job-lock:prod:nightly', holder: { host: 'host-1' }, trouble: [] });
  expect(Math.round(locks[1].heldMs / 100_000)).toBe(75);
  expect(locks.map(({ library }: { library: string }) => library).sort()).toEqual([
    'bullmq',
    'redis-lock-exporter',
    'redis-semaphore',
    'redisson',
    'shedlock',
  ]);
});

it('the locks command filters by --holder, --resource, --older-than, --key-prefix and --limit', async () => {
  await lockWithFiveLibraries();
  expect(await keysOf('--holder', 'HOST-1')).toEqual(['job-lock:prod:nightly']);
  expect(await keysOf('--holder', ownerDigest(THREAD).slice(0, 8))).toEqual(['order:4711']);
  expect(await keysOf('--resource', 'order')).toEqual(['order:4711']);
  expect(await keysOf('--older-than', '2h')).toEqual(['job-lock:prod:nightly']);
  expect(await keysOf('--key-prefix', 'session:')).toEqual(['session:1']);
  expect((await keysOf('--limit', '2')).length).toBe(2);
});

it('the locks table fits 80 columns, and prints no control characters from keys', async () => {
  await lockWithFiveLibraries();
  await redis.set(`lock:${'long:'.repeat(30)}end`, 'v', 'PX', 60_000);
  await redis.set('lock:\x1b[2J\u202Eevil', 'v', 'PX', 60_000);
  const { out } = await runCommand(server.url, ['locks'], { width: 80 });
  const lines = out.split('\n');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(out).toMatch(/^! {2}order:4711 .* redisson /m);
  expect(out).toContain('! order:4711 has no expiry');
  expect(out).toContain('…');
  expect(['\x1b', '\u202E'].filter((character) => out.includes(character))).toEqual([]);
});

it('locks --csv escapes a key that a spreadsheet would run as a formula', async () => {
  await redis.set('lock:a', '=1+1', 'PX', 60_000);
  await redis.set('=cmd,"x"', 'v', 'PX', 60_000);
  const { out } = await runCommand(server.url, ['locks', '--csv', '--key-prefix', 'lock:,=cmd']);
  expect(out).toContain(`\r\n"'=cmd,""x""",`);
  expect(out.split('\r\n')).toHaveLength(4);
});

it('locks --watch shows how long a lock has been held, and how often it was renewed', async () => {
  await redis.set('lock:a', 'v', 'PX', 5000);
  let pages = 0;
  let stop = (_signal: string) => {};
  const asked = new Promise<string>((resolve) => {
    stop = resolve;
  });
  let last = '';
  const writeOut = (text: string) => {
    pages += 1;
    last = text;
    if (pages === 3) stop('SIGINT');
    else void redis.pexpire('lock:a', 60_000 * pages);
  };
  await runCommand(server.url, ['locks', '--watch'], { writeOut, untilAsked: () => asked });
  expect(last).toMatch(/lock:a .* 4s +\S+ +2$/m);
});

it('locks --exporter takes hold time and renewals from the exporter only if it saw the same holder', async () => {
  await redis.set('lock:a', 'v', 'PX', 5000);
  await redis.set('lock:b', 'other', 'PX', 5000);
  const known = { store: 's', heldMs: 600_000, renewals: 9, holder: { app: 'shop', instance: 'pod-7' } };
  const locks = ['lock:a', 'lock:b'].map((key) => ({
    ...known,
    lock: lockId('s', key),
    owner: ownerDigest('v'),
  }));
  const asked: unknown[] = [];
  const ask = async (request: unknown) => {
    asked.push(request);
    return { status: 200, text: JSON.stringify({ store: 's', locks }) };
  };
  const { out } = await runCommand(server.url, ['locks', '--exporter', 'unix:/run/x'], { ask });
  expect(asked.at(-1)).toMatchObject({ address: 'unix:/run/x', path: '/api/v1/locks' });
  expect(out).toMatch(/^! {2}lock:a +shop pod-7 +10m +\ds +9$/m);
  expect(out).toMatch(/^ {3}lock:b +other +- /m);
});

it('the locks command counts 100,000 locks, and prints only the first 50', async () => {
  for (let batch = 0; batch < 100; batch += 1) {
    const pipeline = redis.pipeline();
    for (let at = 0; at < 1000; at += 1) pipeline.set(`lock:n:${batch * 1000 + at}`, 'v', 'PX', 600_000);
    await pipeline.exec();
  }
  const { out } = await runCommand(server.url, ['locks', '--for', '10m'], { width: 80 });
  expect(out).toContain('100000 locks in ');
  expect(out).toContain('… and 99950 more');
  expect(out.split('\n').length).toBeLessThan(60);
});

it('the locks command exits with 1 and the reason when Redis is unreachable', async () => {
  const { status, error } = await runCommand('redis://127.0.0.1:1', ['locks']);
  expect([status, error]).toEqual([1, expect.stringContaining('127.0.0.1:1 cannot be read: connection')]);
});

it('locks --older-than reports how many locks it left out because their age is unknown', async () => {
  await redis.flushall();
  await redis.set('lock:a', 'one');
  const { error } = await runCommand(server.url, ['locks', '--older-than', '5m']);
  expect(error).toContain('Left out: 1 of unknown age');
});

it('the locks command flags keys that are too large to read, and release refuses to free them', async () => {
  const results = Array.from({ length: 2000 }, (_, at) => [`result-${at}`, 'pickled']);
  await redis.hset('huey.results.shop', 'shop.lock.backup', 1, ...results.flat());
  await redis.hset('cache:page', 'html', 'x'.repeat(200_000));
  expect(JSON.parse((await runCommand(server.url, ['locks', '--json'])).out)).toMatchObject({
    tooLarge: 1,
    locks: [{ key: 'huey.results.shop', library: 'huey', trouble: ['too_large'] }],
  });
  const { out } = await runCommand(server.url, ['locks']);
  expect(out).toContain('! huey.results.shop is too large to read');
  expect(out).toContain('not listed: 1 other key');
  const release = await runCommand(server.url, [
    'release',
    'huey.results.shop',
    '--owner',
    '12345678',
    '--yes',
  ]);
  expect(JSON.stringify(release)).toContain('too large to read, so its holder is not known');
});

it('the locks command works without the ACL permission for MEMORY USAGE, and logs the missing permission once', async () => {
  await redis.call('ACL', 'SETUSER', 'old', 'on', '>secret', '~*', '+@all', '-memory');
  for (const key of ['order:1', 'order:2']) await redis.hset(key, THREAD, 1);
  const lines: string[] = [];
  const clock = systemClock();
  const log = createLog('warn', (line) => void lines.push(line), clock);
  const { out } = await runCommand(server.url.replace('//', '//old:secret@'), ['locks'], {
    inspect: (settings) => openInspection(settings, { clock, random: seededRandom, log, readFile: () => '' }),
  });
  expect(out).toMatch(/^2 locks/);
  expect(lines).toEqual([expect.stringContaining('+memory|usage')]);
});

it('the locks and who commands point to other databases that have keys, and to keys that are not locks', async () => {
  await server.client({ db: 2 }).set('lock:a', 'v', 'PX', 600_000);
  await redis.set('report', 'text');
  await redis.lpush('lock:list', 'item');
  const { out } = await runCommand(server.url, ['locks']);
  expect(out).toMatch(/^0 locks in .*, database 0\nDatabase 2 of .* has keys, and was not read/);
  expect(out).toContain('not recognised as locks: 2 keys');
  const { error } = await runCommand(server.url, ['who', 'lock:a']);
  expect(error).toContain('Database 2 of');
  expect(error).not.toContain('it has ended');
  expect((await runCommand(server.url, ['who', 'lock:list'])).error).toContain('this key is a list');
});

it.each(['--csv', '--json', '--limit=5'])(
  'locks %s exits with 1 and says that the list is incomplete when --for cuts the scan short',
  async (form) => {
    await redis.eval("for i = 1, 5000 do redis.call('SET', 'cache:' .. i, 'x') end", 0);
    const real = systemClock();
    let readings = 0;
    const clock = { ...real, monoMs: () => real.monoMs() + 1000 * ++readings, wallMs: () => real.wallMs() };
    const around = {
      clock,
      random: seededRandom,
      log: createLog('error', () => {}, real),
      readFile: () => '',
    };
    const { status, error } = await runCommand(server.url, ['locks', form, '--for', '1 s'], {
      inspect: (settings) => openInspection(settings, around),
    });
    expect([status, error]).toEqual([1, expect.stringContaining('this list is incomplete: cut after 1s')]);
  },
);

it('locks --json writes a long list in several chunks, with each lock exactly once', async () => {
  await redis.eval("for i = 1, 12000 do redis.call('SET', 'lock:n:' .. i, 'v', 'EX', 3600) end", 0);
  const parts: string[] = [];
  await runCommand(server.url, ['locks', '--json', '--for', '10min'], {
    writeOut: (text) => void parts.push(text),
  });
  const { locks, ...facts } = JSON.parse(parts.join(''));
  expect(facts).toMatchObject({ matching: 12_000, complete: true, database: 0 });
  expect([locks.length, new Set(locks.map(({ key }: { key: string }) => key)).size]).toEqual([
    12_000, 12_000,
  ]);
  expect(Math.max(...parts.map(({ length }) => length))).toBeLessThan(parts.join('').length / 2);
});

it.each([
  ['a line break', Buffer.from('lock:a\nb')],
  ['binary bytes', Buffer.from([0xac, 0xed, 0, 5, 0x74, 0x85])],
  ['a space at its end', Buffer.from('lock:a ')],
  ['a dash at its start', Buffer.from('-lock')],
  ['a backslash', Buffer.from('App\\xab\\Job')],
  ['more characters than its column fits', Buffer.from(`锁:${'订单'.repeat(40)}:7`)],
])('a key with %s, as printed by the locks command, is accepted by the who command', async (_, key) => {
  await redis.multi().hset(key, THREAD, 1).pexpire(key, 600_000).exec();
  const table = (await runCommand(server.url, ['locks'], { width: 80 })).out;
  const csv = (await runCommand(server.url, ['locks', '--csv'])).out;
  for (const printed of [/^ +(\S+) +redisson/m.exec(table)?.[1], csv.split('\r\n')[1]?.split(',')[0]])
    expect(await runCommand(server.url, ['who', printed ?? ''])).toMatchObject({ status: 0, error: '' });
});

it('the columns of the locks table stay aligned with Chinese keys', async () => {
  for (const key of ['订单:1', 'abcd:2'])
    await redis.multi().hset(key, THREAD, 1).pexpire(key, 600_000).exec();
  const { out } = await runCommand(server.url, ['locks']);
  expect(out).toContain('   订单:1  redisson');
  expect(out).toContain('   abcd:2  redisson');
});

it('the locks command suggests the closest name for a misspelled resource or library', async () => {
  await lockWithFiveLibraries();
  expect((await runCommand(server.url, ['locks', '--resource', 'oder'])).out).toContain(
    '(did you mean order?)',
  );
  expect((await runCommand(server.url, ['locks', '--locks-of', 'redison'])).error).toContain(
    '(did you mean redisson?)',
  );
});

const SESSION_ID = 'k3v9q0m1c7e2t5r8b4n6d0s1ha';

it.each([
  [asJavaString('stock_lock_1'), /^stock_lock_1$/],
  ['"refund:1"', /^refund:1$/],
  [`PHPREDIS_SESSION:${SESSION_ID}_LOCK`, /^PHPREDIS_SESSION:\[masked-\w+\]_LOCK$/],
  [asJavaString(`session:${SESSION_ID}`), /^session:\[masked-\w+\]$/],
])(
  'the locks command prints a readable name for the key %j, and the who and release commands accept it',
  async (name, expected) => {
    const token = Buffer.from(asJavaString(CLIENT), 'latin1');
    await redis.set(Buffer.from(name, 'latin1'), token);
    const table = await runCommand(server.url, [
      'locks',
      '--key-pattern',
      '*stock*,*refund*,*_LOCK,*session*',
    ]);
    const shown = /^! +(\S+)/m.exec(table.out)?.[1] ?? '';
    expect(shown).toMatch(expected);
    const who = await runCommand(server.url, ['who', shown]);
    const release = await runCommand(server.url, ['release', shown, '--owner', ownerDigest(token), '--yes']);
    expect([who.status, release.status, await redis.dbsize()]).toEqual([0, 0, 0]);
    expect(JSON.stringify([table, who, release])).not.toContain(SESSION_ID);
  },
);

it.each([[[]], [['--json']], [['--csv']]])(
  'locks %j shows a session id only with --reveal-keys',
  async (flags) => {
    await redis.set(`lock:session:${SESSION_ID}`, CLIENT);
    expect((await runCommand(server.url, ['locks', ...flags])).out).toContain('lock:session:[masked-');
    expect((await runCommand(server.url, ['locks', ...flags, '--reveal-keys'])).out).toContain(SESSION_ID);
  },
);
