import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../support/exporter-process.js';
import { spawnChild } from '../support/processes.js';
import { startRedis } from '../support/redis-server.js';
import { codeBlocks, readMarkdown, withBuiltClient } from '../unit/docs/examples.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const ADDRESS = 'redis://127.0.0.1:6379';

/** Runs before the README's code closes the client: a hold that is renewed, refuses a caller, and is deleted before its release. */
const MORE = `
const lease = await locks.acquire('lock:stock:42', { leaseMs: 600_000 });
await lease.renew();
await locks.tryAcquire('lock:stock:42', { leaseMs: 600_000 });
await redis.del('lock:stock:42');
await lease.release();
await locks.close({ timeoutMs: 60_000 });`;

it('the README’s client example and sidecar command produce acquire, lease use, failed release and renewal metrics', async () => {
  const readme = readMarkdown(ROOT, 'README.md');
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const [, command = ''] = /^npx redis-lock-exporter (.*)/m.exec(readme) ?? [];
  const flags = command.replace(ADDRESS, server.url).split(' ');
  const sidecar = await startExporterProcess([...flags, '--first-increment-hold=0s', '--shutdown-grace=0s']);
  onTestFinished(async () => void (await sidecar.process.stop()));

  const script = codeBlocks(readme, 'js')
    .join('')
    .replace('await locks.close();', MORE)
    // A busy machine must not reach any time limit.
    .replace(/(leaseMs|waitMs): \d+\b/g, '$1: 600_000')
    .replace(/(LockClient|createLockConnection)\(\{/g, '$& commandTimeoutMs: 60_000,')
    .replaceAll(ADDRESS, server.url)
    .replace('http://127.0.0.1:9723', sidecar.localUrl);
  const folder = join(ROOT, '.cache', 'examples');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'readme.mjs'), withBuiltClient(script));
  const app = await spawnChild(process.execPath, { args: [join(folder, 'readme.mjs')] });
  expect((await app.exited).code, app.stderr.text()).toBe(0);

  const counts = {
    acquire_total: 3,
    acquire_failures_total: 1,
    hold_lease_ratio_count: 2,
    release_not_owned_total: 1,
    renewals_total: 1,
  };
  for (const [metric, count] of Object.entries(counts))
    expect(await sidecar.value(`redis_lock_${metric}`, { resource: 'stock' }), metric).toBe(count);
});
