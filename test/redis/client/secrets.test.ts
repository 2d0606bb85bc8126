import { inspect } from 'node:util';
import type { Cluster, Redis } from 'ioredis';
import { afterEach, expect, it } from 'vitest';
import { createLockConnection } from '../../../client/index.js';
import { systemClock } from '../../../contract/clock.js';
import { SampleRedis } from '../../../exporter/redis/connection.js';
import { seededRandom } from '../../support/ids.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';
import { closeClients, realClient } from './real-client.js';

const SECRET = 'wr0ng-s3cret';
const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  await closeClients();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function start(args: readonly string[] = []): Promise<number> {
  const server = await startRedis({ password: 'right', args });
  cleanUps.push(() => server.stop());
  return server.port;
}

/** All that a log could show of an error. */
const shown = (error: unknown) => inspect(error, { depth: null, showHidden: true });

const WITHOUT_AUTH = ['--rename-command', 'AUTH', ''];

it.each<[string, readonly string[], (port: number, onError: (error: Error) => void) => Redis | Cluster]>([
  ['a server', [], (port, onError) => createLockConnection({ port, password: SECRET, onError })],
  [
    'a server without the AUTH command',
    [...WITHOUT_AUTH, '--rename-command', 'HELLO', ''],
    (port, onError) => createLockConnection({ port, password: SECRET, onError }),
  ],
  [
    'a Cluster',
    [],
    (port, onError) =>
      createLockConnection({ cluster: [{ host: '127.0.0.1', port }], password: SECRET, onError }),
  ],
  [
    'a Sentinel',
    WITHOUT_AUTH,
    (port, onError) =>
      createLockConnection({ sentinels: [{ host: '127.0.0.1', port }], sentinelPassword: SECRET, onError }),
  ],
])(
  'the errors of a lock connection do not show the password when the login is refused by %s',
  async (_, args, connect) => {
    const errors: unknown[] = [];
    const keep = (error: unknown) => void errors.push(error);
    const redis = connect(await start(args), keep);
    cleanUps.push(() => redis.disconnect());
    for (const event of ['error', 'node error', 'sentinelError']) redis.on(event, keep);
    const { client } = realClient({ redis }, { commandTimeoutMs: 300 });
    keep(await client.tryAcquire('lock:a', { leaseMs: 1000 }));
    await waitFor(() => errors.length > 2, { what: 'errors of the connection' });
    expect(errors.map(shown).join('\n')).not.toContain(SECRET);
  },
);

it('no error of the exporter’s Redis connection shows the password', async () => {
  const errors: Error[] = [];
  const redis = new SampleRedis({
    address: { kind: 'tcp', host: '127.0.0.1', port: await start(WITHOUT_AUTH) },
    db: 0,
    user: undefined,
    readPassword: () => SECRET,
    readTls: () => undefined,
    clock: systemClock(),
    random: seededRandom,
    onError: (error) => errors.push(error),
  });
  cleanUps.push(() => redis.close());
  await waitFor(() => errors.length > 0, { what: 'an error of the connection' });
  expect(errors.map(shown).join('\n')).not.toContain(SECRET);
});

it.each([
  'redis://:wr0ng/s3cret@h:1',
  'redis://wr0ng:12#s3cret@h:1',
  'rediss://:s3cret:wr0ng@h:x',
  ':s3/cret@h',
])('the URL %s with an unencoded password is rejected, and the error does not show the password', (url) => {
  const connect = () => createLockConnection({ url, lazyConnect: true });
  expect(connect).toThrow(/percent-encoded/);
  try {
    connect();
  } catch (error) {
    expect(shown(error).replaceAll(/^ +at .*$/gm, '')).not.toMatch(/wr0ng|s3/);
  }
});
