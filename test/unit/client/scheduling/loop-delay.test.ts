import { expect, test, vi } from 'vitest';
import { LoopDelay } from '../../../../client/scheduling/loop-delay.js';
import { FakeClock } from '../../../support/clocks.js';

/** The interval for the default lease of these tests. */
const LOOP_SAMPLE_MS = 20;

function watch(leaseMs: () => number | undefined = () => 400) {
  const clock = new FakeClock();
  const onWake = vi.fn();
  const delay = new LoopDelay(clock, leaseMs, onWake);
  delay.start(clock.monoMs(), leaseMs() ?? 0);
  return { clock, delay, onWake };
}

test('the event loop delay includes a stall that has just ended, before any timer has fired', () => {
  const { clock, delay } = watch();
  const sinceMs = clock.monoMs();
  clock.stall(500);
  expect(delay.worstSince(sinceMs, clock.monoMs())).toBe(500 - LOOP_SAMPLE_MS);
});

test('the worst event loop delay since a given time excludes earlier stalls', async () => {
  const { clock, delay } = watch();
  const startMs = clock.monoMs();
  for (const stallMs of [300, 100, 200]) {
    clock.stall(stallMs);
    await clock.settle();
    await clock.advance(200);
  }
  const nowMs = clock.monoMs();
  expect(delay.worstSince(startMs, nowMs)).toBeGreaterThanOrEqual(300 - LOOP_SAMPLE_MS);
  const laterMs = delay.worstSince(startMs + 450, nowMs);
  expect(laterMs).toBeGreaterThanOrEqual(200 - LOOP_SAMPLE_MS);
  expect(laterMs).toBeLessThanOrEqual(200);
  expect(delay.worstSince(nowMs, nowMs)).toBe(0);
});

test('the reported event loop delay never exceeds the length of the queried period', async () => {
  const { clock, delay } = watch();
  clock.stall(1000);
  await clock.settle();
  expect(delay.worstSince(clock.monoMs() - 30, clock.monoMs())).toBeLessThanOrEqual(30);
});

test('an idle event loop shows no delay, and sampling stops when no lease is held', async () => {
  let needed = true;
  const { clock, delay } = watch(() => (needed ? 400 : undefined));
  await clock.advance(1000);
  expect(delay.worstSince(clock.monoMs() - 1000, clock.monoMs())).toBe(0);
  expect(clock.pendingTimers).toBe(1);
  needed = false;
  await clock.advance(LOOP_SAMPLE_MS);
  expect(clock.pendingTimers).toBe(0);
});

test.each([
  [100, 50],
  [2000, 10],
  [30_000, 4],
])('with a lease of %i ms, the event loop delay is sampled %i times a second', async (leaseMs, wakes) => {
  const { clock, onWake } = watch(() => leaseMs);
  await clock.advance(1000);
  expect(onWake).toHaveBeenCalledTimes(wakes);
});

test('event loop delay sampling speeds up when a short lease is taken while a long one is held', () => {
  const { clock, delay } = watch(() => 30_000);
  const sinceMs = clock.monoMs();
  delay.start(sinceMs, 200);
  clock.stall(230);
  expect(delay.worstSince(sinceMs, clock.monoMs())).toBe(230 - LOOP_SAMPLE_MS);
  expect(clock.pendingTimers).toBe(1);
});
