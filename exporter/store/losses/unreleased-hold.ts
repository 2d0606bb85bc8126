// Types for a hold that ended without a release, for example because its key expired. A "late" command or release is
// one that the holder sends after its lock is gone. The hold's finding is its entry in the API's list of incidents.

import type { ShownFinding } from '../../findings/shown-finding.js';
import type { ExpiredEvent, ObservedEnd } from '../../model/events.js';
import type { LateCommand } from '../../model/traced-events.js';
import type { HoldFacts } from './outcome.js';

/** The places in which a hold may be recorded at most once: several metrics, and its lock's timeline. */
export type Tally = 'lost' | 'likely_lost' | 'unknown_end' | 'expiry' | 'overrun' | 'length' | 'timeline';

/** Record of one hold that ended without a release. It has no key and no name of a holder, which keeps it small. */
export interface UnreleasedHold {
  readonly lock: string;
  readonly owner: string | undefined;
  readonly resource: string;
  /**
   * The resource under which a loss of this hold is counted. For our lock client it is the name that a sidecar exporter
   * would use, so that both exporters raise the same alert.
   */
  readonly lostAs: string;
  /**
   * Start and end of the hold, by Redis's clock. An end from reading the key replaces one from MONITOR, because it is
   * compared with evidence that the holder is alive, which also comes from reads.
   */
  readonly sinceUs: number;
  endUs: number;
  facts: HoldFacts;
  /** Fields that are only copied to the finding. Unlike `facts`, they do not affect how the hold is classified. */
  details: Partial<ShownFinding>;
  readonly counted: Set<Tally>;
  /**
   * Set once the exporter has stopped waiting for a late release. `until` is the hold up to its expiry, or undefined if
   * the key did not expire. It is added to the hold-time metrics only if the holder is seen alive, because a killed
   * process did not work until the expiry.
   */
  length: { readonly until: ObservedEnd | undefined } | undefined;
  /** Copy of its finding, for the log after a flood of findings has evicted the original. */
  finding: ShownFinding | undefined;
}

/** New information about a hold, from one source such as MONITOR or change notifications. */
export interface HoldEvidence {
  readonly facts?: Partial<HoldFacts>;
  readonly details?: Partial<ShownFinding>;
  /**
   * The event that describes the hold's start and end, as this source saw them. Absent if the evidence is only about
   * the holder, such as that it is alive.
   */
  readonly end?: ExpiredEvent;
  /** Fields of the finding that name holders. */
  readonly parties?: Partial<ShownFinding> | undefined;
  /** The late command from which the facts come. */
  readonly late?: LateCommand & { readonly kind: 'lost' };
  /** The exporter has stopped waiting for a late release. */
  readonly isWaitOver?: boolean;
  /** Set if a late release was seen: the hold, measured from its acquisition to that release. */
  readonly released?: ObservedEnd;
}
