// Notes of a busy process that exits in its first abort listener, and the second connection that TLS needs for them.
import { readFileSync } from 'node:fs';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { createLockConnection, noEmitter } from '../../../client/index.js';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { closeClients, realClient } from '../../redis/client/real-client.js';
import { runNodeScript } from '../../support/node-script.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { tlsServers } from '../../support/tls-servers.js';

afterEach(closeClients);

const host = '127.0.0.1';
const emitter = { ...noEmitter(), sender: { app: 'shop', instance: 'pod-1' } };
const IMPORTS = { 'client/index.ts': 'LockClient, noEmitter, createLockConnection' };
const IOREDIS_5 = "new (await import('./test/peers/node_modules/ioredis5/built/index.js')).Redis";

async function setUp(kind = 'TLS') {
  const { path, remove } = makeTempDir('notes-tls');
  onTestFinished(remove);
  const servers = tlsServers(path, (stop) => onTestFinished(async () => void (await stop())));
  const read = (file: string) => readFileSync(file, 'utf8');
  const tls = { ca: read(servers.authority.ca), cert: read(servers.own.cert), key: read(servers.own.key) };
  const { server, port } = await (kind === 'Cluster'
    ? servers.startCluster(servers.own, ['--cluster-announce-ip', host])
    : servers.startSingle());
  const admin = server.client();
  const addressOf = async () => {
    if (kind === 'TCP') return { host, port: server.port };
    if (kind === 'Cluster') return { cluster: [{ host, port }], tls };
    if (kind !== 'Sentinel') return { host, port, tls };
    return {
      sentinels: [{ host, port: await servers.startSentinel(port) }],
      masterName: 'main',
      sentinelTls: tls,
      tls,
    };
  };
  const options = { ...(await addressOf()), connectionName: 'app', commandTimeoutMs: 20_000 };
  const noted = async () =>
    (await admin.xrange(NOTES_KEY, '-', '+'))
      .map(([, [, text]]) => JSON.parse(String(text)).event.resource)
      .sort();
  const connections = async () =>
    [...String(await admin.client('LIST')).matchAll(/^id=(\d+).* name=app /gm)].map(([, id]) => Number(id));
  return { admin, options, noted, connections };
}

/** The start of a script with two lock clients on one connection. `pause()` ends all their leases. */
const twoClients = (connection: string) => `
  const redis = ${connection};
  let pausedMs = 0;
  const pause = () => { pausedMs += 120_000; };
  const clock = { wallMs: () => Date.now() + pausedMs, monoMs: () => performance.now() + pausedMs, setTimer: () => ({ cancel() {} }) };
  const clients = [1, 2].map(() => new LockClient({ redis, clock, emitter: { ...noEmitter(), sender: { app: 'shop', instance: 'a' } }, onWarning() {} }));
  const take = (name, at = 0) => clients[at % 2].acquire('lock:' + name, { resource: name, leaseMs: 60_000 });
  const spare = (await import('./client/notes/spare-connection.ts')).SpareConnection.share(redis);
  while (spare && !spare.atExit) await new Promise((done) => setTimeout(done, 20));`;

test.each([
  { kind: 'TCP', losses: 80 },
  { kind: 'TLS', losses: 80 },
  { kind: 'TLS', end: 'throw new Error("crash")' },
  { kind: 'TLS', isBusy: false },
  { kind: 'TLS', connect: IOREDIS_5, more: { keyPrefix: 'app:', enableAutoPipelining: true } },
  { kind: 'Sentinel' },
  { kind: 'Cluster' },
])(
  'when a pause expires all leases and the process exits at the first loss, it still writes one loss note per lease ($kind, case %#)',
  async ({
    kind,
    losses = 3,
    end = 'process.exit(1)',
    isBusy = true,
    connect = 'createLockConnection',
    more,
  }) => {
    const { options, noted, connections } = await setUp(kind);
    const names = Array.from({ length: losses }, (_, at) => `job${at}`);
    const script = `${twoClients(`${connect}(${JSON.stringify({ ...options, ...more })})`)}
      const [first] = await Promise.all(${JSON.stringify(names)}.map(take));
      first.signal.addEventListener('abort', () => { ${end}; });
      process.on('exit', () => { process.exitCode = 0; });
      // The connection is idle once every reply has arrived and that turn of the event loop is over.
      await redis.ping();
      await new Promise(setImmediate);
      pause();
      if (${isBusy}) redis.info('server');
      first.isValid();`;
    runNodeScript(script, IMPORTS);
    await expect.poll(connections).toEqual([]);
    expect(await noted()).toEqual(names.sort());
  },
);

test('over TLS, a loss note written at exit reaches Redis even right after another note', async () => {
  const { options, noted } = await setUp();
  const script = `${twoClients(`createLockConnection(${JSON.stringify(options)})`)}
    const leases = [await take('first'), await take('second')];
    leases[1].signal.addEventListener('abort', () => process.exit(0));
    await redis.del('lock:first', 'lock:second');
    for (const lease of leases) lease.check();`;
  runNodeScript(script, IMPORTS);
  await expect.poll(noted).toEqual(['first', 'second']);
});

test.each(['TLS', 'Sentinel', 'Cluster'])(
  'the spare connection for loss notes does not keep the process alive after the main connection quits: %s',
  async (kind) => {
    const { options } = await setUp(kind);
    const script = `${twoClients(`createLockConnection(${JSON.stringify(options)})`)}
    await (await take('stock')).release();
    console.log(await redis.quit());`;
    expect(runNodeScript(script, IMPORTS)).toBe('OK\n');
  },
);

test('lock clients share one spare TLS connection for loss notes, which reconnects and closes with the last client', async () => {
  const { admin, options, connections, noted } = await setUp();
  const redis = createLockConnection(options);
  onTestFinished(() => redis.disconnect());
  const [one, other] = [realClient({ redis }, { emitter }).client, realClient({ redis }, { emitter }).client];
  const lease = await other.acquire('lock:stock:1', { leaseMs: 60_000, waitMs: 60_000 });
  await expect.poll(connections).toHaveLength(2);
  const first = await redis.client('ID');
  await one.close();
  await admin.client('KILL', 'ID', Number((await connections()).find((id) => id !== first)));
  await admin.del('lock:stock:1');
  await lease.release();
  await expect.poll(noted).toEqual(['stock']);
  await expect.poll(connections).toHaveLength(2);
  await other.close();
  await expect.poll(connections).toEqual([first]);
});

test.each(['TCP', 'TLS', 'Sentinel', 'Cluster'])(
  'a process that exits as soon as its lost work ends writes the note, and then the end: %s',
  async (kind) => {
    const { options, admin, connections } = await setUp(kind);
    const script = `${twoClients(`createLockConnection(${JSON.stringify(options)})`)}
    const lease = await take('job');
    pause();
    lease.committed();
    await new Promise((done) => redis.ping(done));
    lease.release();
    process.exit(0);`;
    runNodeScript(script, IMPORTS);
    await expect.poll(connections).toEqual([]);
    const entries = await admin.xrange(NOTES_KEY, '-', '+');
    expect(entries.map(([, [, text]]) => 'work' in JSON.parse(String(text)))).toEqual([false, true]);
  },
);

test.each([
  { rule: '+select', notes: 1 },
  { rule: '-select', notes: 0 },
])(
  'at exit, the spare connection writes a note only in the database of the locks ($rule)',
  async ({ rule, notes }) => {
    const { options, admin, connections } = await setUp();
    const script = `const redis = createLockConnection(${JSON.stringify({ ...options, db: 2 })});
    await new Promise((done) => redis.once('ready', done));
    const emitter = { ...noEmitter(), sender: { app: 'shop', instance: 'pod-1' } };
    // This client has no spare connection, and confirms the database of the main one.
    const first = new LockClient({ redis, onWarning() {} });
    await first.withLock('lock:first', { leaseMs: 60000, waitMs: 60000 }, () => {});
    await redis.acl('SETUSER', 'default', '${rule}');
    const locks = new LockClient({ redis, emitter, onWarning() {} });
    const lease = await locks.acquire('lock:job', { leaseMs: 60000, waitMs: 60000 });
    // The spare's second SELECT is the client's own, which follows the handshake.
    const selects = async () => /select:calls=(\\d+).*rejected_calls=(\\d+)/.exec(await redis.info('commandstats'));
    while ((await selects()).slice(1).reduce((sum, count) => sum + Number(count), 0) < 4);
    // The first check loads its script.
    await lease.check();
    await redis.del('lock:job');
    lease.signal.addEventListener('abort', () => process.exit(0));
    lease.check();
    // The note on the main connection stays in its buffer.
    redis.stream.cork();`;
    runNodeScript(script, IMPORTS);
    await expect.poll(connections).toEqual([]);
    await admin.acl('SETUSER', 'default', '+select');
    expect(await admin.dbsize()).toBe(0);
    await admin.select(2);
    expect(await admin.xlen(NOTES_KEY)).toBe(notes);
  },
);
