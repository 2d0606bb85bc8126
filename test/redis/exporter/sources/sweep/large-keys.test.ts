import type { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { LockReader } from '../../../../../exporter/libraries/lock-reader.js';
import { ALL_KEYS } from '../../../../../exporter/libraries/patterns.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import type { ConnectedNode } from '../../../../../exporter/redis/deployment.js';
import { MAX_BYTES, MAX_ITEMS, SMALL_BYTES } from '../../../../../lua/exporter/collection-limits.js';
import type { CommandGroup, LiveKey } from '../../../../../lua/exporter/sampling-scripts.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { connectNode } from './start-sampler.js';

const WITHOUT_SIZES =
  'old on >secret -@all ~* +time +pttl +type +getrange +hscan +sscan +zrange +info +client|setname +select +scan +evalsha +eval';
const OLD_USER = { user: 'old', readPassword: () => 'secret' };
const HUGE = 'x'.repeat(2 * MAX_BYTES);
const HUEY = 'huey.results.shop';

let server: RedisServer;
let redis: Redis;
let hasFieldTtls: boolean;
const nodes: ConnectedNode[] = [];
beforeAll(async () => {
  server = await startRedis({ acl: [WITHOUT_SIZES] });
  redis = server.client();
  hasFieldTtls = ((await redis.call('COMMAND', 'INFO', 'HPTTL')) as unknown[])[0] !== null;
});
beforeEach(async () => {
  await redis.flushall();
});
afterEach(() => {
  for (const node of nodes.splice(0)) node.redis.close();
});
afterAll(() => server.stop());

const names = (count: number, prefix = 'item-') => Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const fields = (count: number) => names(count).flatMap((name) => [name, 'v']);
const factsOf = (key: string, live: LiveKey) =>
  new LockReader(new LockRecognizer()).read(key, live, 0)?.facts;

/** How often the server has run these commands since the last call. */
async function takeCalls(...commands: string[]): Promise<number> {
  const stats = await redis.info('commandstats');
  await redis.config('RESETSTAT');
  const calls = stats.matchAll(new RegExp(`cmdstat_(?:${commands.join('|')})(?:\\|\\w+)?:calls=(\\d+)`, 'g'));
  return [...calls].reduce((sum, [, count]) => sum + Number(count), 0);
}

describe.each(['script', 'commands'] as const)('reading large keys by %s', (by) => {
  async function connect(connection = {}) {
    const refused: CommandGroup[] = [];
    const node = connectNode(server.port, {
      by: by === 'script' ? 'fallback' : by,
      connection: { commandTimeoutMs: 60_000, ...connection },
      onRefused: (group) => refused.push(group),
      onFallback: () => expect.unreachable('the script was refused'),
    });
    nodes.push(node);
    await node.redis.untilReady(60_000);
    await takeCalls();
    const read = async (key: string) => (await node.query([Buffer.from(key)])).readings[0] as LiveKey;
    return { node, read, refused };
  }

  it.each<[string, () => Promise<unknown>]>([
    ['a huge value', () => redis.hset('k', 'data', HUGE)],
    ['a huge field name', () => redis.hset('k', HUGE, 1)],
    ['a huge member of a set', () => redis.sadd('k', HUGE)],
    ['a huge member of a sorted set', () => redis.zadd('k', 1, HUGE)],
    ['one huge field among 900 small ones', () => redis.hset('k', ...fields(900), 'data', HUGE)],
    ['a huge last member', () => redis.zadd('k', ...names(200).flatMap((name) => [1, name]), 2, HUGE)],
  ])('reports a key with %s as too large, without reading its items', async (_what, write) => {
    await write();
    const { read } = await connect();
    expect(await read('k')).toMatchObject({ state: 'there', unread: 'too_large' });
    expect(await takeCalls('hscan', 'sscan', 'zrange')).toBe(0);
  });

  it('reports a set with too many items as too large after a single size check', async () => {
    await redis.sadd('k', names(MAX_ITEMS + 1));
    const { read } = await connect();
    expect((await read('k')).unread).toBe('too_large');
    expect(await takeCalls('memory', 'sscan')).toBe(1);
  });

  it('sends no size-check command for a string key, and exactly one for a small hash', async () => {
    await redis.set('string', HUGE);
    await redis.hset('hash', '285475da-9152-4c83-822a-67ee2f116a79:52', 1);
    const { read } = await connect();
    expect((await read('string')).unread).toBe('too_large');
    expect(await takeCalls('memory', 'hlen', 'strlen', 'hpttl')).toBe(0);
    expect(factsOf('hash', await read('hash'))).toMatchObject({ library: 'redisson', isTooLarge: false });
    expect(await takeCalls('memory', 'hlen', 'hpttl')).toBe(1);
  });

  it('splits many medium-sized keys over several requests, and reads each key once', async () => {
    const keys = names(12);
    for (const key of keys) await redis.hset(key, key, 1, 'data', 'x'.repeat(MAX_BYTES / 2));
    const { node } = await connect();
    const holderOf = (reading: unknown) =>
      ((reading as LiveKey).reply as Buffer[]).map(String).find((item) => item.startsWith('item-'));
    const step = await node.step({ cursor: '0', lockKeys: ALL_KEYS, count: 1000 });
    const found = [...step.keys];
    expect(found.map(({ reading }) => holderOf(reading))).toEqual(found.map(({ name }) => name));
    expect(await takeCalls('hscan')).toBe(keys.length);
    const { readings } = await node.query(keys.map((key) => Buffer.from(key)));
    expect(readings.map(holderOf)).toEqual(keys);
    // A deferred key is measured again.
    expect(await takeCalls('memory')).toBeGreaterThan(1.5 * keys.length);
  });

  it('reports a hash as too large when only some of its fields were read and none of them names a holder', async () => {
    await redis.hset('lock:a', ...fields(600));
    const live = await (await connect()).read('lock:a');
    expect([live.unread, factsOf('lock:a', live)?.isTooLarge]).toEqual(['part', true]);
  });

  it('finds a huey lock in a hash with hundreds of task results, and none in a hash with only results', async () => {
    await redis.hset(HUEY, ...fields(800));
    const { read } = await connect();
    expect(factsOf(HUEY, await read(HUEY))).toBeUndefined();
    await redis.hset(HUEY, 'shop.lock.backup', 1);
    expect(factsOf(HUEY, await read(HUEY))).toMatchObject({ library: 'huey', owner: { job: 'backup' } });
  });

  it('reads without a size check when the ACL denies MEMORY USAGE, and tries that command only once', async () => {
    await redis.hset('k', 'holder', 1, 'data', 'x'.repeat(SMALL_BYTES));
    await redis.call('ACL', 'LOG', 'RESET');
    const { read, refused } = await connect(OLD_USER);
    for (let at = 0; at < 3; at += 1) expect(factsOf('k', await read('k'))?.holders).toBe(1);
    const entries = (await redis.call('ACL', 'LOG')) as unknown[][];
    const counts = entries.filter((entry) => /memory/.test(entry.join())).map(([, count]) => count);
    expect([refused, counts]).toEqual([['sizes'], [1]]);
  });

  it('reports the longest TTL of the lock fields as the TTL of a huey hash, and asks for field TTLs only once if Redis lacks them', async () => {
    await redis.hset(HUEY, 'shop.lock.a', 1, 'shop.lock.b', 1, 'result', 'pickled');
    const { read, refused } = await connect();
    if (!hasFieldTtls) {
      for (let at = 0; at < 3; at += 1) expect((await read(HUEY)).leftMs).toBeNull();
      expect(await redis.info('errorstats')).toMatch(/errorstat_ERR:count=1\b/);
      expect(refused).toEqual(['field_ttls']);
      return;
    }
    await redis.call('HEXPIRE', HUEY, 3600, 'FIELDS', 1, 'shop.lock.a');
    expect((await read(HUEY)).leftMs).toBeNull();
    await redis.call('HEXPIRE', HUEY, 7200, 'FIELDS', 1, 'shop.lock.b');
    expect(Math.round(Number((await read(HUEY)).leftMs) / 3_600_000)).toBe(2);
    await redis.expire(HUEY, 3600);
    expect(Math.round(Number((await read(HUEY)).leftMs) / 3_600_000)).toBe(1);
  });
});
