import { expect, it } from 'vitest';
import { disturbedBy } from '../../../../../exporter/sources/keys/disturbances.js';
import type { KnownKey } from '../../../../../exporter/sources/keys/known-key.js';

it.each([
  [
    'blamed on the failover if its thread held it before, and may have re-entered after a lost release',
    { thread: '21' },
    5000,
    'failover',
  ],
  ['not blamed on the failover if its thread took it only afterwards', { thread: '21' }, 20_000, undefined],
  ['not blamed on the failover if the lock is not reentrant', undefined, 5000, undefined],
])('the expiry of a lock that was written again after a failover is %s', (_, owner, sinceMs, expected) => {
  const key = { hold: { extendedMs: 40_000 }, heldSince: { monoMs: sinceMs }, facts: { owner } };
  expect(disturbedBy(key as KnownKey, { failover: 10_000 })).toBe(expected);
});

it.each([
  [{ thread: '21' }, 'failover'],
  [undefined, undefined],
])(
  'the expiry of a lock granted after a failover, before a replica is in sync, is blamed on it only if the owner is a thread (owner %j)',
  (owner, cause) => {
    const granted = { monoMs: 15_000 };
    const key = { hold: { extendedMs: 15_000 }, firstSeen: granted, heldSince: granted, facts: { owner } };
    expect(disturbedBy(key as never, { failover: 10_000, unsyncedMs: 30_000 })).toBe(cause);
    expect(disturbedBy(key as never, { failover: -10_000, unsyncedMs: 10_000 })).toBeUndefined();
  },
);
