import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { lockId, ownerDigest } from '../../../../contract/lock-id.js';
import { type ConfigSources, loadConfig } from '../../../../exporter/config/load.js';
import { type RunningExporter, startExporter } from '../../../../exporter/main.js';
import { createLog } from '../../../../exporter/model/log.js';
import { sumOf } from '../../../support/exporter-process.js';
import { httpGet, httpPost } from '../../../support/http.js';
import { seededRandom } from '../../../support/ids.js';
import { spawnChild } from '../../../support/processes.js';
import { startRedis } from '../../../support/redis-server.js';
import { waitFor } from '../../../support/wait-for.js';

const undo: (() => unknown)[] = [];

interface Started {
  exporter: RunningExporter;
  log: string[];
  page(): Promise<string>;
  json(path: string): Promise<Record<string, unknown>>;
}

async function start(argv: readonly string[], sources: Partial<ConfigSources> = {}): Promise<Started> {
  const listen = ['--metrics-listen=127.0.0.1:0', '--local-listen=127.0.0.1:0', '--shutdown-grace=0s'];
  const readFile = sources.readFile ?? (() => '');
  const reading = loadConfig({ argv: [...listen, ...argv], env: {}, ...sources, readFile });
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  const clock = systemClock();
  const lines: string[] = [];
  const log = createLog('debug', (line) => lines.push(line), clock);
  const around = { clock, random: seededRandom, log, version: '1.2.3', readFile, processMetrics: false };
  const exporter = await startExporter(reading.config.settings, around);
  undo.push(() => exporter.stop());
  const page = async () => (await httpGet(`${exporter.metricsAddress}/metrics`)).body;
  const json = async (path: string) => JSON.parse((await httpGet(`${exporter.localAddress}${path}`)).body);
  return { exporter, log: lines, page, json };
}

async function redis(options: Parameters<typeof startRedis>[0] = {}) {
  const server = await startRedis(options);
  undo.push(() => server.stop());
  return server;
}

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

const isUp = (started: Started) =>
  waitFor(async () => (await started.page()).includes('redis_lock_up{store="default",reason="ok"} 1'), {
    what: 'a good sample',
  });

function batch(events: unknown[], fields: object = {}) {
  const producer = { v: 1, producer: 'producer-1', startedAtMs: Date.now(), seq: 1, sentAtMs: Date.now() };
  return { ...producer, store: 'default', app: 'a', instance: 'i', dropped: {}, events, ...fields };
}

function acquired(resource: string) {
  const lock = lockId('default', `lock:${resource}:1`);
  const facts = { mode: 'try', waitMs: 1, attempts: 1, leaseMs: 1000, watchdog: false };
  return {
    kind: 'acquire',
    outcome: 'acquired',
    atMs: Date.now(),
    resource,
    lock,
    owner: ownerDigest('x'),
    ...facts,
  };
}

describe('sampling', () => {
  it('a lock in Redis appears in /metrics, /api/v1/status and /api/v1/locks, without its key or token', async () => {
    const server = await redis();
    await server.client().set('lock:stock:1', 'secret-token', 'PX', 60_000, 'NX');
    const started = await start(['--redis-url', server.url]);
    await isUp(started);
    const page = await started.page();
    expect(sumOf(page, 'redis_lock_keys', { resource: 'stock' })).toBe(1);
    expect(await started.json('/api/v1/status')).toMatchObject({
      store: 'default',
      version: '1.2.3',
      sampler: { mode: 'sweep', status: 'ok', last: { keys: 1, truncated: false } },
      producers: 0,
      listeners: { metrics: started.exporter.metricsAddress, local: started.exporter.localAddress },
    });
    const locks = await started.json('/api/v1/locks');
    expect(locks).toMatchObject({
      sample: 'ok',
      matching: 1,
      locks: [{ lock: lockId('default', 'lock:stock:1'), resource: 'stock', type: 'string' }],
    });
    for (const text of [page, JSON.stringify(locks), started.log.join('')]) {
      expect(text).not.toMatch(/lock:stock:1|secret-token/);
    }
  });

  it('--reveal-keys shows keys in /api/v1/locks, but not in /metrics', async () => {
    const server = await redis();
    const binary = Buffer.from([...Buffer.from('lock:b:'), 0xff]);
    await server.client().mset('lock:stock:1', 'v', binary, 'v');
    const started = await start(['--redis-url', server.url, '--reveal-keys']);
    await isUp(started);
    const { locks } = await started.json('/api/v1/locks?resource=stock');
    expect(locks).toMatchObject([{ key: 'lock:stock:1', leftMs: null }]);
    expect((await started.json('/api/v1/locks?resource=b')).locks).toMatchObject([
      { keyBase64: binary.toString('base64') },
    ]);
    expect(await started.page()).not.toContain('lock:stock:1');
  });

  it('while Redis is down, /metrics keeps the event counters, redis_lock_up is 0, and /api/v1/locks gives the reason', async () => {
    const server = await redis();
    await server.client().set('lock:stock:1', 'v');
    const started = await start(['--redis-url', server.url, '--sample-schedule', '* * * * * *']);
    await isUp(started);
    const url = `${started.exporter.localAddress}/v1/events`;
    expect((await httpPost(url, batch([acquired('stock')]))).status).toBe(200);
    await server.kill();
    const up0 = 'redis_lock_up{store="default",reason="connection"} 0';
    await waitFor(async () => (await started.page()).includes(up0), { what: 'up to be 0' });
    const page = await started.page();
    expect(page).not.toMatch(/^redis_lock_keys\{/m);
    expect(page).toContain('redis_lock_acquire_total{');
    expect(await started.json('/api/v1/locks')).toMatchObject({
      sample: 'failed',
      reason: 'connection',
      locks: [],
    });
    await server.restart();
    await isUp(started);
  });

  it('--sample-mode off publishes no redis_lock_up, and the API reports that sampling is off', async () => {
    const started = await start(['--sample-mode', 'off', '--redis-url', 'redis://127.0.0.1:1']);
    expect(await started.page()).not.toMatch(/^redis_lock_up/m);
    expect(await started.page()).toContain('redis_lock_exporter_sampling_info{mode="off"} 1');
    expect(await started.json('/api/v1/locks')).toMatchObject({ sample: 'off', locks: [] });
    expect(await started.json('/api/v1/status')).toMatchObject({ sampler: { mode: 'off' } });
  });
});

describe('a Redis password with special characters', () => {
  const SECRET = 'p@ss:w/o#r%d,"$}';
  const encoded = encodeURIComponent(SECRET);

  it.each([
    ['in the URL', (port: number) => [[`--redis-url=redis://:${encoded}@127.0.0.1:${port}`], {}] as const],
    [
      'in a variable',
      (port: number) =>
        [[`--redis-url=redis://127.0.0.1:${port}`], { env: { REDIS_LOCK_REDIS_PASSWORD: SECRET } }] as const,
    ],
    [
      'in a file',
      (port: number) =>
        [
          [`--redis-url=redis://127.0.0.1:${port}`, '--redis-password-file=pw'],
          { readFile: () => `${SECRET}\n` },
        ] as const,
    ],
  ])('works when given %s, and appears in neither metrics, status nor log', async (_where, given) => {
    const server = await redis({ password: SECRET });
    const [argv, sources] = given(server.port);
    const started = await start(argv, sources);
    await isUp(started);
    const status = JSON.stringify(await started.json('/api/v1/status'));
    for (const text of [await started.page(), status, started.log.join('')]) {
      for (const secret of [SECRET, encoded, 'p@ss']) expect(text).not.toContain(secret);
    }
  });

  it('is reported as no_auth when wrong, and appears in neither metrics nor log', async () => {
    const server = await redis({ password: SECRET });
    const started = await start([`--redis-url=redis://:wrong-canary@127.0.0.1:${server.port}`]);
    const up0 = 'redis_lock_up{store="default",reason="no_auth"} 0';
    await waitFor(async () => (await started.page()).includes(up0), { what: 'no_auth' });
    expect(started.log.join('') + (await started.page())).not.toContain('wrong-canary');
  });
});

describe('client events posted to a running exporter', () => {
  it('are counted once when a batch is repeated, and /api/v1/status shows the ingest totals', async () => {
    const started = await start(['--sample-mode', 'off', '--first-increment-hold', '0s']);
    const url = `${started.exporter.localAddress}/v1/events`;
    const body = batch([acquired('stock'), { kind: 'nonsense' }]);
    for (let sent = 0; sent < 2; sent += 1) expect((await httpPost(url, body)).status).toBe(200);
    expect((await httpPost(url, 'no json')).status).toBe(400);
    expect(await started.json('/api/v1/status')).toMatchObject({
      producers: 1,
      ingest: {
        batches: { accepted: 1, duplicate: 1, bad_json: 1 },
        events: { received: 4, accepted: 1, rejected: 1, duplicate: 2 },
      },
    });
    expect(sumOf(await started.page(), 'redis_lock_acquire_total', { resource: 'stock', mode: 'try' })).toBe(
      1,
    );
  });

  it('do not pollute Object.prototype when they contain __proto__ or constructor', async () => {
    const started = await start(['--sample-mode', 'off', '--first-increment-hold', '0s']);
    const url = `${started.exporter.localAddress}/v1/events`;
    const odd = JSON.stringify(batch([acquired('__proto__')])).replace('{', '{"__proto__":{"polluted":1},');
    expect((await httpPost(url, odd)).status).toBe(200);
    expect((await httpPost(url, '{"constructor":{"prototype":{"polluted":1}}}')).status).toBe(400);
    expect(({} as { polluted?: unknown }).polluted).toBeUndefined();
    expect(await started.page()).toContain('resource="__proto__"');
  });

  it('the local listener requires one of the tokens in --token-file', async () => {
    const started = await start(['--sample-mode=off', '--token-file=t'], { readFile: () => 'one\ntwo\n' });
    const url = `${started.exporter.localAddress}/api/v1/status`;
    expect((await httpGet(url)).status).toBe(401);
    expect((await httpGet(url, { headers: { authorization: 'Bearer two' } })).status).toBe(200);
  });
});

describe('startup, shutdown and isolation', () => {
  it('two exporters in one process share no metrics, and stop independently', async () => {
    const one = await start(['--sample-mode=off', '--store=default', '--first-increment-hold=0s']);
    const two = await start(['--sample-mode=off', '--store=default', '--first-increment-hold=0s']);
    await httpPost(`${one.exporter.localAddress}/v1/events`, batch([acquired('stock')]));
    expect(await one.page()).toContain('resource="stock"');
    expect(await two.page()).not.toContain('resource="stock"');
    await one.exporter.stop();
    expect(await two.page()).toContain('redis_lock_exporter_build_info');
  });

  // prometheus/client_js#196, #334: a metric registered twice, by a second instance or a second copy of the module.
  it('two copies of the lock client in a CommonJS application leave the application’s metrics unchanged', async () => {
    const server = await redis();
    const main = fileURLToPath(new URL('../../../support/two-copies-main.cjs', import.meta.url));
    const child = await spawnChild(process.execPath, { args: [main], env: { REDIS_URL: server.url } });
    expect([(await child.exited).code, child.stderr.text()]).toEqual([0, '']);
    expect(JSON.parse(child.stdout.text())).toEqual({
      results: ['done', 'done', 'done', 'done'],
      copies: true,
      isUntouched: true,
    });
  });

  it('the exporter accepts events and serves metrics during the shutdown grace period, then closes both listeners', async () => {
    const { exporter } = await start(['--sample-mode=off', '--shutdown-grace=400ms']);
    const url = `${exporter.localAddress}/v1/events`;
    const stopped = exporter.stop();
    expect((await httpPost(url, batch([acquired('stock')]))).status).toBe(200);
    expect((await httpGet(`${exporter.metricsAddress}/metrics`)).status).toBe(200);
    const { localAddress, metricsAddress } = exporter;
    await stopped;
    await expect(httpGet(`${metricsAddress}/metrics`)).rejects.toThrow();
    await expect(httpGet(`${localAddress}/api/v1/status`)).rejects.toThrow();
  });

  it('startup on a port in use fails with listen_failed, and names the address', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    undo.push(() => new Promise((resolve) => other.close(resolve)));
    const address = other.address();
    const port = address !== null && typeof address === 'object' ? address.port : 0;
    const attempt = start(['--sample-mode=off', `--local-listen=127.0.0.1:${port}`]);
    await expect(attempt).rejects.toMatchObject({
      id: 'listen_failed',
      message: expect.stringContaining(`127.0.0.1:${port}`),
    });
  });
});

it('at startup the exporter logs a usable URL for 0.0.0.0, and names the listener that is open on all interfaces', async () => {
  const { log } = await start([], {
    argv: [
      '--sample-mode=off',
      '--metrics-listen=0.0.0.0:0',
      '--local-listen=127.0.0.1:0',
      '--shutdown-grace=0s',
    ],
  });
  const { metrics, onAllInterfaces } = log
    .map((line) => JSON.parse(line))
    .find(({ msg }) => msg === 'listening');
  expect([new URL(metrics).hostname, onAllInterfaces]).toEqual(['localhost', 'metrics']);
  expect((await httpGet(`${metrics}/metrics`)).status).toBe(200);
});
