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

describe('a property', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
    seedProperties();
  });

  it.each([
    ['the same cases in each run of the tests', undefined, 20_240_101],
    ['other ones where somebody hunts', '7', 7],
  ])('is given %s', (_, asked, seed) => {
    vi.stubEnv('PROPERTY_SEED', asked);
    seedProperties();
    expect(fc.check(fc.property(numbers, () => {})).seed).toBe(seed);
    expect(propertySeed()).toBe(seed);
  });

  it('is run as often as its test asks, times the factor for hunting', () => {
    vi.stubEnv('PROPERTY_RUNS_FACTOR', '3');
    expect(runs(7)).toBe(21);
    seedProperties();
    expect(fc.check(fc.property(numbers, () => {})).numRuns).toBe(300);
  });

  it.each([
    ['at once', fc.property(numbers, fail)],
    ['later', fc.asyncProperty(numbers, async () => fail())],
  ])(
    'that answers %s fails with the smallest counterexample found in the time for shrinking',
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
