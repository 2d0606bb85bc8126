import { expect, it } from 'vitest';
import { adviseOnLoss, isUnanswered } from '../../../contract/loss-advice.js';
import { causeOfLoss, type LossFacts } from '../../../contract/loss-cause.js';
import { REDIS_REASONS } from '../../../contract/wire/outcomes.js';

const LOSS = {
  by: 'deadline',
  sinceGrantMs: 5000,
  leaseMs: 5000,
  leaseAgeMs: 5000,
  loopDelayMs: 0,
  pauseMs: 0,
  isScoped: true,
} as const;

function adviceOn(facts: Partial<LossFacts>): string {
  const loss = { ...LOSS, ...facts };
  const { why, change } = adviseOnLoss(causeOfLoss(loss), loss, { time: (ms) => `${ms} ms` });
  return `${why} ${change}`;
}

it('after a pause, asks for a watchdog only if the hold had none', () => {
  const paused = { pauseMs: 2900, sinceGrantMs: 6900, leaseAgeMs: 6900 };
  expect(adviceOn(paused)).toContain('twice the pause and set `watchdog: true`');
  expect(adviceOn({ ...paused, watchdog: true })).not.toContain('watchdog');
});

it('tells a hold that was renewed by hand when its renewals stopped', () => {
  expect(adviceOn({ sinceGrantMs: 11_000 })).toMatch(
    /last renewed 6000 ms after the grant.*`renew\(\)` more often/,
  );
  expect(adviceOn({})).toContain('The work took longer than the lease');
});

it.each(REDIS_REASONS.filter((reason) => !isUnanswered(reason)))(
  'does not show our word %s for a refusal of Redis',
  (renewalError) => {
    expect(adviceOn({ renewalError, watchdog: true })).not.toContain(`with ${renewalError},`);
  },
);

it.each(['TESTCODE', 'constructor'])(
  'names the unknown refusal %s, and where its text is',
  (renewalError) => {
    expect(adviceOn({ renewalError })).toMatch(new RegExp(`with ${renewalError},.*\`cause\``));
  },
);
