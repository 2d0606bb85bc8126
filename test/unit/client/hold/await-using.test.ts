// The end of a block throws a loss only if the block cannot have known of it.
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describe, expect, it } from 'vitest';
import { type Held, leasesOf, lockOf } from '../../../support/lock-types.js';
import { makeSite } from '../acquire/site.js';

const LEASE_MS = 1000;
const OWN = new Error('the block’s own error');

/** `expire` lets the lease end. */
type Block = (lease: Held, expire: () => Promise<unknown>) => Promise<unknown>;

const fence = (held: Held, outcome: 'accepted' | 'rejected') => leasesOf(held)[0]?.reportFence(outcome, 1);
const never = (signal: AbortSignal) => once(new EventTarget(), 'never', { signal });

const UNAWARE: Record<string, Block> = {
  'never asks': (_, expire) => expire(),
  'passes the signal to a step that ignores it': (lease, expire) => Promise.all([lease.signal, expire()]),
  'passes the signal to a step that ends before the loss': async ({ signal }, expire) => {
    const target = new EventTarget();
    await Promise.all([once(target, 'end', { signal }), target.dispatchEvent(new Event('end'))]);
    await expire();
  },
  'passes it through AbortSignal.any to a step that ends before the loss': async (lease, expire) => {
    const [target, signal] = [new EventTarget(), AbortSignal.any([lease.signal])];
    await Promise.all([once(target, 'end', { signal }), target.dispatchEvent(new Event('end'))]);
    await expire();
  },
  'passes the signal to a fetch that ends before the loss': async ({ signal }, expire) => {
    await (await fetch('data:,prices', { signal })).text();
    await expire();
  },
  'passes it to a step that leaves a listener behind': ({ signal }, expire) => {
    signal.addEventListener('abort', () => signal.reason);
    return expire();
  },
  'checks the signal only before the loss': async ({ signal }, expire) => {
    signal.throwIfAborted();
    await expire();
  },
  'reports a commit without a fence': (lease, expire) => expire().then(() => lease.committed()),
};

const AWARE: Record<string, Block> = {
  'has a step that the signal aborts': ({ signal }, expire) => Promise.all([never(signal), expire()]),
  'has a step that AbortSignal.any aborts': ({ signal }, expire) =>
    Promise.all([never(AbortSignal.any([signal])), expire()]),
  'has a pipeline that the signal aborts': ({ signal }, expire) =>
    Promise.all([pipeline(new PassThrough(), new PassThrough(), new PassThrough(), { signal }), expire()]),
  'checks the result of AbortSignal.any after the loss': async (lease, expire) => {
    const signal = AbortSignal.any([lease.signal]);
    await expire();
    signal.throwIfAborted();
  },
  'first takes the signal after the loss': (lease, expire) =>
    expire().then(() => lease.signal.throwIfAborted()),
  'calls throwIfAborted() after the loss': ({ signal }, expire) =>
    expire().then(() => signal.throwIfAborted()),
  'reads aborted after the loss': ({ signal }, expire) => expire().then(() => signal.aborted),
  'asks isValid() after the loss': (lease, expire) => expire().then(() => lease.isValid()),
  'reports an accepted write': (lease, expire) => expire().then(() => fence(lease, 'accepted')),
  'reports a refused write': (lease, expire) => expire().then(() => fence(lease, 'rejected')),
};

describe.each(['plain', 'reentrant', 'multi', 'fair', 'read', 'write'] as const)(
  'a block under a lost %s lock',
  (type) => {
    function run(block: Block) {
      const { open, play, sleep } = makeSite();
      const { locks, keys } = lockOf(open(), type, 'lock:a');
      return play(async () => {
        await using lease = await locks.acquire(keys, { leaseMs: LEASE_MS });
        return await block(lease, () => sleep(2 * LEASE_MS));
      });
    }

    it.each(Object.entries(UNAWARE))('gets a LeaseLostError if it %s', async (_, block) => {
      await expect(run(block)).rejects.toMatchObject({ name: 'LeaseLostError', by: 'deadline' });
    });

    it.each(Object.entries(AWARE))('keeps its result or its own error if it %s', async (_, block) => {
      const ended: Block = (...args) => block(...args).catch(() => {});
      await expect(run((...args) => ended(...args).then(() => 'result'))).resolves.toBe('result');
      await expect(run((...args) => ended(...args).then(() => Promise.reject(OWN)))).rejects.toBe(OWN);
    });

    it('gets a LeaseLostError if only the release finds the loss, although it listens to the signal', async () => {
      const { open, play, server } = makeSite();
      const { locks, keys } = lockOf(open(), type, 'lock:a');
      const reasons: unknown[] = [];
      const block = async () => {
        await using lease = await locks.acquire(keys);
        lease.signal.addEventListener('abort', () => reasons.push(lease.signal.reason.id));
        server.flush();
      };
      await expect(play(block)).rejects.toMatchObject({ name: 'LeaseLostError', by: 'release' });
      expect(reasons).toEqual(['lease_released']);
    });
  },
);
