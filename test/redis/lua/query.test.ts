import type { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../contract/lock-id.js';
import { loadSamplingScripts } from '../../../lua/exporter/sampling-scripts.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { live } from '../../support/sampled-keys.js';

const MAX_VALUE_BYTES = 1024;

describe('the query script, which reads lock keys by name', () => {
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

  const query = (names: readonly (string | Buffer)[], maxValueBytes = MAX_VALUE_BYTES) => {
    const keys = names.map((name) => Buffer.from(name as string));
    return loadSamplingScripts().query(redis, { without: [], keys, maxValueBytes });
  };

  it('returns the TTL, type and owner digest of each key in request order', async () => {
    const binary = Buffer.from([0x6c, 0xff, 0x00, 0x20, 0x0a]);
    await redis.set(binary, 'token');
    await redis.set('lock:b', 'x'.repeat(MAX_VALUE_BYTES + 1));
    await redis.hset('lock:c', 'f', 'v');
    const { readings, serverUs } = await query(['lock:none', binary, 'lock:b', '', 'lock:c', binary]);
    const [token, gone] = [live(null, ownerDigest('token')), { state: 'gone' }];
    expect(readings).toMatchObject([gone, token, live(), gone, live(null, null, 'hash'), token]);
    const [seconds] = await redis.time();
    expect(Math.abs(serverUs / 1_000_000 - Number(seconds))).toBeLessThan(60);
  });

  it('returns the remaining TTL of a key that has an expiry', async () => {
    await redis.set('lock:a', 'token', 'PX', 60_000);
    const { readings } = await query(['lock:a']);
    expect(readings).toMatchObject([live(expect.any(Number), ownerDigest('token'))]);
    const [reading] = readings;
    const leftMs = reading?.state === 'there' ? (reading.leftMs ?? 0) : 0;
    expect(leftMs > 50_000 && leftMs <= 60_000).toBe(true);
  });

  it('calls TYPE once for 100 string keys, and causes no Redis errors on hashes', async () => {
    const names = Array.from({ length: 100 }, (_, at) => `lock:${at}`);
    await redis.mset(names.flatMap((name) => [name, 'v']));
    await redis.config('RESETSTAT');
    expect((await query(names)).readings).toHaveLength(100);
    const stats = await redis.info('commandstats');
    expect(/cmdstat_type:calls=(\d+)/.exec(stats)?.[1]).toBe('1');
    await redis.del(...names);
    for (const name of names) await redis.hset(name, 'f', 'v');
    await redis.config('RESETSTAT');
    await query(names);
    expect(await redis.info('errorstats')).not.toContain('errorstat_');
  });

  it('returns an empty list for no keys', async () => {
    expect((await query([])).readings).toEqual([]);
  });

  it.each([-1, 1.5, 1_048_577])('rejects a maxValueBytes of %d', async (maxValueBytes) => {
    await expect(query(['lock:a'], maxValueBytes)).rejects.toMatchObject({ id: 'invalid_option' });
  });
});
