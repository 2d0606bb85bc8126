import { expect, it } from 'vitest';
import { isLate } from '../../../../../exporter/sources/keys/expired-or-released.js';
import { ShortHolds } from '../../../../../exporter/sources/watch/short-holds.js';
import { atOnce } from '../../../../support/observed-events.js';

const heard = (monoMs: number, writes: number) => ({ ...atOnce({ monoMs, serverUs: 0 }), writes });

it.each([
  ['one short hold after notifications of a grant and an end', [heard(0, 2)], 1],
  ['one short hold after notifications of a grant and an end in two batches', [heard(0, 1), heard(10, 1)], 1],
  ['no hold after a single notification, whose end was already counted', [heard(0, 1)], 0],
  ['no hold after two notifications that are a second apart', [heard(0, 1), heard(1000, 1)], 0],
])('a key that is gone before it can be read counts as %s', (_, changes, count) => {
  const holds = new ShortHolds();
  for (const change of changes) {
    holds.take(change.monoMs);
    holds.gone('k', change);
  }
  expect(holds.take(5000)).toHaveLength(count);
});

it('holds too short to read are not counted while another database is in use, even if that is noticed only later', () => {
  const holds = new ShortHolds();
  holds.gone('k', heard(0, 2));
  expect(holds.take(500)).toEqual([]);
  holds.otherDatabaseUsed(600);
  expect(holds.take(5000)).toEqual([]);
});

it('a hold too short to read is marked as noticed late if the notification of its grant was delayed, even if that of its end was not', () => {
  const holds = new ShortHolds();
  holds.gone('k', { ...heard(0, 1), notBeforeUs: -3_000_000 });
  holds.gone('k', heard(10, 1));
  expect(holds.take(5000).map(({ time }) => isLate(time))).toEqual([true]);
});
