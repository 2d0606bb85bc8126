import { expect, test } from 'vitest';
import { COOLDOWN_MS, MAX_HANDOVER_MS } from '../../../../client/acquire/turns.js';
import { makeBench } from '../lock-bench.js';

const WAITING = { leaseMs: 10_000, waitMs: 60_000 } as const;

/** Starts callers that want the lock one after the other, while another call holds it. */
async function queueUp(bench: ReturnType<typeof makeBench>, names: readonly string[], workMs = 10) {
  const { client, clock, grant } = bench;
  const order: string[] = [];
  const held = await grant('lock:a', WAITING);
  const calls: Promise<void>[] = [];
  for (const name of names) {
    const work = async () => {
      order.push(name);
      await new Promise<void>((resolve) => clock.setTimer(resolve, workMs));
    };
    calls.push(client.withLock('lock:a', WAITING, work));
    await clock.advance(1);
  }
  // All of them have been refused many times, and would not ask again for up to half a second.
  await clock.advance(3000);
  return { order, held, calls };
}

test('a release immediately wakes the same client’s next waiter, in request order', async () => {
  const bench = makeBench();
  const names = ['first', 'second', 'third', 'fourth'];
  const { order, held, calls } = await queueUp(bench, names);
  void held.release();
  await bench.clock.advance(40);
  expect(order).toEqual(names);
  await Promise.all(calls);
});

test('a caller that re-acquires right after its release does not overtake a waiting caller', async () => {
  const bench = makeBench();
  const { client, clock } = bench;
  const { order, held } = await queueUp(bench, ['other']);
  await held.release();
  const again = client.acquire('lock:a', WAITING);
  await clock.advance(5);
  expect(order).toEqual(['other']);
  await clock.advance(10);
  expect((await again).isValid()).toBe(true);
});

test('after MAX_HANDOVER_MS of handovers within one client, the lock stays free for a cooldown so others can take it', async () => {
  const bench = makeBench();
  const { clock, server } = bench;
  const { order, held } = await queueUp(bench, ['a', 'b', 'c'], MAX_HANDOVER_MS / 2);
  void held.release();
  await clock.advance(MAX_HANDOVER_MS);
  expect(order).toEqual(['a', 'b']);
  expect(server.leftMs('lock:a')).toBeUndefined();
  await clock.advance(COOLDOWN_MS - 1);
  expect(server.leftMs('lock:a')).toBeUndefined();
  await clock.advance(1);
  expect(order).toEqual(['a', 'b', 'c']);
});

test('a waiter whose attempt was in flight during the release retries without a delay', async () => {
  const { client, clock, grant, server } = makeBench();
  const held = await grant('lock:a', WAITING);
  const waiting = client.acquire('lock:a', WAITING);
  await clock.advance(1);
  server.fate = { kind: 'answer', replyMs: 5 };
  await clock.advance(600);
  // An attempt is on its way: it was refused already, and its answer is to come.
  for (let sent = server.commands.length; server.commands.length === sent;) await clock.advance(1);
  const released = held.release();
  await clock.advance(12);
  expect((await waiting).isValid()).toBe(true);
  expect(await released).toEqual({ outcome: 'released' });
});

test('the release of a lock with holdAtLeastMs triggers no attempt by a waiter that has aborted', async () => {
  const { client, clock, grant, server } = makeBench();
  const held = await grant('lock:a', { leaseMs: 10_000, holdAtLeastMs: 5000 });
  const controller = new AbortController();
  const aborted = client.acquire('lock:a', { ...WAITING, signal: controller.signal }).catch(() => 'aborted');
  await clock.advance(1000);
  controller.abort();
  expect(await aborted).toBe('aborted');
  const sent = server.commands.length;
  await held.release();
  expect(server.commands).toHaveLength(sent + 1);
});
