import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../../support/properties.js';
import { anyHistory, type FormName, History } from '../../../unit/client/forms/history.js';

const HISTORIES = 2000;
const ALWAYS = ['held', 'lost', 'contended', 'timeout', 'unknown'];
const OF_QUEUES = ['dead waiter', 'full queue'];

it.each<[FormName, string[]]>([
  ['reentrant', ['shared']],
  ['multi', []],
  ['fair', OF_QUEUES],
  ['read/write', ['shared', 'nested read passed a writer', ...OF_QUEUES]],
  ['redlock', []],
])(
  '%s locks keep their invariants in random scenarios with crashes, pauses and lost replies',
  { timeout: 3_600_000 },
  async (form, situations) => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(anyHistory, async (plan) => {
        expect(await new History(form, plan, seen).run()).toEqual([]);
      }),
      { numRuns: runs(HISTORIES) },
    );
    expect([...ALWAYS, ...situations].filter((name) => !seen.has(name))).toEqual([]);
  },
);
