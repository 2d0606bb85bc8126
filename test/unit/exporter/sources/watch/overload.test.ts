import { expect, it } from 'vitest';
import { GIVEN_UP, type GivenUp } from '../../../../../exporter/model/source-states.js';
import { Overload } from '../../../../../exporter/sources/watch/overload.js';
import { FakeClock } from '../../../../support/clocks.js';

const STEP_MS = 500;
const MINUTE = 60_000;

/** A process whose CPU suffices for `capacities[n]` changes a second when it has given up `n` pieces of work. */
function processOf(capacities: readonly number[], mostLagMs = 2000) {
  const clock = new FakeClock();
  const load = { lagMs: 0, backlogBytes: 0, changes: 0, busyMs: 0 };
  const steps: [atS: number, givenUp: number][] = [];
  const startMs = clock.monoMs();
  const givenUp = () => (Object.keys(GIVEN_UP) as GivenUp[]).filter((work) => overload.givesUp(work)).length;
  const overload: Overload = new Overload({
    clock,
    busyMs: () => load.busyMs,
    loads: () => [load],
    onChange: () => steps.push([Math.round((clock.monoMs() - startMs) / 1000), givenUp()]),
  });
  overload.start();
  const run = async (rate: number, forMs: number) => {
    for (let ms = 0; ms < forMs; ms += STEP_MS) {
      const workMs = load.lagMs + (STEP_MS * rate) / (capacities[givenUp()] ?? Infinity);
      load.busyMs += Math.min(STEP_MS, workMs);
      load.lagMs = load.backlogBytes = Math.min(mostLagMs, Math.max(0, workMs - STEP_MS));
      load.changes += (rate * STEP_MS) / 1000;
      await clock.advance(STEP_MS);
    }
  };
  return { run, load, steps, givenUp };
}

const CAPACITIES = [2000, 2200, 4000, 20_000];

it.each([
  [1900, 0],
  [3000, 2],
  [10_000, 3],
  [50_000, 4],
])(
  'at %d key changes a second, overload control sheds %d kinds of work, which is just enough to keep up',
  async (rate, count) => {
    const { run, givenUp } = processOf(CAPACITIES);
    await run(rate, MINUTE);
    expect(givenUp()).toBe(count);
  },
);

it.each([
  [1000, 2],
  [1500, 3],
])(
  'with a lag of %d ms, overload control sheds %d kinds of work within two seconds',
  async (lagMs, count) => {
    const { run, givenUp } = processOf(CAPACITIES, lagMs);
    await run(10_000, 2000);
    expect(givenUp()).toBe(count);
  },
);

it('overload control sheds no work for a backlog that a short pause caused', async () => {
  const { run, load, steps } = processOf(CAPACITIES);
  await run(1000, 5000);
  load.lagMs = 2000;
  await run(1000, MINUTE);
  expect(steps).toEqual([]);
});

it('overload control does not stop watching locks while a long backlog is shrinking', async () => {
  const { run, load, givenUp } = processOf(CAPACITIES, MINUTE);
  await run(18_000, 10_000);
  expect(load.lagMs).toBeGreaterThan(5000);
  await run(18_000, MINUTE);
  expect(givenUp()).toBe(3);
});

it('overload control resumes all shed work within 20 s after a load peak', async () => {
  const { run, steps } = processOf(CAPACITIES);
  await run(10_000, MINUTE);
  await run(100, 20_000);
  expect(steps.map(([, count]) => count)).toEqual([1, 2, 3, 2, 1, 0]);
});

it('under lasting load, overload control retries the shed work with exponential backoff', async () => {
  const { run, steps } = processOf(CAPACITIES);
  await run(10_000, 60 * MINUTE);
  const retries = steps.slice(3).filter(([, count]) => count === 2);
  expect(retries.map(([atS]) => Math.floor(atS / 60))).toEqual([2, 6, 14, 30]);
});

it('overload control resumes all shed work under unchanged load once the machine is faster', async () => {
  const capacities = [...CAPACITIES];
  const { run, givenUp } = processOf(capacities);
  await run(10_000, MINUTE);
  capacities.fill(40_000);
  await run(10_000, 2 * MINUTE);
  expect(givenUp()).toBe(0);
});
