import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadSamplingScripts, type StepArgs } from '../../../lua/exporter/sampling-scripts.js';
import { FENCE_MARKER, fenceKey } from '../../../lua/fence-key.js';
import { keySlot } from '../../../lua/key-slot.js';
import { type RedisCluster, startCluster } from '../../support/redis-cluster.js';
import type { RedisServer } from '../../support/redis-server.js';
import { bindScripts, makeLock } from './lock-store.js';

const args: StepArgs = {
  cursor: '0',
  pattern: 'lock:*',
  count: 1000,
  names: [],
  without: [],
  maxValueBytes: 1024,
};

describe('the Lua scripts on a cluster of three masters', () => {
  let cluster: RedisCluster;
  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterAll(() => cluster?.stop());

  const master = (at: number): RedisServer => {
    const found = cluster.masters[at];
    if (!found) throw new Error(`there is no master ${at}`);
    return found;
  };

  it('keySlot() agrees with CLUSTER KEYSLOT for unusual lock keys and their fence keys', async () => {
    const redis = master(0).client();
    const names = ['a', '{t}:a', 'a{}b', 'a{}b}', '{}{x}', '{', '}{', '}', 'a{b}{c}', '{{a}}', 'ключ', ''];
    for (const name of [...names.map((text) => Buffer.from(text)), Buffer.from([0x7b, 0xff, 0x7d, 0])]) {
      const slots = await Promise.all(
        [name, fenceKey(name)].map((key) => redis.cluster('KEYSLOT', key as unknown as string)),
      );
      expect(slots).toEqual([keySlot(name), keySlot(name)]);
    }
  });

  it('release succeeds on every node after SCRIPT FLUSH', async () => {
    const redis = cluster.client();
    const run = bindScripts(redis);
    const locks = Array.from({ length: 30 }, () => makeLock());
    for (const lock of locks) await run.acquire(lock.mine);
    await Promise.all(cluster.masters.map((node) => node.client().script('FLUSH')));
    for (const lock of locks) expect(await run.release(lock.mine)).toMatchObject({ word: 'released' });
  });

  it('acquire fails with CROSSSLOT when the fence key is in another slot', async () => {
    const run = bindScripts(cluster.client());
    const misplaced = { ...makeLock('lock:a').mine, fenceKey: `${FENCE_MARKER}{lock:b}` };
    await expect(run.acquire(misplaced)).rejects.toThrow(/^CROSSSLOT/);
  });

  it('acquire succeeds with a fence key when the keyPrefix is a hash tag', async () => {
    const run = bindScripts(cluster.client({ keyPrefix: '{app}:' }));
    const fence = fenceKey('{app}:lock:{x}', '{app}:');
    expect(await run.acquire({ ...makeLock('lock:{x}').mine, fenceKey: fence })).toMatchObject({
      word: 'granted',
    });
  });

  it('scanning each node finds every lock', async () => {
    const run = bindScripts(cluster.client());
    const locks = Array.from({ length: 60 }, (_, at) => makeLock(`lock:sampled:${at}`));
    for (const lock of locks) await run.acquire(lock.mine);
    const samples = await Promise.all(
      cluster.masters.map((node) =>
        loadSamplingScripts().step(node.client(), { ...args, pattern: 'lock:sampled:*' }),
      ),
    );
    const seen = samples.flatMap(({ keys }) => Array.from(keys, ({ name }) => name));
    expect(seen.sort()).toEqual(locks.map(({ key }) => key.toString()).sort());
    expect(samples.every(({ found }) => found > 0)).toBe(true);
  });

  it('the scan reports a key as "elsewhere" on a node that is still importing its slot', async () => {
    const importer = master(0).client();
    const owner = master(1).client();
    const name = Array.from({ length: 50 }, (_, at) => `lock:moving:${at}`).find((key) => {
      const slot = keySlot(Buffer.from(key));
      return slot > 6000 && slot < 10_000;
    });
    if (name === undefined) throw new Error('no name falls to the second master');
    await importer.cluster('SETSLOT', keySlot(Buffer.from(name)), 'IMPORTING', await owner.cluster('MYID'));
    await importer.pipeline().call('ASKING').set(name, 'x').exec();
    const sample = await loadSamplingScripts().step(importer, { ...args, pattern: 'lock:moving:*' });
    expect([...sample.keys]).toEqual([{ name, reading: { state: 'elsewhere' } }]);
  });
});
