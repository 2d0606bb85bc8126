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

test('a stall that ends right now counts, though no timer has fired yet', () => {
  const { clock, delay } = watch();
  const sinceMs = clock.monoMs();
  clock.stall(500);
  expect(delay.worstSince(sinceMs, clock.monoMs())).toBe(500 - LOOP_SAMPLE_MS);
});

test('the worst since any moment: earlier stalls belong to earlier holds', async () => {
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

test('never more than the time it is asked about', async () => {
  const { clock, delay } = watch();
  clock.stall(1000);
  await clock.settle();
  expect(delay.worstSince(clock.monoMs() - 30, clock.monoMs())).toBeLessThanOrEqual(30);
});

test('an idle loop shows no delay, and the watch ends with the need for it', async () => {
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
])('a lease of %i ms wakes the process %i times a second', async (leaseMs, wakes) => {
  const { clock, onWake } = watch(() => leaseMs);
  await clock.advance(1000);
  expect(onWake).toHaveBeenCalledTimes(wakes);
});

test('a pause of a short lease is measured precisely, although a long lease was held first', () => {
  const { clock, delay } = watch(() => 30_000);
  const sinceMs = clock.monoMs();
  delay.start(sinceMs, 200);
  clock.stall(230);
  expect(delay.worstSince(sinceMs, clock.monoMs())).toBe(230 - LOOP_SAMPLE_MS);
  expect(clock.pendingTimers).toBe(1);
});
