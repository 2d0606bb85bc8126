import type { Cluster, Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { aclLine } from '../../../exporter/redis/rights.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { UNLOCK } from '../../support/failover.js';
import { seededUuid } from '../../support/ids.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

type Client = Pick<Redis | Cluster, 'set' | 'eval' | 'get' | 'disconnect'>;

const LOGIN = 'exporter:PASSWORD@';
/** Long enough that a busy machine seldom hides the expiry. */
const LEASE_MS = 3000;
const TRIES = 5;

/** Creates the documented user, who may not run CONFIG. */
async function allow(servers: readonly RedisServer[]): Promise<void> {
  const [, ...words] = aclLine(['scan', 'script', 'watch', 'connections', 'cluster'], [['lock:', '']]).split(
    ' ',
  );
  for (const admin of servers.map((server) => server.client())) {
    await admin.call('ACL', ...words);
    await admin.quit();
  }
}

/** An exporter that has seen healthy holds of `stock` by an application that stays connected. */
async function watch(url: string, application: Client, ...more: string[]) {
  const flags = ['--watch-connections', '--reveal-keys', '--first-increment-hold', '0s', ...more];
  const exporter = await startExporterProcess(['--redis-url', url.replace('://', `://${LOGIN}`), ...flags]);
  onTestFinished(async () => void (await exporter.process.stop()));
  const total = async (name: string) => (await exporter.value(`redis_lock_${name}_total`)) ?? 0;
  await waitFor(() => /connections are watched/.test(exporter.process.stdout.text()), {
    what: 'the connections',
  });
  const work = async () => {
    const token = seededUuid();
    await application.set('lock:stock:0', token, 'PX', 60_000, 'NX');
    await application.eval(UNLOCK, 1, 'lock:stock:0', token);
    return total('observed_released');
  };
  await waitFor(async () => (await work()) >= 4 * TRIES, { what: 'releases' });
  let keys = 0;
  /** Lets a lock of this holder expire, and returns its finding. Tries again if a stall of the exporter hid the end. */
  const expire = async (holder: () => Client, meanwhile = async (_: Client) => {}, awaited = /./) => {
    for (let tries = 0; tries < TRIES; tries += 1) {
      const [key, client, unknown] = [`lock:stock:${++keys}`, holder(), await total('observed_unknown_ends')];
      await client.set(key, seededUuid(), 'PX', LEASE_MS, 'NX');
      await meanwhile(client);
      const find = async () => {
        await application.get('lock:stock:0').catch(() => {});
        const { findings } = JSON.parse(await (await fetch(`${exporter.localUrl}/api/v1/findings`)).text());
        const own = findings.find((one: { key: string }) => one.key === key);
        return awaited.test(own?.connections ?? '') ? own : (await total('observed_unknown_ends')) > unknown;
      };
      const finding = await waitFor(find, { what: `the evidence about ${key}` });
      if (finding !== true) return finding;
    }
    throw new Error('no expiry was seen');
  };
  const late = () => expire(() => application, undefined, /open|closed|unseen/);
  const killed = (holder: () => Client) => expire(holder, async (client) => client.disconnect());
  return { exporter, total, work, expire, late, killed };
}

async function onServer() {
  const server = await startRedis({ unixSocket: true });
  onTestFinished(() => server.stop());
  await allow([server]);
  return { server, ...(await watch(server.url, server.client())) };
}

const ALIVE = { kind: 'expired', connections: 'open', holderSeenAlive: true };

it('with --watch-connections, an expiry counts as an overrun if the holder is still connected, but not if it was killed', async () => {
  const { server, late, killed, total, exporter } = await onServer();
  const finding = await late();
  expect(finding).toMatchObject(ALIVE);
  expect((await killed(() => server.client())).connections).toBe('closed');
  expect(await total('overruns')).toBe(1);
  const page = await fetch(`${exporter.localUrl}/finding/${finding.id}`);
  expect(await page.text()).toContain('by inference the holder was alive');
});

it('an expiry with a connected holder counts as an overrun only after MONITOR stops waiting for its late release', async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const admin = server.client();
  await admin.acl('SETUSER', 'exporter', 'on', '>PASSWORD', '~*', '&*', '+@all');
  const { late, total, work, exporter } = await watch(server.url, admin, '--trace', 'always');
  await waitFor(() => exporter.value('redis_lock_tracing', { mode: 'always' }), { what: 'the trace' });
  await work();
  expect(await late()).toMatchObject({ connections: 'open', trace: { holder: 'awaited' } });
  expect(await total('overruns')).toBe(0);

  await admin.acl('SETUSER', 'exporter', '-monitor');
  for (const [, id = ''] of String(await admin.client('LIST')).matchAll(/^id=(\d+) .* flags=\w*O/gm))
    await admin.client('KILL', 'ID', id);
  expect(await waitFor(() => total('overruns'), { what: 'the overrun' })).toBe(1);
});

it('an expiry is not counted as an overrun if a connection pool closed the connection that took the lock', async () => {
  const { server, expire, total } = await onServer();
  const replace = async (client: Client) => {
    await server.client().ping();
    client.disconnect();
  };
  expect((await expire(() => server.client(), replace)).connections).toBe('closed');
  expect(await total('overruns')).toBe(0);
});

it('an expiry is not counted as an overrun if the holder’s host keeps its connections open but sends nothing', async () => {
  const { server, expire, late, total } = await onServer();
  const elsewhere = server.client({ path: server.unixSocket ?? '' });
  const admin = server.client();
  await Promise.all([elsewhere.ping(), admin.ping()]);
  expect((await expire(() => elsewhere)).connections).toBe('silent');
  await waitFor(async () => /addr=\/.* idle=(?:[3-9]|\d\d)/.test(String(await admin.client('LIST'))), {
    what: 'its silence',
  });
  expect(await late()).toMatchObject(ALIVE);
  expect(await total('overruns')).toBe(1);
});

it('with Sentinel, --watch-connections counts late holders as overruns, but not a killed holder or a failover', async () => {
  const setup = await startSentinel();
  onTestFinished(() => setup.stop());
  await allow(setup.servers);
  const hosts = setup.sentinels.map(({ host, port }) => `${host}:${port}`).join();
  const connect = () => setup.client().on('error', () => {});
  const { late, killed, total } = await watch(`redis+sentinel://${hosts}/${setup.masterName}`, connect());
  expect((await killed(connect)).connections).toBe('closed');
  expect(await late()).toMatchObject(ALIVE);
  const ends = async () =>
    (await total('observed_expired')) + (await total('observed_unknown_ends')) + (await total('likely_lost'));
  const [before, victim] = [await ends(), connect()];
  await victim.set('lock:stock:failover', seededUuid(), 'PX', 5 * LEASE_MS, 'NX');
  victim.disconnect();
  await setup.failover('kill');
  await waitFor(async () => (await ends()) > before, { what: 'the end of the hold' });
  expect(await late()).toMatchObject(ALIVE);
  expect(await total('overruns')).toBe(2);
});

it('in a cluster, an expiry counts as an overrun if the holder is still connected, but not if it was killed', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  await allow(cluster.masters);
  const url = `redis+cluster://${cluster.masters.map(({ host, port }) => `${host}:${port}`).join()}`;
  const application = cluster.client();
  const { late, killed, total } = await watch(url, application);
  expect(await late()).toMatchObject(ALIVE);
  expect((await killed(() => cluster.client())).connections).toBe('closed');
  expect(await total('overruns')).toBe(1);
});
