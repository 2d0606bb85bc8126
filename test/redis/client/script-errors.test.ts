// Runs again with other versions of Redis.
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LockClient } from '../../../client/index.js';
import { startRedis } from '../../support/redis-server.js';

/** A client on a Redis whose scripts run `lua` before each of their commands. */
async function clientWith(lua: string) {
  const server = await startRedis();
  const redis = server.client();
  const before = `local real, redis = redis, {}
    for _, how in ipairs({ 'call', 'pcall' }) do redis[how] = function(name, ...) ${lua} return real[how](name, ...) end end `;
  Object.assign(redis, {
    evalsha: () => Promise.reject(new Error('NOSCRIPT')),
    eval: (script: string, ...rest: string[]) => redis.call('EVAL', before + script, ...rest),
  });
  await redis.ping();
  const locks = new LockClient({ redis, commandTimeoutMs: 60_000, onWarning() {} });
  // Calls are joined only after the client's INFO was answered.
  await redis.ping();
  onTestFinished(async () => {
    await locks.close();
    await server.stop();
  });
  return { locks, redis };
}

describe.each(['plain', 'fair', 'reentrant', 'read', 'write', 'multi'] as const)(
  '%s locks, in single and batched commands',
  (form) => {
    const takeSome = (locks: LockClient) =>
      ['lock:order:7654321', 'lock:order:7654322', 'lock:order:7654323'].map((key) =>
        form === 'multi'
          ? locks.multi.acquire([key], { leaseMs: 600_000 })
          : (form === 'plain' ? locks : locks[form]).acquire(key, { leaseMs: 600_000 }),
      );
    const errorsOf = (locks: LockClient) =>
      Promise.all(takeSome(locks).map((call) => call.catch((error) => error)));

    it('work on a server whose TIME returns integers instead of strings', async () => {
      const { locks } = await clientWith(
        "if name == 'TIME' then return { tonumber(real.call('TIME')[1]), 7000 } end",
      );
      for (const lease of await Promise.all(takeSome(locks))) {
        expect(await lease.renew()).toMatchObject({ outcome: 'renewed' });
        expect(await lease.release()).toMatchObject({ outcome: 'released' });
      }
    });

    it('fail with an error that names TIME, but not the key, when the server refuses TIME in scripts', async () => {
      const { locks } = await clientWith("if name == 'TIME' then name = 'MULTI' end");
      for (const error of await errorsOf(locks)) {
        expect(error).toMatchObject({
          id: 'acquire_failed',
          message: expect.stringContaining('refuses TIME'),
        });
        expect(inspect(error)).not.toContain('765432');
      }
    });

    it('leave no key behind when the acquire script fails after writing it', async () => {
      const { locks, redis } = await clientWith(
        "if (name == 'SET' or name == 'ZADD') and string.find((...), '^lock') then real.call(name, ...) real.call('MULTI') end",
      );
      for (const error of await errorsOf(locks))
        expect(error.message).toMatch(/^The lock script failed in Redis: the server refuses/);
      await expect.poll(() => redis.keys('lock:*'), { timeout: 120_000 }).toEqual([]);
    });
  },
);
