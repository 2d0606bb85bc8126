// Several processes change one unfenced row for each lock type, on a healthy Redis. worker.ts has their jobs.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { spawnSource } from '../../../bench/spawn-source.js';
import { seededRandom } from '../../../support/clocks.js';
import { startExporterProcess, sumOf } from '../../../support/exporter-process.js';
import type { LockType } from '../../../support/lock-types.js';
import { propertySeed } from '../../../support/properties.js';
import { startRedis } from '../../../support/redis-server.js';
import { makeTempDir } from '../../../support/temp-dir.js';
import { PATIENCE_MS } from '../../../support/wait-for.js';
import type { Orders, Report } from './worker.js';

const SEED = Number(propertySeed());
const PROCESSES = 3;
const ROWS: Orders['rows'] = {
  plain: 'plain',
  reentrant: 'reentrant',
  multi: 'multi',
  fair: 'fair',
  read: 'shared',
  write: 'shared',
  redlock: 'redlock',
};

it(`no update is lost and nothing pages, with default options and every lock type (PROPERTY_SEED=${SEED})`, async () => {
  const dir = makeTempDir('no-lost-update');
  onTestFinished(() => dir.remove());
  const servers = [await startRedis(), await startRedis(), await startRedis()] as const;
  for (const server of servers) onTestFinished(() => server.stop());
  const exporter = await startExporterProcess([
    '--redis-url',
    servers[0].url,
    '--first-increment-hold',
    '0s',
  ]);
  onTestFinished(async () => void (await exporter.process.stop()));
  const rows = [...new Set(Object.values(ROWS))];
  for (const row of rows) writeFileSync(join(dir.path, row), '');

  const random = seededRandom(SEED);
  // Each row has time for one long job.
  const longTypes: LockType[] = [
    'plain',
    'reentrant',
    'multi',
    'fair',
    'redlock',
    random() < 0.5 ? 'read' : 'write',
  ];
  const longJobs = longTypes.map((type) => ({ type, worker: Math.floor(random() * PROCESSES) }));
  const runWorker = async (_: unknown, index: number): Promise<Report> => {
    const orders: Orders = {
      seed: random() * 2 ** 32,
      ports: servers.map(({ port }) => port),
      exporterUrl: exporter.localUrl,
      folder: dir.path,
      rows: ROWS,
      long: longJobs.filter(({ worker }) => worker === index).map(({ type }) => type),
    };
    const child = await spawnSource(new URL('worker.ts', import.meta.url), {
      ORDERS: JSON.stringify(orders),
    });
    onTestFinished(async () => void (await child.kill()));
    const line = await child.stdout
      .next(/^\{/, { what: 'the report', timeoutMs: 2 * PATIENCE_MS })
      .catch((cause) => {
        throw new Error(`A worker did not report:\n${child.stderr.text()}`, { cause });
      });
    return JSON.parse(line);
  };
  const reports = await Promise.all(Array.from({ length: PROCESSES }, runWorker));
  const count = (list: 'saved' | 'granted', row: string) =>
    reports.flatMap((report) => report[list]).filter((one) => one === row).length;

  expect.soft(reports.flatMap(({ faults }) => faults).sort()).toEqual([]);
  for (const row of rows) {
    const updates = readFileSync(join(dir.path, row), 'utf8').split('\n').length - 1;
    expect.soft(updates, `updates in the row ${row}`).toBe(count('saved', row));
    expect.soft(updates).toBeGreaterThan(PROCESSES);
    await expect
      .poll(() => exporter.value('redis_lock_release_total', { resource: row }))
      .toBeGreaterThanOrEqual(count('granted', row));
  }
  const page = await exporter.metrics();
  const total = (name: string, labels = {}) => sumOf(page, `redis_lock_${name}_total`, labels);
  expect({ lost: total('lost'), overlaps: total('overlaps') }).toEqual({ lost: 0, overlaps: 0 });
  expect(page.match(/^redis_lock_last_event_timestamp_seconds.*/gm), 'events that page').toBeNull();
  // A call that close() ends does not page.
  expect(total('acquire_failures')).toBe(total('acquire_failures', { reason: 'closed' }) ?? 0);
});
