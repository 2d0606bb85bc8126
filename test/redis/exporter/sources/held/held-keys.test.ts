import type { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { lockId, ownerDigest } from '../../../../../contract/lock-id.js';
import { type RedisServer, startRedis } from '../../../../support/redis-server.js';
import { waitFor } from '../../../../support/wait-for.js';
import { BATCH } from '../../../../unit/exporter/sources/client/events.js';
import { holdKey, releaseKey } from '../sweep/held.js';
import { makeSampler, type TestSampler, type TestSamplerOptions } from '../sweep/start-sampler.js';

let server: RedisServer;
let redis: Redis;
const made: TestSampler[] = [];

function make(options: TestSamplerOptions = {}): TestSampler {
  const sampler = makeSampler(server.port, options);
  made.push(sampler);
  return sampler;
}

beforeAll(async () => {
  server = await startRedis();
  redis = server.client();
});
beforeEach(async () => {
  await redis.flushall();
  await redis.config('RESETSTAT');
});
afterEach(async () => {
  for (const sampler of made.splice(0)) await sampler.stop();
});
afterAll(() => server.stop());

describe('sampling with --sample-mode held', () => {
  it('reads only the keys that clients hold, and never scans', async () => {
    await redis.set('app:pay:1', 'mine', 'PX', 60_000);
    await redis.set('lock:other', 'theirs', 'PX', 60_000);
    const { sampler, ledger, records, keys } = make({ mode: 'held' });
    holdKey(ledger, 'app:pay:1', 'mine', 'pay');
    await sampler.tick();
    expect([records.up, keys(), records.last.truncated]).toEqual(['ok', ['app:pay:1'], false]);
    expect(records.last.resources.get('pay')).toMatchObject({ keys: 1, withoutExpiry: 0 });
    expect(sampler.find(undefined, 10_000).locks).toMatchObject([
      { owner: ownerDigest('mine'), type: 'string' },
    ]);
    const stats = await redis.info('commandstats');
    expect(stats).not.toMatch(/cmdstat_(scan|keys):/);
    expect(/cmdstat_pttl:calls=(\d+)/.exec(stats)?.[1]).toBe('1');
  });

  it('gives a successful empty sample when no lock is held', async () => {
    const { sampler, records } = make({ mode: 'held' });
    await sampler.tick();
    expect([records.up, records.last.resources.size]).toEqual(['ok', 0]);
  });

  it('reports each held key’s owner or absence, with the server’s time and run id', async () => {
    await redis.set('lock:mine', 'me', 'PX', 60_000);
    await redis.set('lock:stolen', 'thief', 'PX', 60_000);
    const { sampler, ledger, records } = make({ mode: 'held' });
    for (const key of ['lock:mine', 'lock:stolen', 'lock:gone'])
      holdKey(ledger, key, key === 'lock:mine' ? 'me' : key);
    await sampler.tick();
    const serverId = /run_id:(\w+)/.exec(await redis.info('server'))?.[1];
    const common = { resource: 'r', serverId, serverUs: expect.any(Number) };
    expect(records.heldSamples.at(-1)).toMatchObject([
      {
        ...common,
        lock: lockId('test', 'lock:mine'),
        state: 'there',
        leftMs: expect.any(Number),
        owner: ownerDigest('me'),
      },
      {
        ...common,
        lock: lockId('test', 'lock:stolen'),
        state: 'there',
        leftMs: expect.any(Number),
        owner: ownerDigest('thief'),
      },
      { ...common, lock: lockId('test', 'lock:gone'), state: 'gone' },
    ]);
  });

  it('stops reading a released key at once, and a missing key after twelve samples', async () => {
    const { sampler, ledger } = make({ mode: 'held' });
    for (const key of ['lock:a', 'lock:b']) holdKey(ledger, key, key);
    releaseKey(ledger, 'lock:a', 'lock:a');
    expect(ledger.heldKeys.list().length).toBe(1);
    for (let looks = 0; looks < 12; looks += 1) await sampler.tick();
    expect(ledger.heldKeys.list().length).toBe(0);
  });

  it('reports a key of an unexpected type as present, without an owner', async () => {
    await redis.hset('lock:h', 'f', 'v');
    const { sampler, ledger, records } = make({ mode: 'held' });
    holdKey(ledger, 'lock:h', 'me');
    await sampler.tick();
    expect(records.heldSamples.at(-1)).toMatchObject([{ state: 'there', leftMs: null, owner: null }]);
    expect(sampler.find(undefined, 10_000).locks).toMatchObject([{ type: 'hash' }]);
  });

  it('never reads a reported key that does not match its lock id', async () => {
    await redis.set('secret', 'x');
    const { sampler, ledger, records } = make({ mode: 'held' });
    ledger.applyHolds(
      {
        holds: [
          {
            lock: lockId('test', 'lock:a'),
            owner: ownerDigest('me'),
            resource: 'r',
            grantUs: 1,
            leaseMs: 1000,
            leftMs: 500,
            renewals: 0,
            keyBase64: Buffer.from('secret').toString('base64'),
          },
        ],
        isContinued: false,
        isLast: true,
      },
      BATCH,
    );
    await sampler.tick();
    expect([records.heldSamples.at(-1), ledger.heldKeys.list()]).toEqual([[], []]);
    expect(await redis.info('commandstats')).not.toMatch(/cmdstat_(pttl|getrange)/);
  });

  it('reads all of 1,234 held keys in one sample', async () => {
    const names = Array.from({ length: 1234 }, (_, at) => `lock:${at}`);
    await redis.mset(names.flatMap((name) => [name, 'me']));
    const { sampler, ledger, records, keys } = make({ mode: 'held' });
    for (const name of names) holdKey(ledger, name, name);
    await sampler.tick();
    expect([keys().length, records.heldSamples.at(-1)?.length]).toEqual([1234, 1234]);
  });

  it('withdraws the sample while Redis is down, and recovers after its restart', async () => {
    const { sampler, records } = make({ mode: 'held' });
    await sampler.tick();
    await server.kill();
    await sampler.tick();
    expect(records.up).toBe('connection');
    await server.restart();
    await waitFor(() => sampler.tick().then(() => records.up === 'ok'), { what: 'a good sample' });
    redis = server.client();
  });
});

describe('reading held keys between sweeps', () => {
  it('detects the removal and the renewal of held keys before the next sweep', async () => {
    await redis.set('lock:pay:1', 'me', 'PX', 20_000);
    await redis.set('lock:pay:2', 'me', 'PX', 20_000);
    const { sampler, watch, ledger, records, keys } = make();
    await sampler.tick();
    for (const key of ['lock:pay:1', 'lock:pay:2']) holdKey(ledger, key, key, 'pay');
    await redis.pexpire('lock:pay:1', 40_000);
    await redis.del('lock:pay:2');
    await watch.tick();
    expect(keys()).toEqual(['lock:pay:1']);
    await sampler.tick();
    expect(records.changes.get('pay')).toMatchObject({ renewals: 1, handovers: 0, released: 1, expired: 0 });
  });

  it('uses the resource name that the client gave instead of the one derived from the key', async () => {
    await redis.set('lock:pay:1', 'me', 'PX', 20_000);
    const { sampler, watch, ledger, records } = make();
    holdKey(ledger, 'lock:pay:1', 'me', 'payments');
    await watch.tick();
    await sampler.tick();
    expect([...records.last.resources.keys()]).toEqual(['payments']);
  });

  it('counts a failed read as an error, without withdrawing the last sample', async () => {
    await redis.set('lock:a', 'me');
    const { sampler, watch, ledger, records } = make();
    await sampler.tick();
    holdKey(ledger, 'lock:a', 'me');
    await server.kill();
    await watch.tick();
    expect([records.up, records.errors, records.heldSamples]).toEqual(['ok', ['connection'], []]);
    await server.restart();
    redis = server.client();
  });
});
