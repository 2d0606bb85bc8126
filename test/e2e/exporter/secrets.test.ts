import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { EXPORTER_BIN, startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { SECRET, VALUES } from '../../support/secret-values.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

it('secrets in lock values appear in no metric, API response, web UI, command output, log or state file', async () => {
  const [server, dir] = [await startRedis(), makeTempDir('secrets')];
  onTestFinished(() => server.stop().then(dir.remove));
  const flags = ['--reveal-keys', '--trace', 'always', '--trace-accept-risk', '--log-level', 'debug'];
  const exporter = await startExporterProcess(['--redis-url', server.url, '--state-dir', dir.path, ...flags]);
  onTestFinished(async () => void (await exporter.process.stop()));
  const get = async (path: string) => (await fetch(exporter.localUrl + path)).text();
  const command = async (...words: string[]) => {
    const args = [EXPORTER_BIN, ...words, '--redis-url', server.url];
    const child = await spawnChild(process.execPath, { args });
    await child.exited;
    return child.stdout.text() + child.stderr.text();
  };
  await waitFor(() => exporter.value('redis_lock_tracing', { mode: 'always' }), { what: 'the trace' });

  const redis = server.client();
  const secrets = await fc.sample(SECRET, { numRuns: 5 * VALUES.length });
  const values = secrets.map((secret, at) => VALUES[at % VALUES.length]?.(secret) ?? '');
  const lose = async () => {
    for (const [at, value] of values.entries()) await redis.set(`lock:order:${at}`, value, 'PX', 1000, 'NX');
    await waitFor(async () => (await redis.keys('lock:order:*')).length === 0, { what: 'the expiries' });
    for (const [at, value] of values.entries()) await redis.eval(RELEASE, 1, `lock:order:${at}`, value);
  };
  for (const [at, value] of values.entries()) await redis.set(`lock:held:${at}`, value, 'PX', 600_000, 'NX');
  const audit = command('trace', '--for', '5s', '--trace-accept-risk');
  let isAuditing = true;
  void audit.finally(() => {
    isAuditing = false;
  });
  while (isAuditing) await lose();

  const { findings } = JSON.parse(await get('/api/v1/findings'));
  const address = ['--exporter', new URL(exporter.localUrl).host];
  const pages = findings.flatMap(({ id, lock }: Record<string, string>) => [
    `/api/v1/findings/${id}`,
    `/finding/${id}`,
    `/lock/${lock}`,
  ]);
  const outputs = [
    await audit,
    await exporter.metrics(),
    await command('locks', '--json', ...address),
    await command('who', 'lock:held:0', ...address),
    await command('findings', ...address),
    await command('discover', '--for', '1s'),
  ];
  for (const path of ['/?all', '/api/v1/locks', '/api/v1/verdict', ...pages]) outputs.push(await get(path));
  await exporter.process.stop();
  outputs.push(
    exporter.process.stdout.text(),
    readdirSync(dir.path)
      .map((name) => readFileSync(join(dir.path, name), 'utf8'))
      .join(''),
  );
  expect(outputs[2]).toContain('web-7');
  expect(outputs.at(-1)).toContain('web-7');
  expect(secrets.filter((secret) => outputs.some((text) => text.includes(secret.slice(-10))))).toEqual([]);
});
