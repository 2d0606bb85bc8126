import type { ShownFinding } from '../../findings/shown-finding.js';
import type { ExpiredEvent, ObservedEnd } from '../../model/events.js';
import type { LateCommand } from '../../model/traced-events.js';
import type { HoldFacts } from './outcome.js';

/** The counters, and the entry in its lock's timeline, that have a hold at most once. */
export type Tally = 'lost' | 'likely_lost' | 'unknown_end' | 'expiry' | 'overrun' | 'length' | 'timeline';

/** Record of one hold that ended without a release. It has no key and no name of a holder, which keeps it small. */
export interface UnreleasedHold {
  readonly lock: string;
  readonly owner: string | undefined;
  readonly resource: string;
  /** The resource under which its loss counts. For our lock client it is the one that a sidecar names. */
  readonly lostAs: string;
  /** Both by Redis's clock. An end that was read overrides a traced one, because signs of life are read too. */
  readonly sinceUs: number;
  endUs: number;
  facts: HoldFacts;
  /** Fields of its finding that decide nothing. */
  details: Partial<ShownFinding>;
  readonly counted: Set<Tally>;
  /**
   * Set once no late release is awaited. `until` enters the hold times only if the holder is seen alive, because the
   * lease of a killed process is no work. It is undefined if the key did not expire.
   */
  length: { readonly until: ObservedEnd | undefined } | undefined;
  /** Copy of its finding, for the log after a flood of findings has evicted the original. */
  finding: ShownFinding | undefined;
}

/** Something that a source has learned about a hold. */
export interface HoldEvidence {
  readonly facts?: Partial<HoldFacts>;
  readonly details?: Partial<ShownFinding>;
  /** The hold up to its end, as this source saw it. Evidence about the holder alone has none. */
  readonly end?: ExpiredEvent;
  /** Fields of the finding that name holders. */
  readonly parties?: Partial<ShownFinding> | undefined;
  /** The late command from which the facts come. */
  readonly late?: LateCommand & { readonly kind: 'lost' };
  /** No late release is awaited any longer. */
  readonly isWaitOver?: boolean;
  /** The hold up to its late release. */
  readonly released?: ObservedEnd;
}
