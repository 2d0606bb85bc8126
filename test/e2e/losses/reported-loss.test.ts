import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

it('a loss posted as the manual shows survives an immediate exporter stop, and is not counted again when reposted', async () => {
  const manual = readFileSync(new URL('../../../docs/reference/report-a-loss.md', import.meta.url), 'utf8');
  const [, path, body = ''] = /curl http:\/\/[^/]+(\S+).*?-d '(.*?)'/s.exec(manual) ?? [];
  const dir = makeTempDir('reports');
  onTestFinished(() => dir.remove());
  const startAndReport = async () => {
    const flags = ['--sample-mode=off', '--reveal-keys', '--first-increment-hold=0s', '--shutdown-grace=0s'];
    const exporter = await startExporterProcess([...flags, '--state-dir', dir.path]);
    onTestFinished(async () => void (await exporter.process.stop()));
    expect((await httpPost(exporter.localUrl + path, body)).status).toBe(202);
    return exporter;
  };
  await (await startAndReport()).process.stop();

  const { localUrl, value } = await startAndReport();
  await httpPost(localUrl + path, { key: 'lock:other:1', holder: '<b>web-8' });
  await waitFor(() => value('redis_lock_lost_total', { resource: 'other' }), { what: 'the second loss' });
  expect(await value('redis_lock_lost_total')).toBe(1);
  const { findings } = JSON.parse((await httpGet(`${localUrl}/api/v1/findings`)).body);
  expect(findings).toMatchObject([
    { key: 'lock:other:1' },
    { key: 'lock:drill:1', holder: { ownerInfo: { name: 'web-7' } } },
  ]);
  const page = (await httpGet(`${localUrl}/finding/${findings[0].id}`)).body;
  expect(page).toContain('web-8');
  expect(page).not.toContain('<b>web-8');
});

it('every rejected loss report is logged by shutdown, without its lock key', async () => {
  const exporter = await startExporterProcess(['--sample-mode=off', '--reveal-keys', '--shutdown-grace=0s']);
  onTestFinished(async () => void (await exporter.process.stop()));
  const key = 'lock:secret:1';
  const late = { key, holdMs: 'long' };
  for (const body of [late, late, late, { lock: key }, { key, store: 'secret' }])
    await httpPost(`${exporter.localUrl}/v1/losses`, body);
  await httpPost(`${exporter.metricsUrl}/v1/losses`, { key });
  await exporter.process.stop();
  const lines = exporter.process.stdout.lines.filter((line) => line.includes('a report of a lost lock'));
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { hint: expect.stringContaining('field holdMs'), reports: 1 },
    { hint: expect.stringContaining('field key'), reports: 1 },
    { reason: 'wrong_store', reports: 1 },
    { reason: 'not_found', reports: 1 },
    { hint: expect.stringContaining('field holdMs'), reports: 2 },
  ]);
  expect(exporter.process.stdout.text()).not.toContain('secret');
});
