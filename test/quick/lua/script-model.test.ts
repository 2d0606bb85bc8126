import * as fc from 'fast-check';
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { isQueued, isShared } from '../../../contract/forms.js';
import type { FormArgs } from '../../../lua/arguments.js';
import { BINDINGS, keysOf } from '../../../lua/bindings.js';
import { nameScript, runScript, type ScriptConnection } from '../../../lua/connection.js';
import { fenceKey } from '../../../lua/fence-key.js';
import { FORM_SCRIPTS } from '../../../lua/forms/form-scripts.js';
import { helperKey, helperKeys } from '../../../lua/forms/helper-keys.js';
import { runs } from '../../support/properties.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { formOf, suffixOf } from '../../unit/client/model/model-queue.js';
import { ModelRedis } from '../../unit/client/model/model-redis.js';
import { type Request, readRequest, replyTo } from '../../unit/client/model/model-wire.js';

const KEY = 'lock:a';
/** Time passes in whole units and everything ends at half ones, so that the real time of the test does not matter. */
const UNIT_MS = 1_000_000;
/** Ahead of every clock, so that script and model count the same fences. */
const FIRST_FENCE = 8_000_000_000_000_000;
const PASS_TIME = `
  for at, key in ipairs(KEYS) do
    if at < 3 and redis.call('TYPE', key).ok == 'zset' then
      for _, member in ipairs(redis.call('ZRANGE', key, 0, -1)) do redis.call('ZINCRBY', key, -ARGV[1], member) end
    end
    local left = redis.call('PTTL', key)
    assert(left ~= -1, 'a key without an expiry')
    redis.call('PEXPIRE', key, left - ARGV[1])
  end`;

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
afterAll(() => server.stop());

const anyStep = (suffixes: string[]) =>
  fc.record({
    operation: fc.constantFrom(
      'acquire',
      'acquire',
      'acquire',
      'release',
      'renew',
      'check',
      'confirm',
      'wait',
    ),
    token: fc
      .tuple(fc.constantFrom('a', 'b', 'c', 'rle~d'), fc.constantFrom(...suffixes))
      .map((parts) => parts.join('.')),
    leaseMs: fc.nat(2).map((units) => (units + 0.5) * UNIT_MS),
    waits: fc.constantFrom(true, true, false),
    outer: fc.constantFrom(undefined, undefined, undefined, 'a', 'b'),
    passesQueue: fc.boolean(),
  });

/** The reply without the server's clock, and with its rest of a lease in half units. */
function comparable(reply: object) {
  const { serverUs: _, grantUs: __, latestGrantUs: ___, leftMs, ...rest } = reply as Record<string, number>;
  return { ...rest, left: leftMs && Math.round((2 * leftMs) / UNIT_MS) };
}

function connectTo(model: ModelRedis): ScriptConnection {
  return {
    evalsha: async (sha, keyCount, ...rest) => replyTo(model, readRequest(sha, keyCount, rest)),
    eval: () => Promise.reject(new Error('the model knows every script')),
  };
}

/** Calls the script of the lock type that the token names. */
function send(connection: ScriptConnection, { name, args }: Request, form: FormArgs): Promise<object> {
  if (formOf(args.token) !== 'plain' || name === 'confirm') return FORM_SCRIPTS[name](connection, args, form);
  const { source, argv, decode } = BINDINGS[name];
  return runScript<object>(connection, nameScript(source), keysOf(args), argv(args), decode);
}

it.each([
  [['fair']],
  [['read', 'write']],
  [['reentrant.1', 'reentrant.2']],
  [['redlock']],
  [['read', 'fair', 'reentrant.1']],
  [['plain', 'read', 'fair']],
])(
  'the Lua script and the in-memory model reply identically to random calls for lock types %j',
  async (suffixes) => {
    const steps = fc.array(anyStep(suffixes), { minLength: 30, maxLength: 60 });
    const timed = [KEY, helperKey(fenceKey(KEY), 'timeouts'), helperKey(fenceKey(KEY), 'queue')];
    await fc.assert(
      fc.property(steps, async (all) => {
        let nowMs = Date.now();
        const model = new ModelRedis('model', () => nowMs * 1000);
        const firstGrant = `${FIRST_FENCE} 0000000000000001`;
        model.set(fenceKey(KEY), firstGrant);
        await redis.multi().flushall().set(fenceKey(KEY), firstGrant).exec();
        for (const [at, { operation, token, leaseMs, waits, outer, passesQueue }] of all.entries()) {
          if (operation === 'confirm' && formOf(token) !== 'redlock') continue;
          if (operation === 'wait') {
            nowMs += UNIT_MS;
            await redis.eval(PASS_TIME, timed.length, ...timed, UNIT_MS);
            continue;
          }
          const waiterTimeoutMs = waits && isQueued(formOf(token)) ? 1.5 * UNIT_MS : 0;
          const form = {
            helperKeys: helperKeys(fenceKey(KEY)),
            fenceTtlMs: UNIT_MS,
            waiterTimeoutMs,
            maxWaiters: 3,
          };
          const args = {
            ...form,
            key: KEY,
            fenceKey: fenceKey(KEY),
            token,
            leaseMs,
            fence: FIRST_FENCE + at,
            ...(outer && isShared(formOf(token)) && { joinedToken: outer + suffixOf(token), passesQueue }),
          };
          const request = { name: operation, args };
          const expected = await send(connectTo(model), request, form);
          expect(comparable(await send(redis, request, form))).toEqual(comparable(expected));
        }
      }),
      { numRuns: runs(200) },
    );
  },
);
