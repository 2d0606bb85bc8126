// Runs again with other versions of Redis.
import { afterEach, expect, test, vi } from 'vitest';
import { createLockConnection, type LockConnection } from '../../../client/index.js';
import { CLIENT_RIGHTS } from '../../support/client-rights.js';
import { freePort } from '../../support/free-port.js';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

const login = { username: 'app', password: 'pw', onError: () => {} };
const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  await closeClients();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  vi.restoreAllMocks();
});

async function start(options: RedisServerOptions): Promise<RedisServer> {
  const server = await startRedis(options);
  cleanUps.push(() => server.stop());
  return server;
}

async function expectLocks(redis: LockConnection & { disconnect(): void }): Promise<void> {
  cleanUps.push(() => redis.disconnect());
  const { client } = realClient({ redis });
  const lease = await client.acquire('lock:a', { leaseMs: 5000, waitMs: 5000 });
  expect(await lease.release()).toEqual({ outcome: 'released' });
}

test('locking works on a Redis whose INFO command is disabled', async () => {
  const { port } = await start({ args: ['--rename-command', 'INFO', ''] });
  await expectLocks(createLockConnection({ host: '127.0.0.1', port, onError: () => {} }));
});

test('locking works with the minimal ACL permissions, and ioredis prints no warning', async () => {
  const print = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const { port } = await start({ acl: [`app on >pw ${CLIENT_RIGHTS}`] });
  await expectLocks(createLockConnection({ host: '127.0.0.1', port, ...login }));
  expect(print).not.toHaveBeenCalled();
});

test('locking works on a Cluster with the minimal ACL permissions plus CLUSTER SLOTS', async () => {
  const print = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const bus = String(await freePort());
  const server = await start({
    args: ['--cluster-enabled', 'yes', '--cluster-port', bus, '--cluster-announce-ip', '127.0.0.1'],
    acl: [`app on >pw ${CLIENT_RIGHTS} +cluster|slots`],
  });
  const admin = server.client();
  await admin.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
  const isUp = async () => String(await admin.cluster('INFO')).includes('cluster_state:ok');
  await waitFor(isUp, { what: 'the cluster to be up' });
  await expectLocks(createLockConnection({ cluster: [{ host: '127.0.0.1', port: server.port }], ...login }));
  expect(print).not.toHaveBeenCalled();
});
