import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { onTestFinished } from 'vitest';
import { lockId, ownerDigest } from '../../contract/lock-id.js';
import type { HostPort } from '../../exporter/redis/connection-options.js';
import { Info } from '../../exporter/redis/info.js';
import { startExporterProcess } from './exporter-process.js';
import { seededUuid } from './ids.js';
import { LiveMonitor } from './live-monitor.js';
import { startSentinel } from './redis-sentinel.js';
import type { RedisServer } from './redis-server.js';
import { untilWatching } from './until-watching.js';
import { waitFor } from './wait-for.js';

export const KEY = 'lock:stock:9';
export const LEASE_MS = 600_000;
export const UNLOCK =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export const TAKE_AS_REDISSON = `
  if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then
    return redis.call('pttl', KEYS[1])
  end
  redis.call('hincrby', KEYS[1], ARGV[1], 1)
  redis.call('pexpire', KEYS[1], ARGV[2])`;
export const PAGES = { pages: true, text: 'RedisLockFailover' };

export type Client = Pick<Redis, 'set' | 'eval' | 'del'>;

export const connect = (server: RedisServer) => server.client().on('error', () => {});

/** Counts the pings of all clients: the watch's, and those of any Sentinels. */
export async function untilPinged(redis: Redis, times: number): Promise<void> {
  const pings = async () => new Info(await redis.info('commandstats')).calls('ping');
  const enough = (await pings()) + times;
  await waitFor(async () => (await pings()) > enough, { what: 'the pings' });
}

/**
 * Waits until the watch knows that it has heard all changes up to now, which takes an answered ping. Only `MONITOR`
 * tells its pings from those of the Sentinels.
 */
async function untilHeard(redis: Redis): Promise<void> {
  const address = / addr=(\S+).* name=redis-lock-exporter-watch/.exec(
    String(await redis.client('LIST')),
  )?.[1];
  const monitor = await LiveMonitor.open(redis.options as HostPort);
  await waitFor(() => monitor.count(`${address}] "ping"`) >= 2, { what: 'two pings of the watch' });
  await monitor.close(redis);
}

/** An exporter that has seen three healthy holds of `stock`. */
export async function watch(url: string, redis: Client, ...flags: string[]) {
  const exporter = await startExporterProcess([
    '--redis-url',
    url,
    '--reveal-keys',
    '--first-increment-hold',
    '0s',
    ...flags,
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const get = async (path: string) =>
    JSON.parse(await (await fetch(`${exporter.localUrl}/api/v1/${path}`)).text());
  const total = async (name: string, labels = {}) =>
    (await exporter.value(`redis_lock_${name}_total`, labels)) ?? 0;
  /** Waits until the exporter has counted one more of these after the action. */
  const counted = async (name: string, action: () => Promise<unknown>) => {
    const before = await total(name);
    await action();
    await waitFor(async () => (await total(name)) > before, { what: name });
  };
  /** Waits until the watch has read a grant. The trace writes timelines too, and only they show a deposed master. */
  const granted = (key: string, token: string) => {
    const path = flags.includes('--trace') ? 'locks' : `timeline?lock=${lockId('default', key)}`;
    return waitFor(async () => JSON.stringify(await get(path)).includes(ownerDigest(token)), {
      what: `the grant of ${key}`,
    }).catch((error: Error) => {
      throw new Error(`${error.message}. The exporter's log:\n${exporter.process.stdout.text()}`);
    });
  };
  const take = async (client: Client, key = KEY, leaseMs = LEASE_MS) => {
    const token = seededUuid();
    await client.set(key, token, 'PX', leaseMs, 'NX');
    await granted(key, token);
    return (on = client) => on.eval(UNLOCK, 1, key, token);
  };
  const findings = async () =>
    Promise.all((await get('findings')).findings.map(({ id }: { id: string }) => get(`findings/${id}`)));
  const found = (kind: string) =>
    waitFor(async () => (await findings()).find((one: { kind: string }) => one.kind === kind), {
      what: kind,
    });
  await untilWatching(exporter);
  const beganMs = performance.now();
  for (const key of ['lock:stock:1', 'lock:stock:2', 'lock:stock:3'])
    await counted('observed_released', await take(redis, key));
  const healthyMs = performance.now() - beganMs;
  /** Waits until the exporter has seen the open holds outlast the healthy ones. */
  const outlastHealthy = async (server: Redis) => {
    await sleep(healthyMs);
    await untilHeard(server);
  };
  return { exporter, get, total, counted, granted, take, findings, found, outlastHealthy };
}

export async function withSentinel(...flags: string[]) {
  const setup = await startSentinel();
  onTestFinished(() => setup.stop());
  await setup.setDownAfter(3000);
  const [old, next] = setup.servers.map(connect) as [Redis, Redis];
  const hosts = setup.sentinels.map(({ host, port }) => `${host}:${port}`).join();
  const watched = await watch(`redis+sentinel://${hosts}/${setup.masterName}`, old, ...flags);
  const stopReplication = async () => {
    await old.acl('SETUSER', 'default', '-psync', '-sync');
    await old.call('CLIENT', 'KILL', 'TYPE', 'replica');
  };
  const replicated = () => waitFor(async () => (await old.wait(1, 100)) === 1, { what: 'the replica' });
  /** The replica takes over, and the old master goes on until `demote`. */
  const depose = async () => {
    await setup.postponeDemotion();
    await setup.failover('command');
    await watched.exporter.process.stdout.next(/old master still grants locks/);
  };
  const demote = async () => {
    const { host, port } = await setup.master();
    await old
      .multi()
      .replicaof(host, port)
      .call('CLIENT', 'KILL', 'TYPE', 'normal')
      .call('CLIENT', 'KILL', 'TYPE', 'pubsub')
      .exec();
    await watched.exporter.process.stdout.next(/old master is watched no more/);
  };
  return { setup, old, next, stopReplication, replicated, depose, demote, ...watched };
}

/** Holds of one Redisson process. Each proves that the process lives. */
export function redisson({ granted }: Awaited<ReturnType<typeof watch>>, owner = `${seededUuid()}:1`) {
  return async (client: Client, key: string, leaseMs = LEASE_MS) => {
    await client.eval(TAKE_AS_REDISSON, 1, key, owner, leaseMs);
    await granted(key, owner);
  };
}
