import { expect, it } from 'vitest';
import type { FoundLock } from '../../../../exporter/cli/locks/found-lock.js';
import { lockRow } from '../../../../exporter/cli/locks/rows.js';

it.each([
  [120_000, []],
  [1_000_000, ['renewed_without_end']],
])(
  'the locks command judges whether a hold of %i ms is renewed endlessly by its lease, not by its remaining TTL',
  (heldMs, trouble) => {
    const lock = { name: 'lock:a', holders: [], companions: [], leftMs: 2000 } as unknown as FoundLock;
    const known = { lock: '', owner: null, heldMs, renewals: 4, longestLeftMs: 30_000 };
    expect(lockRow(lock, { known, nowMs: 0 }).trouble).toEqual(trouble);
  },
);
