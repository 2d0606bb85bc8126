// Applications upgrade one process at a time, so the first released client shares its locks with today's.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import * as today from '../../client/index.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir } from '../support/temp-dir.js';
import { loadOldestClient } from './oldest-client.js';

const LONG = { leaseMs: 600_000 };
const dir = makeTempDir('oldest-client');
let server: RedisServer;
let exporter: ExporterProcess;
let clients: Record<'old' | 'new', today.LockClient>;

const counted = (metric: string, resource?: string) =>
  expect.poll(() => exporter.value(`redis_lock_${metric}`, resource ? { resource } : {}));

function connect({ LockClient, createHttpEmitter }: typeof today): today.LockClient {
  const emitter = createHttpEmitter({ app: 'shop', url: exporter.localUrl });
  return new LockClient({ redis: server.client(), emitter, commandTimeoutMs: 60_000, onWarning() {} });
}

beforeAll(async () => {
  server = await startRedis();
  exporter = await startExporterProcess(['--redis-url', server.url, '--first-increment-hold', '0s']);
  clients = {
    old: connect(await loadOldestClient(dir.path)),
    new: connect(today),
  };
});

afterAll(async () => {
  await Promise.all(Object.values(clients ?? {}).map((client) => client.close()));
  await exporter?.process.stop();
  await server?.stop();
  dir.remove();
});

describe.each([
  ['old', 'new'],
  ['new', 'old'],
] as const)('the %s client version takes a lock, then the %s version asks for it', (first, second) => {
  it('the second is refused until the release, and then gets a higher fencing token', async () => {
    const key = `lock:turn-${first}:1`;
    const lease = await clients[first].acquire(key, LONG);
    expect(await clients[second].tryAcquire(key, LONG)).toMatchObject({ outcome: 'contended' });
    expect([await lease.renew(), await lease.release()]).toMatchObject([
      { outcome: 'renewed' },
      { outcome: 'released' },
    ]);
    expect(await clients[second].withLock(key, LONG, ({ fence }) => fence)).toBeGreaterThan(
      Number(lease.fence),
    );
    await counted('renewals_total', `turn-${first}`).toBe(1);
    await counted('acquire_failures_total', `turn-${first}`).toBe(1);
  });

  it('the first detects the overlap if its key was deleted in between, and the exporter counts it', async () => {
    const key = `lock:late-${first}:1`;
    const late = await clients[first].acquire(key, LONG);
    await server.client().del(key);
    const next = await clients[second].acquire(key, LONG);
    await counted('acquire_total', `late-${first}`).toBe(2);
    expect(await late.release()).toMatchObject({ outcome: 'stolen', latestFence: next.fence });
    expect(await next.release()).toMatchObject({ outcome: 'released' });
    await counted('overlaps_total', `late-${first}`).toBe(1);
  });
});

it('the exporter accepts every event of the oldest released client, also from batched commands', async () => {
  await Promise.all(
    Array.from({ length: 200 }, (_, n) => clients.old.withLock(`lock:many:${n}`, LONG, () => {})),
  );
  await counted('release_total', 'many').toBe(200);
  await counted('exporter_events_rejected_total').toBe(0);
  await counted('exporter_seq_gaps_total').toBe(0);
});
