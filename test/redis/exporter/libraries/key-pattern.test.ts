// Runs again with other versions of Redis.
import * as fc from 'fast-check';
import type { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type KeyPattern,
  toLuaPattern,
  toRegExp,
  toScanPattern,
} from '../../../../exporter/libraries/patterns.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
afterAll(() => server.stop());

/** Few different characters, so that names often match; all that is special in Lua, globs or expressions; any byte. */
const text = fc.string({
  unit: fc.constantFrom(...'ab:', ...'*?[]\\^$.-+()%{}|/', '\0', '\n', '\xff'),
  maxLength: 4,
});
const pattern: fc.Arbitrary<KeyPattern> = fc.array(text, { minLength: 1, maxLength: 4 });

it('a key pattern matches the same names as a SCAN glob, a Lua pattern and a JavaScript RegExp', async () => {
  const check = fc.property(pattern, fc.array(text, { maxLength: 8 }), async (parts, names) => {
    await redis.flushall();
    // Names that match for certain are among them.
    const all = [...new Set([...names, parts.join(''), parts.join('b:')])];
    for (const name of all) await redis.set(Buffer.from(name, 'latin1'), 'x');
    const expected = all.filter((name) => toRegExp(parts).test(name)).sort();
    const [, scanned] = await redis.scanBuffer(
      '0',
      'MATCH',
      toScanPattern(parts) as unknown as string,
      'COUNT',
      1000,
    );
    const found = await redis.callBuffer(
      'EVAL',
      'local found = {} for i = 2, #ARGV do if string.find(ARGV[i], ARGV[1]) then found[#found + 1] = ARGV[i] end end return found',
      0,
      toLuaPattern(parts),
      ...all.map((name) => Buffer.from(name, 'latin1')),
    );
    const textsOf = (list: unknown) => (list as Buffer[]).map((name) => name.toString('latin1')).sort();
    expect([textsOf(scanned), textsOf(found)]).toEqual([expected, expected]);
  });
  await fc.assert(check, { numRuns: 300 });
});
