import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { type NodeChild, spawnNode } from '../../support/holder-process.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('../../support/holder-main.mjs', import.meta.url));
const LEASE_MS = 3000;

let masters: RedisServer[];
let exporter: ExporterProcess;
let clients: NodeChild[];

beforeAll(async () => {
  masters = await Promise.all([startRedis(), startRedis()]);
  exporter = await startExporterProcess([
    '--redis-url',
    masters[1]?.url ?? '',
    '--first-increment-hold',
    '0s',
  ]);
  clients = await Promise.all(
    masters.map(({ url }) =>
      spawnNode(HOLDER, { env: { HOLDER_REDIS_URL: url, HOLDER_INGEST_URL: exporter.localUrl } }),
    ),
  );
  await Promise.all(clients.map((client) => client.next('ready')));
});

afterAll(async () => {
  await Promise.all((clients ?? []).map((client) => client.process.stop()));
  await exporter?.process.stop();
  await Promise.all((masters ?? []).map((master) => master.stop()));
});

const [old, present] = [() => clients[0] as NodeChild, () => clients[1] as NodeChild];
const count = (certain: boolean) =>
  exporter.value('redis_lock_split_brains_total', { store: 'default', certain: String(certain) });

async function findings(resource: string): Promise<Record<string, unknown>[]> {
  const { body } = await httpGet(`${exporter.localUrl}/api/v1/findings`);
  const all = (JSON.parse(body) as { findings: Record<string, unknown>[] }).findings;
  return all.filter((one) => one.resource === resource);
}

it('no split brain is reported when a lock is released on the old master before the new master grants it', async () => {
  const key = 'lock:orderly:1';
  for (const client of [old(), present()]) {
    const { hold } = await client.ask({ op: 'acquire', key, leaseMs: LEASE_MS });
    await client.ask({ op: 'release', hold });
  }
  await waitFor(
    async () => (await exporter.value('redis_lock_release_total', { resource: 'orderly' })) === 2,
    {
      what: 'both releases to arrive',
    },
  );
  expect(await findings('orderly')).toEqual([]);
});

it('a lock granted by two masters is reported as a split brain while both holders work, and the finding names both', async () => {
  const key = 'lock:stock:1001';
  const first = await old().ask({ op: 'acquire', key, leaseMs: LEASE_MS, watchdog: true });
  const second = await present().ask({ op: 'acquire', key, leaseMs: LEASE_MS, watchdog: true });
  await waitFor(async () => (await count(true)) === 1, { what: 'the split brain' });
  for (const [client, { hold }] of [
    [old(), first],
    [present(), second],
  ] as const)
    expect(await client.ask({ op: 'release', hold })).toMatchObject({ result: { outcome: 'released' } });
  await waitFor(async () => (await exporter.value('redis_lock_release_total', { resource: 'stock' })) === 2, {
    what: 'both releases to arrive',
  });
  const [found, ...more] = await findings('stock');
  expect(more).toEqual([]);
  expect(found).toMatchObject({
    kind: 'split_brain',
    certain: true,
    lengthMs: expect.any(Number),
    uncertaintyMs: expect.any(Number),
  });
  const fences = [found?.holder, found?.other].map((party) => (party as { fence: number }).fence);
  expect(fences.sort()).toEqual([first.fence, second.fence].sort());
  const address = exporter.localUrl.replace('http://', '');
  const timeline = await spawnChild(process.execPath, {
    args: [EXPORTER_BIN, 'timeline', key, '--exporter', address],
  });
  await timeline.stdout.next(/split_brain .*another master granted it with fence \d+/);
  expect([await count(true), await count(false)]).toEqual([1, 0]);
});
