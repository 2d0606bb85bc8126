import { expect, it, onTestFinished } from 'vitest';
import { ownerDigest } from '../../../contract/lock-id.js';
import { Info } from '../../../exporter/redis/info.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { seededUuid } from '../../support/ids.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const PAGE = 'x'.repeat(20_000);

/** A Redis of 30 MB, and an exporter that can be started again with its state. */
async function site(policy: string) {
  const server = await startRedis({ args: ['--maxmemory', '30mb', '--maxmemory-policy', policy] });
  const state = makeTempDir('state');
  onTestFinished(() => server.stop().then(state.remove));
  const redis = server.client();
  const start = async (tracing: Record<string, string>) => {
    const flags = ['--trace=auto', '--first-increment-hold=0s', '--reveal-keys', `--state-dir=${state.path}`];
    const exporter = await startExporterProcess([`--redis-url=${server.url}`, ...flags]);
    onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
    const get = async (path: string) => (await fetch(`${exporter.localUrl}/api/v1/${path}`)).text();
    const until = (family: string, labels = {}) =>
      waitFor(async () => (await exporter.value(`redis_lock_${family}`, labels)) !== undefined, {
        what: family,
      });
    const take = async (key: string) => {
      const token = seededUuid();
      await redis.set(key, token, 'PX', 600_000, 'NX');
      await waitFor(async () => (await get('locks')).includes(ownerDigest(token)), { what: 'the grant' });
      return () => redis.eval(UNLOCK, 1, key, token);
    };
    await until('watching', { reason: 'ok' });
    await until('tracing', tracing);
    return { exporter, get, until, take };
  };
  return { redis, start };
}

it('traces a Redis at maxmemory, and counts releases correctly while it evicts keys', async () => {
  const { redis, start } = await site('allkeys-lru');
  let pages = 0;
  const evict = async () => {
    const evicted = async () => new Info(await redis.info('stats')).number('evicted_keys');
    const before = await evicted();
    while ((await evicted()) === before) await redis.set(`page:${pages++}`, PAGE);
  };
  await evict();
  const { exporter, take } = await start({ mode: 'always' });
  for (let holds = 1; holds <= 3; holds += 1) {
    await evict();
    const release = await take(`lock:job:${holds}`);
    expect(await release()).toBe(1);
    await expect.poll(() => exporter.value('redis_lock_observed_released_total')).toBe(holds);
  }
  expect(await exporter.value('redis_lock_hold_seconds_count')).toBe(3);
  expect((await exporter.value('redis_lock_observed_unknown_ends_total')) ?? 0).toBe(0);
});

it('reports a lock evicted by MONITOR’s buffer as lost, and keeps tracing off across a restart until memory is raised', async () => {
  const { redis, start } = await site('volatile-lru');
  // Without an expiry, so that only the lock can be evicted.
  for (let page = 0; page < 1150; page += 1) await redis.set(`page:${page}`, PAGE);
  const { exporter, get, until, take } = await start({ mode: 'always' });
  const release = await take('lock:job:1');
  await waitFor(() => exporter.value('redis_lock_acquire_total'), { what: 'the traced grant' });
  // MONITOR prints a zero byte as four. Above 2 MB, the trace would stay off however much memory Redis had.
  // The exporter stands still, because it could otherwise empty the buffer before the next command makes Redis evict.
  await exporter.process.pause();
  await redis.set('export', Buffer.alloc(1.8e6));
  expect(await redis.exists('lock:job:1')).toBe(0);
  await exporter.process.resume();
  await until('tracing', { mode: 'after-expiry', reason: 'low_memory' });
  await waitFor(async () => (await release()) === 0 && (await exporter.value('redis_lock_lost_total')), {
    what: 'the loss',
  });
  expect(JSON.parse(await get('findings')).findings).toMatchObject([
    { kind: 'lost', cause: 'eviction', key: 'lock:job:1', provenBy: 'release' },
  ]);
  await until('tracing', { mode: 'off', reason: 'low_memory' });

  await exporter.process.kill('SIGTERM');
  const largest = async () => new Info(await redis.info('clients')).number('client_recent_max_input_buffer');
  await expect.poll(largest, { interval: 3000 }).toBeLessThan(1e6);
  await redis.config('RESETSTAT');
  const next = await start({ mode: 'off', reason: 'low_memory' });
  expect(await redis.info('commandstats')).not.toContain('cmdstat_monitor');
  await redis.config('SET', 'maxmemory', '100mb');
  await next.until('tracing', { mode: 'always' });
});
