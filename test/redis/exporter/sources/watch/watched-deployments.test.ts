// Runs again with other versions of Redis.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { ChangeListener } from '../../../../../exporter/redis/change-listener.js';
import { ClusterDeployment } from '../../../../../exporter/redis/cluster.js';
import { singleServer } from '../../../../../exporter/redis/deployment.js';
import { keySlot } from '../../../../../lua/key-slot.js';
import { startCluster } from '../../../../support/redis-cluster.js';
import { startSentinel } from '../../../../support/redis-sentinel.js';
import { startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { connectNode } from '../sweep/start-sampler.js';
import { startWatch } from './start-watch.js';

let ended: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ended.reverse()) await end();
  ended = [];
});

describe.each([
  ['tracking', ''],
  ['keyspace notifications', 'KA'],
])('a cluster watched by %s', (_, flags) => {
  it('reports the locks of every master, and does not count a slot migration as a release', async () => {
    const cluster = await startCluster({ masters: 3 });
    ended.push(() => cluster.stop());
    const admins = cluster.masters.map((server) => server.client());
    for (const admin of admins) await admin.config('SET', 'notify-keyspace-events', flags);
    if (flags) for (const admin of admins) await admin.call('ACL', 'SETUSER', 'default', '-client|tracking');
    const deployment = new ClusterDeployment({
      seeds: [{ host: '127.0.0.1', port: cluster.masters[0]?.port ?? 0 }],
      connect: ({ port }, name) => connectNode(port, {}, name),
      sweepReplicas: false,
    });
    const { seen, stop } = await startWatch(deployment);
    ended.push(stop);

    const client = cluster.client();
    const names = Array.from({ length: 30 }, (_, at) => `lock:${at}`);
    await Promise.all(names.map((name) => client.set(name, 'one', 'PX', 60_000, 'NX')));
    await waitFor(() => seen.grants.length === 30, { what: 'all grants' });
    const moving = names.find((name) => keySlot(Buffer.from(name)) < 5461) ?? '';
    await moveSlot(keySlot(Buffer.from(moving)), moving, admins, cluster.masters[1]?.port ?? 0);
    await Promise.all(names.filter((name) => name !== moving).map((name) => client.del(name)));
    await waitFor(() => seen.ends.length === 29, { what: 'the releases' });
    await client.del(moving);
    await waitFor(() => seen.counts.released === 30, { what: 'the last release' });
    expect([seen.grants.length, seen.ends.length, seen.counts.expired]).toEqual([30, 30, 0]);
  });
});

async function moveSlot(slot: number, name: string, admins: Redis[], port: number): Promise<void> {
  const [from, to] = admins;
  const [fromId, toId] = [String(await from?.cluster('MYID')), String(await to?.cluster('MYID'))];
  await to?.cluster('SETSLOT', slot, 'IMPORTING', fromId);
  await from?.cluster('SETSLOT', slot, 'MIGRATING', toId);
  await from?.migrate('127.0.0.1', port, '', 0, 5000, 'KEYS', name);
  await new Promise((resolve) => setTimeout(resolve, 200));
  for (const admin of admins) await admin.cluster('SETSLOT', slot, 'NODE', toId);
}

it.each(['kill', 'command'] as const)(
  'after a Sentinel failover by %s, the new master is watched, and a lock held throughout is not reported as ended',
  async (how) => {
    const setup = await startSentinel();
    ended.push(() => setup.stop());
    const address = {
      kind: 'sentinel',
      hosts: setup.sentinels,
      master: setup.masterName,
      role: 'master',
    } as const;
    const { seen, stop } = await startWatch(singleServer(connectNode(0, { connection: { address } })));
    ended.push(stop);
    await (await setup.master()).client().set('lock:a', 'one', 'PX', 60_000);
    await waitFor(() => seen.grants.length === 1, { what: 'the grant' });
    // The Sentinels can then not close the connections of the old master.
    await (await setup.master())
      .client()
      .call('ACL', 'SETUSER', 'default', '-client|kill', '-slaveof', '-replicaof');
    const next = (await setup.failover(how)).client();
    await waitFor(
      async () => seen.reason === 'ok' && (await next.info('clients')).includes('tracking_clients:1'),
      {
        what: 'a watch of the new master',
      },
    );
    // The announcement of the Sentinels may interrupt the watch once more, and hide a hold.
    let holds = 0;
    const isHoldSeen = async () => {
      for (const { key } of [...seen.grants]) if (key?.startsWith('lock:b')) await next.del(key);
      await next.set(`lock:b${++holds}`, 'one', 'PX', 60_000);
      return seen.ends.some((end) => seen.grants.some((grant) => grant.key === end.key));
    };
    await waitFor(isHoldSeen, { what: 'a grant and its release on the new master' });
    expect(seen.ends.filter(({ kind, key }) => kind !== 'release' || key === 'lock:a')).toEqual([]);
  },
);

it('an expiry that a watched replica publishes as a deletion is not counted as a release', async () => {
  const master = await startRedis({ args: ['--repl-diskless-sync-delay', '0'] });
  ended.push(() => master.stop());
  const replica = await startRedis({
    args: ['--replicaof', master.host, `${master.port}`, '--notify-keyspace-events', 'KEA'],
  });
  ended.push(() => replica.stop());
  const admin = replica.client();
  await admin.call('ACL', 'SETUSER', 'default', '-client|tracking');
  await waitFor(async () => (await admin.info('replication')).includes('master_link_status:up'), {
    what: 'the replica',
  });
  const { seen, stop } = await startWatch(singleServer(connectNode(replica.port)));
  ended.push(stop);
  await master.client().set('lock:a', 'one', 'PX', 3000);
  await waitFor(() => seen.events.all.length > 1, { what: 'the end' });
  expect(seen.events.of('release')).toEqual([]);
});

it('the change listener fails to connect, instead of retrying forever, when no Sentinel replies', async () => {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  ended.push(() => server.close());
  await once(server, 'listening');
  const hosts = [{ host: '127.0.0.1', port: (server.address() as AddressInfo).port }];
  const listener = new ChangeListener(
    {
      address: { kind: 'sentinel', hosts, master: 'm', role: 'master' },
      db: 0,
      user: undefined,
      readPassword: () => undefined,
      readTls: () => undefined,
      clock: systemClock(),
      random: () => 0.5,
    },
    { onNames: () => {}, onEvent: () => {}, onLost: () => {} },
  );
  await expect(listener.connect(2)).rejects.toThrow();
  listener.close();
  expect(connections).toBeLessThanOrEqual(2);
});
