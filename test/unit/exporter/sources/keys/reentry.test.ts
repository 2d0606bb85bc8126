import { expect, it } from 'vitest';
import { disturbedBy } from '../../../../../exporter/sources/keys/disturbances.js';
import type { KnownKey } from '../../../../../exporter/sources/keys/known-key.js';

it.each([
  ['a thread that may have re-entered after a lost release', { thread: '21' }, 5000, 'failover'],
  ['a thread that took the lock after the failover', { thread: '21' }, 20_000, undefined],
  ['a holder that cannot re-enter', undefined, 5000, undefined],
])(
  'blames an earlier failover for a later write only if it may be a re-entry; the writer is %s',
  (_, owner, sinceMs, expected) => {
    const key = { hold: { extendedMs: 40_000 }, heldSince: { monoMs: sinceMs }, facts: { owner } };
    expect(disturbedBy(key as KnownKey, { failover: 10_000 })).toBe(expected);
  },
);

it.each([
  [{ thread: '21' }, 'failover'],
  [undefined, undefined],
])(
  'a failover affects a grant made before a replica is in sync only for reentrant holders (owner %j: %s)',
  (owner, cause) => {
    const granted = { monoMs: 15_000 };
    const key = { hold: { extendedMs: 15_000 }, firstSeen: granted, heldSince: granted, facts: { owner } };
    expect(disturbedBy(key as never, { failover: 10_000, unsyncedMs: 30_000 })).toBe(cause);
    expect(disturbedBy(key as never, { failover: -10_000, unsyncedMs: 10_000 })).toBeUndefined();
  },
);
