import { SECOND } from '../clock.js';
import type { Words } from '../redis/protocol.js';
import { modelScript } from '../redis/script.js';
import { type Caller, evalScript, type Lock, type LockRequest, type Recipe } from './recipe.js';

export const RELEASE = modelScript(
  `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
   return redis.call('del', KEYS[1])`,
  (call, [key = ''], [token]) => (call('get', key) === token ? call('del', key) : 0),
);

export const RENEW = modelScript(
  `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
   return redis.call('pexpire', KEYS[1], ARGV[2])`,
  (call, [key = ''], [token, leaseMs = '']) =>
    call('get', key) === token ? call('pexpire', key, leaseMs) : 0,
);

export const SAVE = modelScript(
  `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
   redis.call('set', KEYS[2], '{"saved":true}', 'EX', ARGV[3])
   return ARGV[2] == 'with-pttl' and redis.call('pttl', KEYS[1]) or 1`,
  (call, [key = '', state = ''], [token, check, seconds = '']) => {
    if (call('get', key) !== token) return 0;
    call('set', state, '{"saved":true}', 'EX', seconds);
    return check === 'with-pttl' ? call('pttl', key) : 1;
  },
);

interface Grant extends LockRequest {
  readonly value: string;
  readonly atMs: number;
}

/** A lock that is a string, taken by SET with NX. */
interface StringRecipe extends Pick<Recipe, 'keyOf' | 'lateSign' | 'repeatsValue'> {
  readonly value: (caller: Caller) => string;
  readonly setOptions: (leaseMs: number) => Words;
  /** It retries for this long even if the caller does not ask it to wait. */
  readonly leastWaitMs?: number;
  readonly pollMs?: number;
  readonly release: (by: Caller, grant: Grant) => Promise<unknown>;
}

function stringRecipe(recipe: StringRecipe): Recipe {
  const {
    keyOf,
    lateSign,
    repeatsValue = false,
    setOptions,
    release,
    leastWaitMs = 0,
    pollMs = 100,
  } = recipe;
  const acquire = async (caller: Caller, request: LockRequest): Promise<Lock | undefined> => {
    const { process, send } = caller;
    const { key, leaseMs, waitMs } = request;
    const value = recipe.value(caller);
    const untilMs = process.monoMs() + Math.max(waitMs, leastWaitMs);
    while ((await send('SET', key, value, ...setOptions(leaseMs))) === null) {
      if (process.monoMs() + pollMs > untilMs) return undefined;
      await process.sleep(pollMs);
    }
    const grant = { ...request, value, atMs: process.monoMs() };
    return {
      keep: async () => (await evalScript(send, RENEW, [key], [value, String(leaseMs)])) === 1,
      save: (by, check) => evalScript(by.send, SAVE, [key, 'state:latest'], [value, check, '3600']),
      release: (by) => release(by, grant),
    };
  };
  return {
    keyOf,
    lateSign,
    repeatsValue,
    scripts: [RELEASE, RENEW, SAVE],
    open: (caller) => ({ acquire: (request) => acquire(caller, request) }),
  };
}

const inMs = (leaseMs: number) => ['NX', 'PX', String(leaseMs)];
const inSeconds = (leaseMs: number) => ['EX', String(Math.ceil(leaseMs / SECOND)), 'NX'];
const byScript = ({ send }: Caller, { key, value }: Grant) => evalScript(send, RELEASE, [key], [value]);

export const STRING_RECIPES = {
  /** redis-py: a UUID of version 1, and a script that compares it. */
  token: stringRecipe({
    keyOf: (resource, id) => `lock:${resource}:${id}`,
    lateSign: 'token',
    value: ({ chance }) => chance.uuid(1).replaceAll('-', ''),
    setOptions: inMs,
    release: byScript,
  }),
  /** redis-semaphore, with the default retries of redlock: for two seconds, with one token. */
  retries: stringRecipe({
    keyOf: (resource, id) => `mutex:${resource}:${id}`,
    lateSign: 'token',
    value: ({ chance }) => chance.uuid(),
    setOptions: (leaseMs) => ['PX', String(leaseMs), 'NX'],
    leastWaitMs: 2 * SECOND,
    pollMs: 200,
    release: byScript,
  }),
  /** The session locks of phpredis: the token is the same for all requests of a worker. */
  'host-pid': stringRecipe({
    keyOf: (resource, id) => `${resource}:${id}_LOCK`,
    lateSign: 'command',
    repeatsValue: true,
    value: ({ process, thread }) => `web-${process.host.split('.').at(-1)}|${5890 + thread}`,
    setOptions: inMs,
    release: byScript,
  }),
  /** Written by hand on Spring's RedisTemplate. */
  'get-del': stringRecipe({
    keyOf: (resource, id) => `${resource}:lock:${id}`,
    lateSign: 'command',
    value: ({ chance }) => chance.uuid(),
    setOptions: inSeconds,
    release: async ({ send }, { key, value }) => (await send('GET', key)) === value && send('DEL', key),
  }),
  /** Written by hand with a transaction. */
  'watch-del': stringRecipe({
    keyOf: (resource, id) => `lock:${resource}:${id}`,
    lateSign: 'command',
    value: ({ chance }) => chance.uuid(),
    setOptions: inSeconds,
    release: (by, { key, value }) =>
      by.session(async (send) => {
        await send('WATCH', key);
        if ((await send('GET', key)) !== value) return await send('UNWATCH');
        return await Promise.all([send('MULTI'), send('DEL', key), send('EXEC')]);
      }),
  }),
  /** Written by hand, with a constant. A late holder deletes the lock of the next. */
  'plain-del': stringRecipe({
    keyOf: (resource, id) => `lock:${resource}:${id}`,
    lateSign: 'command',
    repeatsValue: true,
    value: () => '1',
    setOptions: inSeconds,
    release: ({ send }, { key }) => send('DEL', key),
  }),
  /** Celery's recipe on Django's cache: a holder that is past its lease does not release. */
  'silent-if-late': stringRecipe({
    keyOf: (resource, id) => `:1:${resource}-lock-${id}`,
    lateSign: 'nothing',
    repeatsValue: true,
    value: ({ process }) => `celery$${process.uuid}`,
    setOptions: (leaseMs) => ['NX', 'EX', String(Math.ceil(leaseMs / SECOND))],
    release: async ({ process, send }, { key, leaseMs, atMs }) =>
      process.monoMs() < atMs + leaseMs && send('DEL', key),
  }),
};
