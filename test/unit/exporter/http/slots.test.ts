import { expect, it } from 'vitest';
import { Slots, type Turn } from '../../../../exporter/http/slots.js';
import { FakeClock } from '../../../support/clocks.js';

/** Work that ends when it is told to, or when its slot is given away. */
function startIn(slots: Slots) {
  let finish = () => {};
  const work = slots.run(
    (turn: Turn) =>
      new Promise<string>((resolve) => {
        finish = () => resolve('done');
        turn.giveUp = () => resolve('gave up');
      }),
  );
  return { work, finish: () => finish() };
}

it('at the concurrency limit, a new task aborts the oldest task, but only once that task has run for its guaranteed time', async () => {
  const clock = new FakeClock();
  const slots = new Slots({ clock, limit: 2, turnMs: 1000 });
  const first = startIn(slots);
  await clock.advance(1);
  const second = startIn(slots);
  await clock.advance(998);
  expect(startIn(slots).work).toBeUndefined();
  await clock.advance(1);
  const third = startIn(slots);
  expect(await first.work).toBe('gave up');
  expect(startIn(slots).work, 'the second still has its turn').toBeUndefined();
  second.finish();
  expect(await second.work).toBe('done');
  expect(startIn(slots).work).toBeDefined();
  third.finish();
  expect(await third.work).toBe('done');
});
