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

describe("release leaves the keys and messages of the library's own unlock", () => {
  it('for every library', () => {
    const ids = LIBRARIES.map(({ id }) => id).sort();
    expect(LIBRARIES.flatMap(({ id, unlock }) => (unlock ? [id] : [])).sort()).toEqual(ids);
    expect([...new Set(UNLOCK_CASES.map(({ library }) => library))].sort()).toEqual(ids);
  });

  it.each(UNLOCK_CASES.map((one) => [one.library, one.key, one.title ?? '', one] as const))(
    '%s: %s %s',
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

describe('without --locks-of', () => {
  it('wakes a caller of python-redis-lock', async () => {
    const token = 'Zm9v'.repeat(6);
    await redis.set('lock:a', token);
    const woken = waiter.blpop('lock-signal:a', 0);
    await force('lock:a', token);
    expect(await woken).toEqual(['lock-signal:a', '1']);
  });

  it("wakes Spring's callers if some listen, and otherwise says that it woke nobody", async () => {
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

describe('release refuses and changes nothing', () => {
  const permits = `ZADD {a}:timeout ${LATE} ${HEX}`;
  const sidekiq = `uniquejobs:${HEX}:EXISTS`;
  it.each([
    ['permits without a counter', '{a}:timeout', HEX, [permits], 'release(permitId)'],
    [
      'permits with two possible counters',
      '{a}:timeout',
      HEX,
      [permits, 'MSET a 0 {a} 0'],
      'release(permitId)',
    ],
    ['the counter of free permits', 'a', '1', [permits, 'SET a 1'], 'count of a semaphore'],
    ['a queue without its lock', 'a', ONE, [`RPUSH redisson_lock_queue:{a} ${ONE}`], 'only a helper key'],
    ['a plain semaphore', 'a', '0', ['SET a 0'], 'count of a semaphore'],
    ['a hash of an unknown library with other data', 'a', 'web', ['HSET a web 1 since now'], '--locks-of'],
    ['several holders of Dramatiq', 'distributed-mutex', '1', ['SET distributed-mutex 2'], 'decr()'],
    ['sidekiq-unique-jobs 6', sidekiq, 'c'.repeat(24), [`SET ${sidekiq} ${'c'.repeat(24)}`], 'Digests'],
    [
      'a queue of another type',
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

  it('for a library whose unlock is not known', async () => {
    await run(`HSET a ${ONE} 1`);
    const redisson = LIBRARIES.find(({ id }) => id === 'redisson') as Library;
    const lookup = vi.spyOn(redisson, 'unlock', 'get').mockReturnValue(undefined);
    const { error } = await force('a', ONE).finally(() => lookup.mockRestore());
    expect([error, await redis.exists('a')]).toEqual([expect.stringContaining('how Redisson unlocks'), 1]);
  });

  it.each([
    ['-incrby', 'INCRBY a'],
    ['resetchannels', 'PUBLISH redisson_sc:{a}'],
  ])('for a login with %s', async (rule, says) => {
    await run(permits, 'SET a 0', `ACL SETUSER person reset on >secret ~* &* +@all ${rule}`);
    const before = await state();
    const { error } = await force('{a}:timeout', HEX, [], server.url.replace('//', '//person:secret@'));
    expect(error).toContain(says);
    expect(await state()).toEqual(before);
  });
});

describe('a new grant with the same token, while the person is asked, is kept', () => {
  it.each([
    ['a later end', `SET lock:a web PXAT ${SOON}`, `SET lock:a web PXAT ${LATE}`],
    ['an earlier end', `SET lock:a web PXAT ${LATE}`, `SET lock:a web PXAT ${SOON}`],
    ['no end any more', `SET lock:a web PXAT ${LATE}`, 'SET lock:a web'],
    ['no end, as before', 'SET lock:a web', 'SET lock:a web'],
    ['another score', `ZADD lock:a ${SOON} web`, `ZADD lock:a ${LATE} web`],
  ])('with %s', async (_, first, second) => {
    await run(first);
    const question = () => run('DEL lock:a', second).then(() => 'yes');
    const { status, error } = await runCommand(server.url, [...words('lock:a', 'web'), '--force'], {
      question,
    });
    expect([status, error]).toEqual([1, expect.stringContaining('may be a new grant')]);
    expect(await redis.exists('lock:a')).toBe(1);
  });
});

describe('renewals count for the chosen holder only', () => {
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
  ])('among the readers of $library', async ({ holders: [silent = '', renewing = ''], before, renew }) => {
    await run(...before, `PEXPIREAT a ${SOON}`);
    const renewal = (endMs: number) => [renew(endMs), `PEXPIREAT a ${endMs}`];
    expect(await releaseWhile(renewing, renewal)).toMatchObject({
      status: 1,
      error: expect.stringContaining('renewed'),
    });
    expect((await releaseWhile(silent, renewal)).out).toBe('a has lost this holder; others still hold it.\n');
  });
});
