import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../contract/lock-id.js';
import { prefixPattern, toLuaPattern } from '../../../exporter/libraries/patterns.js';
import {
  type KeyReading,
  loadSamplingScripts,
  type StepArgs,
} from '../../../lua/exporter/sampling-scripts.js';
import { seededHex } from '../../support/ids.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { live } from '../../support/sampled-keys.js';
import { bindScripts, isRefusal, makeLock } from './lock-store.js';

const MAX_VALUE_BYTES = 1024;
const defaults: StepArgs = {
  cursor: '0',
  pattern: 'lock:*',
  count: 100,
  without: [],
  maxValueBytes: MAX_VALUE_BYTES,
  names: [],
};

describe('the step script, which scans for lock keys', () => {
  let server: RedisServer;
  let redis: Redis;
  beforeAll(async () => {
    server = await startRedis();
    redis = server.client();
  });
  beforeEach(async () => {
    await redis.flushall();
    await redis.config('RESETSTAT');
  });
  afterAll(() => server?.stop());

  const step = (args: Partial<StepArgs> = {}) => loadSamplingScripts().step(redis, { ...defaults, ...args });

  /** A whole sweep, by key; a key that comes twice is kept once. */
  const sweep = async (args: Partial<StepArgs> = {}) => {
    const keys = new Map<string, KeyReading>();
    let cursor = '0';
    let steps = 0;
    do {
      const reply = await step({ ...args, cursor });
      for (const { name, reading } of reply.keys) keys.set(name, reading);
      cursor = reply.cursor;
      steps += 1;
    } while (cursor !== '0');
    return { keys, steps };
  };

  it('returns the TTL, type and owner digest of each matching key', async () => {
    const lock = makeLock('lock:a');
    await bindScripts(redis).acquire(lock.mine);
    await redis.set('lock:for-ever', 'x');
    await redis.hset('lock:hash', 'f', 'v');
    await redis.set('other:a', 'x');
    const { keys } = await sweep();
    expect([...keys.keys()].sort()).toEqual(['lock:a', 'lock:for-ever', 'lock:hash']);
    expect(keys.get('lock:a')).toMatchObject({ type: 'string', owner: ownerDigest(lock.mine.token) });
    const { leftMs } = keys.get('lock:a') as { leftMs: number };
    expect(leftMs > 0 && leftMs <= 30_000).toBe(true);
    expect(keys.get('lock:for-ever')).toMatchObject({ leftMs: null, owner: ownerDigest('x') });
    expect(keys.get('lock:hash')).toMatchObject({ leftMs: null, type: 'hash', owner: null });
  });

  it('returns the server time', async () => {
    const [seconds] = await redis.time();
    const { serverUs } = await step();
    expect(Math.abs(serverUs / 1_000_000 - Number(seconds))).toBeLessThan(60);
  });

  it('returns binary key names byte for byte', async () => {
    const names = ['l\xff\x00 \n', 'l\x80'];
    for (const name of names) await redis.set(Buffer.from(name, 'latin1'), 'x');
    const { keys } = await sweep({ pattern: Buffer.from('l*') });
    expect([...keys.keys()].sort()).toEqual(names.sort());
    expect((await sweep({ pattern: Buffer.from([0x6c, 0x80, 0x2a]) })).keys.size).toBe(1);
  });

  it('keeps every byte of names, values and fields', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    const name = Buffer.concat([Buffer.from('lock:锁\u2028'), bytes]);
    await redis.set(name, name);
    await redis.hset('lock:hash', bytes, name);
    const { keys } = await sweep();
    expect(keys.get(name.toString('latin1'))).toEqual({ ...live(null, ownerDigest(name)), reply: name });
    expect(keys.get('lock:hash')).toEqual({ ...live(null, null, 'hash'), reply: [bytes, name] });
  });

  it('fails, and does not round expiries, when another script has lowered the precision of cjson', async () => {
    await redis.eval('cjson.encode_number_precision(3)', 0);
    try {
      await expect(step()).rejects.toThrow('precision of cjson');
    } finally {
      await redis.eval('cjson.encode_number_precision(14)', 0);
    }
  });

  it('returns several thousand keys in one call', async () => {
    const names = Array.from({ length: 3500 }, (_, at) => `lock:${'x'.repeat(at % 40)}${at}`);
    await redis.mset(names.flatMap((name) => [name, name]));
    const reply = await step({ count: 1_000_000 });
    const seen = new Map(Array.from(reply.keys, ({ name, reading }) => [name, reading]));
    expect([reply.cursor, reply.found]).toEqual(['0', names.length]);
    for (const name of names) expect(seen.get(name)).toMatchObject(live(null, ownerDigest(name)));
  });

  it('returns an owner digest only for values up to maxValueBytes', async () => {
    await redis.set('lock:largest', 'x'.repeat(MAX_VALUE_BYTES));
    await redis.set('lock:larger', 'x'.repeat(MAX_VALUE_BYTES + 1));
    await redis.set('lock:huge', 'x'.repeat(8_000_000));
    await redis.set('lock:empty', '');
    const { keys } = await sweep();
    expect(keys.get('lock:largest')).toMatchObject({ owner: ownerDigest('x'.repeat(MAX_VALUE_BYTES)) });
    expect(keys.get('lock:larger')).toMatchObject({ type: 'string', owner: null });
    expect(keys.get('lock:huge')).toMatchObject({ type: 'string', owner: null });
    expect(keys.get('lock:empty')).toMatchObject({ owner: ownerDigest('') });
  });

  it('finds all 5,000 keys of mixed types, and causes at most one WRONGTYPE error per call', async () => {
    const pipeline = redis.pipeline();
    for (let at = 0; at < 5000; at += 1) {
      if (at % 3) pipeline.set(`lock:${at}`, seededHex(8), 'PX', 60_000);
      else pipeline.hset(`lock:${at}`, 'f', 'v');
    }
    await pipeline.exec();
    await redis.config('RESETSTAT');
    const { keys, steps } = await sweep();
    expect(keys.size).toBe(5000);
    for (const [name, key] of keys) {
      const isHash = Number(name.slice('lock:'.length)) % 3 === 0;
      expect(key).toMatchObject(
        isHash ? { type: 'hash', owner: null } : { type: 'string', owner: expect.any(String) },
      );
    }
    const errors = /errorstat_WRONGTYPE:count=(\d+)/.exec(await redis.info('errorstats'))?.[1];
    expect(Number(errors ?? 0)).toBeLessThanOrEqual(steps);
  });

  it('causes no Redis errors when all locks are hashes, like Redisson’s', async () => {
    for (let at = 0; at < 50; at += 1) await redis.hset(`lock:${at}`, 'f', 'v');
    await redis.config('RESETSTAT');
    expect((await sweep()).keys.size).toBe(50);
    expect(await redis.info('errorstats')).not.toContain('errorstat_');
  });

  it('reads only keys that match one of the patterns, whatever bytes they hold', async () => {
    const patterns = [prefixPattern('lock:'), ['b\0\xff1:', '']];
    const binary = Buffer.from('b\0\xff1:x', 'latin1');
    for (const name of [Buffer.from('lock:a'), binary, Buffer.from('lulk:b'), Buffer.from('bock:c')]) {
      await redis.set(name, 'v');
    }
    await redis.config('RESETSTAT');
    const { keys } = await sweep({ pattern: '*', names: patterns.map(toLuaPattern) });
    expect([...keys.keys()].sort()).toEqual([binary.toString('latin1'), 'lock:a']);
    const stats = await redis.info('commandstats');
    expect([
      /cmdstat_pttl:calls=(\d+)/.exec(stats)?.[1],
      /cmdstat_getrange:calls=(\d+)/.exec(stats)?.[1],
    ]).toEqual(['2', '2']);
  });

  it('succeeds on an empty database, and with a cursor above 2^53', async () => {
    const reply = await step();
    expect(reply).toMatchObject({ cursor: '0', found: 0 });
    expect((await step({ cursor: '18446744073709551615' })).cursor).toMatch(/^\d+$/);
  });

  it('leaves the value and the expiry of a key in place', async () => {
    await redis.set('lock:a', 'x', 'PX', 30_000);
    await sweep();
    expect(await redis.get('lock:a')).toBe('x');
    expect(await redis.pttl('lock:a')).toBeGreaterThan(0);
  });

  it('runs on a replica that is out of memory, after SCRIPT FLUSH', async () => {
    await redis.set('lock:a', 'x');
    await redis.script('FLUSH');
    await redis.config('SET', 'maxmemory', '1');
    await redis.replicaof('127.0.0.1', 1);
    expect((await sweep()).keys.size).toBe(1);
    await redis.replicaof('NO', 'ONE');
    await redis.config('SET', 'maxmemory', '0');
  });

  it.each([
    { count: 0 },
    { count: 1_000_001 },
    { count: 1.5 },
    { cursor: 'x' },
    { cursor: '' },
    { maxValueBytes: -1 },
    { maxValueBytes: 1_048_577 },
  ])('rejects the invalid argument %j', async (args) => {
    await expect(step(args)).rejects.toMatchObject({ id: 'invalid_option' });
  });

  it('passes on an ACL permission error', async () => {
    await redis.acl('SETUSER', 'scanner', 'on', '>word', '~*', '+@all', '-pttl');
    const scanner = server.client({ username: 'scanner', password: 'word' });
    await redis.set('lock:a', 'x');
    await expect(loadSamplingScripts().step(scanner, defaults)).rejects.toSatisfy(isRefusal('no_permission'));
  });
});
