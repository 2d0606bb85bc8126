import { judgeFinding } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';

/**
 * Chooses the finding to offer for a loss: the newest one with the same resource, statement and cause whose work is
 * known to have ended, because only that one can describe the damage. In a burst of losses the newest rarely can,
 * since its holder still works, or Redis had no room for the note of its end.
 * @param findings the latest first
 * @returns `newest` if there is no better finding
 */
export function firstToRead(newest: ShownFinding, findings: readonly ShownFinding[]): ShownFinding {
  const { store, resource, cause } = newest;
  const { statement } = judgeFinding(newest);
  const isAlike = (one: ShownFinding) =>
    one.store === store &&
    one.resource === resource &&
    one.cause === cause &&
    judgeFinding(one).statement === statement;
  return [newest, ...findings].find((one) => isEndKnown(one) && isAlike(one)) ?? newest;
}

/** Whether the end of the work is known: from our lock client's report, or otherwise from the holder's late release. */
export function isEndKnown({ work, loss, suspectUntilUs }: ShownFinding): boolean {
  return loss ? work !== undefined : typeof suspectUntilUs === 'number';
}
