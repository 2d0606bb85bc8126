import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { healthyHistory } from '../../../unit/client/model/history.js';
import { judge, type Rule } from '../../../unit/client/model/invariants.js';
import { ModelHistory } from '../../../unit/client/model/model-history.js';
import { MUTANTS, type Mutation } from '../../../unit/client/model/mutants.js';

/** Histories within which a mutant must be caught, about five times what the best hidden one took. */
const MAX_HISTORIES = 600;

/** Number of histories until a promise is found broken; undefined: never. */
async function caughtAfter(make: () => Mutation, rule: Rule): Promise<number | undefined> {
  const plans = await fc.sample(healthyHistory, { numRuns: MAX_HISTORIES });
  for (const [index, plan] of plans.entries()) {
    const history = new ModelHistory(plan, make());
    await history.run();
    if (judge(history).some((violation) => violation.rule === rule)) return index + 1;
  }
  return undefined;
}

describe('the random scenarios detect a deliberately injected bug', () => {
  for (const { name, rule, make } of MUTANTS) {
    it(name, async () => {
      expect(await caughtAfter(make, rule)).toBeDefined();
    });
  }
});
