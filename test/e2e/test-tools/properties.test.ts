import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { boundShrinking, propertySeed, runs, seedProperties } from '../../support/properties.js';

const numbers = fc.array(fc.nat(), { minLength: 50 });

/** Fails for whatever it is given, so that there is always a smaller counterexample to try. */
function fail(): void {
  const endMs = performance.now() + 1;
  while (performance.now() < endMs);
  throw new Error('as always');
}

describe('the setup of property-based tests', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
    seedProperties();
  });

  it.each([
    ['a fixed seed by default', undefined, 20_240_101],
    ['the seed in PROPERTY_SEED if it is set', '7', 7],
  ])('uses %s', (_, asked, seed) => {
    vi.stubEnv('PROPERTY_SEED', asked);
    seedProperties();
    expect(fc.check(fc.property(numbers, () => {})).seed).toBe(seed);
    expect(propertySeed()).toBe(seed);
  });

  it('multiplies the number of runs by PROPERTY_RUNS_FACTOR', () => {
    vi.stubEnv('PROPERTY_RUNS_FACTOR', '3');
    expect(runs(7)).toBe(21);
    seedProperties();
    expect(fc.check(fc.property(numbers, () => {})).numRuns).toBe(300);
  });

  it.each([
    ['synchronous', fc.property(numbers, fail)],
    ['asynchronous', fc.asyncProperty(numbers, async () => fail())],
  ])(
    'stops shrinking a failing %s property at the time limit, and still reports its failure',
    async (_, property) => {
      const result = await fc.check(property as fc.IRawProperty<unknown>, { plugins: [boundShrinking(30)] });
      expect(result).toMatchObject({
        failed: true,
        interrupted: true,
        errorInstance: { message: 'as always' },
      });
    },
  );
});
