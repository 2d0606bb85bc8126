import { hadOtherHolder } from './damage.js';
import { judgeFinding } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';

/**
 * Chooses the finding to offer for a loss, among those of its resource with the same statement: the newest with a second
 * holder, or else the newest with the same cause whose work is known to have ended. In a burst of losses the newest of
 * all rarely knows its damage, since its holder still works.
 * @param findings the latest first
 * @returns `newest` if there is no better finding
 */
export function firstToRead(newest: ShownFinding, findings: readonly ShownFinding[]): ShownFinding {
  const { store, resource, cause } = newest;
  const { statement } = judgeFinding(newest);
  const first = (isWanted: (one: ShownFinding) => boolean) =>
    [newest, ...findings].find(
      (one) =>
        one.store === store &&
        one.resource === resource &&
        isWanted(one) &&
        judgeFinding(one).statement === statement,
    );
  const ended = first((one) => isEndKnown(one) && one.cause === cause);
  return first((one) => isEndKnown(one) && hadOtherHolder(one)) ?? first(hadOtherHolder) ?? ended ?? newest;
}

/** Whether the end of the work is known: from our lock client's report, or otherwise from the holder's late release. */
export function isEndKnown({ work, loss, suspectUntilUs }: ShownFinding): boolean {
  return loss ? work !== undefined : typeof suspectUntilUs === 'number';
}
