import { expect, test } from 'vitest';
import { firstWaiterCapMs } from '../../../../client/acquire/retry.js';
import { COOLDOWN_MS, MAX_HANDOVER_MS, MAX_TURNS, Turns } from '../../../../client/acquire/turns.js';
import { AcquireTimeoutError, LockClient, noEmitter } from '../../../../client/index.js';
import { FakeClock, seededRandom } from '../../../support/clocks.js';
import { BenchServer } from '../bench-server.js';
import { fakeConnection } from '../fake-connection.js';
import { makeBench } from '../lock-bench.js';

const KEY = 'lock:a';
const REPLY_MS = 0.25;
const WAITING = { leaseMs: 10_000, waitMs: 2000 } as const;

/** Clients on one fake server, whose callers ask for one key again and again. */
function makePods(holdMs: number, waitMs: number) {
  const clock = new FakeClock();
  const server = new BenchServer(clock);
  server.fate = { kind: 'answer', replyMs: REPLY_MS };
  const random = seededRandom(1);
  const sleep = (ms: number) => new Promise<void>((resolve) => clock.setTimer(resolve, ms));
  const addPod = (callers: number, pauseMs = 0) => {
    const { scripts } = server;
    const client = new LockClient({ redis: fakeConnection(), emitter: noEmitter(), clock, random, scripts });
    const pod = { grants: 0, timeouts: 0, longestWaitMs: 0 };
    const call = async () => {
      const startMs = clock.monoMs();
      const lease = await client.acquire(KEY, { ...WAITING, waitMs });
      pod.grants += 1;
      pod.longestWaitMs = Math.max(pod.longestWaitMs, clock.monoMs() - startMs);
      await sleep(holdMs);
      await lease.release();
    };
    const loop = async () => {
      for (;;) {
        await call().catch((error) => {
          if (!(error instanceof AcquireTimeoutError)) throw error;
          pod.timeouts += 1;
        });
        if (pauseMs > 0) await sleep(pauseMs * (0.5 + random()));
      }
    };
    for (let caller = 0; caller < callers; caller += 1) void loop();
    return pod;
  };
  return { clock, server, addPod };
}

test.each([
  { callers: 3, holdMs: 1, waitMs: 1000 },
  { callers: 1, holdMs: 20, waitMs: 1000 },
  { callers: 50, holdMs: 20, waitMs: 2000 },
  { callers: 1, holdMs: 200, waitMs: 2000 },
  { callers: 3, holdMs: 200, waitMs: 2000 },
  { callers: 3, holdMs: 1000, waitMs: 10_000 },
])(
  'a client that keeps retaking a lock (callers: $callers, hold: $holdMs ms) does not starve another client that rarely wants it',
  async ({ callers, holdMs, waitMs }) => {
    const { clock, addPod } = makePods(holdMs, waitMs);
    const busy = addPod(callers);
    const quiet = addPod(1, 500);
    await clock.advance(8 * waitMs);
    expect(quiet.timeouts).toBe(0);
    expect(quiet.grants).toBeGreaterThan(5);
    expect(busy.grants).toBeGreaterThanOrEqual(quiet.grants);
  },
);

test.each([0, 20])(
  'ten clients that pause %i ms between holds share a lock fairly, and keep it in use',
  async (pauseMs) => {
    const { clock, addPod } = makePods(20, 2000);
    const pods = Array.from({ length: 10 }, () => addPod(1, pauseMs));
    await clock.advance(20_000);
    const grants = pods.reduce((sum, pod) => sum + pod.grants, 0);
    expect(grants).toBeGreaterThan(850);
    expect(Math.min(...pods.map((pod) => pod.grants))).toBeGreaterThan(grants / 20);
    expect(pods.reduce((sum, pod) => sum + pod.timeouts, 0)).toBeLessThan(grants * 0.005);
  },
);

test.each([
  { callers: 1, holdMs: 20 },
  { callers: 10, holdMs: 20 },
  { callers: 1, holdMs: 1000 },
])(
  'a client without competitors loses under a tenth of its throughput by pausing to give others a turn (callers: $callers, hold: $holdMs ms)',
  async ({ callers, holdMs }) => {
    const { clock, addPod } = makePods(holdMs, 30_000);
    const pod = addPod(callers);
    await clock.advance(300 * (holdMs + 2 * REPLY_MS));
    expect(pod.grants).toBeGreaterThan(270);
  },
);

test('a caller that pauses between its holds is never delayed by the cooldown that gives other clients a turn', async () => {
  const { clock, addPod } = makePods(20, 2000);
  const pod = addPod(1, 5);
  await clock.advance(5000);
  expect(pod.longestWaitMs).toBe(REPLY_MS);
});

test('waiters return to the maximum retry delay when a frequently released lock gets stuck', async () => {
  const { clock, server, addPod } = makePods(20, 60_000);
  for (let pod = 0; pod < 20; pod += 1) addPod(1);
  await clock.advance(1000);
  server.steal(KEY, 60_000);
  await clock.advance(4000);
  const sent = server.commands.length;
  await clock.advance(10_000);
  // Pauses of up to 500 ms make four attempts a second.
  expect((server.commands.length - sent) / 20 / 10).toBeLessThan(4.4);
});

test('the first waiter’s retry delay shrinks as its wait goes on, within the retry options', () => {
  expect([0, 1 / 3, 1].map((share) => firstWaiterCapMs(20, share, 20, 500))).toEqual([50, 25, 20]);
  expect(firstWaiterCapMs(60_000, 1, 20, 500)).toBe(500);
  expect(firstWaiterCapMs(20, 0, 20, 5000)).toBe(500);
  expect(firstWaiterCapMs(20, 1, 300, 500)).toBe(300);
});

test.each(['no wait', 'a short wait', 'a near deadline'] as const)(
  'the fairness cooldown after a release does not fail an acquire with %s',
  async (kind) => {
    const { client, clock } = makeBench();
    const lease = await client.acquire(KEY, WAITING);
    await clock.advance(MAX_HANDOVER_MS);
    await lease.release();
    const options = {
      'no wait': { waitMs: 0 },
      'a short wait': { waitMs: 10 },
      'a near deadline': { deadline: new Date(clock.wallMs() + 20) },
    }[kind];
    const next = client.acquire(KEY, { ...WAITING, ...options });
    await clock.advance(10);
    expect((await next).isValid()).toBe(true);
  },
);

test('the fairness cooldown starts only at the last release of a reentrant lock', () => {
  const turns = new Turns();
  turns.granted(KEY, 0, 10_000);
  turns.reentered(KEY);
  turns.released(KEY, MAX_HANDOVER_MS);
  expect(turns.cooldownEndMs(KEY)).toBeLessThan(0);
  turns.released(KEY, MAX_HANDOVER_MS);
  expect(turns.cooldownEndMs(KEY)).toBe(MAX_HANDOVER_MS + COOLDOWN_MS);
});

test('the fairness tracker evicts its oldest lock when it exceeds MAX_TURNS', () => {
  const turns = new Turns();
  for (let lock = 0; lock <= MAX_TURNS; lock += 1) turns.granted(String(lock), 0, 1000);
  expect([turns.isOwnAt('0', 1), turns.isOwnAt(String(MAX_TURNS), 1)]).toEqual([false, true]);
});
