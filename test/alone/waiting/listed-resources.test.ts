import { writeFileSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { createHttpEmitter, createLockConnection, LockClient } from '../../../client/index.js';
import { startExporterProcess, sumOf } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const undo: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

it('a lock named like a configured resource gets that resource in events and samples, and other names go to "default"', async () => {
  const server = await startRedis();
  undo.push(() => server.stop());
  const folder = makeTempDir('listed');
  undo.push(() => folder.remove());
  const file = `${folder.path}/exporter.yaml`;
  writeFileSync(file, 'resources:\n  nightly-report: { kind: cron }\n  "*": { events: none }\n');
  const flags = ['--redis-url', server.url, '--key-prefix=lock:', '--key-prefix=app:lock:', '--config', file];
  const schedule = ['--sample-schedule', '* * * * * *', '--first-increment-hold', '0s'];
  const exporter = await startExporterProcess([...flags, ...schedule]);
  undo.push(() => exporter.process.stop());

  for (const keyPrefix of ['', 'app:']) {
    const emitter = createHttpEmitter({ url: exporter.localUrl, app: 'jobs' });
    const redis = createLockConnection({ url: server.url, keyPrefix });
    undo.push(() => redis.disconnect());
    const locks = new LockClient({ redis, emitter });
    undo.push(() => locks.close());
    for (const key of ['lock:nightly-report', 'lock:user@example.com']) {
      const lease = await locks.acquire(key, { leaseMs: 60_000 });
      undo.push(() => lease.release());
    }
  }
  const page = await waitFor(
    async () => {
      const text = await exporter.metrics();
      return sumOf(text, 'redis_lock_keys') === 4 && sumOf(text, 'redis_lock_acquire_total') === 4
        ? text
        : undefined;
    },
    { what: 'four locks, sampled and reported' },
  );
  for (const family of ['redis_lock_keys', 'redis_lock_acquire_total']) {
    expect(sumOf(page, family, { resource: 'nightly-report' })).toBe(2);
    expect(sumOf(page, family, { resource: 'default' })).toBe(2);
  }
  expect(sumOf(page, 'redis_lock_resource_info', { resource: 'nightly-report', kind: 'cron' })).toBe(1);
  expect(sumOf(page, 'redis_lock_resource_info', { resource: 'default', events: 'none' })).toBe(1);
  expect(page).not.toContain('user@example.com');
});
