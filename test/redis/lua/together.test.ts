import { afterEach, describe, expect, it } from 'vitest';
import type { JointCall } from '../../../lua/joint-script.js';
import { loadLockScripts } from '../../../lua/scripts.js';
import { startCluster } from '../../support/redis-cluster.js';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { type Connection, isRefusal, makeLock } from './lock-store.js';

const scripts = loadLockScripts();
const together = async (connection: Connection, calls: readonly JointCall[]) =>
  (await scripts.together?.(connection, calls)) ?? [];
const acquire = (lock = makeLock()): JointCall => ({ script: 'acquire', args: lock.mine });

describe('lock script calls batched into one command', () => {
  let server: RedisServer | undefined;
  const start = async (options: RedisServerOptions = {}) => {
    server = await startRedis(options);
    return server;
  };
  afterEach(() => server?.stop());

  it('use one EVALSHA and run in order', async () => {
    const redis = (await start()).client();
    const lock = makeLock();
    const calls: JointCall[] = [
      { script: 'acquire', args: lock.mine },
      { script: 'acquire', args: lock.theirs },
      { script: 'release', args: lock.mine },
      { script: 'acquire', args: lock.theirs },
      { script: 'release', args: lock.mine },
    ];
    await together(redis, [acquire()]);
    await redis.config('RESETSTAT');
    const replies = await together(redis, calls);
    expect(replies.map((reply) => 'word' in reply && reply.word)).toEqual([
      'granted',
      'held',
      'released',
      'granted',
      'stolen',
    ]);
    expect(await redis.info('commandstats')).toMatch(/cmdstat_evalsha:calls=1,/);
  });

  it('still succeed after SCRIPT FLUSH', async () => {
    const redis = (await start()).client();
    await redis.script('FLUSH');
    expect(await together(redis, [acquire(), acquire()])).toMatchObject([
      { word: 'granted' },
      { word: 'granted' },
    ]);
  });

  it('fail individually for acquires when Redis is out of memory, while releases succeed', async () => {
    const redis = (await start()).client();
    const held = makeLock();
    const free = makeLock();
    await together(redis, [acquire(held)]);
    await redis.config('SET', 'maxmemory-policy', 'noeviction');
    await redis.config('SET', 'maxmemory', '1');
    // Redis looks at its memory before the first write of a script only: a grant after the release would pass.
    const replies = await together(redis, [acquire(free), acquire(), { script: 'release', args: held.mine }]);
    expect(replies.map((reply) => ('word' in reply ? reply.word : reply.message.split(' ')[0]))).toEqual([
      'OOM',
      'OOM',
      'released',
    ]);
    expect(await redis.exists(free.key, free.fenceKey)).toBe(0);
  });

  it('fail as a whole with READONLY on a replica, so that the connection sees the error', async () => {
    const redis = (await start()).client();
    const lock = makeLock();
    await together(redis, [acquire(lock)]);
    await redis.replicaof('127.0.0.1', 1);
    await expect(together(redis, [acquire(), { script: 'release', args: lock.mine }])).rejects.toThrow(
      /^READONLY/,
    );
    const theirs: JointCall = { script: 'acquire', args: lock.theirs };
    expect(await together(redis, [theirs, theirs])).toMatchObject([{ word: 'held' }, { word: 'held' }]);
    await redis.replicaof('NO', 'ONE');
    expect(await together(redis, [{ script: 'release', args: lock.mine }])).toMatchObject([
      { word: 'released' },
    ]);
  });

  it('each return a permission error instead of a result when the ACL forbids GET', async () => {
    const running = await start({ acl: ['app on >word ~* +@all -get'] });
    const app = running.client({ username: 'app', password: 'word' });
    const replies = await together(app, [acquire(), acquire()]);
    for (const reply of replies) expect(reply).toSatisfy(isRefusal('no_permission'));
  });

  it('fail as a whole, and take no lock, when the ACL forbids one of the keys', async () => {
    const running = await start({ acl: ['app on >word ~lock:* ~redis-lock-fence:* +@all'] });
    const app = running.client({ username: 'app', password: 'word' });
    const allowed = makeLock();
    await expect(together(app, [acquire(allowed), acquire(makeLock('other:1'))])).rejects.toThrow(/^NOPERM/);
    expect(await running.client().exists(allowed.key)).toBe(0);
  });

  it('succeed except for the one call whose argument is out of range', async () => {
    const redis = (await start()).client();
    const wrong: JointCall = { script: 'acquire', args: { ...makeLock().mine, leaseMs: 0 } };
    expect(await together(redis, [acquire(), wrong, acquire()])).toMatchObject([
      { word: 'granted' },
      { id: 'invalid_option' },
      { word: 'granted' },
    ]);
  });
});

it('a batched command with keys of several slots fails as a whole on a cluster node, and writes nothing', async () => {
  const cluster = await startCluster();
  try {
    const node = cluster.masters[0]?.client();
    if (node === undefined) throw new Error('a cluster has masters');
    const calls = Array.from({ length: 8 }, () => acquire());
    await expect(together(node, calls)).rejects.toThrow(/^(CROSSSLOT|MOVED)/);
    expect(await node.dbsize()).toBe(0);
  } finally {
    await cluster.stop();
  }
});
