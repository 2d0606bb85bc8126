import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { seededUuid } from '../../support/ids.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const LEASE_MS = 900_000;
const TAKE = `if redis.call('exists', KEYS[1]) == 0 or redis.call('hexists', KEYS[1], ARGV[2]) == 1 then
  redis.call('hincrby', KEYS[1], ARGV[2], 1) redis.call('pexpire', KEYS[1], ARGV[1]) return nil end
  return redis.call('pttl', KEYS[1])`;

it('a deadlock is named in the metrics, the web UI and the commands, until a waiter is killed', async () => {
  const server = await startRedis();
  // They connect first, because the exporter reads the names of connections at most every five seconds.
  const threads = ['billing-1', 'shop-1'].map((connectionName) => ({
    token: `${seededUuid()}:52`,
    redis: server.client({ connectionName }),
    listener: server.client(),
  }));
  const flags = ['--redis-url', server.url, '--key-pattern', 'account:*'];
  const exporter = await startExporterProcess([
    ...[...flags, '--trace', 'always', '--reveal-keys', '--sample-schedule', '* * * * * *'],
  ]);
  onTestFinished(async () => {
    await exporter.process.kill('SIGKILL');
    await server.stop();
  });
  await waitFor(() => exporter.value('redis_lock_tracing', { mode: 'always' }), { what: 'the trace' });
  for (const [n, { redis, token }] of threads.entries())
    await redis.eval(TAKE, 1, `account:${n}`, LEASE_MS, token);
  for (const [n, { redis, token, listener }] of threads.entries()) {
    const ask = () => redis.eval(TAKE, 1, `account:${1 - n}`, LEASE_MS, token);
    await ask();
    await listener.subscribe(`redisson_lock__channel:{account:${1 - n}}`);
    await ask();
  }
  const deadlocked = () => exporter.value('redis_lock_troubled_keys', { reason: 'deadlock' });
  await expect.poll(deadlocked, { interval: 1000 }).toBe(2);
  expect(await exporter.value('redis_lock_waiters', { resource: 'account' })).toBe(2);

  const get = async (path: string) => (await fetch(`${exporter.localUrl}${path}`)).text();
  const { answer, troubles } = JSON.parse(await get('/api/v1/verdict'));
  expect(answer).toBe('trouble');
  expect(troubles).toMatchObject([{ kind: 'deadlock', critical: true, cycle: [{}, {}] }]);
  const plain = (page: string) => page.replace(/<[^>]*>/g, '');
  const cycle =
    /account:0 is held by billing-1 .*?thread 52 at 127\.0\.0\.1:\d+ for at least 1m\S*\. That thread waits for account:1/;
  // A request for a holder without a name makes the exporter look the name up, for the next request.
  await expect.poll(async () => plain(await get('/?resource=account')), { interval: 1000 }).toMatch(cycle);
  const { lock } = troubles[0].cycle.find(({ key }: { key: string }) => key === 'account:0');
  expect(plain(await get(`/lock/${lock}`))).toMatch(/At least 1 caller waiting[\s\S]*shop-1/);

  const run = async (...words: string[]) =>
    (
      await promisify(execFile)(process.execPath, [
        EXPORTER_BIN,
        ...words,
        ...flags,
        '--exporter',
        exporter.localUrl,
      ])
    ).stdout;
  expect(await run('findings')).toMatch(cycle);
  expect(await run('locks')).toContain('! account:1 is in a deadlock');
  expect(await run('who', 'account:0')).toMatch(/named billing-1[\s\S]*waiting +1 caller\n +shop-1 /);

  threads[0]?.listener.disconnect();
  await expect.poll(deadlocked, { interval: 1000 }).toBeUndefined();
});
