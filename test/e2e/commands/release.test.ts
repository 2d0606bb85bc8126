import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { LockClient, ownerDigest } from '../../../client/index.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { spawnNode } from '../../support/holder-process.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('../../support/holder-main.mjs', import.meta.url));
let server: RedisServer;
let exporter: ExporterProcess;

beforeAll(async () => {
  server = await startRedis();
  exporter = await startExporterProcess(['--redis-url', server.url, '--sample-schedule', '* * * * * *']);
});
afterAll(async () => {
  await exporter?.process.stop();
  await server?.stop();
});

async function command(...words: string[]): Promise<string> {
  const args = [EXPORTER_BIN, ...words, '--redis-url', server.url, '--exporter', exporter.localUrl];
  const child = await spawnChild(process.execPath, { args });
  await child.exited;
  return child.stdout.text() + child.stderr.text();
}
const release = (key: string, token: unknown) =>
  command('release', key, '--yes', '--owner', ownerDigest(String(token)));
const untilWho = (key: string, text: RegExp) =>
  waitFor(async () => text.test(await command('who', key)), {
    what: `who to show ${text}`,
  });

it('the release command refuses while the holder still reports its hold, and needs no --force once the holder is dead', async () => {
  const key = 'lock:job:1';
  const redis = server.client();
  const holder = await spawnNode(HOLDER, {
    env: { HOLDER_REDIS_URL: server.url, HOLDER_INGEST_URL: exporter.localUrl },
  });
  await holder.ask({ op: 'acquire', key, leaseMs: 5000 });
  // Outlives its client, as a key with a long lease does.
  await redis.persist(key);
  await untilWho(key, /client +holder/);
  expect(await release(key, await redis.get(key))).toContain('its client still reports this hold');
  await holder.process.kill('SIGKILL');
  await untilWho(key, /it has stopped reporting/);
  const text = await release(key, await redis.get(key));
  expect(text).toContain(`${key} is free.`);
  expect(text).not.toContain('may follow');
});

it('for a read lock, the who command names each reader’s client, and the release command refuses each live reader', async () => {
  const key = 'lock:prices:1';
  const redis = server.client();
  const emitter = endingEmitter({ app: 'shop', url: exporter.localUrl });
  const locks = new LockClient({ redis, emitter, defaults: { leaseMs: 600_000 }, onWarning: () => {} });
  await Promise.all([locks.read.acquire(key), locks.read.acquire(key)]);
  await untilWho(key, /(holder +shop on .*, owner \w+\s+client +shop.*\s+){2}/);
  for (const token of await redis.zrangebyscore(key, '-inf', '+inf'))
    expect(await release(key, token)).toContain('its client still reports this hold');
  await locks.close({ workMs: 0 });
});

it('the release command warns that a holder which reports to a sidecar may be alive, and that a page may follow', async () => {
  const key = 'lock:export:1';
  const sidecar = await startExporterProcess(['--redis-url', server.url, '--sample-mode=held']);
  onTestFinished(async () => void (await sidecar.process.stop()));
  const redis = server.client();
  const locks = new LockClient({
    redis,
    emitter: endingEmitter({ app: 'shop', url: sidecar.localUrl }),
    onWarning() {},
  });
  const lease = await locks.acquire(key, { leaseMs: 600_000 });
  // Without an expiry, the command does not watch for renewals.
  await redis.persist(key);
  expect(await release(key, await redis.get(key))).toMatch(
    /is free.*may be alive.*a page for a lost lock may follow/s,
  );
  await lease.release();
  await locks.close();
  expect((await httpGet(`${sidecar.metricsUrl}/metrics`)).body).toMatch(/last_event.*"export",kind="lost"/);
});
