// Runs again with other versions of Redis.
import type { Cluster } from 'ioredis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { type RedisCluster, startCluster } from '../../../support/redis-cluster.js';
import { runCommand } from './run-command.js';
import { ONE } from './unlock-cases.js';

let cluster: RedisCluster;
let redis: Cluster;
beforeAll(async () => {
  cluster = await startCluster();
  redis = cluster.client();
});
afterAll(() => cluster.stop());

function release(key: string, token: string, ...argv: string[]) {
  const words = ['release', key, '--owner', ownerDigest(token), '--yes'];
  return runCommand(`redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`, [...words, ...argv]);
}

it('in a cluster, the release command wakes a Redisson waiter through its sharded pub/sub channel', async () => {
  const channel = 'redisson_lock__channel:{order:1}';
  await redis.hset('order:1', ONE, 1);
  const waiters = cluster.masters.map((master) => master.client());
  const heard = Promise.race(
    waiters.map(
      (waiter) => new Promise((resolve) => waiter.on('smessage', (...message) => resolve(message))),
    ),
  );
  // Only the master with the slot accepts it.
  await Promise.any(waiters.map((waiter) => waiter.ssubscribe(channel)));
  expect(await release('order:1', ONE)).toMatchObject({ status: 0 });
  expect(await heard).toEqual([channel, '0']);
});

it('in a cluster, the release command deletes all keys of a rueidislock across hash slots', async () => {
  const keys = [0, 1, 2].map((at) => `rueidislock:${at}:a`);
  for (const key of keys) await redis.set(key, 'mine');
  expect(await release('rueidislock:0:a', 'mine')).toMatchObject({ status: 0 });
  expect(await Promise.all(keys.map((key) => redis.exists(key)))).toEqual([0, 0, 0]);
});

it('in a cluster, the release command refuses an unlock whose keys are in different hash slots', async () => {
  await redis.set('lock:a', 'web');
  const { error } = await release('lock:a', 'web', '--locks-of', 'python-redis-lock');
  expect([error, await redis.get('lock:a')]).toEqual([expect.stringContaining('not in one slot'), 'web']);
});
