import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const CLIENT = fileURLToPath(new URL('../../../scripts/soak-client.mjs', import.meta.url));

// The soak itself takes minutes and runs by hand. A change of the client's interface broke its clients once, unseen.
it('the soak test’s client delivers every event that it emits, and exits cleanly on "stop"', async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const exporter = await startExporterProcess(['--sample-mode', 'off', '--first-increment-hold', '0s']);
  onTestFinished(() => exporter.process.kill('SIGKILL').then(() => {}));
  const env = { SOAK_REDIS_URL: redis.url, SOAK_INGEST_URL: exporter.localUrl };
  const client = await spawnChild(process.execPath, { args: [CLIENT, '0'], env });
  onTestFinished(() => client.kill('SIGKILL').then(() => {}));
  await waitFor(async () => (await exporter.value('redis_lock_exporter_events_received_total')) ?? 0, {
    what: 'events of the client',
  });
  client.write('stop\n');
  expect(await client.exited).toEqual({ code: 0, signal: null });
  const books = client.stdout.lines.find((line) => line.startsWith('{'));
  const { emitted, accepted, queued, dropped } = JSON.parse(books ?? '{}');
  expect(accepted).toBeGreaterThan(0);
  expect({ emitted, queued, dropped }).toEqual({ emitted: accepted, queued: 0, dropped: {} });
});
