import { expect, it } from 'vitest';
import type { FoundLock } from '../../../../exporter/cli/locks/found-lock.js';
import { lockRow } from '../../../../exporter/cli/locks/rows.js';

it.each([
  [120_000, []],
  [1_000_000, ['renewed_without_end']],
])(
  'the locks command uses the full lease, not the remaining TTL, to decide whether to flag a lock held for %i ms as endlessly renewed',
  (heldMs, trouble) => {
    const lock = { name: 'lock:a', holders: [], companions: [], leftMs: 2000 } as unknown as FoundLock;
    const known = { lock: '', owner: null, heldMs, renewals: 4, longestLeftMs: 30_000 };
    expect(lockRow(lock, { known, nowMs: 0 }).trouble).toEqual(trouble);
  },
);
