import { afterEach, expect, it, vi } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import { ReconnectPauses, SampleRedis } from '../../../../../exporter/redis/connection.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';

const cleanUps: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

function connect(port: number, user?: string, password?: string): SampleRedis {
  const redis = new SampleRedis({
    address: { kind: 'tcp', host: '127.0.0.1', port },
    db: 0,
    user,
    readPassword: () => password,
    readTls: () => undefined,
    clock: systemClock(),
    random: () => 1,
  });
  cleanUps.push(() => redis.close());
  return redis;
}

async function start(acl: readonly string[] = []): Promise<RedisServer> {
  const server = await startRedis({ acl });
  cleanUps.push(() => server.stop());
  return server;
}

it('reconnects with exponential backoff while Redis is at maxclients, and succeeds once a slot is free', async () => {
  const pauses = vi.spyOn(ReconnectPauses.prototype, 'nextMs');
  cleanUps.push(() => pauses.mockRestore());
  const server = await start();
  const admin = server.client();
  await admin.config('SET', 'maxclients', '1');
  const redis = connect(server.port);
  let readyCalls = 0;
  redis.onReady(() => {
    readyCalls += 1;
  });
  await waitFor(() => pauses.mock.results.length >= 4, { what: 'four refusals' });
  expect(pauses.mock.results.slice(0, 4).map(({ value }) => value)).toEqual([100, 200, 400, 800]);
  expect([readyCalls, redis.explain('connection')]).toEqual([0, 'max_clients']);
  await admin.config('SET', 'maxclients', '100');
  await waitFor(() => readyCalls > 0, { what: 'the connection' });
  expect(await redis.batch([['PING']])).toEqual([Buffer.from('PONG')]);
});

it('the exporter’s connection is named redis-lock-exporter in CLIENT LIST', async () => {
  const server = await start();
  const redis = connect(server.port);
  await new Promise<void>((resolve) => redis.onReady(resolve));
  expect(await server.client().client('LIST')).toContain('name=redis-lock-exporter');
});

it('the connection still works when the ACL denies CLIENT SETNAME', async () => {
  const server = await start(['exporter on >pw resetchannels -@all ~lock:* +time']);
  const redis = connect(server.port, 'exporter', 'pw');
  await new Promise<void>((resolve) => redis.onReady(resolve));
  expect(await redis.batch([['TIME']])).toEqual([[expect.any(Buffer), expect.any(Buffer)]]);
});

it('explains a connection failure as command_timeout after Redis replied to only part of a pipeline', async () => {
  const redis = connect((await start()).port);
  await new Promise<void>((resolve) => redis.onReady(resolve));
  const answers = await redis.batch([['PING'], ['BLPOP', 'empty', 0]]);
  expect(answers.at(-1)).toBeInstanceOf(Error);
  expect(redis.explain('connection')).toBe('command_timeout');
});
