import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { LockRow } from '../../../../exporter/cli/locks/rows.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { runCommand } from './run-command.js';

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
beforeEach(() => redis.flushall());
afterAll(() => server.stop());

const CLIENT = '285475da-9152-4c83-822a-67ee2f116a79';
const DIGEST = 'uniquejobs:1d6a8b849137793a8368e6513b58f436';
const JOB = '26bbc9f025e624bd48a1aaad';

async function listed(...argv: string[]) {
  const { out } = await runCommand(server.url, ['locks', '--json', ...argv]);
  return JSON.parse(out).locks.map(({ key, waiters, trouble }: LockRow) => ({ key, waiters, trouble }));
}

it.each([
  ['printer', 'redisson_lock_queue:{printer}'],
  ['{printer}', 'redisson_lock_queue:{printer}'],
  ['printer:{2}', 'redisson_lock_queue:printer:{2}'],
])(
  'the locks command lists the wait queue of the Redisson fair lock %s only while nobody holds the lock',
  async (lock, queue) => {
    await redis.rpush(queue, `${CLIENT}:1`, `${CLIENT}:2`);
    const stray = [{ key: queue, waiters: 2, trouble: ['queue_without_lock'] }];
    expect(await listed()).toEqual(stray);
    expect(await listed('--locks-of', 'redisson', '--key-pattern', '*printer*')).toEqual(stray);
    expect((await runCommand(server.url, ['who', lock])).out).toMatch(/2 callers.*nobody holds/s);
    await redis.multi().hset(lock, `${CLIENT}:3`, 1).pexpire(lock, 600_000).exec();
    expect(await listed()).toEqual([{ key: lock, waiters: 2, trouble: [] }]);
  },
);

it('locks --locks-of also reads the library’s wait queues, and lists a queue that has no lock', async () => {
  await redis.zadd('rql:lock_queue:import', 1, 'one');
  expect(await listed('--locks-of', 'redis_queued_locks')).toEqual([
    { key: 'rql:lock_queue:import', waiters: 1, trouble: ['queue_without_lock'] },
  ]);
});

it('the locks command lists a library’s helper key without expiry as a leftover once its lock is gone', async () => {
  await redis.set(`${DIGEST}:EXISTS`, JOB, 'EX', 600);
  await redis.hset(`${DIGEST}:GRABBED`, JOB, 1);
  await redis.set(`${DIGEST}:VERSION`, 1, 'EX', 600);
  await redis.zadd('uniquejobs:digests', 1, DIGEST);
  expect(await listed('--reveal-keys')).toEqual([{ key: `${DIGEST}:EXISTS`, waiters: null, trouble: [] }]);
  expect((await runCommand(server.url, ['who', `${DIGEST}:GRABBED`])).out).toContain('a helper key');
  await redis.del(`${DIGEST}:EXISTS`);
  expect(await listed('--reveal-keys')).toEqual([
    { key: `${DIGEST}:GRABBED`, waiters: null, trouble: ['leftover'] },
  ]);
});

it('the release command refuses to delete a library’s helper key', async () => {
  await redis.set(DIGEST, JOB);
  const { status } = await runCommand(server.url, ['release', DIGEST, '--owner', '00000000', '--yes']);
  expect([status, await redis.get(DIGEST)]).toEqual([1, JOB]);
});

it('the who command shows a human-readable lock value as the holder’s name', async () => {
  await redis.set('leader', 'main-0', 'EX', 600);
  expect((await runCommand(server.url, ['who', 'leader'])).out).toContain('name main-0, owner');
});
