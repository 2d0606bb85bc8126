import { expect, it } from 'vitest';
import { ShortHolds } from '../../../../../exporter/inference/watch/short-holds.js';
import { isLate } from '../../../../../exporter/sources/keys/expired-or-released.js';
import { atOnce } from '../../../../support/observed-events.js';

const heard = (monoMs: number, writes: number) => ({ ...atOnce({ monoMs, serverUs: 0 }), writes });

it.each([
  ['a grant and an end', [heard(0, 2)], 1],
  ['a grant and an end in two batches', [heard(0, 1), heard(10, 1)], 1],
  ['an end that was counted already', [heard(0, 1)], 0],
  ['two messages far apart, as of a long hold elsewhere', [heard(0, 1), heard(1000, 1)], 0],
])('%s', (_, changes, count) => {
  const holds = new ShortHolds();
  for (const change of changes) {
    holds.take(change.monoMs);
    holds.gone('k', change);
  }
  expect(holds.take(5000)).toHaveLength(count);
});

it('none counts while another database is in use, even if that shows only afterwards', () => {
  const holds = new ShortHolds();
  holds.gone('k', heard(0, 2));
  expect(holds.take(500)).toEqual([]);
  holds.otherDatabaseUsed(600);
  expect(holds.take(5000)).toEqual([]);
});

it('a hold whose grant was read late stays late, although its end was not', () => {
  const holds = new ShortHolds();
  holds.gone('k', { ...heard(0, 1), notBeforeUs: -3_000_000 });
  holds.gone('k', heard(10, 1));
  expect(holds.take(5000).map(({ time }) => isLate(time))).toEqual([true]);
});
