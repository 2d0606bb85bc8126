import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { END_DELAY_MS } from '../../../../contract/loss-notes.js';
import { fakeConnection } from '../fake-connection.js';
import { EventLog, makeBench } from '../lock-bench.js';

const KEY = 'lock:import:1';
/** The last renewal is at 900 ms, so the key expires at 1800 ms. */
const OPTIONS = { leaseMs: 900, watchdog: true, maxHoldMs: 1000 };
const GIVEN_UP = { losses: ['max_hold'], notes: 0 };
const OUTLIVED = { losses: ['max_hold', 'after max_hold'], notes: 1 };

function setUp() {
  const log = new EventLog();
  const sendNote = vi.fn(async () => [1]);
  const bench = makeBench({
    redis: Object.assign(fakeConnection(), { eval: sendNote }),
    emitter: { open: log.open, sender: { app: 'shop', instance: 'pod-1' } },
  });
  const reported = () => ({
    losses: log.events
      .filter((event) => event.kind === 'lost')
      .map(({ by, isAfterMaxHold }) => (isAfterMaxHold ? 'after max_hold' : by)),
    notes: sendNote.mock.calls.filter((args) => !String(args).includes(`"delayMs":${END_DELAY_MS}`)).length,
  });
  return { ...bench, reported };
}

test.each([0, 200])(
  'withLock emits one lost event when the work reaches maxHoldMs, and a second if it still runs when the key expires (reply delay %i ms)',
  async (replyMs) => {
    const { client, clock, server, reported } = setUp();
    server.fate = { kind: 'answer', replyMs };
    void client.withLock(KEY, OPTIONS, () => new Promise(() => {}));
    await clock.advance(1799);
    expect([reported(), server.leftMs(KEY)]).toEqual([GIVEN_UP, 1]);
    await clock.advance(1);
    expect(reported()).toEqual(OUTLIVED);
    await clock.advance(2000);
    expect(reported()).toEqual(OUTLIVED);
  },
);

test('no loss is recorded in Redis for work that stops as soon as maxHoldMs aborts its signal', async () => {
  const { client, clock, reported } = setUp();
  const work = client.withLock(KEY, OPTIONS, ({ signal }) => once(signal, 'abort')).catch(({ by }) => by);
  await clock.advance(3000);
  expect([await work, reported()]).toEqual(['max_hold', GIVEN_UP]);
});

test.each([
  ['committed', 1799, GIVEN_UP],
  ['release', 1799, GIVEN_UP],
  ['committed', 1800, OUTLIVED],
  ['release', 1800, OUTLIVED],
  ['release', 20_000, OUTLIVED],
] as const)(
  'after maxHoldMs, calling %s() at %i ms records a loss in Redis only if the key, which expires at 1800 ms, is gone by then',
  async (call, afterMs, expected) => {
    const { grant, clock, reported } = setUp();
    const lease = await grant(KEY, OPTIONS);
    await clock.advance(afterMs);
    expect(reported()).toEqual(GIVEN_UP);
    await lease[call]();
    expect(reported()).toEqual(expected);
    await lease.release();
    expect(reported()).toEqual(expected);
  },
);

test('close() records no loss in Redis for a lease that its caller abandoned after maxHoldMs', async () => {
  const { grant, client, clock, reported } = setUp();
  await grant(KEY, OPTIONS);
  await clock.advance(2000);
  await client.close({ workMs: 0 });
  expect(reported()).toEqual(GIVEN_UP);
});

test('a release after maxHoldMs records a loss in Redis when the key vanished before its expiry', async () => {
  const { grant, server, clock, reported } = setUp();
  const lease = await grant(KEY, OPTIONS);
  await clock.advance(1200);
  server.delete(KEY);
  await lease.release();
  expect(reported()).toEqual(OUTLIVED);
});
