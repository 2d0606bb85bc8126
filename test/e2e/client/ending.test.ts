import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { createHttpEmitter, createLockConnection, LockClient, Redlock } from '../../../client/index.js';
import { FakeClock } from '../../support/clocks.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { freePort } from '../../support/free-port.js';
import { httpGet } from '../../support/http.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';

let servers: RedisServer[];
let sidecar: ExporterProcess;

beforeAll(async () => {
  servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
  sidecar = await startExporterProcess(['--redis-url', servers[0]?.url ?? '', '--sample-mode=held']);
});

afterAll(async () => {
  await sidecar.process.kill();
  for (const server of servers) await server.stop();
});

function open(url = sidecar.localUrl, timing = {}) {
  const masters = servers.map((server) => createLockConnection(server.url));
  const [redis = createLockConnection('')] = masters;
  const emitter = createHttpEmitter({ app: 'shop', url, onWarning() {}, ...timing });
  const opened = vi.spyOn(emitter, 'open');
  const stats = () => opened.mock.results[0]?.value.stats();
  const options = { emitter, onWarning() {}, ...timing };
  const clients = {
    LockClient: () => new LockClient({ redis, ...options }),
    Redlock: () => new Redlock({ masters, ...options }),
  };
  onTestFinished(() => {
    for (const master of masters) master.disconnect();
  });
  return { redis, stats, clients };
}

it.each(['LockClient', 'Redlock'] as const)(
  'after flush() of a %s, the exporter has every event',
  async (name) => {
    // This clock stands still, so no timer sends the events, and flush() cannot run out of time.
    const { stats, clients } = open(sidecar.localUrl, { clock: new FakeClock() });
    const locks = clients[name]();
    await locks.withLock('lock:order:1', { leaseMs: 60_000, waitMs: 10_000 }, () => {});
    expect(stats()).toMatchObject({ emitted: 2, accepted: 0 });
    await locks.flush();
    expect(stats().accepted).toBe(2);
    await locks.close();
  },
);

it.each(['is not running', 'never answers'])(
  'flush() resolves if the exporter %s, and keeps the events',
  async (fault) => {
    const port = await freePort();
    const silent = createServer((socket) => socket.on('error', () => {}).unref());
    if (fault === 'never answers') await once(silent.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => void silent.close());
    const { stats, clients } = open(`http://127.0.0.1:${port}`);
    const locks = clients.LockClient();
    await locks.withLock('lock:order:2', { leaseMs: 60_000, waitMs: 10_000 }, () => {});
    await locks.flush();
    expect(stats()).toMatchObject({ accepted: 0, queued: 2 });
    await locks.close({ timeoutMs: 1 });
  },
);

it('a connection that is closed during the work is named by the error and the finding, and no outage is blamed', async () => {
  const { redis, clients } = open();
  const locks = clients.LockClient();
  const options = { leaseMs: 2000, waitMs: 10_000, watchdog: true };
  const error = await locks
    .withLock('lock:export:1', options, ({ signal }) => {
      redis.disconnect();
      return once(signal, 'abort');
    })
    .catch((lost) => lost);
  await locks.close();
  const get = async (path: string) => (await httpGet(sidecar.localUrl + path)).body;
  const { findings } = JSON.parse(await get('/api/v1/findings?resource=export'));
  expect(error.cause).toBeInstanceOf(Error);
  for (const text of [error.message, (await get(`/finding/${findings[0].id}`)).split('</style>')[1]]) {
    expect(text).toMatch(/connection to Redis was closed during the work.*process\.exit\(\)/s);
    expect(text).not.toMatch(/outage|BLPOP/);
  }
});
