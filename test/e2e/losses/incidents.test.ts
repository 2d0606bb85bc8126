// Which losses the exporters publish under the kind `incident`, with a real Redis and a real lock client.
import { once } from 'node:events';
import type { Redis } from 'ioredis';
import { describe, expect, it, type TestContext } from 'vitest';
import { createHttpEmitter, LockClient } from '../../../client/index.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';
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
    const emitter = createHttpEmitter({ app: 'shop', url: exporters[0]?.localUrl ?? '', onWarning() {} });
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

  async function withOneServer(context: TestContext) {
    const server = await startRedis();
    context.onTestFinished(() => server.stop());
    const redis = server.client({ retryStrategy: () => 50 });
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
