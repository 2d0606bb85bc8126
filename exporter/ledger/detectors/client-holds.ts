import type { Party } from '../finding.js';
import type { Hold } from '../holds/hold.js';
import { partyOf } from '../holds/party.js';
import { silenceMs } from './key-standing.js';

/** A running hold, and whether its client is alive. */
export interface ClientHold extends Pick<Party, 'owner' | 'app' | 'instance' | 'fence'> {
  /** Time until the client counts as dead, unless it reports again; 0 once it does. */
  readonly silentInMs: number;
}

/** Describes the holds that have not ended. @param nowMs awake time */
export function clientHolds(holds: readonly Hold[], nowMs: number): ClientHold[] {
  return holds
    .filter(({ state }) => state !== 'ended')
    .map((hold) => {
      const { owner, app, instance, fence } = partyOf(hold);
      const { closed, heardMs } = hold.producer;
      const silentInMs = closed ? 0 : Math.max(0, Math.ceil(heardMs + silenceMs(hold.leaseMs) - nowMs));
      return { owner, app, instance, fence, silentInMs };
    });
}
