import { afterEach, describe, expect, it } from 'vitest';
import { fenceKey } from '../../../lua/fence-key.js';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { bindScripts, isRefusal, makeLock } from './lock-store.js';

describe('the lock scripts', () => {
  let server: RedisServer | undefined;
  const start = async (options: RedisServerOptions = {}) => {
    server = await startRedis(options);
    return server;
  };
  afterEach(() => server?.stop());

  it('are sent once with EVAL after SCRIPT FLUSH, and then by SHA again', async () => {
    const redis = (await start()).client();
    const run = bindScripts(redis);
    const lock = makeLock();
    for (const name of ['acquire', 'renew', 'check', 'release'] as const) {
      await redis.script('FLUSH');
      await redis.config('RESETSTAT');
      await run[name](lock.mine);
      const stats = await redis.info('commandstats');
      expect(stats).toMatch(/cmdstat_eval:calls=1,/);
      await run[name](lock.mine);
      expect(await redis.info('commandstats')).toMatch(/cmdstat_eval:calls=1,/);
    }
  });

  it('report a lock as expired after Redis restarts empty, and still issue a higher fencing token', async () => {
    const running = await start();
    const redis = running.client();
    const run = bindScripts(redis);
    const lock = makeLock();
    const first = await run.acquire(lock.mine);
    await running.restart();
    expect(await run.renew(lock.mine)).toMatchObject({ word: 'expired', latestFence: null });
    const second = await run.acquire(lock.theirs);
    if (first.word !== 'granted' || second.word !== 'granted') throw new Error('not granted');
    expect(second.fence).toBeGreaterThan(first.fence ?? Number.NaN);
  });

  it('write nothing for a new lock when Redis is out of memory, but still check, renew and release', async () => {
    const redis = (await start()).client();
    const run = bindScripts(redis);
    const held = makeLock();
    const free = makeLock();
    await run.acquire(held.mine);
    await redis.config('SET', 'maxmemory-policy', 'noeviction');
    await redis.config('SET', 'maxmemory', '1');
    await expect(run.acquire(free.mine)).rejects.toSatisfy(isRefusal('out_of_memory'));
    await expect(run.acquire({ ...free.mine, fenceKey: null })).rejects.toSatisfy(isRefusal('out_of_memory'));
    expect(await redis.exists(free.key, free.fenceKey)).toBe(0);
    expect(await run.acquire(held.theirs)).toMatchObject({ word: 'held' });
    expect(await run.check(held.mine)).toMatchObject({ word: 'held' });
    expect(await run.renew(held.mine)).toMatchObject({ word: 'renewed' });
    expect(await run.release(held.mine)).toMatchObject({ word: 'released' });
    expect(await run.release(held.mine)).toMatchObject({ word: 'expired' });
  });

  it('pass on the READONLY error of a replica for acquire and renew, while check still works', async () => {
    const redis = (await start()).client();
    const run = bindScripts(redis);
    const lock = makeLock();
    await run.acquire(lock.mine);
    await redis.replicaof('127.0.0.1', 1);
    await expect(run.acquire(makeLock().mine)).rejects.toSatisfy(isRefusal('readonly'));
    await expect(run.renew(lock.mine)).rejects.toSatisfy(isRefusal('readonly'));
    expect(await run.check(lock.mine)).toMatchObject({ word: 'held' });
    await redis.replicaof('NO', 'ONE');
    expect(await run.release(lock.mine)).toMatchObject({ word: 'released' });
  });

  it('pass on the permission error, and take no lock, when the ACL forbids the fence key', async () => {
    const running = await start({ acl: ['app on >word ~lock:* +@all'] });
    const app = running.client({ username: 'app', password: 'word' });
    const lock = makeLock();
    await expect(bindScripts(app).acquire(lock.mine)).rejects.toSatisfy(isRefusal('no_permission'));
    expect(await running.client().exists(lock.key)).toBe(0);
    expect(await bindScripts(app).acquire({ ...lock.mine, fenceKey: null })).toMatchObject({
      word: 'granted',
    });
  });

  it('throw the permission error instead of returning a result when the ACL forbids GET', async () => {
    const running = await start({ acl: ['app on >word ~* +@all -get'] });
    const app = running.client({ username: 'app', password: 'word' });
    await expect(bindScripts(app).acquire(makeLock().mine)).rejects.toSatisfy(isRefusal('no_permission'));
    await expect(bindScripts(app).check(makeLock().mine)).rejects.toSatisfy(isRefusal('no_permission'));
  });

  it('store the lock and its fence key under the connection’s keyPrefix', async () => {
    const running = await start();
    const run = bindScripts(running.client({ keyPrefix: 'app:' }));
    const lock = makeLock('lock:a');
    const args = { ...lock.mine, fenceKey: fenceKey('app:lock:a', 'app:') };
    await run.acquire(args);
    const stored = await running.client().keys('*');
    expect(stored.sort()).toEqual(['app:lock:a', 'app:redis-lock-fence:{app:lock:a}']);
  });

  it('report expired, with the holder’s fencing token, on release of a 1 ms lease that has run out', async () => {
    const redis = (await start()).client();
    const run = bindScripts(redis);
    const lock = makeLock();
    const granted = await run.acquire({ ...lock.mine, leaseMs: 1 });
    if (granted.word !== 'granted') throw new Error(granted.word);
    await waitFor(async () => (await redis.exists(lock.key)) === 0, { what: 'the lease to end' });
    expect(await run.release(lock.mine)).toMatchObject({ word: 'expired', latestFence: granted.fence });
  });
});
