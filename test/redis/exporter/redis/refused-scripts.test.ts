// Runs again with other versions of Redis.
import { afterEach, expect, it } from 'vitest';
import { startRedis } from '../../../support/redis-server.js';
import { errorReply, type RespReply, redisErrors, type WireReply } from '../../../support/resp-reply.js';
import { type RespStub, startRespStub } from '../../../support/resp-stub.js';
import { holdKey } from '../sources/sweep/held.js';
import { makeSampler, type TestSampler, type TestSamplerOptions } from '../sources/sweep/start-sampler.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** A real Redis behind a door that answers scripts without keys itself. */
async function startDoor(refuse: () => WireReply | undefined, prelude = ''): Promise<{ door: RespStub }> {
  const redis = await startRedis();
  const client = redis.client();
  const pass = ([name, ...args]: Buffer[]) =>
    client.callBuffer(String(name), ...args).then(
      (reply) => reply as RespReply,
      (error: Error) => errorReply(error.message),
    );
  const door = await startRespStub({
    handler: (args, { command }) => {
      const isKeyless = command.startsWith('EVAL') && String(args[2]) === '0';
      if (prelude && command === 'EVAL') return pass(args.with(1, Buffer.from(prelude + args[1])));
      return (isKeyless ? refuse() : undefined) ?? pass(args);
    },
  });
  undo.push(
    () => redis.stop(),
    () => door.stop(),
  );
  await client.set('lock:a', 'token', 'PX', 60_000);
  await client.rpush('lock:queue', 'waiter');
  return { door };
}

function make(port: number, options: TestSamplerOptions = {}): TestSampler {
  const made = makeSampler(port, { by: 'fallback', ...options });
  undo.push(() => made.stop());
  return made;
}

it.each([
  ['ElastiCache Serverless', 'ERR Lua scripts without any input keys are not supported'],
  ['a proxy that routes by key', "CROSSSLOT Keys in request don't hash to the same slot"],
  ['a server without EVAL', "ERR unknown command 'evalsha', with args beginning with: 'f00' '0' 'lock:*' "],
  ['a server with a non-standard error message', 'ERR operation not permitted'],
])(
  'when %s rejects scripts without keys, scans and reads of held keys fall back to plain commands',
  async (_, refusal) => {
    const { door } = await startDoor(() => errorReply(refusal));
    const swept = make(door.port);
    await swept.sampler.tick();
    await swept.sampler.tick();
    expect([swept.records.up, swept.records.errors, swept.keys()]).toEqual(['ok', [], ['lock:a']]);
    expect(swept.sampler.find(undefined, 10_000).locks[0]?.owner).not.toBeNull();
    expect(door.requestsOf('EVALSHA')).toHaveLength(1);
    const held = make(door.port, { mode: 'held' });
    holdKey(held.ledger, 'lock:a', 'token');
    await held.sampler.tick();
    expect([held.records.up, held.records.errors, held.keys()]).toEqual(['ok', [], ['lock:a']]);
  },
);

/** Dragonfly runs the script, and fails each command for a key that it has not declared. `pcall` returns that error. */
const ONLY_DECLARED_KEYS = `local real = redis
  local redis = setmetatable({}, { __index = real })
  function redis.pcall(name, ...)
    if name == 'SCAN' or name == 'TIME' then return real.pcall(name, ...) end
    return { err = 'script tried accessing undeclared key, key: ' .. select(1, ...) }
  end
`;

it.each(['sweep', 'held'] as const)(
  'in mode %s, reads fall back to plain commands on a server that lets scripts use only declared keys',
  async (mode) => {
    const { door } = await startDoor(() => undefined, ONLY_DECLARED_KEYS);
    const { sampler, records, keys, ledger } = make(door.port, mode === 'held' ? { mode } : {});
    holdKey(ledger, 'lock:a', 'token');
    await sampler.tick();
    expect([records.up, records.errors, keys()]).toEqual(['ok', [], ['lock:a']]);
  },
);

it.each([
  ['loading', redisErrors.loading()],
  ['busy', redisErrors.busy()],
  [
    'master_down',
    errorReply("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."),
  ],
  ['cluster_down', redisErrors.clusterDown()],
])(
  'a temporary %s error does not make the sampler fall back from its script to plain commands',
  async (reason, answer) => {
    let isPassing = true;
    const { door } = await startDoor(() => (isPassing ? answer : undefined));
    const { sampler, records } = make(door.port);
    await sampler.tick();
    expect([records.up, door.requestsOf('SCAN')]).toEqual([reason, []]);
    isPassing = false;
    await sampler.tick();
    expect([records.up, door.requestsOf('SCAN')]).toEqual(['ok', []]);
  },
);

it('the sampler retries a rejected script after a reconnect, because the server may have changed', async () => {
  let isRefused = true;
  const { door } = await startDoor(() =>
    isRefused ? errorReply('ERR Lua scripts are not supported') : undefined,
  );
  const { sampler, records } = make(door.port);
  await sampler.tick();
  isRefused = false;
  const scans = door.requestsOf('SCAN').length;
  door.cutAll();
  await sampler.tick();
  await sampler.tick();
  expect([records.up, door.requestsOf('SCAN').length]).toEqual(['ok', scans]);
});
