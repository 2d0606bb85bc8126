// Runs again with other versions of Redis.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Mutex } from 'redis-semaphore';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const SECRET = 'a-value-of-another-key';
const SERVER = ['--maxmemory', '32mb', '--maxmemory-policy', 'volatile-lru'];

async function tracedRedis(mode: string, ...flags: string[]) {
  const server = await startRedis({ args: SERVER });
  onTestFinished(() => server.stop());
  const redis = server.client();
  const exporter = await startExporterProcess([
    ...['--redis-url', server.url, '--trace', mode, '--first-increment-hold', '0s'],
    ...flags,
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const isTracing = (reason: string) =>
    waitFor(async () => (await exporter.value('redis_lock_tracing', { reason })) !== undefined, {
      what: reason,
    });
  await isTracing('ok');
  return { redis, exporter, isTracing };
}

it('tracing reports a late release by redis-semaphore as a lost lock, and leaks no Redis value or lock token', async () => {
  const state = makeTempDir('state');
  onTestFinished(state.remove);
  const { redis, exporter } = await tracedRedis(
    'auto',
    '--locks-of',
    'redis-semaphore',
    '--reveal-keys',
    '--state-dir',
    state.path,
  );
  const mutex = new Mutex(redis, 'price:1', { lockTimeout: 500, refreshInterval: 0 });
  await mutex.acquire();
  await mutex.release();
  await mutex.acquire();
  await redis.set('session:1', SECRET);
  await waitFor(async () => (await redis.exists('mutex:price:1')) === 0, { what: 'the expiry' });
  // Within a few ms of the expiry, the trace cannot tell a late release from one in time.
  await sleep(50);
  await mutex.release();

  await waitFor(() => exporter.value('redis_lock_release_not_owned_total'), { what: 'unlock returned 0' });
  const get = async (path: string) => (await fetch(exporter.localUrl + path)).text();
  const [finding] = JSON.parse(await get('/api/v1/findings')).findings;
  expect(finding).toMatchObject({ kind: 'lost', source: 'trace', key: 'mutex:price:1' });
  expect(finding.holder.address).toMatch(/^127\.0\.0\.1:\d+$/);
  const shown = [await get(`/api/v1/findings/${finding.id}`), await get('/'), await exporter.metrics()];
  await exporter.process.kill('SIGTERM');
  const saved = readdirSync(state.path).map((name) => readFileSync(join(state.path, name), 'utf8'));
  expect(saved.join()).toContain('"kind":"lost"');
  const all = [...shown, ...saved, exporter.process.stdout.text(), exporter.process.stderr.text()].join();
  for (const secret of [SECRET, mutex.identifier]) expect(all).not.toContain(secret);
});

it('an exporter that freezes during MONITOR causes no eviction with default buffer limits, and traces again on resume', async () => {
  const { redis, exporter, isTracing } = await tracedRedis('always');
  await Promise.all(Array.from({ length: 100 }, (_, at) => redis.set(`lock:${at}`, 'token', 'EX', 3600)));
  await exporter.process.pause();
  await waitFor(async () => !String(await redis.client('LIST')).includes('flags=O'), {
    what: 'the end of the lease',
  });
  // MONITOR prints a zero byte as four, so this is twice maxmemory.
  for (let turn = 0; turn < 256; turn += 1) await redis.set('other', Buffer.alloc(64 * 1024));
  expect(await redis.keys('lock:*')).toHaveLength(100);
  expect(await redis.info('stats')).toContain('evicted_keys:0');
  await waitFor(async () => /instantaneous_input_kbps:\d{1,2}\./.test(await redis.info('stats')), {
    what: 'the traffic to be over',
  });
  await exporter.process.resume();
  await waitFor(async () => String(await redis.client('LIST')).includes('flags=O'), { what: 'a new stream' });
  await isTracing('ok');
});
