import type { Evidence, Habits, KeyGroup } from './state.js';

/** Evidence is outdated after both this time and this many uses, so that a nightly job keeps its history. */
const OUTDATED_AFTER = { us: 3_600_000_000, uses: 100 } as const;

export function isOutdated({ atUs, usesSince }: Evidence, nowUs: number): boolean {
  return usesSince >= OUTDATED_AFTER.uses && nowUs - atUs >= OUTDATED_AFTER.us;
}

/** Sets or confirms a habit. It is forgotten when this evidence is outdated. */
export function learn<Name extends keyof Habits>(
  group: KeyGroup,
  name: Name,
  value: KeyGroup[Name],
  atUs: number,
): void {
  group[name] = value;
  group.evidence.set(name, { atUs, usesSince: 0 });
}

/** Counts a grant, and forgets the habits whose evidence is outdated. */
export function ageHabits(group: KeyGroup, nowUs: number): void {
  for (const [name, evidence] of group.evidence) {
    evidence.usesSince += 1;
    if (!isOutdated(evidence, nowUs)) continue;
    group[name] = undefined;
    group.evidence.delete(name);
  }
}
