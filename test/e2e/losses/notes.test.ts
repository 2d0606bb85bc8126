import { once } from 'node:events';
import { createServer, request as httpRequest } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Cluster, Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { createHttpEmitter, type Lease, LockClient, Redlock } from '../../../client/index.js';
import { NOTE_FIELD, NOTES_KEY } from '../../../contract/loss-notes.js';
import type { ShownFinding } from '../../../exporter/findings/shown-finding.js';
import { NOTE_RIGHTS } from '../../../exporter/redis/rights.js';
import { keySlot } from '../../../lua/key-slot.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { untilWatching } from '../../support/until-watching.js';
import { waitFor } from '../../support/wait-for.js';

const LOST = 'redis_lock_lost_total';
const LAST_EVENT = 'redis_lock_last_event_timestamp_seconds';
const LEASE = { leaseMs: 120_000, waitMs: 60_000 };

async function own<T extends { stop(): Promise<unknown> }>(starting: Promise<T>): Promise<T> {
  const started = await starting;
  onTestFinished(async () => void (await started.stop()));
  return started;
}

function tempPath(): string {
  const dir = makeTempDir('notes');
  onTestFinished(() => dir.remove());
  return dir.path;
}

async function start(...flags: string[]) {
  const exporter = await startExporterProcess([
    ...flags,
    '--reveal-keys',
    '--first-increment-hold=0s',
    '--shutdown-grace=0s',
  ]);
  onTestFinished(async () => void (await exporter.process.stop()));
  const get = async (path: string) => (await httpGet(exporter.localUrl + path)).body;
  const findings = async (): Promise<ShownFinding[]> => JSON.parse(await get('/api/v1/findings')).findings;
  const noted = (key: string) =>
    waitFor(async () => (await findings()).find((one) => one.key === key && one.loss), {
      what: `the note of ${key}`,
    });
  const shows = (family: string, labels = {}) =>
    waitFor(() => exporter.value(family, labels), { what: family });
  return { ...exporter, get, findings, noted, shows };
}

function unheardEmitter() {
  return createHttpEmitter({
    app: 'shop',
    instance: 'pod-7',
    url: `unix:${tempPath()}/none.sock`,
    exitFlushMs: 0,
    onWarning() {},
  });
}

/** A lock client whose posts reach nobody. */
async function pod(redis: Redis | Cluster) {
  if (redis.status !== 'ready') await once(redis, 'ready');
  const locks = new LockClient({ redis, emitter: unheardEmitter(), onWarning() {} });
  onTestFinished(async () => void (await locks.close()));
  const lose = async (key: string) => {
    const lease = await locks.acquire(key, LEASE);
    await redis.del(key);
    await lease.release();
  };
  return { locks, lose };
}

it('a loss note from a client with keyPrefix and auto-pipelining counts once across an exporter restart; sidecars ignore it', async () => {
  const redis = await own(startRedis());
  const flags = [
    '--redis-url',
    redis.url,
    '--key-prefix=app:lock:',
    '--ignore=theirs:*',
    '--state-dir',
    tempPath(),
  ];
  const [first, sidecar] = await Promise.all([
    start(...flags),
    start('--redis-url', redis.url, '--sample-mode=held'),
  ]);
  await (await pod(redis.client())).lose('theirs:1');
  await (await pod(redis.client({ keyPrefix: 'app:', enableAutoPipelining: true }))).lose('lock:stock:1');
  const { id, resource } = await first.noted('app:lock:stock:1');
  expect([resource, await first.value(LOST, { detected_by: 'note' })]).toEqual(['stock', 1]);
  expect(await first.get(`/finding/${id}`)).toContain('pod-7');
  await first.process.stop();

  const next = await start(...flags);
  await next.shows(LAST_EVENT, { resource });
  expect(await next.findings()).toMatchObject([{ id, hasEmitter: true }]);
  expect([await next.value(LOST), await sidecar.value(LAST_EVENT)]).toEqual([undefined, undefined]);
});

it.each([0, 2])(
  'in database %i, a sidecar names the loss in each note of a silent client as the central exporter does',
  async (db) => {
    const redis = await own(startRedis());
    const admin = redis.client({ db });
    const sidecar = await start('--redis-url', redis.url, '--sample-mode=held');
    const calls = [
      ['order:17'],
      ['checkout:acme:42'],
      ['lock:stock:1', 'app:'],
      ['k:1', '', 'chosen'],
    ] as const;
    let isSilent = false;
    const proxy = createServer((request, response) => {
      if (isSilent) return void request.destroy();
      const { method, headers, url } = request;
      const passed = httpRequest(sidecar.localUrl + url, { method, headers }, (reply) =>
        reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
      );
      request.pipe(passed.on('error', () => response.destroy()));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void proxy.close().closeAllConnections());
    await once(proxy, 'listening');
    const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const holds: { key: string; lease: Lease }[] = [];
    for (const [key, keyPrefix = '', resource] of calls) {
      const emitter = createHttpEmitter({ app: 'shop', url, exitFlushMs: 0, onWarning() {} });
      const locks = new LockClient({ redis: redis.client({ db, keyPrefix }), emitter, onWarning() {} });
      onTestFinished(async () => void (await locks.close({ timeoutMs: 0 })));
      const lease = await locks.acquire(key, { ...LEASE, ...(resource && { resource }) });
      holds.push({ key: keyPrefix + key, lease });
    }
    await expect.poll(async () => JSON.parse(await sidecar.get('/api/v1/locks')).matching).toBe(calls.length);

    const central = await start('--redis-url', redis.url);
    isSilent = true;
    for (const { key, lease } of holds) await admin.del(key).then(() => lease.check());
    const names = (exporter: typeof central) =>
      Promise.all(holds.map(({ key }) => exporter.noted(key).then((one) => `${one.store} ${one.resource}`)));
    expect(await names(sidecar)).toEqual(await names(central));
    expect((await names(central)).at(-1)).toBe(db ? 'db2 chosen' : 'default chosen');
    expect(await sidecar.value(LOST)).toBe(calls.length);
  },
);

it('an exporter given only a Redis URL finds the loss note of a lock that it never saw, in another database', async () => {
  const redis = await own(startRedis());
  await (await pod(redis.client({ db: 3 }))).lose('billing:1');
  const exporter = await start(redis.url, '--trace=always');
  expect(await exporter.noted('billing:1')).toMatchObject({ store: 'db3' });
  await (await pod(redis.client())).lose('lock:stock:1');
  await exporter.noted('lock:stock:1');
  expect(await exporter.value(LOST)).toBe(1);
  expect(await exporter.metrics()).not.toMatch(/resource="[^"]*(fence|losses)/);
});

it('a loss note from before the start is found in another database, which is neither scanned nor watched for it', async () => {
  const redis = await own(startRedis());
  const { lose } = await pod(redis.client({ db: 3 }));
  await lose('lock:billing:1');
  const monitor = await redis.client().monitor();
  onTestFinished(() => monitor.disconnect());
  const commands = new Set<string>();
  monitor.on('monitor', (_time, [name], _source, db) => db === '3' && commands.add(name.toLowerCase()));
  const exporter = await start('--redis-url', redis.url);
  expect(await exporter.noted('lock:billing:1')).toMatchObject({ store: 'db3' });
  await exporter.shows(LAST_EVENT, { store: 'db3' });
  await lose('lock:billing:2');
  expect(await exporter.shows(LOST, { store: 'db3' })).toBe(1);
  expect(['xrevrange', 'scan', 'subscribe'].filter((name) => commands.has(name))).toEqual(['xrevrange']);
  expect(await exporter.value('redis_lock_up', { store: 'db3' })).toBeUndefined();
});

it('the exporter keeps reading loss notes after their key had the wrong type, a huge entry, or restarted stream ids', async () => {
  const redis = await own(startRedis());
  const admin = redis.client();
  const { lose } = await pod(redis.client());
  await admin.set(NOTES_KEY, 'text');
  const { shows, noted, value } = await start('--redis-url', redis.url);
  const rejected = (reason: string) => shows('redis_lock_exporter_events_rejected_total', { reason });
  await rejected('wrong_type');
  await admin
    .multi()
    .del(NOTES_KEY)
    .xadd(NOTES_KEY, '*', NOTE_FIELD, 'x'.repeat(17 * 2 ** 20))
    .exec();
  await rejected('out_of_range');
  expect(await admin.info('stats')).toMatch(/total_net_output_bytes:\d{1,7}\r/);
  await admin.multi().del(NOTES_KEY).xadd(NOTES_KEY, '9999999999999-0', 'other', 'field').exec();
  await lose('lock:stock:1');
  await noted('lock:stock:1');
  await admin.del(NOTES_KEY);
  await lose('lock:stock:2');
  await noted('lock:stock:2');
  expect([await value(LOST), await rejected('missing_field'), await rejected('wrong_type')]).toEqual([
    2, 1, 1,
  ]);
});

it.each(['~lock:* +@all', '~lock:* ~redis* +@all -xrevrange'])(
  'an exporter with the ACL %s is denied loss notes once, and reads them after a grant of the permissions and a reload',
  async (rules) => {
    const redis = await own(startRedis({ acl: [`exporter on >secret allchannels ${rules}`] }));
    const admin = redis.client();
    const { locks, lose } = await pod(redis.client());
    const lease = await locks.acquire('lock:stock:0', LEASE);
    const {
      process: child,
      get,
      noted,
    } = await start('--redis-url', redis.url.replace('//', '//exporter:secret@'));
    await waitFor(async () => (await get('/api/v1/verdict')).includes(NOTE_RIGHTS), { what: 'the warning' });
    expect(await child.stdout.next(/loss notes/, { what: 'the log line' })).toContain(NOTE_RIGHTS);
    await lease.release();
    await lose('lock:stock:1');
    await admin.call('ACL', 'SETUSER', 'exporter', ...NOTE_RIGHTS.split(' '));
    signalProcess(child.pid, 'SIGHUP');
    await noted('lock:stock:1');
    expect(((await admin.call('ACL', 'LOG')) as unknown[][]).map(([, count]) => count)).toEqual([1]);
  },
);

it('with Sentinel, a loss note counts once across a failover, and a loss during the failover is attributed to it', async () => {
  const set = await own(startSentinel());
  const url = `redis+sentinel://127.0.0.1:${set.sentinels[0]?.port}/${set.masterName}`;
  const { noted, value, shows } = await start('--redis-url', url);
  await shows('redis_lock_watching');
  const redis = set.client();
  const { locks, lose } = await pod(redis);
  const lease = await locks.acquire('lock:order:1', LEASE);
  await lose('lock:stock:1');
  await noted('lock:stock:1');
  await set.failover('kill');
  await waitFor(() => redis.del('lock:order:1').catch(() => undefined), { what: 'the new master' });
  await lease.release();
  await noted('lock:order:1');
  expect([await value(LOST, { detected_by: 'failover' }), await value(LOST)]).toEqual([1, 2]);
});

it('in a Cluster, the exporter keeps reading loss notes after their slot migrates to another master', async () => {
  const cluster = await own(startCluster());
  const { noted, value } = await start(
    '--redis-url',
    `redis+cluster://127.0.0.1:${cluster.masters[0]?.port}`,
  );
  const { lose } = await pod(cluster.client());
  await lose('lock:stock:1');
  await noted('lock:stock:1');

  const slot = keySlot(Buffer.from(NOTES_KEY));
  const at = Math.floor((3 * slot) / 16_384);
  const [from, to, third] = [0, 1, 2].map((step) => cluster.masters[(at + step) % 3]?.client()) as [
    Redis,
    Redis,
    Redis,
  ];
  const toId = await to.cluster('MYID');
  await to.cluster('SETSLOT', slot, 'IMPORTING', await from.cluster('MYID'));
  await from.cluster('SETSLOT', slot, 'MIGRATING', toId);
  // The slot also has the key of the resource's budget, until that expires.
  const keys = await from.cluster('GETKEYSINSLOT', slot, 10);
  await from.call('MIGRATE', '127.0.0.1', Number(to.options.port), '', 0, 60_000, 'KEYS', ...keys);
  for (const node of [to, from, third]) await node.cluster('SETSLOT', slot, 'NODE', toId);
  await lose('lock:stock:2');
  await noted('lock:stock:2');
  expect(await value(LOST)).toBe(2);
});

/** A held Redlock whose first master has dropped its key, and an exporter that watches that master. */
async function redlockAfterFlush({ hasEmitter = true, rights = '+@all', trace = 'off' }) {
  const watched = await own(startRedis({ acl: [`exporter on >secret allchannels ~* ${rights}`] }));
  const masters = [watched, await own(startRedis()), await own(startRedis())].map((one) => one.client());
  const exporter = await start(
    '--redis-url',
    watched.url.replace('//', '//exporter:secret@'),
    '--trace',
    trace,
  );
  await untilWatching(exporter);
  const redlock = new Redlock({
    masters,
    ...(hasEmitter && { emitter: unheardEmitter() }),
    commandTimeoutMs: 60_000,
    onWarning() {},
  });
  onTestFinished(() => redlock.close({ workMs: 0, timeoutMs: 0 }));
  const untilHeld = (count: number) =>
    expect.poll(async () => JSON.parse(await exporter.get('/api/v1/locks')).matching).toBe(count);
  for (let round = 0; round < 4; round += 1) {
    await redlock.withLock('lock:billing:1', LEASE, () => untilHeld(1));
    await untilHeld(0);
  }
  const lease = await redlock.acquire('lock:billing:1', LEASE);
  await untilHeld(1);
  await masters[0]?.flushdb();
  await expect.poll(exporter.findings).toHaveLength(1);
  return { ...exporter, lease, masters };
}

it.each(['off', 'always'])(
  'a Redlock that the watched master drops is listed, and pages only once its majority is gone (trace: %s)',
  async (trace) => {
    const { lease, masters, findings, noted, value } = await redlockAfterFlush({ trace });
    expect(await lease.renew()).toMatchObject({ outcome: 'renewed' });
    // These later losses take longer to be listed than any evidence from the renewal.
    const { lose } = await pod(masters[0] as Redis);
    for (const key of ['lock:stock:1', 'lock:stock:2']) await lose(key).then(() => noted(key));
    const billing = { resource: 'billing' };
    expect((await findings()).at(-1)).toMatchObject({ ...billing, kind: 'likely_lost', cause: 'flush' });
    expect(await value(LAST_EVENT, billing)).toBeUndefined();
    expect(await value('redis_lock_likely_lost_total')).toBeFalsy();

    await masters[1]?.flushdb();
    await lease.check();
    await noted('lock:billing:1');
    expect(await value(LOST, billing)).toBe(1);
  },
);

it.each([
  ['its client has no emitter', { hasEmitter: false }],
  ['the exporter may not read loss notes', { rights: '+@all -xrevrange' }],
])('a Redlock that the watched master drops pages at once if %s', async (_, setup) => {
  const { value } = await redlockAfterFlush(setup);
  expect(await value(LOST)).toBe(1);
});
