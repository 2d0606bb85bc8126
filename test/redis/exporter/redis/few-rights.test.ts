// Runs again with other versions of Redis.
import { afterEach, describe, expect, it } from 'vitest';
import { type RedisServer, type RedisServerOptions, startRedis } from '../../../support/redis-server.js';
import { holdKey } from '../sources/sweep/held.js';
import { makeSampler, type TestSampler, type TestSamplerOptions } from '../sources/sweep/start-sampler.js';

const undo: (() => unknown)[] = [];

function make(port: number, options: TestSamplerOptions = {}): TestSampler {
  const made = makeSampler(port, options);
  undo.push(() => made.stop());
  return made;
}

async function start(options: RedisServerOptions): Promise<RedisServer> {
  const server = await startRedis(options);
  undo.push(() => server.stop());
  return server;
}

afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

describe('the sampler, as a Redis user with minimal ACL permissions,', () => {
  const login = { user: 'exporter', readPassword: () => 'secret' };
  const ACL = 'exporter on >secret resetchannels -@all ~lock:*';

  it('scans by script with only SELECT, TIME, EVAL, EVALSHA, SCAN, PTTL, TYPE and GETRANGE', async () => {
    const server = await start({ acl: [`${ACL} +select +time +evalsha +eval +scan +pttl +type +getrange`] });
    await server.client().set('lock:a', 'v');
    await server.client().set('other', 'v');
    const { sampler, records, keys } = make(server.port, { connection: login });
    await sampler.tick();
    expect([records.up, records.errors, keys()]).toEqual(['ok', [], ['lock:a']]);
  });

  it.each([
    ['no scripts', '+scan +pttl +type +getrange'],
    ['scripts, but not TIME', '+evalsha +eval +scan +pttl +type +getrange'],
  ])('falls back to plain commands when it may run %s', async (_what, rights) => {
    const server = await start({ acl: [`${ACL} +select ${rights}`] });
    await server.client().set('lock:a', 'v', 'PX', 60_000);
    const { sampler, records, keys } = make(server.port, { by: 'fallback', connection: login });
    await sampler.tick();
    await sampler.tick();
    expect([records.up, records.errors, keys()]).toEqual(['ok', [], ['lock:a']]);
    expect(sampler.find(undefined, 10_000).locks[0]?.owner).not.toBeNull();
  });

  it.each(['script', 'commands'] as const)(
    'scans two unrelated key prefixes by %s, and reads no key outside them',
    async (by) => {
      const rights = '+select +time +evalsha +eval +scan +pttl +type +getrange';
      const acl = `exporter on >secret resetchannels -@all ~lock:* ~bull:* ${rights}`;
      const server = await start({ acl: [acl] });
      const client = server.client();
      // One of each shape that a pattern for both could take for a lock.
      for (const key of ['lock:a', 'bull:b', 'other:c', 'lulk:d', 'bock:e']) await client.set(key, 'v');
      await client.config('RESETSTAT');
      const keyPrefixes = ['lock:', 'bull:'];
      const { sampler, records, keys } = make(server.port, { by, keyPrefixes, connection: login });
      await sampler.tick();
      expect([records.up, records.errors, keys()]).toEqual(['ok', [], ['bull:b', 'lock:a']]);
      const stats = await client.info('commandstats');
      const calls = ['pttl', 'getrange'].map(
        (name) => new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(stats)?.[1],
      );
      expect(calls).toEqual(['2', '2']);
    },
  );

  describe.each(['script', 'commands'] as const)(
    'when some lock keys are denied and it reads by %s,',
    (by) => {
      async function hide() {
        const rights = '+select +time +evalsha +eval +scan +pttl +type +getrange +info';
        const acl = `exporter on >secret resetchannels -@all ~lock:open:* ${rights}`;
        const server = await start({ acl: [acl] });
        const client = server.client();
        for (const key of ['lock:open:1', 'lock:open:2', 'lock:secret:1']) await client.set(key, 'v');
        return { client, ...make(server.port, { by, connection: login }) };
      }

      it('keeps tracking the readable keys, and counts the unreadable ones', async () => {
        const { client, sampler, records, keys } = await hide();
        await sampler.tick();
        expect([records.up, keys()]).toEqual(['ok', ['lock:open:1', 'lock:open:2']]);
        expect(records.last).toMatchObject({ unreadableKeys: 1, incomplete: ['unreadable_keys'] });
        expect(records.errors).toEqual(['no_permission']);
        // What happens to the others is still seen.
        await sampler.tick();
        await client.del('lock:open:1');
        await sampler.tick();
        expect(records.changes.get('open')).toMatchObject({ released: 1 });
      });

      it('does not count a key as released when it becomes unreadable', async () => {
        const { client, sampler, records, keys } = await hide();
        await sampler.tick();
        await sampler.tick();
        await client.acl('SETUSER', 'exporter', 'resetkeys', '~lock:open:1');
        await sampler.tick();
        expect([records.up, keys(), records.last.unreadableKeys]).toEqual(['ok', ['lock:open:1'], 2]);
        expect([...records.changes.values()]).toEqual([]);
      });
    },
  );

  it.each(['script', 'commands'] as const)(
    'reads the keys that clients hold by %s, and counts the denied ones as unreadable',
    async (by) => {
      const commands = by === 'script' ? '+evalsha +eval' : '';
      const acl = `exporter on >secret resetchannels -@all ~lock:open:* +select +time +pttl +type +getrange ${commands}`;
      const server = await start({ acl: [acl.trim()] });
      const { sampler, records, ledger, keys } = make(server.port, { by, mode: 'held', connection: login });
      for (const key of ['lock:open:1', 'lock:secret:1']) {
        await server.client().set(key, 'v');
        holdKey(ledger, key, key);
      }
      await sampler.tick();
      expect([records.up, keys(), records.last.unreadableKeys]).toEqual(['ok', ['lock:open:1'], 1]);
    },
  );

  it('reports no_permission when it may run neither scripts nor SCAN', async () => {
    const server = await start({ acl: [`${ACL} +select +pttl`] });
    const { sampler, records } = make(server.port, { by: 'fallback', connection: login });
    await sampler.tick();
    expect(records.up).toBe('no_permission');
  });
});
