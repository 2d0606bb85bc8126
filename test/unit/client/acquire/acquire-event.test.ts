import { describe, expect, it } from 'vitest';
import { acquireFields } from '../../../../client/acquire/acquire-event.js';
import { planAcquire } from '../../../../client/options/options.js';

const DAY_MS = 86_400_000;

describe('the event of a grant', () => {
  it.each([
    { options: {}, maxHold: 'default' },
    { options: { holdAtLeastMs: 60_000 }, maxHold: 'default' },
    { options: { maxHoldMs: DAY_MS }, maxHold: 'set' },
    { options: { maxHoldMs: DAY_MS + 1 }, maxHold: undefined },
    { options: { leaseMs: 5000 }, maxHold: undefined },
  ])('has maxHold $maxHold for the options $options', ({ options, maxHold }) => {
    const fields = acquireFields(planAcquire(options, {}), 'acquired', 0, 1, undefined);
    expect(Reflect.get(fields, 'maxHold')).toBe(maxHold);
  });
});
