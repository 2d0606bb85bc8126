// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { LIBRARIES } from '../../../../exporter/libraries/all.js';
import type { Library } from '../../../../exporter/libraries/library.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { runCommand } from './run-command.js';
import { HEX, LATE, ONE, OTHER, SOON, UNLOCK_CASES, UUID } from './unlock-cases.js';

let server: RedisServer;
let redis: Redis;
let listener: Redis;
let waiter: Redis;
let messages: string[];
beforeAll(async () => {
  server = await startRedis();
  [redis, listener, waiter] = [server.client(), server.client(), server.client()];
  await waiter.ping();
  listener.on('pmessage', (_, channel, text) => messages.push(`${channel} ${text}`));
  await listener.psubscribe('*');
});
beforeEach(async () => {
  await redis.flushall();
  await listener.ping();
  messages = [];
});
afterAll(() => server.stop());

async function run(...commands: readonly string[]): Promise<void> {
  for (const [name = '', ...args] of commands.map((command) => command.split(' ')))
    await redis.call(name, ...args);
}

async function contentOf(key: string): Promise<unknown> {
  const type = await redis.type(key);
  if (type === 'string') return redis.get(key);
  if (type === 'hash') return redis.hgetall(key);
  if (type === 'list') return redis.lrange(key, 0, -1);
  return type === 'set' ? redis.smembers(key) : redis.zrangebyscore(key, '-inf', '+inf');
}

/** All keys, and the messages so far. */
async function state() {
  await listener.ping();
  const entries = (await redis.keys('*')).map(async (key) => [key, await contentOf(key)]);
  return { keys: Object.fromEntries(await Promise.all(entries)), messages: [...messages] };
}

const words = (key: string, token: string) => ['release', key, '--owner', ownerDigest(token)];
const force = (key: string, token: string, argv: string[] = [], url = server.url) =>
  runCommand(url, [...words(key, token), '--yes', '--force', ...argv]);

describe('the release command mirrors each library’s own unlock', () => {
  it('every known library has an unlock definition and a test case', () => {
    const ids = LIBRARIES.map(({ id }) => id).sort();
    expect(LIBRARIES.flatMap(({ id, unlock }) => (unlock ? [id] : [])).sort()).toEqual(ids);
    expect([...new Set(UNLOCK_CASES.map(({ library }) => library))].sort()).toEqual(ids);
  });

  it.each(UNLOCK_CASES.map((one) => [one.library, one.key, one.title ?? '', one] as const))(
    'leaves the same keys and pub/sub messages as an unlock by %s, for the key "%s" %s',
    async (library, key, _, { token, before, after = {}, messages: expected = [], signal, endsAtMs }) => {
      await run(...before);
      const woken = signal && waiter.blpop(signal, 0);
      const { status, error } = await force(key, token, ['--locks-of', library]);
      expect(status, error).toBe(0);
      expect(error).not.toContain('library is not known');
      expect(await woken).toEqual(signal && [signal, '1']);
      expect(await state()).toEqual({ keys: after, messages: expected });
      if (endsAtMs) expect((await redis.pexpiretime(key)) / 1000).toBeCloseTo(endsAtMs / 1000, 0);
    },
  );
});

describe('the release command without --locks-of', () => {
  it('wakes the waiters of node-redisson that read its stream', async () => {
    const token = `${UUID}:${UUID}`;
    await run(`HSET deploy:1 ${token} 1`, 'XADD redisson:events 1-1 earlier 0');
    await force('deploy:1', token);
    const entries = await redis.xrange('redisson:events', '2', '+');
    expect(entries.map(([, fields]) => fields)).toEqual([['redisson_lock__channel:{deploy:1}', '0']]);
  });

  it('recognises a python-redis-lock lock, and wakes its waiter', async () => {
    const token = 'Zm9v'.repeat(6);
    await redis.set('lock:a', token);
    const woken = waiter.blpop('lock-signal:a', 0);
    await force('lock:a', token);
    expect(await woken).toEqual(['lock-signal:a', '1']);
  });

  it('publishes Spring’s unlock message if its channel has subscribers, and otherwise says that it woke nobody', async () => {
    await run(`MSET shop:a ${UUID} other:a ${UUID}`);
    await server.client().subscribe('shop-channel');
    await force('shop:a', UUID);
    expect((await force('other:a', UUID)).error).toContain('No waiter was woken');
    expect(await state()).toEqual({
      keys: {},
      messages: ['shop-channel shop:a', 'shop-channel:shop:a shop:a'],
    });
  });
});

describe('the release command refuses, and changes nothing in Redis,', () => {
  const permits = `ZADD {a}:timeout ${LATE} ${HEX}`;
  const sidekiq = `uniquejobs:${HEX}:EXISTS`;
  it.each([
    ['semaphore permits without a counter key', '{a}:timeout', HEX, [permits], 'release(permitId)'],
    [
      'semaphore permits with two possible counter keys',
      '{a}:timeout',
      HEX,
      [permits, 'MSET a 0 {a} 0'],
      'release(permitId)',
    ],
    ['a semaphore’s counter of free permits', 'a', '1', [permits, 'SET a 1'], 'count of a semaphore'],
    [
      'a wait queue without its lock',
      'a',
      ONE,
      [`RPUSH redisson_lock_queue:{a} ${ONE}`],
      'only a helper key',
    ],
    ['a plain semaphore', 'a', '0', ['SET a 0'], 'count of a semaphore'],
    ['a hash of an unknown library with other data', 'a', 'web', ['HSET a web 1 since now'], '--locks-of'],
    [
      'a Dramatiq mutex with several holders',
      'distributed-mutex',
      '1',
      ['SET distributed-mutex 2'],
      'decr()',
    ],
    [
      'a lock of sidekiq-unique-jobs 6',
      sidekiq,
      'c'.repeat(24),
      [`SET ${sidekiq} ${'c'.repeat(24)}`],
      'Digests',
    ],
    [
      'a lock whose queue key has an unexpected Redis type',
      'a',
      ONE,
      [`HSET a ${ONE} 1`, 'SET redisson_lock_queue:{a} x'],
      'another type',
    ],
  ])('for %s', async (_, key, token, commands, says) => {
    await run(...commands);
    const before = await state();
    expect(await force(key, token)).toMatchObject({
      status: 1,
      out: '',
      error: expect.stringContaining(says),
    });
    expect(await state()).toEqual(before);
  });

  it('for a library whose unlock procedure is unknown', async () => {
    await run(`HSET a ${ONE} 1`);
    const redisson = LIBRARIES.find(({ id }) => id === 'redisson') as Library;
    const lookup = vi.spyOn(redisson, 'unlock', 'get').mockReturnValue(undefined);
    const { error } = await force('a', ONE).finally(() => lookup.mockRestore());
    expect([error, await redis.exists('a')]).toEqual([expect.stringContaining('how Redisson unlocks'), 1]);
  });

  it.each([
    ['-incrby', 'INCRBY a'],
    ['resetchannels', 'PUBLISH redisson_sc:{a}'],
  ])('for a Redis user whose ACL rule %s denies part of the unlock', async (rule, says) => {
    await run(permits, 'SET a 0', `ACL SETUSER person reset on >secret ~* &* +@all ${rule}`);
    const before = await state();
    const { error } = await force('{a}:timeout', HEX, [], server.url.replace('//', '//person:secret@'));
    expect(error).toContain(says);
    expect(await state()).toEqual(before);
  });
});

describe('the release command, when the lock is acquired again with the same token during the confirmation prompt,', () => {
  it.each([
    ['a later expiry', `SET lock:a web PXAT ${SOON}`, `SET lock:a web PXAT ${LATE}`],
    ['an earlier expiry', `SET lock:a web PXAT ${LATE}`, `SET lock:a web PXAT ${SOON}`],
    ['no expiry, unlike the old one', `SET lock:a web PXAT ${LATE}`, 'SET lock:a web'],
    ['no expiry, like the old one', 'SET lock:a web', 'SET lock:a web'],
    ['a different sorted-set score', `ZADD lock:a ${SOON} web`, `ZADD lock:a ${LATE} web`],
  ])('keeps the new hold, which has %s', async (_, first, second) => {
    await run(first);
    const question = () => run('DEL lock:a', second).then(() => 'yes');
    const { status, error } = await runCommand(server.url, [...words('lock:a', 'web'), '--force'], {
      question,
    });
    expect([status, error]).toEqual([1, expect.stringContaining('may be a new grant')]);
    expect(await redis.exists('lock:a')).toBe(1);
  });
});

describe('the release command on a read lock with two holders', () => {
  /** Each wait of the command takes 6 s on its clock, and lets a holder renew. */
  function releaseWhile(token: string, renewal: (endMs: number) => string[]) {
    let monoMs = 0;
    const real = systemClock();
    const setTimer: typeof real.setTimer = (callback) =>
      real.setTimer(() => {
        monoMs += 6000;
        void run(...renewal(SOON + monoMs)).then(callback);
      }, 0);
    const clock = { wallMs: () => real.wallMs(), monoMs: () => monoMs, setTimer };
    return runCommand(server.url, [...words('a', token), '--yes'], { clock });
  }
  const [dead, alive] = [`${'a'.repeat(43)}=`, `${'b'.repeat(43)}=`];
  const lease = (reader: string, endMs: number) => `SET {a}:${reader}:rwlock_timeout:1 1 PXAT ${endMs}`;

  it.each([
    {
      library: 'Redisson',
      holders: [ONE, OTHER],
      before: [`HSET a mode read ${ONE} 1 ${OTHER} 1`, lease(ONE, SOON), lease(OTHER, SOON)],
      renew: (endMs: number) => lease(OTHER, endMs),
    },
    {
      library: 'Symfony',
      holders: [dead, alive],
      before: [`ZADD a ${SOON} ${dead} ${SOON} ${alive}`],
      renew: (endMs: number) => `ZADD a ${endMs} ${alive}`,
    },
  ])(
    'refuses to remove the $library reader that renews, and removes the one that does not',
    async ({ holders: [silent = '', renewing = ''], before, renew }) => {
      await run(...before, `PEXPIREAT a ${SOON}`);
      const renewal = (endMs: number) => [renew(endMs), `PEXPIREAT a ${endMs}`];
      expect(await releaseWhile(renewing, renewal)).toMatchObject({
        status: 1,
        error: expect.stringContaining('renewed'),
      });
      expect((await releaseWhile(silent, renewal)).out).toBe(
        'a has lost this holder; others still hold it.\n',
      );
    },
  );
});
