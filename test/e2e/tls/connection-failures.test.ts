// One table of connection failures, on one server and on a Cluster, both with TLS and a password.
import dns from 'node:dns';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { inspect } from 'node:util';
import { Cluster, type Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createLockConnection } from '../../../client/index.js';
import { ignoreErrorsAfterDisconnect } from '../../../client/redis/late-socket-errors.js';
import { Cluster5 } from '../../peers/ioredis5.js';
import { closeClients, realClient } from '../../redis/client/real-client.js';
import { makeAuthority, tlsServerArgs } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { startCluster } from '../../support/redis-cluster.js';
import { type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { PATIENCE_MS, waitFor } from '../../support/wait-for.js';

const dir = makeTempDir('connection-failures');
const authority = makeAuthority(dir.path);
/** Like a managed service, the nodes announce IP addresses that their certificate does not name. */
const files = authority.issue('redis', 'DNS:localhost');
const read = (file: string) => readFileSync(file, 'utf8');
const TLS = { ca: read(authority.ca), cert: read(files.cert), key: read(files.key), servername: 'localhost' };
const { servername, ...WITHOUT_NAME } = TLS;
const PASSWORD = 'the-s3cret';
const LONG = { leaseMs: 600_000, waitMs: PATIENCE_MS };
/** One key for each of three masters, in their order. */
const KEYS = ['lock:{b}', 'lock:{c}', 'lock:{a}'] as const;

interface Address {
  host: string;
  port: number;
  username?: string;
  password?: string;
  tls: ConnectionOptions;
}

/** Starts servers with TLS. Returns them with the address of the first one. */
async function startWithTls<Servers extends object>(
  start: (next: () => Promise<RedisServerOptions>) => Promise<Servers>,
) {
  const ports: number[] = [];
  async function nodeOptions() {
    const port = await freePort();
    ports.push(port);
    const more = `--tls-cluster yes --tls-replication yes --masterauth ${PASSWORD} --repl-diskless-sync-delay 0`;
    const args = [...tlsServerArgs(port, authority.ca, files), ...more.split(' ')];
    return { password: PASSWORD, args: [...args, '--cluster-announce-ip', '127.0.0.1'] };
  }
  const servers = await start(nodeOptions);
  const address: Address = { host: '127.0.0.1', port: Number(ports[0]), password: PASSWORD, tls: TLS };
  return Object.assign(servers, { address });
}

const startOne = () => startWithTls(async (next) => startRedis(await next()));
const startMany = (replicasPerMaster = 0) =>
  startWithTls((server) => startCluster({ server, replicasPerMaster }));
let one: Awaited<ReturnType<typeof startOne>>;
let many: Awaited<ReturnType<typeof startMany>>;
let closedPort: number;

beforeAll(async () => {
  [one, many] = await Promise.all([startOne(), startMany()]);
  await many.masters[0]?.client().acl('SETUSER', 'partial', 'on', `>${PASSWORD}`, '~*', '+@all');
  closedPort = await freePort();
});
afterEach(async () => {
  await closeClients();
  vi.restoreAllMocks();
});
afterAll(async () => {
  await Promise.all([one.stop(), many.stop()]);
  dir.remove();
});

type Connect = (address: Address, more?: { onError(error: Error): void }) => Redis | Cluster;
const ourServer: Connect = (address, more) => createLockConnection({ ...address, ...more });
const ourCluster: Connect = ({ host, port, ...login }, more) =>
  createLockConnection({ cluster: [{ host, port }], ...login, ...more });
const ownCluster =
  (Class: unknown, options = {}): Connect =>
  ({ host, port, ...redisOptions }) => {
    const cluster = new (Class as typeof Cluster)([{ host, port }], {
      dnsLookup: (name, done) => done(null, name),
      redisOptions,
      ...options,
    }).on('error', () => {});
    // The test closes it during its reconnects.
    ignoreErrorsAfterDisconnect(cluster);
    return cluster;
  };

function open(connect: Connect, ...args: Parameters<Connect>) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const redis = connect(...args);
  onTestFinished(() => redis.disconnect());
  const { client } = realClient({ redis }, { commandTimeoutMs: 250 });
  return { redis, client, warnings: () => warn.mock.calls.map(([text]) => String(text)) };
}

interface Failure {
  title: string;
  change(): Partial<Address>;
  /** Overrides for a Cluster in which only the announced nodes refuse the connection. */
  ofCluster?: Partial<Address>;
  reason?: string;
  text: RegExp;
}

const FAILURES: Failure[] = [
  {
    title: 'a wrong password',
    change: () => ({ password: 'wrong-s3cret' }),
    reason: 'no_auth',
    text: /WRONGPASS/,
  },
  { title: 'no password', change: () => ({ password: '' }), reason: 'no_auth', text: /NOAUTH/ },
  {
    title: 'a user that the key’s server lacks',
    change: () => ({ username: 'partial' }),
    reason: 'no_auth',
    text: /WRONGPASS/,
  },
  {
    title: 'an untrusted certificate',
    change: () => ({ tls: { ...TLS, ca: [] } }),
    text: /self.signed|unable to/,
  },
  {
    title: 'no client certificate',
    change: () => ({ tls: { ca: TLS.ca, servername } }),
    text: /certificate required|EPIPE|ECONNRESET/,
  },
  { title: 'a certificate for another host', change: () => ({ tls: WITHOUT_NAME }), text: /altnames/ },
  {
    title: 'a certificate that does not name the key’s server',
    change: () => ({ tls: WITHOUT_NAME }),
    ofCluster: { host: 'localhost' },
    text: /altnames/,
  },
  { title: 'a closed port', change: () => ({ port: closedPort }), text: /ECONNREFUSED/ },
  {
    title: 'an unknown host',
    change() {
      const error = Object.assign(new Error('getaddrinfo ENOTFOUND'), { code: 'ENOTFOUND' });
      vi.spyOn(dns, 'lookup').mockImplementation(((...args: ((error: Error) => void)[]) =>
        setImmediate(() => args.at(-1)?.(error))) as never);
      return { host: 'localhost' };
    },
    text: /ENOTFOUND/,
  },
];

describe.each(FAILURES)('$title', ({ change, ofCluster, reason = 'connection', text }) => {
  const addressOf = (connect: Connect) =>
    connect === ourServer ? { ...one.address, ...change() } : { ...many.address, ...change(), ...ofCluster };
  const cause = { message: expect.stringMatching(text) };
  /** Repeats a call until it names the cause, because a busy machine can delay the handshake beyond a call's limit. */
  const explained = ({ client }: ReturnType<typeof open>, more = {}) =>
    expect
      .poll(() => client.tryAcquire(KEYS[2], { leaseMs: 1000 }))
      .toMatchObject({ reason, cause, ...more });

  describe.each([
    ['one server', ourServer],
    ['a Cluster', ourCluster],
  ])('on %s', (_, connect) => {
    it('fails calls with the cause, warns of it once, and lets the connection quit', async () => {
      const opened = open(connect, addressOf(connect));
      for (let call = 0; call < 2; call += 1) await explained(opened, { outcome: 'error' });
      expect(opened.warnings()).toEqual([expect.stringMatching(text)]);
      expect(await opened.redis.quit()).toBe('OK');
    });

    it('passes the cause to onError, without the password', async () => {
      const errors: Error[] = [];
      const { client, warnings } = open(connect, addressOf(connect), {
        onError: (error) => errors.push(error),
      });
      const result = await client.tryAcquire(KEYS[2], { leaseMs: 1000 });
      await expect.poll(() => errors).toContainEqual(expect.objectContaining(cause));
      expect(inspect([result, errors], { depth: null, showHidden: true })).not.toContain('s3cret');
      expect(warnings()).toEqual([]);
    });
  });

  it.each([
    ['ioredis 6', ownCluster(Cluster)],
    ['ioredis 5', ownCluster(Cluster5)],
    ['ioredis 6 without a ready check', ownCluster(Cluster, { enableReadyCheck: false })],
    ['ioredis 5 without a ready check', ownCluster(Cluster5, { enableReadyCheck: false })],
  ])('on the application’s Cluster of %s, fails calls with the cause', (_, connect) =>
    explained(open(connect, addressOf(connect))),
  );
});

it.each([
  ['one server', ourServer, () => one.address],
  ['a Cluster', ourCluster, () => many.address],
])(
  'a second error of a TLS socket that was closed does not end the process on %s',
  async (_, connect, address) => {
    const { redis } = open(connect, address());
    await once(redis, 'ready');
    const server = redis instanceof Cluster ? (redis.nodes()[0] as Redis) : redis;
    for (const closed of [server.duplicate(), server]) {
      await closed
        .on('error', () => {})
        .ping()
        .catch(() => {});
      await waitFor(() => closed.stream, { what: 'a socket' });
      closed.disconnect();
      const fail = () => closed.stream.emit('error', new Error('tlsv1 alert decode error'));
      expect(() => [fail(), fail()]).not.toThrow();
    }
  },
);

it('a Cluster gives no warning while it is healthy, moves a slot, fails over and loses a node', async () => {
  const cluster = await startMany(1);
  onTestFinished(() => cluster.stop());
  const { client, warnings } = open(ourCluster, cluster.address);
  const lockAll = async () => {
    for (const key of KEYS) await (await client.acquire(key, { ...LONG, fence: false })).release();
  };
  const admins = [...cluster.masters, ...cluster.replicas].map((server) => server.client());
  const [, second, , , , heir] = admins as [Redis, Redis, Redis, Redis, Redis, Redis];
  await lockAll();

  const [slot, owner] = [await second.cluster('KEYSLOT', KEYS[0]), await second.cluster('MYID')];
  for (const admin of admins.slice(0, 3)) await admin.cluster('SETSLOT', slot, 'NODE', owner);
  await lockAll();

  await heir.cluster('FAILOVER', 'TAKEOVER');
  await waitFor(async () => (await admins[2]?.info('replication'))?.includes('role:slave'), {
    what: 'the failover',
  });
  await lockAll();

  await cluster.masters[0]?.kill();
  await admins[3]?.cluster('FAILOVER', 'TAKEOVER');
  await client.acquire('lock:{f}', LONG);
  await lockAll();
  expect(warnings()).toEqual([]);
});
