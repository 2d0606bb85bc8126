import { expect, it } from 'vitest';
import { causeOfLoss, type LossFacts } from '../../../contract/loss-cause.js';

const MINIMAL = { by: 'deadline', sinceGrantMs: 5000, leaseMs: 5000, loopDelayMs: 0 } as const;
const NEW = { ...MINIMAL, leaseAgeMs: 5000, pauseMs: 0 };
const RENEWED = { ...NEW, sinceGrantMs: 60_000, watchdog: true };

it.each<[string, string, LossFacts]>([
  ['a pause across the end of the lease', 'pause', { ...NEW, pauseMs: 2600, leaseAgeMs: 6000 }],
  ['an early pause that a watchdog would outlast', 'slow_work', { ...NEW, pauseMs: 2600 }],
  ['an early pause that used up most of the lease', 'pause', { ...NEW, pauseMs: 4000 }],
  [
    'a missing key long after a survived pause',
    'deleted',
    { ...RENEWED, by: 'renew', loopDelayMs: 3000, leaseAgeMs: 1700 },
  ],
  [
    'refused renewals, and a pause only at the end',
    'renewal_failed',
    { ...RENEWED, renewalError: 'readonly', pauseMs: 9000, leaseAgeMs: 13_900 },
  ],
  [
    'a pause with a renewal in flight',
    'pause',
    { ...RENEWED, renewalError: 'command_timeout', pauseMs: 9000, leaseAgeMs: 10_700 },
  ],
  ['a watchdog without a failure or a pause', 'unknown', RENEWED],
  ['a pause after maxHoldMs', 'slow_work', { ...RENEWED, isAfterMaxHold: true, pauseMs: 4000 }],
  ['a pause with only the required fields', 'pause', { ...MINIMAL, loopDelayMs: 2500 }],
  ['a watchdog with only the required fields', 'renewal_failed', { ...MINIMAL, watchdog: true }],
])('a loss with %s has the cause %s', (_, cause, facts) => {
  expect(causeOfLoss(facts)).toBe(cause);
});
