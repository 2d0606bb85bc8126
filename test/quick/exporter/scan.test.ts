import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const LOCKS = 2500;

it('a scan of several steps brings every lock of a real Redis, and its expiry, to /metrics', async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const admin = redis.client();
  const expiresS = Math.floor(Date.now() / 1000) + 3600;
  const fill = admin.pipeline().set('lock:stock:0', 'token').set('cache:1', 'no lock');
  for (let id = 1; id < LOCKS; id += 1)
    fill.set(`lock:stock:${id}`, 'token').expireat(`lock:stock:${id}`, expiresS);
  await fill.exec();

  const exporter = await startExporterProcess(['--redis-url', redis.url, '--sample-mode=sweep']);
  onTestFinished(async () => void (await exporter.process.kill()));
  await waitFor(() => exporter.value('redis_lock_sample_timestamp_seconds'), { what: 'the first sample' });

  expect(await exporter.value('redis_lock_keys')).toBe(LOCKS);
  expect(await exporter.value('redis_lock_keys_without_expiry')).toBe(1);
  expect(await exporter.value('redis_lock_latest_expiry_timestamp_seconds')).toBeCloseTo(expiresS, -2);
  const steps = /cmdstat_scan:calls=(\d+)/.exec(await admin.info('commandstats'))?.[1];
  expect(Number(steps)).toBeGreaterThan(2);
});
