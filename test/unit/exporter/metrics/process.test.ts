import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createProcessRegistry, LoopDelays } from '../../../../exporter/metrics/process.js';
import { waitFor } from '../../../support/wait-for.js';

const STALL_MS = 200;
const STALL_NS = STALL_MS * 1e6 * 0.9;

/** Delays with one stall of the event loop in them. */
async function stalled(): Promise<LoopDelays> {
  const delays = new LoopDelays();
  // The first record is made by the first timer: before it, nothing is late.
  await waitFor(() => delays.recorded.max > 0, { what: 'the first record' });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS);
  await waitFor(() => delays.recorded.max >= STALL_NS, { what: 'the stall' });
  // Both histograms record in one phase of the event loop.
  await nextTurn();
  return delays;
}

it('nodejs_eventloop_lag_max_seconds shows a stall to every scraper, not only to the first', async () => {
  const registry = createProcessRegistry(await stalled());
  for (const _scraper of ['one', 'another']) {
    const text = await registry.getSingleMetricAsString('nodejs_eventloop_lag_max_seconds');
    expect(Number(text.split(' ').at(-1))).toBeGreaterThanOrEqual(STALL_NS / 1e9);
  }
});

it('the maximum event loop delay survives one window rotation, and is reset by the second', async () => {
  const delays = await stalled();
  delays.turn();
  expect(delays.recorded.max).toBeGreaterThanOrEqual(STALL_NS);
  delays.turn();
  expect(delays.recorded.max).toBe(0);
});
