import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createHttpEmitter, createLockConnection, LockClient } from '../../../client/index.js';
import { EXPORTER_BIN, type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { spawnNode } from '../../support/holder-process.js';
import { httpGet, httpPost, httpSend } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { PATIENCE_MS, waitFor, within } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('../../support/holder-main.mjs', import.meta.url));
const HELD = { lock: '0123456789abcdef', owner: 'fedcba9876543210' };

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

const FLAGS = ['--sample-mode=off', '--first-increment-hold=0s', '--shutdown-grace=0s'];

/** Serves the cases that need no flag. Each of them uses resources of its own, or compares a counter with its value before. */
let shared: ExporterProcess;
beforeAll(async () => {
  shared = await startExporterProcess(FLAGS);
});
afterAll(() => shared?.process.kill('SIGKILL'));

async function start(...flags: string[]): Promise<ExporterProcess> {
  const exporter = await startExporterProcess([...FLAGS, ...flags]);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter;
}

/** Returns a function that gives the growth of a counter of the shared exporter from now on. */
async function growthOf(family: string, labels: Record<string, string> = {}) {
  const read = async () => (await shared.value(`redis_lock_${family}`, labels)) ?? 0;
  const before = await read();
  return async () => (await read()) - before;
}

function folder(): string {
  const dir = makeTempDir('listeners');
  undo.push(() => dir.remove());
  return dir.path;
}

let lastSeq = 0;
function batch(events: unknown[], fields: object = {}) {
  lastSeq += 1;
  const times = { startedAtMs: 1_796_000_000_000, sentAtMs: 1_796_000_001_000 };
  const from = { v: 1, producer: 'producer-1', store: 'default', app: 'a', instance: 'i', dropped: {} };
  return { ...from, ...times, seq: lastSeq, events, ...fields };
}

function release(fields: object = {}) {
  const facts = { holdMs: 5, leaseMs: 1000, renewals: 0, peakUse: 0.5, lost: false, loopDelayMs: 0 };
  const what = { kind: 'release', outcome: 'released', atMs: 1_796_000_000_000, resource: 'stock' };
  return { ...what, ...HELD, ...facts, ...fields };
}

async function post(exporter: ExporterProcess, body: object | string | Buffer, options = {}) {
  const { status, body: text } = await httpPost(`${exporter.localUrl}/v1/events`, body, options);
  return { status, ...JSON.parse(text) };
}

const batches = (exporter: ExporterProcess, result: string) =>
  exporter.value('redis_lock_exporter_batches_total', { result });

describe('POST /v1/events with invalid or unusual values', () => {
  // sagemathinc/cocalc#5142, vllm-project/vllm#10430: a negative increment throws in the metrics library.
  it.each([
    ['a negative number of renewals', { renewals: -3 }, 'renewals'],
    ['a label of 65 characters', { resource: 'x'.repeat(65) }, 'resource'],
  ])('rejects only the event with %s, and counts the rest of the batch', async (_, fields, path) => {
    const releases = await growthOf('release_total');
    const rejected = await growthOf('exporter_events_rejected_total', { reason: 'out_of_range' });
    const answer = await post(shared, batch([release(), release(fields), release()]));
    expect(answer).toMatchObject({ status: 200, accepted: 2, rejected: [{ index: 1, path }] });
    expect([await releases(), await rejected()]).toEqual([2, 1]);
  });

  // XanderD99/strapi-prometheus#28, prometheus/client_js#150: a histogram is handed what is no number.
  it.each([[undefined], [null], ['191']])(
    'rejects only the event whose hold time is not a number (%s), and counts the rest of the batch',
    async (holdMs) => {
      const [holds, releases] = [await growthOf('hold_seconds_count'), await growthOf('release_total')];
      const answer = await post(shared, batch([release({ holdMs }), release()]));
      expect(answer).toMatchObject({ status: 200, accepted: 1, rejected: [{ index: 0, path: 'holdMs' }] });
      expect([await holds(), await releases()]).toEqual([1, 1]);
    },
  );

  // prometheus/client_js#814, flatiron/prompt#231: names that every object has by its prototype.
  it('treats __proto__ and constructor as ordinary resource names', async () => {
    const exporter = shared;
    const names = ['__proto__', 'constructor', 'hasOwnProperty', 'toString'];
    const events = names.flatMap((resource) => [release({ resource }), release({ resource })]);
    expect(await post(exporter, batch(events))).toMatchObject({ accepted: 8 });
    for (const resource of names) {
      expect(await exporter.value('redis_lock_release_total', { resource })).toBe(2);
    }
    const polluting = '{"__proto__":{"polluted":1}}';
    expect(await post(exporter, polluting)).toMatchObject({ status: 400 });
  });

  it('treats __proto__ and constructor as ordinary producer, app, drop reason and field names', async () => {
    const exporter = await start();
    for (const name of ['__proto__', 'constructor']) {
      const own = (value: unknown) => JSON.parse(`{"${name}":${JSON.stringify(value)}}`) as object;
      const fields = { producer: `${name}-1`, app: name, instance: name };
      const odd = { ...release(), ...own({ polluted: 1 }) };
      const first = batch([odd], { ...fields, seq: 5, dropped: own(3) });
      expect(await post(exporter, first)).toMatchObject({ status: 200, accepted: 1, rejected: [] });
      const second = batch([], { ...fields, seq: 6, dropped: own(5) });
      expect(await post(exporter, second)).toMatchObject({ status: 200 });
    }
    expect(await exporter.value('redis_lock_release_total')).toBe(2);
    const other = { reason: 'other' };
    expect(await exporter.value('redis_lock_exporter_producer_dropped_total', other)).toBe(4);
    expect(await exporter.value('redis_lock_exporter_producers')).toBe(2);
  });

  // prometheus/prometheus#2530, #13272: samples with times of their own are refused or taken for the future.
  it('accepts event times that are a day off, rejects those in seconds, as text or missing, and exports no sample timestamps', async () => {
    const exporter = shared;
    const now = Date.now();
    const times = [now + 86_400_000, now - 86_400_000, Math.floor(now / 1000), '2026-01-01', undefined];
    const answer = await post(exporter, batch(times.map((atMs) => release({ atMs }))));
    expect(answer).toMatchObject({ accepted: 2 });
    expect(answer.rejected.map(({ index }: { index: number }) => index)).toEqual([2, 3, 4]);
    const samples = (await exporter.metrics()).split('\n').filter((line) => /^[a-z]/.test(line));
    expect(samples.filter((line) => !/^[^ {]+(\{.*\})? \S+$/.test(line))).toEqual([]);
    expect(samples.filter((line) => / -\d/.test(line))).toEqual([]);
  });
});

describe('/metrics', () => {
  // prometheus/prometheus#15485, saikatharryc/pm2-prometheus-exporter#101: Prometheus 3 refuses another type.
  it.each(['text/plain;version=0.0.4', 'application/openmetrics-text;version=1.0.0', '*/*', 'text/html'])(
    'responds with the Prometheus text content type, and never with 304, for Accept: %s',
    async (accept) => {
      const exporter = shared;
      const headers = { accept, 'accept-encoding': 'gzip' };
      for (const method of ['GET', 'HEAD']) {
        const first = await httpSend(method, `${exporter.metricsUrl}/metrics`, undefined, { headers });
        expect([first.status, first.headers['content-type']]).toEqual([
          200,
          'text/plain; version=0.0.4; charset=utf-8',
        ]);
        const again = { ...headers, 'if-none-match': first.headers.etag ?? '*' };
        const second = await httpSend(method, `${exporter.metricsUrl}/metrics`, undefined, {
          headers: again,
        });
        expect(second.status).toBe(200);
      }
    },
  );
});

describe('the exporter’s unix socket', () => {
  // theanarkh/nodejs-ipc#1, neovim/neovim#37378: the file that a crash leaves blocks the restart.
  it('replaces a socket file left by a killed exporter, and has mode 660', async () => {
    const path = join(folder(), 'locks.sock');
    const first = await start('--local-listen', `unix:${path}`);
    await first.process.kill('SIGKILL');
    expect(existsSync(path)).toBe(true);
    await start('--local-listen', `unix:${path}`);
    const answer = await httpPost('http://locks/v1/events', batch([release()]), { unixSocket: path });
    expect(JSON.parse(answer.body)).toMatchObject({ accepted: 1 });
    expect((statSync(path).mode & 0o777).toString(8)).toBe('660');
  });

  it('is removed on graceful shutdown', async () => {
    const path = join(folder(), 'locks.sock');
    const exporter = await start('--local-listen', `unix:${path}`);
    expect(await exporter.process.kill('SIGTERM')).toEqual({ code: 0, signal: null });
    expect(existsSync(path)).toBe(false);
  });

  it('fails the start with a clear error if its path is unusable, and overwrites no file', async () => {
    const dir = folder();
    const file = join(dir, 'data');
    writeFileSync(file, 'precious');
    const lineOf = async (path: string) => {
      const args = [
        EXPORTER_BIN,
        '--sample-mode=off',
        '--metrics-listen=127.0.0.1:0',
        `--local-listen=unix:${path}`,
      ];
      const child = await spawnChild(process.execPath, { args });
      expect((await child.exited).code).toBeGreaterThan(0);
      return child.stderr.text().trim();
    };
    expect(await lineOf(file)).toMatch(/^redis-lock-exporter: .*not a socket\..*$/);
    expect(await lineOf(join(dir, 'none', 's'))).toMatch(/there is no folder/);
    expect(await lineOf(`/${'x'.repeat(120)}`)).toMatch(/more than 107 bytes/);
    expect(readFileSync(file, 'utf8')).toBe('precious');
  });

  it('cannot be taken over by a second exporter while the first one listens', async () => {
    const path = join(folder(), 'locks.sock');
    const first = await start('--local-listen', `unix:${path}`);
    await expect(start('--local-listen', `unix:${path}`)).rejects.toThrow('another process listens there');
    expect((await httpGet('http://x/api/v1/status', { unixSocket: path })).status).toBe(200);
    expect(first.process.running).toBe(true);
  });
});

describe('loopback addresses', () => {
  // nodejs/node#40537, #40702: localhost is ::1 for one side and 127.0.0.1 for the other.
  it.each([
    ['127.0.0.1', 'localhost'],
    ['127.0.0.1', '127.0.0.1'],
    ['localhost', 'localhost'],
    ['[::1]', '[::1]'],
  ])(
    'an exporter on %s receives events that a client sends to %s, with network family autoselection off',
    async (listen, host) => {
      const redis = await startRedis();
      undo.push(() => redis.stop());
      const exporter = await start('--local-listen', `${listen}:0`);
      const { port } = new URL(exporter.localUrl);
      const child = await spawnNode(HOLDER, {
        nodeArgs: ['--no-network-family-autoselection'],
        env: { HOLDER_REDIS_URL: redis.url, HOLDER_INGEST_URL: `http://${host}:${port}` },
      });
      undo.push(() => child.process.kill('SIGKILL'));
      await child.next('ready');
      await child.ask({ op: 'cycles', key: 'lock:a:', count: 1, leaseMs: 1000 });
      await waitFor(async () => (await exporter.value('redis_lock_release_total')) === 1, {
        what: 'the events to arrive',
      });
    },
  );
});

describe('an exporter that listens on all interfaces with a token', () => {
  it.each(['localhost', '127.0.0.1', '[::1]'])(
    'receives on [::] the events that a client sends to %s',
    async (host) => {
      const redis = await startRedis();
      undo.push(() => redis.stop());
      const file = join(folder(), 'tokens');
      writeFileSync(file, 'secret\n');
      const exporter = await start('--local-listen', '[::]:0', '--token-file', file);
      const { port } = new URL(exporter.localUrl);
      const emitter = createHttpEmitter({ url: `http://${host}:${port}`, app: 'a', token: 'secret' });
      const connection = createLockConnection({ url: redis.url });
      const client = new LockClient({ redis: connection, store: 'default', emitter });
      await client.withLock('lock:a:1', { leaseMs: 1000 }, async () => {});
      await client.close();
      connection.disconnect();
      expect(await exporter.value('redis_lock_release_total')).toBe(1);
    },
  );
});

describe('access control of the exporter’s local listener', () => {
  // juice-shop/juice-shop#1275: open to the network by default, and to pages of others.
  it('listens only on loopback by default', async () => {
    const metrics = await freePort();
    const args = [EXPORTER_BIN, '--sample-mode=off', `--metrics-listen=0.0.0.0:${metrics}`, '--print-config'];
    const child = await spawnChild(process.execPath, { args });
    await child.exited;
    expect(child.stdout.text()).toContain('local-listen: "127.0.0.1:9723" # default');
  });

  it('accepts each token of the token file, and rejects a removed token without a restart', async () => {
    const file = join(folder(), 'tokens');
    writeFileSync(file, 'old-token\nnew-token\n');
    chmodSync(file, 0o600);
    const exporter = await start('--token-file', file);
    const as = (token: string) =>
      post(exporter, batch([release()]), { headers: { authorization: `Bearer ${token}` } });
    expect([(await as('old-token')).status, (await as('new-token')).status]).toEqual([200, 200]);
    expect((await post(exporter, batch([]))).status).toBe(401);
    writeFileSync(file, 'new-token\n');
    await waitFor(async () => (await as('old-token')).status === 401, {
      what: 'the old token to be refused',
    });
    expect((await as('new-token')).status).toBe(200);
    expect(await batches(exporter, 'unauthorized')).toBeGreaterThanOrEqual(2);
    expect(exporter.process.stdout.text()).not.toMatch(/old-token|new-token/);
  });

  it('rejects and counts an API request without a token', async () => {
    const file = join(folder(), 'tokens');
    writeFileSync(file, 'token\n');
    const exporter = await start('--token-file', file);
    expect((await httpGet(`${exporter.localUrl}/api/v1/status`)).status).toBe(401);
    const refused = { listener: 'local', reason: 'unauthorized' };
    expect(await exporter.value('redis_lock_exporter_requests_refused_total', refused)).toBe(1);
  });
});

describe('request limits of the exporter’s local listener', () => {
  it.each([
    ['a foreign Host header', () => batch([release()]), { host: 'evil.example' }, 403, 'forbidden'],
    [
      'the content type text/plain',
      () => batch([release()]),
      { 'content-type': 'text/plain' },
      415,
      'unsupported_media_type',
    ],
    ['a body of 5 MB', () => batch([release({ resource: 'x'.repeat(5_000_000) })]), {}, 413, 'too_large'],
    ['1001 events', () => batch(Array(1001).fill(release())), {}, 400, 'bad_envelope'],
    ['2001 holds', () => batch([], { holds: Array(2001).fill({}) }), {}, 400, 'bad_envelope'],
    [
      'a name of 65 characters for the app',
      () => batch([], { app: 'x'.repeat(65) }),
      {},
      400,
      'bad_envelope',
    ],
    ['a body that is not JSON', () => 'events', {}, 400, 'bad_json'],
    ['an unknown store', () => batch([], { store: 'other' }), {}, 400, 'wrong_store'],
  ])('rejects and counts a batch with %s', async (_, body, headers, status, id) => {
    const refused = await growthOf('exporter_batches_total', { result: id });
    const received = await growthOf('exporter_events_received_total');
    expect(await post(shared, body(), { headers })).toMatchObject({ status, error: { id } });
    expect([await refused(), await received()]).toEqual([1, 0]);
  });

  it('responds with 408 to a request that never completes, and counts it', async () => {
    const exporter = shared;
    const { port } = new URL(exporter.localUrl);
    const socket = await openWith(Number(port), 'POST /v1/events HTTP/1.1\r\nHost: localhost\r\n');
    let answer = '';
    socket.on('data', (bytes: Buffer) => {
      answer += bytes.toString();
    });
    await within(
      new Promise((resolve) => socket.once('close', resolve)),
      PATIENCE_MS,
      'the connection to be closed',
    );
    expect(answer).toMatch(/^HTTP\/1.1 408 [\s\S]*"id":"request_timeout"/);
    const refused = { listener: 'local', reason: 'request_timeout' };
    expect(await exporter.value('redis_lock_exporter_requests_refused_total', refused)).toBe(1);
  });

  it('accepts another client’s batch while 150 stalled posts compete for the request slots', async () => {
    const exporter = await start();
    const { port } = new URL(exporter.localUrl);
    const head =
      'POST /v1/events HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 500000\r\n\r\n';
    const slow = await Promise.all(
      Array.from({ length: 150 }, (_, index) => openWith(Number(port), index % 2 === 0 ? head : `${head}{`)),
    );
    undo.push(() => {
      for (const socket of slow) socket.destroy();
    });
    await waitFor(async () => ((await batches(exporter, 'overloaded')) ?? 0) > 0, {
      what: 'all slots to be taken',
    });
    await waitFor(async () => (await post(exporter, batch([release()]))).status === 200, {
      what: 'another’s batch to be taken',
    });
    // The slots were taken back, without waiting for the slow requests to time out.
    const timedOut = { reason: 'request_timeout' };
    expect(await exporter.value('redis_lock_exporter_requests_refused_total', timedOut)).toBeLessThan(
      slow.length / 2,
    );
  });

  it('refuses and counts a connection beyond --max-connections, and logs which flag to raise', async () => {
    const exporter = await start('--max-connections=10');
    const { port } = new URL(exporter.localUrl);
    const sockets = await Promise.all(Array.from({ length: 11 }, () => openWith(Number(port), 'GET ')));
    undo.push(() => {
      for (const socket of sockets) socket.destroy();
    });
    const line = await exporter.process.stdout.next(/too many connections/);
    expect(JSON.parse(line)).toMatchObject({ listener: 'local', limit: 10, raise: '--max-connections' });
    const refused = { listener: 'local', reason: 'too_many_connections' };
    expect(await exporter.value('redis_lock_exporter_requests_refused_total', refused)).toBe(1);
  });
});

async function openWith(port: number, text: string): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1' });
  socket.on('error', () => {});
  await within(new Promise((resolve) => socket.write(text, resolve)), PATIENCE_MS, 'a connection');
  return socket;
}
