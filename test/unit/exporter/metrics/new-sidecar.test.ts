import { expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { acquired, lost } from '../sources/client/events.js';
import { makeMetrics, readSeries } from './page-reader.js';

const CALLS = 'redis_lock_acquire_total{store="default",resource="stock",mode="try"}';
const LOSSES = 'redis_lock_lost_total{store="default",resource="stock",detected_by="renew"}';

it.each<[string, string, string, (LockEvent | undefined)[], number[]]>([
  [
    'shows a steadily rising acquire counter from the second scrape on',
    'held',
    CALLS,
    [acquired(), acquired(), undefined],
    [0, 2, 2],
  ],
  ['shows a single acquire call as 0', 'held', CALLS, [acquired(), undefined, undefined], [0, 0, 0]],
  ['shows any number of losses as 0', 'held', LOSSES, [lost(), lost(), lost()], [0, 0, 0]],
  [
    'shows even a steadily rising acquire counter as 0',
    'sweep',
    CALLS,
    [acquired(), acquired(), acquired()],
    [0, 0, 0],
  ],
])(
  'while new series are held at 0 in its first minute, an exporter %s (--sample-mode %s)',
  async (_, sampleMode, series, events, expected) => {
    const metrics = makeMetrics({ sampleMode, firstIncrementHoldMs: 60_000 });
    const shown = [];
    for (const event of events) {
      if (event) metrics.recordEvent(event);
      shown.push((await readSeries(metrics)).get(series));
    }
    expect(shown).toEqual(expected);
  },
);
