// Applications upgrade one process at a time, so the released client shares its locks and its exporter with today's.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as today from '../../client/index.js';
import { lockId } from '../../contract/lock-id.js';
import { runCommand } from '../redis/exporter/cli/run-command.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { LOCK_TYPES, type LockType, leasesOf, lockOf } from '../support/lock-types.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir } from '../support/temp-dir.js';
import { loadReleasedClient } from './released-client.js';

const LONG = { leaseMs: 600_000 };
const dir = makeTempDir('released-client');
const servers: RedisServer[] = [];
let exporter: ExporterProcess;
let clients: Record<'released' | 'current', { one: today.LockClient; redlock: today.Redlock }>;

const counted = (metric: string, resource?: string) =>
  expect.poll(() => exporter.value(`redis_lock_${metric}`, resource ? { resource } : {}));

function connect({ LockClient, Redlock, createHttpEmitter }: typeof today) {
  const options = () => ({
    emitter: createHttpEmitter({ app: 'shop', instance: 'pod 1.eu:ü', url: exporter.localUrl }),
    commandTimeoutMs: 60_000,
    onWarning() {},
  });
  return {
    one: new LockClient({ redis: (servers[0] as RedisServer).client(), ...options() }),
    redlock: new Redlock({ masters: servers.map((server) => server.client()), ...options() }),
  };
}

const lock = (version: keyof typeof clients, type: LockType, key: string) =>
  lockOf(clients[version][type === 'redlock' ? 'redlock' : 'one'], type, key);

beforeAll(async () => {
  for (let n = 0; n < 3; n++) servers.push(await startRedis());
  const { url } = servers[0] as RedisServer;
  exporter = await startExporterProcess(['--redis-url', url, '--first-increment-hold', '0s']);
  clients = { released: connect(loadReleasedClient(dir.path)), current: connect(today) };
});

afterAll(async () => {
  await Promise.all(
    Object.values(clients ?? {}).flatMap(({ one, redlock }) => [one.close(), redlock.close()]),
  );
  await exporter?.process.stop();
  await Promise.all(servers.map((server) => server.stop()));
  dir.remove();
});

describe.each(LOCK_TYPES)('a %s lock', (type) => {
  const rival = type === 'read' ? 'write' : type;
  const keyCount = type === 'multi' ? 2 : 1;

  describe.each([
    ['released', 'current'],
    ['current', 'released'],
  ] as const)('of the %s client, which the %s client asks for', (first, second) => {
    const both = (resource: string) =>
      [lock(first, type, `lock:${resource}:1`), lock(second, rival, `lock:${resource}:1`)] as const;

    it('is refused until the release, and then has a higher fencing token', async () => {
      const resource = `turn-${type}-${first}`;
      const [{ locks, keys }, other] = both(resource);
      const held = await locks.acquire(keys, LONG);
      const lease = leasesOf(held)[0] as today.Lease;
      expect(await other.locks.tryAcquire(keys, LONG)).toMatchObject({ outcome: 'contended' });
      expect(await lease.renew()).toMatchObject({ outcome: 'renewed' });
      await held.release();
      const fence = await other.locks.withLock(keys, LONG, (next) => leasesOf(next)[0]?.fence);
      expect(fence).toBeGreaterThan(Number(lease.fence));
      await counted('renewals_total', resource).toBe(1);
      await counted('acquire_failures_total', resource).toBe(1);
    });

    it('has an overlap after its key was deleted, which its holder detects and the exporter counts', async () => {
      const resource = `late-${type}-${first}`;
      const [{ locks, keys }, other] = both(resource);
      const late = leasesOf(await locks.acquire(keys, LONG));
      for (const server of servers) await server.client().del([keys].flat());
      const next = leasesOf(await other.locks.acquire(keys, LONG));
      await counted('acquire_total', resource).toBe(2);
      expect(await Promise.all(late.map((lease) => lease.release()))).toMatchObject(
        next.map(({ fence }) => ({ outcome: 'stolen', latestFence: fence })),
      );
      for (const lease of next) expect(await lease.release()).toMatchObject({ outcome: 'released' });
      await counted('overlaps_total', resource).toBe(keyCount);
    });
  });

  it.each<[string, today.AcquireOptions]>([
    ['a fencing token', {}],
    ['no fencing token', { fence: false }],
    type === 'multi' ? ['a watchdog', { watchdog: true }] : ['a minimum hold', { holdAtLeastMs: 1 }],
  ])('with %s names its holder in Redis', async (name, options) => {
    const key = `lock:named-${type}:${name.replaceAll(' ', '-')}`;
    const { locks, keys } = lock('current', type, key);
    const held = await locks.acquire(keys, { ...LONG, ...options });
    const { out } = await runCommand((servers[0] as RedisServer).url, ['who', key]);
    expect(out).toMatch(/holder +shop on pod 1\.eu:ü, owner [0-9a-f]{16}\n/);
    await held.release();
  });

  it('of the released client has all its events accepted by the exporter, also from batched commands', async () => {
    const calls = Array.from({ length: 200 }, (_, n) => lock('released', type, `lock:many-${type}:${n}`));
    await Promise.all(calls.map(({ locks, keys }) => locks.withLock(keys, LONG, () => {})));
    await counted('release_total', `many-${type}`).toBe(200 * keyCount);
    await counted('exporter_events_rejected_total').toBe(0);
    await counted('exporter_seq_gaps_total').toBe(0);
  });
});

describe.each(['read', 'reentrant'] as const)('a shared %s lock', (type) => {
  it.each([
    ['released', 'current'],
    ['current', 'released'],
  ] as const)('of the %s client is joined by the %s client, and counts both', async (first, second) => {
    const key = `lock:shared-${type}-${first}:1`;
    const options = { ...LONG, ...(type === 'reentrant' && { owner: key }) };
    const one = (await lock(first, type, key).locks.acquire(key, options)) as today.Lease;
    const other = (await lock(second, type, key).locks.acquire(key, options)) as today.Lease;
    expect(other.fence).toBe(one.fence);
    for (const version of [first, second])
      expect(await clients[version].one.tryAcquire(key, LONG)).toMatchObject({ outcome: 'contended' });
    const page = () =>
      fetch(`${exporter.localUrl}/lock/${lockId('default', key)}`).then((reply) => reply.text());
    await expect.poll(page, { timeout: 30_000 }).toContain('shop pod 1.eu:ü (1 of 2 holders)');
    for (const lease of [one, other]) expect(await lease.release()).toMatchObject({ outcome: 'released' });
  });
});
