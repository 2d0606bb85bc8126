import { hadOtherHolder } from './damage.js';
import { judgeFinding } from './kinds.js';
import { mayStillWork } from './loss-answers.js';
import type { ShownFinding } from './shown-finding.js';

/**
 * Chooses the finding to offer for a loss, among those of its resource with the same statement: the newest with a second
 * holder, or else the newest with the same cause whose work is known to have ended. In a burst of losses the newest of
 * all rarely knows its damage, because its holder still works.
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

/** The advice for the offered finding. If its own work has ended, any unfinished work among `findings` comes first. */
export function firstAdvice(offered: ShownFinding, findings: readonly ShownFinding[]): string {
  const { advice } = judgeFinding(offered);
  const running = mayStillWork(offered) ? undefined : findings.find(mayStillWork);
  if (!running) return advice;
  return `Stop the process of any lost work that still runs: finding ${running.id} has not reported its end. ${advice}`;
}

/** Whether the end of the work is known: from our lock client's report, or otherwise from the holder's late release. */
export function isEndKnown({ work, loss, suspectUntilUs }: ShownFinding): boolean {
  return loss ? work !== undefined : typeof suspectUntilUs === 'number';
}
