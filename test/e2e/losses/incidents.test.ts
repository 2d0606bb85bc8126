// Which losses the exporters publish under the kind `incident`, with a real Redis and a real lock client.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { describe, expect, it, type TestContext } from 'vitest';
import { LockClient } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const KEY = 'lock:stock:1';
const LEASE = { leaseMs: 120_000, waitMs: 60_000 };

describe.concurrent.for([
  { layout: 'one exporter', modes: ['watch'] },
  { layout: 'a sidecar', modes: ['held', 'sweep'] },
])('marking losses as part of a Redis incident, with $layout', ({ modes }) => {
  /** The client posts to the first exporter. A second one learns of losses from their notes. */
  async function startSite({ onTestFinished }: TestContext, url: string, redis: Redis) {
    redis.on('error', () => {});
    const exporters = await Promise.all(
      modes.map((mode) => startExporterProcess(['--redis-url', url, '--sample-mode', mode])),
    );
    for (const exporter of exporters) {
      onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
      await waitFor(() => exporter.value('redis_lock_up'), { what: 'the first sample' });
    }
    const emitter = endingEmitter({ app: 'shop', url: exporters[0]?.localUrl ?? '', onWarning() {} });
    const locks = new LockClient({ redis, emitter, commandTimeoutMs: 10_000, onWarning() {} });
    onTestFinished(async () => void (await locks.close({ workMs: 1 })));
    /** For each exporter, whether the first page with the loss also has its incident. */
    const inIncident = (asked = exporters) =>
      Promise.all(
        asked.map(async (exporter) => {
          const times = async () => (await exporter.metrics()).match(/^redis_lock_last_event_timestamp.*/gm);
          return String(await waitFor(times, { what: 'the loss' })).includes('kind="incident"');
        }),
      );
    return { locks, exporters, inIncident };
  }

  async function withOneServer(context: TestContext, db = 0) {
    const server = await startRedis();
    context.onTestFinished(() => server.stop());
    const redis = server.client({ db, retryStrategy: () => 50 });
    return { server, redis, ...(await startSite(context, server.url, redis)) };
  }

  const answers = (redis: Redis) => waitFor(() => redis.ping(), { what: 'the reconnect' });

  it('marks a lock that is lost in a Redis restart', async (context) => {
    const { server, redis, locks, inIncident } = await withOneServer(context);
    const lease = await locks.acquire(KEY, LEASE);
    await server.restart();
    await answers(redis);
    await lease.release();
    expect(await inIncident()).toEqual(modes.map(() => true));
  });

  it('marks a loss in another database, whose store opens only after the restart', async (context) => {
    const { server, redis, locks, inIncident } = await withOneServer(context, 2);
    const lease = await locks.acquire(KEY, LEASE);
    await server.restart();
    await answers(redis);
    await lease.release();
    expect(await inIncident()).toEqual(modes.map(() => true));
  });

  it('marks a lease that expires while Redis is down', async (context) => {
    const { server, locks, exporters, inIncident } = await withOneServer(context);
    const { signal } = await locks.acquire(KEY, { ...LEASE, leaseMs: 6000, watchdog: true });
    await Promise.all([server.kill(), once(signal, 'abort')]);
    expect(await inIncident(exporters.slice(0, 1))).toEqual([true]);
  });

  it('marks a lock that a failover drops', async (context) => {
    const setup = await startSentinel();
    context.onTestFinished(() => setup.stop());
    const hosts = setup.sentinels.map(({ host, port }) => `${host}:${port}`).join();
    const redis = setup.client();
    const { locks, inIncident } = await startSite(
      context,
      `redis+sentinel://${hosts}/${setup.masterName}`,
      redis,
    );
    await redis.acl('SETUSER', 'default', '-psync', '-sync');
    await redis.call('CLIENT', 'KILL', 'TYPE', 'replica');
    const lease = await locks.acquire(KEY, LEASE);
    await setup.failover('kill');
    await answers(redis);
    await lease.release();
    expect(await inIncident()).toEqual(modes.map(() => true));
  });

  it('does not mark a deleted key, even after a reconnect to the same server', async (context) => {
    const { redis, locks, inIncident } = await withOneServer(context);
    const lease = await locks.acquire(KEY, LEASE);
    await redis.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await redis.del(KEY);
    await lease.release();
    expect(await inIncident()).toEqual(modes.map(() => false));
  });
});

it('a store that a reload adds knows the restart of its own server, and not that of another', async (context) => {
  const [restarted, steady] = await Promise.all([startRedis(), startRedis()]);
  const dir = makeTempDir('incidents');
  context.onTestFinished(async () => {
    await Promise.all([restarted.stop(), steady.stop()]);
    dir.remove();
  });
  const file = join(dir.path, 'settings.yml');
  const list = (urls: Record<string, string>) => {
    const stores = Object.entries(urls).map(([store, url]) => ({ store, 'redis-url': url }));
    writeFileSync(file, JSON.stringify({ stores }));
  };
  list({ first: restarted.url });
  const exporter = await startExporterProcess(['--config', file]);
  context.onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const isUp = (store: string) => waitFor(() => exporter.value('redis_lock_up', { store }), { what: store });
  await isUp('first');
  await restarted.kill();
  await exporter.process.stdout.next(/ECONNREFUSED/, { what: 'the outage' });
  await restarted.restart();

  list({ same: `${restarted.url}/2`, other: `${steady.url}/2` });
  signalProcess(exporter.process.pid, 'SIGHUP');
  const isInIncident = async (store: string, redis: Redis) => {
    await isUp(store);
    const emitter = endingEmitter({ app: 'shop', url: exporter.localUrl, onWarning() {} });
    const locks = new LockClient({ redis, store, emitter, commandTimeoutMs: 10_000, onWarning() {} });
    const lease = await locks.acquire(KEY, LEASE);
    await redis.del(KEY);
    await lease.release();
    await locks.close();
    const timeOf = (kind: string) =>
      exporter.value('redis_lock_last_event_timestamp_seconds', { store, kind });
    await waitFor(() => timeOf('lost'), { what: 'the loss' });
    return (await timeOf('incident')) !== undefined;
  };
  expect(await isInIncident('same', restarted.client({ db: 2 }))).toBe(true);
  expect(await isInIncident('other', steady.client({ db: 2 }))).toBe(false);
});
