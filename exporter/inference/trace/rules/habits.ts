// Records the usage patterns of a group of lock keys, such as "waiters subscribe to a channel". The evidence for a
// pattern is its latest observation. A pattern that is no longer observed is forgotten.

import type { Evidence, Habits, KeyGroup } from './state.js';

/**
 * Evidence is outdated once this time has passed and the locks were also used this often. Time alone would forget the
 * patterns of a nightly job between its runs.
 */
const OUTDATED_AFTER = { us: 3_600_000_000, uses: 100 } as const;

export function isOutdated({ atUs, usesSince }: Evidence, nowUs: number): boolean {
  return usesSince >= OUTDATED_AFTER.uses && nowUs - atUs >= OUTDATED_AFTER.us;
}

/** Records that a usage pattern was observed at `atUs`, which renews its evidence. */
export function learn<Name extends keyof Habits>(
  group: KeyGroup,
  name: Name,
  value: KeyGroup[Name],
  atUs: number,
): void {
  group[name] = value;
  group.evidence.set(name, { atUs, usesSince: 0 });
}

/** Counts one acquisition of a lock, and forgets the usage patterns whose evidence is outdated. */
export function ageHabits(group: KeyGroup, nowUs: number): void {
  for (const [name, evidence] of group.evidence) {
    evidence.usesSince += 1;
    if (!isOutdated(evidence, nowUs)) continue;
    group[name] = undefined;
    group.evidence.delete(name);
  }
}
