// The client keeps a lock while its work may run, and first tells that work to stop.
import { describe, expect, it } from 'vitest';
import type { Lease, LockClient, MultiLease } from '../../../client/index.js';
import { type Held, lockOf } from '../../support/lock-types.js';
import { makeSite } from './acquire/site.js';
import { makeBench } from './lock-bench.js';

const KEY = 'lock:a';
const TYPES = ['plain', 'reentrant', 'multi', 'fair', 'read', 'write'] as const;

function under<Result>(
  client: LockClient,
  type: (typeof TYPES)[number],
  work: (lease: Lease | MultiLease) => Result,
) {
  if (type === 'multi') return client.multi.withLock([KEY, 'lock:b'], {}, work);
  return (type === 'plain' ? client : client[type]).withLock(KEY, {}, work);
}

describe.each(TYPES)('work under a %s lock', (type) => {
  it('has its signal aborted with its own error before the release, if it rejects', async () => {
    const { open, play, server } = makeSite();
    const error = new Error('one branch failed');
    const seen: unknown[] = [];
    const work = ({ signal }: Lease | MultiLease) => {
      signal.addEventListener('abort', () => seen.push(signal.reason, server.endMsOf(KEY) !== undefined));
      throw error;
    };
    await expect(play(() => under(open(), type, work))).rejects.toBe(error);
    expect([...seen, server.endMsOf(KEY)]).toEqual([error, true, undefined]);
  });

  it.each(['withLock', 'release', 'await using'] as const)(
    'has its signal aborted with lease_released before %s frees the key, also if it resolves',
    async (call) => {
      const { open, play, server } = makeSite();
      const { locks, keys } = lockOf(open(), type, KEY);
      const seen: unknown[] = [];
      const work = (lease: Held) => {
        const hear = () =>
          seen.push(lease.signal.reason.id, lease.isValid(), server.endMsOf(KEY) !== undefined);
        lease.signal.addEventListener('abort', hear);
      };
      await play(async () => {
        if (call === 'withLock') return locks.withLock(keys, {}, work);
        await using lease = await locks.acquire(keys);
        work(lease);
        if (call === 'release') await lease.release();
      });
      expect([...seen, server.endMsOf(KEY)]).toEqual(['lease_released', false, true, undefined]);
    },
  );

  it('resolves if it releases its lock early, even from a listener of the signal', async () => {
    const { open, play } = makeSite();
    const work = async (lease: Held) => {
      lease.signal.addEventListener('abort', () => void lease.release());
      return (await lease.release()).outcome;
    };
    expect(await play(() => under(open(), type, work))).toBe('released');
  });

  it('finds its signal aborted if it first reads it after its end', async () => {
    const { open, play } = makeSite();
    const failed = await play(() =>
      under(open(), type, (lease) => Promise.reject({ lease })).catch((thrown) => thrown),
    );
    const resolved = await play(() => under(open(), type, (lease) => ({ lease })));
    expect([failed.lease.signal.aborted, resolved.lease.signal.aborted]).toEqual([true, true]);
  });

  it('keeps its lock for twenty leases of 30 s without any option', async () => {
    const { open, play, sleep, server } = makeSite();
    const work = () => sleep(590_000).then(() => Number(server.endMsOf(KEY)) - server.nowMs());
    expect(await play(() => under(open(), type, work))).toSatisfy((ms) => ms > 19_000 && ms <= 30_001);
  });

  it.each(['acquire', 'tryAcquire'] as const)(
    'keeps a lock from %s as long without any option',
    async (call) => {
      const { open, play, sleep } = makeSite();
      const { locks, keys } = lockOf(open(), type, KEY);
      const outcome = await play(async () => {
        const taken = await locks[call](keys);
        await sleep(590_000);
        const lease = 'outcome' in taken ? taken.outcome === 'acquired' && taken.lease : taken;
        return lease && (await lease.release()).outcome;
      });
      expect(outcome).toBe('released');
    },
  );
});

describe('a call without leaseMs', () => {
  it('is refused if it turns the watchdog off', async () => {
    const { client } = makeBench();
    const calls = [
      client.acquire(KEY, { watchdog: false }),
      client.tryAcquire(KEY, { watchdog: false }),
      client.withLock(KEY, { watchdog: false }, () => {}),
    ];
    for (const call of calls) await expect(call).rejects.toThrow('leaseMs is missing');
  });

  it.each([
    [{ leaseMs: 2000 }, {}, { leaseMs: 2000, watchdog: false }],
    [{}, { holdAtLeastMs: 45_000 }, { leaseMs: 45_000, watchdog: true }],
  ])('with the defaults %o and the options %o asks for %o', async (defaults, options, asked) => {
    const { client, log } = makeBench({ defaults });
    await client.withLock(KEY, options, () => {});
    expect(log.last('acquire')).toMatchObject(asked);
  });
});

describe('a call inside the work of a reentrant lock', () => {
  const enter = (client: LockClient, key: string, owner?: Lease) =>
    client.reentrant.withLock(key, { owner }, ({ holders }) => holders).catch(({ name }) => name);

  it('enters with the outer lease from any client, and neither without it nor with a lease of another key', async () => {
    const { open, play } = makeSite();
    const [client, other] = [open(), open()];
    const results = await play(() =>
      client.reentrant.withLock(KEY, {}, async (outer) => [
        await enter(client, KEY, outer),
        await enter(other, KEY, outer),
        await enter(client, KEY),
        await client.reentrant.withLock('lock:b', { owner: outer }, (inner) => enter(client, KEY, inner)),
      ]),
    );
    expect(results).toEqual([2, 2, 'LockContendedError', 'LockContendedError']);
  });

  it('is a new owner with a lease whose owner has released the lock', async () => {
    const { open, play } = makeSite();
    const client = open();
    const result = await play(async () => {
      const { owner } = await client.reentrant.withLock(KEY, {}, (lease) => ({ owner: lease }));
      return client.reentrant.withLock(KEY, { owner }, () => enter(client, KEY, owner));
    });
    expect(result).toBe('LockContendedError');
  });
});
