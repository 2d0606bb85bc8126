// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { LIBRARIES } from '../../../../exporter/libraries/all.js';
import { OWN } from '../../../../exporter/libraries/known/own.js';
import { answerLocks, type ShownLock } from '../../../../exporter/store/queries/locks-answer.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { makeSampler } from '../sources/sweep/start-sampler.js';
import { LIBRARY_CASES, RENAMED_CASES } from './lock-commands.js';

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
beforeEach(() => redis.flushall());
afterAll(() => server.stop());

/** All locks as `/api/v1/locks` shows them with `--reveal-keys`. */
async function locksOf(library: string, keyPatterns: readonly string[], by: 'script' | 'commands') {
  const made = makeSampler(server.port, { by, selection: { keyPatterns, locksOf: [library] } });
  await made.sampler.tick();
  const options = { revealKeys: true, digestOf: String, holderOf: () => undefined, clientsOf: () => [] };
  const { locks } = answerLocks({ limit: 100 }, 'test', made.sampler, options);
  await made.stop();
  return locks;
}

const seen = ({ key, library, resource, holders, waiters, leftMs, ownerInfo }: ShownLock) => {
  return { key, library, resource, holders, waiters, expires: leftMs !== null, ownerInfo };
};

const CASES = [...LIBRARY_CASES, ...RENAMED_CASES];

it.each(CASES.flatMap((one) => (['script', 'commands'] as const).map((by) => ({ ...one, by }))))(
  'the $library lock $key is listed as one lock with its holder when read by $by',
  async ({ by, commands, keyPatterns = [], ...expected }) => {
    for (const [name = '', ...args] of commands) await redis.call(String(name), ...args);
    const { holders = 1, waiters = null, expires = true, ownerInfo = null } = expected;
    expect((await locksOf(expected.library, keyPatterns, by)).map(seen)).toEqual([
      { ...expected, holders, waiters, expires, ownerInfo },
    ]);
  },
);

it('every known lock library has a test case with its lock commands', () => {
  const tested = new Set([...LIBRARY_CASES.map(({ library }) => library), ...OWN.map(({ id }) => id)]);
  expect(LIBRARIES.map(({ id }) => id).filter((id) => !tested.has(id))).toEqual([]);
});

it('the holder details that each library declares in "shows" match those in its test cases', () => {
  const names = new Map([
    ['startedAtMs', 'start'],
    ['endsAtMs', undefined],
  ]);
  for (const { id, shows = [] } of LIBRARIES) {
    const cases = LIBRARY_CASES.filter(({ library }) => library === id);
    const seen = cases.flatMap(({ ownerInfo }) => Object.keys(ownerInfo ?? {}));
    const words = seen.map((name) => (names.has(name) ? names.get(name) : name));
    expect([id, [...shows].sort()]).toEqual([id, [...new Set(words)].filter(Boolean).sort()]);
  }
});
