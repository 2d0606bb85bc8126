import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../../../support/free-port.js';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../../../support/redis-server.js';
import { redisErrors } from '../../../../support/resp-reply.js';
import { type RespStub, type StubHandler, startRespStub } from '../../../../support/resp-stub.js';
import { waitFor } from '../../../../support/wait-for.js';
import { makeSampler, type TestSampler, type TestSamplerOptions } from './start-sampler.js';

const undo: (() => unknown)[] = [];

function make(port: number, options: TestSamplerOptions = {}): TestSampler {
  const made = makeSampler(port, options);
  undo.push(() => made.stop());
  return made;
}

async function start(options: RedisServerOptions = {}): Promise<RedisServer> {
  const server = await startRedis(options);
  undo.push(() => server.stop());
  return server;
}

async function stub(handler: StubHandler): Promise<RespStub> {
  const made = await startRespStub({ handler });
  undo.push(() => made.stop());
  return made;
}

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

it('the sampler withdraws its sample when Redis is killed, and recovers when Redis restarts', async () => {
  const server = await start();
  const client = server.client();
  await client.set('lock:a', 'v');
  const { sampler, records, keys } = make(server.port);
  await sampler.tick();
  expect([records.up, keys()]).toEqual(['ok', ['lock:a']]);
  await server.kill();
  await sampler.tick();
  expect([records.up, keys(), records.errors]).toEqual(['connection', [], ['connection']]);
  expect(sampler.state()).toMatchObject({ status: 'failed', reason: 'connection', last: { keys: 1 } });
  await server.restart();
  await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
  expect([keys(), records.last.resources.size]).toEqual([[], 0]);
});

describe('a server that is replaced behind the same address during a truncated scan', () => {
  const names = Array.from({ length: 3000 }, (_, at) => `lock:n:${at}`);

  async function cutRound(options: TestSamplerOptions) {
    const rights = '+select +time +evalsha +eval +scan +pttl +type +getrange';
    const server = await start({ acl: [`exporter on >secret resetchannels -@all ~lock:* ${rights}`] });
    await server.client().mset(names.flatMap((name) => [name, 'v']));
    const made = make(server.port, { ...options, limits: { maxKeys: 900 } });
    await made.sampler.tick();
    expect(made.records.last.truncated).toBe(true);
    return { server, ...made };
  }

  async function replace(server: RedisServer): Promise<void> {
    await server.kill();
    await server.restart();
    const others = Array.from({ length: 2000 }, (_, at) => `lock:other:${at}`);
    await server.client().mset(others.flatMap((name) => [name, 'v']));
  }

  it.each([
    ['INFO', {}],
    [
      'the connection, where INFO is not allowed',
      { connection: { user: 'exporter', readPassword: () => 'secret' } },
    ],
  ])('has its old keys dropped, after the change is detected by %s', async (_, options) => {
    const { server, sampler, keys, records } = await cutRound(options as TestSamplerOptions);
    await replace(server);
    await waitFor(() => sampler.tick().then(() => records.up === 'ok' && keys().length > 0), {
      what: 'a sample of the other server',
    });
    expect(records.last.truncated).toBe(true);
    expect(keys().filter((name) => names.includes(name))).toEqual([]);
  });
});

it('a sampler that starts before Redis takes a sample as soon as Redis is up, without waiting for a tick', async () => {
  const port = await freePort();
  const { sampler, records } = make(port);
  sampler.start();
  expect(records.withdrawn).toEqual(['starting']);
  await waitFor(() => records.errors.length > 0, { what: 'a failed sample' });
  await start({ args: ['--port', String(port)] });
  await waitFor(() => records.up === 'ok', { what: 'a good sample' });
});

it('the sampler reports loading only while Redis is loading its data', async () => {
  let loading = true;
  const lying = await stub((_args, { command }) => {
    if (command === 'TIME') return ['1700000000', '0'];
    if (command !== 'EVALSHA') return undefined;
    return loading ? redisErrors.loading() : undefined;
  });
  const { sampler, records } = make(lying.port);
  await sampler.tick();
  expect(records.up).toBe('loading');
  loading = false;
  await sampler.tick();
  expect(records.up).not.toBe('loading');
});

it('the sampler reports command_timeout while Redis is frozen, and recovers when it resumes', async () => {
  const server = await start();
  await server.client().set('lock:a', 'v');
  const { sampler, records, keys } = make(server.port, { connection: { commandTimeoutMs: 200 } });
  await sampler.tick();
  await server.pause();
  await sampler.tick();
  expect([records.up, keys()]).toEqual(['command_timeout', []]);
  // Also in the moment in which the silent connection is given up and a new one is not there yet.
  for (let looks = 0; looks < 4; looks += 1) await sampler.tick();
  expect(new Set(records.withdrawn)).toEqual(new Set(['command_timeout']));
  expect(records.samples).toHaveLength(1);
  await server.resume();
  await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
  expect(keys()).toEqual(['lock:a']);
});

describe('the sampler’s login to Redis', () => {
  const SECRET = 'p@ss:w/o#r%d,"$}';

  it('reports no_auth for a wrong password, and rereads the password on the next connect', async () => {
    const server = await start({ password: SECRET });
    let password = 'wrong';
    const { sampler, records } = make(server.port, { connection: { readPassword: () => password } });
    await sampler.tick();
    expect(records.up).toBe('no_auth');
    password = SECRET;
    await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
  });

  it('uses the configured user, not the default user, even without a password', async () => {
    const acl = ['exporter on nopass resetchannels -@all ~lock:* +@read +@scripting +select +time'];
    const server = await start({ acl });
    await server.client().set('lock:a', 'v');
    await server.client().acl('SETUSER', 'default', 'resetkeys');
    const { sampler, records, keys } = make(server.port, { connection: { user: 'exporter' } });
    await sampler.tick();
    expect([records.up, keys()]).toEqual(['ok', ['lock:a']]);
  });

  it('reports no_auth instead of using the default user when the configured user’s password is missing', async () => {
    const server = await start({ acl: ['exporter on >secret ~* +@all'] });
    const { sampler, records } = make(server.port, { connection: { user: 'exporter' } });
    await sampler.tick();
    expect(records.up).toBe('no_auth');
  });

  it('reports no_auth when Redis requires a password and none is configured', async () => {
    const server = await start({ password: SECRET });
    const { sampler, records } = make(server.port);
    await sampler.tick();
    expect(records.up).toBe('no_auth');
  });
});

it('the sampler fails for a database that does not exist, instead of falling back to database 0', async () => {
  const server = await start();
  await server.client().set('lock:zero', 'v');
  const { sampler, records, keys } = make(server.port, { connection: { db: 999 } });
  await sampler.tick();
  await sampler.tick();
  expect([records.up, records.samples.length, keys()]).toEqual(['other', 0, []]);
});

it('a sweep skips keys that return MOVED, and counts them as errors with reason moved', async () => {
  const lying = await stub((args, { command }) => {
    const key = String(args[1]);
    if (command === 'TIME') return ['1700000000', '0'];
    if (command === 'EVALSHA') return redisErrors.noPerm('evalsha');
    if (command === 'SCAN') return ['0', ['lock:here', 'lock:there']];
    if (key === 'lock:there') return redisErrors.moved(1, '127.0.0.1', 1);
    if (command === 'PTTL') return 5000;
    return command === 'TYPE' ? 'string' : 'token';
  });
  const { sampler, records, keys } = make(lying.port, { by: 'fallback' });
  await sampler.tick();
  expect([records.up, records.errors, keys()]).toEqual(['ok', ['moved'], ['lock:here']]);
});

it('a malformed script reply fails the sample with bad_reply, without crashing the process', async () => {
  const lying = await stub((_args, { command }) => {
    if (command === 'TIME') return ['1700000000', '0'];
    return command === 'EVALSHA' ? ['whatever', 'this', 'is'] : undefined;
  });
  const { sampler, records } = make(lying.port);
  await sampler.tick();
  expect(records.up).toBe('bad_reply');
});

it.each(['x', undefined])(
  'every sample reports max_clients while Redis has too many clients, with or without a password (password: %s)',
  async (password) => {
    const server = await start(password === undefined ? {} : { password });
    const admin = server.client();
    await admin.config('SET', 'maxclients', '1');
    const { sampler, records } = make(server.port, { connection: { readPassword: () => password } });
    for (let looks = 0; looks < 4; looks += 1) await sampler.tick();
    expect(new Set(records.withdrawn)).toEqual(new Set(['max_clients']));
    await admin.config('SET', 'maxclients', '100');
    await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
  },
);
