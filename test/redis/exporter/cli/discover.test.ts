import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { systemClock } from '../../../../contract/clock.js';
import { discoverSettings, type Progress } from '../../../../exporter/cli/discover.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { storesOf } from '../../../../exporter/config/settings.js';
import { readPattern, toRegExp } from '../../../../exporter/libraries/patterns.js';
import { createLog } from '../../../../exporter/model/log.js';
import { seededRandom } from '../../../support/ids.js';
import { startCluster } from '../../../support/redis-cluster.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { LIBRARY_CASES } from '../libraries/lock-commands.js';
import { makeSampler } from '../sources/sweep/start-sampler.js';

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
beforeEach(() => redis.flushall());
afterAll(() => server.stop());

const clock = systemClock();
const around = { clock, random: seededRandom, readFile: () => '', log: createLog('error', () => {}, clock) };

function settingsOf(argv: readonly string[], yaml = '') {
  const reading = loadConfig({ argv, env: {}, readFile: () => yaml });
  if (!reading.ok) throw new Error(reading.problems.join());
  return reading.config.settings;
}

const HOUR_MS = 3_600_000;
const HOLDER = '285475da-9152-4c83-822a-67ee2f116a79:52';

/** The text that the command prints. Its time is up as soon as `isDone`, by default when all keys were read. */
async function discover(
  url = server.url,
  isDone = ({ keys, total }: Progress): boolean => keys >= total,
): Promise<string> {
  let skippedMs = 0;
  const result = await discoverSettings(settingsOf([`--redis-url=${url}`]), {
    ...around,
    clock: { ...clock, monoMs: () => clock.monoMs() + skippedMs },
    deadlineMs: HOUR_MS,
    onProgress: (progress) => {
      if (isDone(progress)) skippedMs = HOUR_MS;
    },
  });
  return 'text' in result ? result.text : result.problem;
}

/** Keys that are no locks, as applications have them. */
async function addOthers(): Promise<void> {
  for (let at = 0; at < 50; at += 1) {
    await redis.hset(`user:${at}`, 'name', 'x', 'visits', 7);
    await redis.set(`page:${at}`, '<html>', 'EX', 60);
    await redis.set(`session:${at}`, 'a'.repeat(32), 'EX', 14 * 86_400);
  }
}

it('discover prints settings that select or suggest the lock keys of every library, and select no other key', async () => {
  await addOthers();
  // The last of two with one key wins; python-redis-lock has the names that are watched by default.
  const cases = LIBRARY_CASES.filter(({ library }) => library !== 'python-redis-lock');
  for (const { commands } of cases)
    for (const [name = '', ...args] of commands) await redis.call(String(name), ...args);
  // Some leases are shorter than the search.
  for (const { key } of cases) if ((await redis.pttl(key)) > 0) await redis.expire(key, 600);
  const text = await discover();
  const { keyPrefixes, keyPatterns, locksOf } = settingsOf(['--config=c'], text);
  const made = makeSampler(server.port, { keyPrefixes, selection: { keyPatterns, locksOf } });
  await made.sampler.tick();
  const keys = made.keys();
  await made.stop();
  const all = [...new Set(cases.map(({ key }) => key))].sort();
  expect(all).toEqual(expect.arrayContaining(keys));
  // A bare token that does not change proves nothing.
  const guesses = [...text.matchAll(/^ {2}# - (.*?) # /gm)].map(([, shape = '']) =>
    toRegExp(readPattern(parse(shape))),
  );
  expect(all.filter((key) => !keys.includes(key) && !guesses.some((guess) => guess.test(key)))).toEqual([]);
  expect(keys).toEqual(
    expect.arrayContaining(
      cases.filter((one) => !one.keyPatterns && !one.key.startsWith('lock:')).map(({ key }) => key),
    ),
  );
});

it('discover selects a lock by its suffix when it shares its prefix with ordinary keys', async () => {
  await addOthers();
  await redis.set('user:7:lock', '932e09f0584592c4ff1a17ae6f13df33', 'EX', 600);
  expect(settingsOf(['--config=c'], await discover()).keyPatterns).toEqual(['user:*:lock']);
});

it('discover finds a lock that is acquired after its first full scan', async () => {
  let _taking: Promise<unknown> | undefined;
  const text = await discover(server.url, ({ locks }) => {
    _taking ??= redis.hset('stock:1', HOLDER, 1);
    return locks > 0;
  });
  expect(text).toContain('stock:* # 1 key');
});

it('discover adds each other database that has locks to the "stores" setting, and prints an ACL rule that permits only lock keys', async () => {
  await server.client({ db: 1 }).hset('order:1', HOLDER, 1);
  await server.client({ db: 2 }).set('page:1', '<html>');
  await server.client({ db: 3 }).hset('my seat:1', HOLDER, 1);
  const text = await discover(`${server.url}/1`);
  const stores = storesOf(settingsOf(['--config=c', `--redis-url=${server.url}/1`], text));
  expect(stores.map(({ store, redisUrl, keyPatterns }) => [store, redisUrl.db, keyPatterns])).toEqual([
    ['default', 1, ['order:*']],
    ['db3', 3, ['my seat:*']],
  ]);
  const [, rules = ''] = /^# ACL (.*)/m.exec(text) ?? [];
  await redis.call('ACL', ...rules.split(' '));
  const user = server.client({ db: 3, username: 'exporter', password: 'PASSWORD' });
  expect(await user.type('my seat:1')).toBe('hash');
  await expect(user.type('page:1')).rejects.toThrow('NOPERM');
});

it.each([
  ['-client|tracking', 2, 'refuses CLIENT TRACKING'],
  ['-info', 2, 'refuses INFO'],
  ['-select', 1, 'Not read, but with keys: database 5'],
  ['-info -select -client -eval -evalsha', 1, 'database 0,'],
])(
  'discover as a Redis user with the ACL rules %s finds the locks it can read, and notes the limitation',
  async (rules, count, remark) => {
    await redis.call('ACL', 'SETUSER', 'few', ...`reset on >hidden-word ~* &* +@all ${rules}`.split(' '));
    await redis.hset('order:1', HOLDER, 1);
    await server.client({ db: 5 }).hset('seat:1', HOLDER, 1);
    const text = await discover(
      `redis://few:hidden-word@127.0.0.1:${server.port}`,
      ({ locks }) => locks >= count,
    );
    expect(text).toContain(remark);
    expect(text.match(/(?:order|seat):\* #/g)).toHaveLength(count);
    expect(text).not.toContain('hidden-word');
  },
);

it('discover reads every master of a cluster', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const client = cluster.client();
  for (let at = 0; at < 20; at += 1) await client.hset(`order:${at}`, HOLDER, 1);
  const text = await discover(`redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`);
  expect(text).toContain('order:* # 20 keys');
  expect(text).toContain('+cluster|slots');
});

it('discover says that it found no lock, and still prints a valid settings file', async () => {
  await addOthers();
  const text = await discover();
  expect(text).toContain('No lock was found');
  expect(text).toContain('all 150 keys');
  expect(settingsOf(['--config=c'], text).keyPatterns).toEqual([]);
});

it('discover reports how many keys it read when it runs out of time, and suggests --for', async () => {
  const names = Array.from({ length: 50_000 }, (_, at) => [`other:${at}`, 'x']);
  await redis.mset(names.flat());
  expect(await discover(server.url, () => true)).toMatch(/Read \d+ of about 50000 keys.*\n.*--for/);
});

it('discover names a Redis that requires a password, and suggests --redis-password-file', async () => {
  const locked = await startRedis({ password: 'word' });
  const text = await discover(`redis://127.0.0.1:${locked.port}`);
  await locked.stop();
  expect(text).toMatch(/^127\.0\.0\.1:\d+ cannot be read: no_auth.*--redis-password-file/s);
});

it('discover sends no write commands to Redis', async () => {
  await addOthers();
  await redis.config('RESETSTAT');
  await discover();
  const used = [...(await redis.info('commandstats')).matchAll(/cmdstat_([^:]+)/g)].map(([, name]) => name);
  const reads = [
    'time',
    'scan',
    'pttl',
    'type',
    'getrange',
    'memory|usage',
    'hlen',
    'scard',
    'zcard',
    'hscan',
    'sscan',
    'zrange',
    'dbsize',
    'info',
    'subscribe',
    'eval',
    'evalsha',
  ];
  expect(
    used.filter((name) => !reads.includes(name ?? '') && !/^(client|config|hello|select)/.test(name ?? '')),
  ).toEqual([]);
});

it('discover prints a complete settings file: the Redis URL without its password, and the discovery options', async () => {
  await redis.call('ACL', 'SETUSER', 'app', ...'reset on >hidden-word ~* &* +@all'.split(' '));
  const text = await discover(`redis://app:hidden-word@127.0.0.1:${server.port}/2`);
  expect(text).not.toContain('hidden-word');
  expect(text).toContain('REDIS_LOCK_REDIS_PASSWORD');
  expect(settingsOf(['--config=c'], text)).toMatchObject({
    redisUrl: { address: { port: server.port }, db: 2, user: 'app', password: undefined },
    discover: true,
    watchConnections: 'ticket',
    revealKeys: false,
  });
});
