// Runs again with other versions of Redis.
import type { Redis } from 'ioredis';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { LeaseLostError, type LockClientOptions } from '../../../../client/index.js';
import { fenceKey } from '../../../../lua/fence-key.js';
import { helperKey } from '../../../../lua/forms/helper-keys.js';
import { CLIENT_RIGHTS, FORM_RIGHTS } from '../../../support/client-rights.js';
import { startCluster } from '../../../support/redis-cluster.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { waitFor } from '../../../support/wait-for.js';
import { closeClients, realClient } from '../real-client.js';

const KEY = 'lock:a';
const QUEUE = helperKey(fenceKey(KEY), 'queue');
const FORMS = ['reentrant', 'fair', 'read', 'write'] as const;
const defaults = { leaseMs: 60_000, waitMs: 20_000 };

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis({
    acl: [`app on >pw ${CLIENT_RIGHTS} ${FORM_RIGHTS}`, `plain on >pw ${CLIENT_RIGHTS}`],
  });
  redis = server.client();
});
afterEach(async () => {
  await closeClients();
  await redis.flushall();
});
afterAll(() => server.stop());

/** A client of its own, with no more than the documented rights. */
function open(options: Partial<LockClientOptions> = {}) {
  const connection = server.client({ username: 'app', password: 'pw', enableReadyCheck: false });
  return {
    ...realClient({ redis: connection }, { defaults, commandTimeoutMs: 10_000, ...options }),
    connection,
  };
}
const locks = (options?: Partial<LockClientOptions>) => open(options).client;
const untilWaiting = (count: number) =>
  waitFor(async () => (await redis.zcard(QUEUE)) === count, { what: `${count} waiters` });

describe.each(FORMS)('a %s lock', (form) => {
  it('can be renewed, checked and released, and each event carries its lock type', async () => {
    const { client, log } = open();
    await client[form].withLock(KEY, { leaseMs: 3000, watchdog: true }, async (lease) => {
      await waitFor(() => log.events.some(({ kind }) => kind === 'renew'), { what: 'a renewal' });
      expect(await lease.check()).toMatchObject({ outcome: 'held' });
    });
    expect(new Set(log.events.map((event) => `${event.kind} ${event.form}`))).toEqual(
      new Set(['acquire', 'renew', 'check', 'release'].map((kind) => `${kind} ${form}`)),
    );
    expect(await redis.exists(KEY)).toBe(0);
  });

  it('reports an overlap when it was lost to another holder, and does not delete that holder’s lock', async () => {
    const work = locks()[form].withLock(KEY, {}, async () => {
      await redis.del(KEY);
      await locks()[form === 'read' ? 'write' : 'read'].acquire(KEY);
    });
    await expect(work).rejects.toMatchObject({ name: 'LeaseLostError', overlapped: true });
    expect(await redis.exists(KEY)).toBe(1);
  });

  it('is mutually exclusive with a plain lock on the same key, and continues its rising fencing tokens', async () => {
    const client = locks();
    const plain = await client.acquire(KEY);
    expect(await client[form].tryAcquire(KEY)).toMatchObject({ outcome: 'contended' });
    await plain.release();
    expect((await client[form].acquire(KEY)).fence).toBeGreaterThan(Number(plain.fence));
    expect((await client.tryAcquire(KEY)).outcome).toBe('contended');
  });

  it('causes an overlap error in a plain holder that had lost the same key', async () => {
    const work = locks().withLock(KEY, {}, async () => {
      await redis.del(KEY);
      await locks()[form].acquire(KEY);
    });
    await expect(work).rejects.toMatchObject({ name: 'LeaseLostError', overlapped: true });
    expect(await redis.exists(KEY)).toBe(1);
  });

  it('fails with wrong_type on an application’s sorted set, and leaves the set unchanged', async () => {
    await redis.zadd(KEY, 1, 'first prize');
    expect(await locks()[form].tryAcquire(KEY)).toMatchObject({ outcome: 'error', reason: 'wrong_type' });
    expect(await redis.zcard(KEY)).toBe(1);
  });

  it('creates no extra key with fence: false, and stays locked for holdAtLeastMs', async () => {
    const fence = await locks()[form].withLock(
      KEY,
      { fence: false, holdAtLeastMs: 30_000 },
      (lease) => lease.fence,
    );
    expect([fence, await redis.keys('*')]).toEqual([null, [KEY]]);
    expect(await redis.pttl(KEY)).toBeLessThan(31_000);
  });
});

it.each([
  ['belongs to the application', 'app', 'first prize'],
  ['is unreadable under the ACL', 'plain', 'token.read'],
])(
  'a plain lock replaced by a sorted set is reported lost, and the set is kept, when the set %s',
  async (_, username, member) => {
    const connection = server.client({ username, password: 'pw', enableReadyCheck: false });
    const { client, log } = realClient({ redis: connection }, { defaults, commandTimeoutMs: 10_000 });
    const work = client.withLock(KEY, {}, () => redis.multi().del(KEY).zadd(KEY, 1, member).exec());
    await expect(work).rejects.toBeInstanceOf(LeaseLostError);
    expect(log.events.find(({ kind }) => kind === 'release')).toMatchObject({ reason: 'wrong_type' });
    expect(await redis.zcard(KEY)).toBe(1);
  },
);

describe('a reentrant lock', () => {
  it('can be re-entered inside its work, with the same fencing token and without shortening the lease', async () => {
    const { reentrant } = locks();
    await reentrant.withLock(KEY, {}, async (outer) => {
      await reentrant.withLock(KEY, { leaseMs: 10, owner: outer }, (inner) => {
        expect([outer.holders, inner.holders, inner.fence]).toEqual([1, 2, outer.fence]);
        expect(inner.remainingMs()).toBeGreaterThan(30_000);
      });
      expect(await redis.pttl(KEY)).toBeGreaterThan(30_000);
    });
  });

  it('can be re-entered by the same owner from another client, and is free after the last release', async () => {
    const first = await locks().reentrant.acquire(KEY, { owner: 'task' });
    const second = await locks().reentrant.acquire(KEY, { owner: 'task', leaseMs: 20_000 });
    expect(await redis.pttl(KEY)).toBeGreaterThan(30_000);
    await first.release();
    expect((await locks().reentrant.tryAcquire(KEY, { owner: 'other' })).outcome).toBe('contended');
    await second.release();
    expect(await redis.exists(KEY)).toBe(0);
  });

  it('gives a re-entering owner a higher fencing token than the previous owner had', async () => {
    const { reentrant } = locks();
    const earlier = await reentrant.withLock(KEY, {}, ({ fence }) => Number(fence));
    await reentrant.acquire(KEY, { owner: 'task', fence: false });
    expect((await reentrant.acquire(KEY, { owner: 'task' })).fence).toBeGreaterThan(earlier);
  });

  it('is not re-entered by calls made after its release, or by calls inside work that holds a different key', async () => {
    const { reentrant } = locks();
    const tryTwice = async (key: string) => [
      (await reentrant.tryAcquire(key)).outcome,
      (await reentrant.tryAcquire(key)).outcome,
    ];
    const { later } = await reentrant.withLock(KEY, {}, async (lease) => {
      expect(await tryTwice('lock:b')).toEqual(['acquired', 'contended']);
      return { later: lease.release().then(() => tryTwice(KEY)) };
    });
    expect(await later).toEqual(['acquired', 'contended']);
  });
});

describe('a fair lock', () => {
  it('is granted in request order', async () => {
    const holder = await locks().fair.acquire(KEY);
    const order: number[] = [];
    const calls = [];
    for (const number of [1, 2, 3, 4, 5]) {
      calls.push(locks().fair.withLock(KEY, {}, () => order.push(number)));
      await untilWaiting(number);
    }
    await Promise.all([holder.release(), ...calls]);
    expect(order).toEqual([1, 2, 3, 4, 5]);
    expect(await redis.keys('*')).toEqual([fenceKey(KEY)]);
  });

  it.each(['times out', 'was evicted'])('skips a disconnected waiter whose queue entry %s', async (how) => {
    const holder = await locks().fair.acquire(KEY);
    const dead = open({ queue: { waiterTimeoutMs: how === 'times out' ? 1000 : 600_000 } });
    dead.client.fair.acquire(KEY).catch(() => {});
    await untilWaiting(1);
    await dead.connection.quit();
    if (how === 'was evicted') await redis.del(helperKey(fenceKey(KEY), 'timeouts'));
    await holder.release();
    expect(await locks().fair.withLock(KEY, {}, () => 'granted')).toBe('granted');
  });

  it('rejects a caller when the queue is full, and removes a waiter that aborts', async () => {
    const { fair } = locks({ queue: { maxWaiters: 1, waiterTimeoutMs: 600_000 } });
    await fair.acquire(KEY);
    const stop = new AbortController();
    const waiting = fair.acquire(KEY, { signal: stop.signal });
    await expect(fair.acquire(KEY)).rejects.toThrow(
      /^The queue of the lock is full .*\. Let fewer callers wait at once, .* raise queue\.maxWaiters\.$/,
    );
    stop.abort();
    await expect(waiting).rejects.toMatchObject({ outcome: 'aborted' });
    await untilWaiting(0);
  });
});

describe('a read/write lock', () => {
  it('admits readers together, but none behind a waiting writer', async () => {
    const { read, write } = locks();
    const readers = [await read.acquire(KEY), await read.acquire(KEY)];
    const writing = write.acquire(KEY);
    const reading = Promise.all([read.acquire(KEY), read.acquire(KEY)]);
    await untilWaiting(3);
    for (const reader of readers) await reader.release();
    const writer = await writing;
    expect(await redis.zcard(QUEUE)).toBe(2);
    await writer.release();
    expect((await reading).map(({ holders }) => holders).sort()).toEqual([1, 2]);
  });

  it('grants a nested read while a writer waits, and keeps other readers behind that writer', async () => {
    const { read } = locks();
    let openOuter = () => {};
    const mayNest = new Promise<void>((resolve) => {
      openOuter = resolve;
    });
    const reading = read.withLock(KEY, {}, async (outer) => {
      await mayNest;
      await read.withLock(KEY, {}, (inner) => expect([inner.holders, inner.fence]).toEqual([2, outer.fence]));
    });
    await waitFor(async () => (await redis.exists(KEY)) === 1, { what: 'the outer read' });
    const writing = locks().write.withLock(KEY, {}, () => 'written');
    await untilWaiting(1);
    expect((await read.tryAcquire(KEY)).outcome).toBe('contended');
    openOuter();
    await reading;
    expect(await writing).toBe('written');
  });

  it('reports no overlap when a reader lost the lock and only other readers took it', async () => {
    const { read } = locks();
    const work = read.withLock(KEY, {}, () => redis.del(KEY).then(() => read.acquire(KEY)));
    await expect(work).rejects.toMatchObject({ name: 'LeaseLostError', overlapped: false });
  });
});

describe('a multi lock', () => {
  it('takes each distinct key once in sorted order, and is lost when one key is lost', async () => {
    const work = locks().multi.withLock(['lock:b', KEY, Buffer.from('lock:b')], {}, async (set) => {
      expect(set.leases.map(({ key }) => String(key))).toEqual([KEY, 'lock:b']);
      const { signal } = set;
      await redis.del('lock:b');
      expect(await set.check()).toMatchObject({ outcome: 'expired' });
      expect([signal.aborted, set.isValid(), set.of(KEY).isValid()]).toEqual([true, false, true]);
    });
    await expect(work).rejects.toThrow(LeaseLostError);
  });

  it('releases the keys it took when another is contended, and the error names the contended resource', async () => {
    await locks().acquire('lock:stock:1');
    const taking = locks().multi.acquire(['lock:stock:1', KEY], { waitMs: 0 });
    await expect(taking).rejects.toMatchObject({ outcome: 'contended', resource: 'stock' });
    expect(await redis.exists(KEY)).toBe(0);
  });

  it('releases the keys it took when the client closes while it waits for the rest', async () => {
    await locks().acquire('lock:b');
    const client = locks();
    const taking = client.multi.withLock([KEY, 'lock:b'], {}, () => {}).catch((error: unknown) => error);
    await waitFor(() => client.stats.held === 1, { what: 'the first lock' });
    await client.close();
    expect(await taking).toMatchObject({ reason: 'closed' });
    expect(await redis.exists(KEY)).toBe(0);
  });
});

it('invalid multi, reentrant and queue options throw an error that names the option, and write nothing', async () => {
  const { multi, reentrant } = locks();
  for (const keys of [[], KEY as never, Array(101).fill(KEY)])
    await expect(multi.acquire(keys)).rejects.toThrow('keys must be an array of 1 to 100 keys');
  await expect(multi.acquire([KEY, ''])).rejects.toThrow('key must be');
  await expect(multi.acquire([KEY], { holdAtLeastMs: 5 })).rejects.toThrow('holdAtLeastMs must be 0');
  await expect(reentrant.acquire(KEY, { owner: '' })).rejects.toThrow('owner must be');
  expect(() => locks({ queue: { maxWaiters: 0 } })).toThrow('queue.maxWaiters must be');
  expect(await redis.dbsize()).toBe(0);
});

it('every lock type works on a Cluster with braces, Unicode or binary in the key, and with a keyPrefix', async () => {
  const cluster = await startCluster();
  const keys = [KEY, 'lock:{a}:1', 'lock:{}', 'lock:}{', 'lock:锁', Buffer.from([255, 0, 125])];
  try {
    for (const keyPrefix of ['', 'shop:', '{shop}:']) {
      const { client } = realClient({ redis: cluster.client({ keyPrefix }) }, { defaults });
      for (const form of FORMS)
        for (const key of keys)
          expect(await client[form].withLock(key, {}, (lease) => lease.holders)).toBe(1);
      expect(await client.multi.withLock(keys, {}, (set) => set.leases)).toHaveLength(keys.length);
    }
  } finally {
    await cluster.stop();
  }
});
