import type { ClientEvent, ExpiredEvent, ObservedEvent, Source } from '../../model/events.js';
import type { GivenUp } from '../../model/source-states.js';
import type { LateHolderEvidence } from '../resources/paging.js';

/** The part of a store that judges what the watch reads. `StoreWatch` implements it, and explains the members. */
export interface Watched {
  follow(event: ObservedEvent): FollowedEvent;
  freedByPerson(owner: string): void;
  sourcesOf(resource: string, key: string): readonly Source[];
  watchedSinceMs(key: string): number | undefined;
  lateHolders(resource: string): LateHolderEvidence;
  save(): object;
  readonly shown: { reported(event: ClientEvent, ageMs: number): void };
  readonly shedding: { readonly givenUp: readonly GivenUp[]; readonly lastMs: number };
}

export interface FollowedEvent {
  /** Counts the event. The core may wait for a client's report first, and then not call this. */
  apply(event: ObservedEvent): void;
  /**
   * Counts an expiry only if its holder turns out to be alive.
   * @param isUnexplained checked at that moment; returns false if a lock client has reported the end of the hold
   *   meanwhile
   */
  applyIfAlive?(expiry: ExpiredEvent, isUnexplained: () => boolean): void;
  /** Applies the MONITOR events that were held back until this event confirmed them. */
  done?(): void;
}
