import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runs } from '../../../support/properties.js';
import { anyHistory, type History, healthyHistory } from '../../../unit/client/model/history.js';
import { judge } from '../../../unit/client/model/invariants.js';
import { ModelHistory } from '../../../unit/client/model/model-history.js';
import { SITUATIONS, situationsOf } from '../../../unit/client/model/situations.js';

const HEALTHY = 400;
/** Histories with faults end sooner, and have more to meet. */
const FAULTY = 1000;

/** Generous: this is about answers, not about speed, and hunting takes long. */
const TIMEOUT_MS = 600_000;

describe('a lock client in randomly generated scenarios', { timeout: TIMEOUT_MS }, () => {
  const counts = new Map<string, number>();
  const unhandled: unknown[] = [];
  const note = (reason: unknown) => unhandled.push(reason);
  beforeAll(() => {
    process.on('unhandledRejection', note);
  });
  afterAll(() => {
    process.off('unhandledRejection', note);
  });

  const keepsPromises = async (plan: History) => {
    const history = new ModelHistory(plan);
    await history.run();
    expect(judge(history)).toEqual([]);
    expect(unhandled).toEqual([]);
    for (const name of situationsOf(history)) counts.set(name, (counts.get(name) ?? 0) + 1);
  };

  it('keeps mutual exclusion, settles every call, emits its events and cleans up on a healthy server', async () => {
    await fc.assert(fc.property(healthyHistory, keepsPromises), { numRuns: runs(HEALTHY) });
  });

  it('reports correct outcomes when locks are stolen, servers are replaced and clocks jump', async () => {
    await fc.assert(fc.property(anyHistory, keepsPromises), { numRuns: runs(FAULTY) });
  });

  it('encountered every situation that the scenarios are meant to cover', () => {
    if (process.env.MODEL_COUNTS)
      console.log(
        [...counts]
          .sort()
          .map((pair) => pair.join(': '))
          .join('\n'),
      );
    expect(SITUATIONS.filter((name) => !counts.has(name))).toEqual([]);
    expect(counts.get('overlap claimed')).toBeGreaterThan(40);
  });
});
