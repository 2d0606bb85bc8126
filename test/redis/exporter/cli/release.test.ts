import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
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
const [ONE, OTHER] = [`${CLIENT}:52`, `${CLIENT}:53`];
const release = (key: string, owner: string, ...argv: string[]) =>
  runCommand(server.url, ['release', key, '--owner', ownerDigest(owner), '--yes', ...argv]);

describe('the who command', () => {
  it('names the holder, and the command that frees its lock', async () => {
    await redis.hset('order:47 11', ONE, 1);
    const { out } = await runCommand(server.url, ['who', 'order:47 11']);
    expect(out).toContain(`process ${CLIENT}, thread 52, owner ${ownerDigest(ONE)}`);
    expect(out).toContain(`redis-lock-exporter release 'order:47 11' --redis-url ${server.url}\n`);
    expect(out).toContain('It has no expiry');
  });

  it('masks the password of the Redis URL in its output', async () => {
    await redis.call('ACL', 'SETUSER', 'operator', 'on', '>secret', '~*', '+@all');
    await redis.set('lock:a', 'v');
    const { out } = await runCommand(server.url.replace('//', '//operator:secret@'), ['who', 'lock:a']);
    expect(out).toContain('//operator:***@');
  });

  it('finds a lock by its name without the key prefix, and exits with 1 when there is no such lock', async () => {
    await redis.set('lock:stock:1', 'v', 'PX', 60_000);
    expect((await runCommand(server.url, ['who', 'stock:1'])).out).toMatch(/^lock:stock:1\n/);
    const { status, error } = await runCommand(server.url, ['who', 'nothing']);
    expect([status, error]).toEqual([1, expect.stringContaining('there is no lock nothing')]);
  });
});

describe('the release command', () => {
  it.each([
    ['a string', () => redis.set('k', ONE)],
    ['a hash', () => redis.hset('k', ONE, 1)],
    ['a read/write lock', () => redis.hset('k', 'mode', 'read', ONE, 1)],
    ['a sorted set', () => redis.zadd('k', Date.now(), ONE)],
  ])('frees a lock that has no expiry and is stored as %s', async (_, lock) => {
    await lock();
    expect(await release('k', ONE, '--key-prefix', 'k')).toMatchObject({ status: 0, out: 'k is free.\n' });
    expect(await redis.exists('k')).toBe(0);
  });

  it('says that the lock was freed, but exits with 1, when notifying the exporter fails', async () => {
    await redis.set('lock:a', ONE);
    const ask = async ({ path }: { path: string }) =>
      path === '/api/v1/releases' ? { status: 503, text: '' } : { status: 200, text: '{"locks":[]}' };
    const argv = ['release', 'lock:a', '--owner', ownerDigest(ONE), '--yes', '--exporter', 'exporter:9723'];
    expect(await runCommand(server.url, argv, { ask })).toMatchObject({
      status: 1,
      out: 'lock:a is free.\n',
      error: expect.stringMatching(/was freed, but the exporter was not notified.*may page.*status 503/),
    });
    expect(await redis.exists('lock:a')).toBe(0);
  });

  it('deletes all keys of a rueidislock that have the holder’s token, and keeps those of another holder', async () => {
    await redis.mset('rueidislock:0:a:1', ONE, 'rueidislock:1:a:1', OTHER, 'rueidislock:2:a:1', ONE);
    expect(await release('rueidislock:0:a:1', ONE)).toMatchObject({ status: 0 });
    expect(await redis.keys('*')).toEqual(['rueidislock:1:a:1']);
  });

  it('refuses to free a lock that is still being renewed, unless --force is given', async () => {
    await redis.hset('k', ONE, 1);
    await redis.pexpire('k', 30_000);
    const watchdog = setInterval(() => void redis.pexpire('k', 30_000), 400);
    onTestFinished(() => clearInterval(watchdog));
    const { status, error } = await release('k', ONE);
    expect([status, error]).toEqual([1, expect.stringContaining('its holder is alive')]);
    expect(await redis.exists('k')).toBe(1);
    expect(await release('k', ONE, '--force')).toMatchObject({ status: 0 });
  });

  it('rejects an --observe time that is too short to see a watchdog’s renewal', async () => {
    await redis.set('lock:k', ONE, 'PX', 60_000);
    const { status, error } = await release('lock:k', ONE, '--observe', '3s');
    expect([status, error, await redis.exists('lock:k')]).toEqual([2, expect.stringContaining('16s'), 1]);
  });

  it('points out that a Redlock is also held on the other masters', async () => {
    const token = `${'a'.repeat(24)}.redlock`;
    await redis.set('lock:k', token);
    expect((await release('lock:k', token)).out).toContain('the other masters too');
  });

  it('waits for a lock that is about to expire instead of deleting it', async () => {
    await redis.set('lock:k', ONE, 'PX', 300_000);
    let error = '';
    const writeError = (text: string) => {
      error += text;
      if (text.includes('Waiting for that')) void redis.pexpire('lock:k', 1);
    };
    const argv = ['release', 'lock:k', '--owner', ownerDigest(ONE), '--yes', '--observe', '10m'];
    const { status, out } = await runCommand(server.url, argv, { writeError });
    expect([status, out]).toEqual([0, 'lock:k has ended by itself.\n']);
    expect(error).toContain('It ends by itself in');
  });

  it('does not free a lock whose holder differs from --owner', async () => {
    await redis.hset('k', OTHER, 1);
    expect(await release('k', ONE)).toMatchObject({ status: 1, out: '' });
  });

  it('does not free a lock whose holder changes while the command waits for the "yes"', async () => {
    await redis.set('lock:k', ONE);
    const question = () => redis.set('lock:k', OTHER).then(() => 'yes');
    expect(await runCommand(server.url, ['release', 'lock:k'], { question })).toMatchObject({ status: 1 });
    expect(await redis.get('lock:k')).toBe(OTHER);
  });

  it('requires --owner for a lock with several holders, and removes only that holder', async () => {
    await redis.hset('k', 'mode', 'read', ONE, 1, OTHER, 1);
    const asked = await runCommand(server.url, ['release', 'k'], { question: async () => 'yes' });
    expect([asked.status, asked.error]).toEqual([1, expect.stringContaining('choose one with --owner')]);
    expect((await release('k', ONE)).out).toBe('k has lost this holder; others still hold it.\n');
    expect(await redis.hkeys('k')).toEqual(['mode', OTHER]);
  });

  it('frees a lock only after a typed "yes", or with both --yes and --owner', async () => {
    await redis.hset('k', ONE, 1);
    const answer = (text: string) => runCommand(server.url, ['release', 'k'], { question: async () => text });
    expect(await answer('y')).toMatchObject({ status: 1, out: '' });
    expect(await redis.exists('k')).toBe(1);
    expect(await answer(' YES ')).toMatchObject({ status: 0 });
    expect(await runCommand(server.url, ['release', 'k', '--yes'])).toMatchObject({ status: 2 });
    expect(await runCommand(server.url, ['release', 'k'])).toMatchObject({ status: 2 });
  });

  it('refuses while the lock’s client still reports the hold to the exporter', async () => {
    await redis.set('lock:k', 'v', 'PX', 60_000);
    const ask = async ({ path }: { path: string }) => {
      const { lockId } = await import('../../../../contract/lock-id.js');
      const clients = [{ owner: ownerDigest('v'), app: 'shop', silentInMs: 5000 }];
      const lock = {
        store: 's',
        lock: lockId('s', 'lock:k'),
        owner: ownerDigest('v'),
        holder: { app: 'shop' },
        clients,
      };
      return {
        status: 200,
        text: JSON.stringify(path.includes('locks') ? { store: 's', locks: [lock] } : {}),
      };
    };
    const argv = ['release', 'lock:k', '--owner', ownerDigest('v'), '--yes'];
    const { status, error } = await runCommand(server.url, argv, { ask });
    expect([status, error]).toEqual([1, expect.stringContaining('its client still reports this hold')]);
  });

  it('publishes Redisson’s unlock message, so that waiters do not sleep until the lease ends', async () => {
    await redis.hset('order:1', ONE, 1);
    const waiter = server.client();
    const heard = new Promise((resolve) => waiter.on('message', (...message) => resolve(message)));
    await waiter.subscribe('redisson_lock__channel:{order:1}');
    await release('order:1', ONE);
    expect(await heard).toEqual(['redisson_lock__channel:{order:1}', '0']);
  });
});
