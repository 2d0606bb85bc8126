// The interface between the exporter's core and the inference. The inference is the optional part that detects lost
// locks of other libraries, from Redis's change notifications (the "watch") and from MONITOR (the "trace"). A store
// (one monitored Redis database) has no inference unless its settings need one, so to understand the core alone, read
// each `inference?.` as undefined.

import type { ResourcePolicy } from '../config/policy.js';
import type { FoundSelection } from '../libraries/live-selection.js';
import type { ClientEvent, ExpiredEvent, ObservedEvent, Source, Stall, TimeSpan } from '../model/events.js';
import type { GivenUp, TraceCost, TracedParties, TraceState } from '../model/source-states.js';
import type { OtherExporters } from '../sources/other-exporters.js';
import type { Followers, SampledRedis } from '../sources/redis-sources.js';
import type { DiscoveryView, RefusingKey } from './queries/discovery-view.js';
import type { LateHolderEvidence } from './resources/paging.js';

/** The inference of one store. */
export interface Inference {
  /**
   * Sets up change notifications and MONITOR, using the connections of the periodic scan. Called again when the store
   * reconnects.
   */
  connect(redis: SampledRedis): Followers;
  /**
   * Passes an event that was read from Redis to the inference. Returns the functions with which the core then has the
   * event counted.
   */
  follow(event: ObservedEvent): FollowedEvent;
  /**
   * Notifies the inference of an event that a lock client has reported, so that the same hold need not be read from
   * Redis.
   * @param ageMs age of the event when its batch was sent
   */
  reported(event: ClientEvent, ageMs: number): void;
  freedByPerson(owner: string): void;
  settingsChanged(): void;
  /** Called every second. */
  tick(nowMs: number): void;
  /** Returns the fields that the inference adds to the state file. */
  save(): object;
  /** Restores the fields that {@link save} returned. Returns false if they are damaged. */
  restore(saved: object): boolean;

  readonly reach: InferenceReach;
  /**
   * Load shedding: the kinds of work that are skipped now for lack of CPU, and the monotonic time at which any work was
   * last skipped.
   */
  readonly shedding: { readonly givenUp: readonly GivenUp[]; readonly lastMs: number };
  readonly discovery: Discovery;
  /** Holds that stayed until they expired, because their release had the wrong token. Times are monotonic. */
  readonly wrongTokens: {
    expired(expiry: ExpiredEvent, nowMs: number): boolean;
    /** The resource of each hold that has recently expired in this way, with one entry for each hold. */
    recent(nowMs: number): string[];
  };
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

/** How much the watch and the trace can see now. */
export interface InferenceReach {
  status(): {
    readonly watchesAll: boolean;
    readonly trace: TraceState & { readonly cost?: TraceCost };
    /** Which other exporters use the same Redis. Undefined if that is not known. */
    readonly otherExporters: OtherExporters | undefined;
  };
  /** Whether the trace would have shown it if somebody else had recently deleted one of the resource's locks. */
  seesForcedUnlocks(resource: string): boolean;
  /** The ways in which the inference monitors a resource, such as `watch`. They are determined from one example key. */
  sourcesOf(resource: string, key: string): readonly Source[];
  watches(key: string): boolean;
  /** Monotonic time since which every change of the key is read. Undefined unless the user's own settings select it. */
  watchedSinceMs(key: string): number | undefined;
  /** The last failover of this key's master, in monotonic time. Its end may lie ahead. */
  lastFailoverOf(key: string): TimeSpan | undefined;
  /** The last period, in monotonic time, in which this key's master did not answer. */
  lastStallOf(key: string): Stall | undefined;
  partiesOf(key: string): TracedParties | undefined;
  /** Whether MONITOR shows the acquire calls of this resource that failed because the lock was held. */
  knowsCalls(resource: string): boolean;
  /** Whether MONITOR shows single failed attempts to acquire a lock, even if it cannot group the retries into calls. */
  knowsAttempts(resource: string): boolean;
  /**
   * Whether a lock of this resource recently expired while MONITOR could not be kept open to see if its holder sends
   * another command.
   */
  hasUnfollowed(resource: string): boolean;
  lateHolders(resource: string): LateHolderEvidence;
}

/** The results of `--discover`. They are empty without it. */
export interface Discovery {
  readonly selection: FoundSelection;
  /** The policy that discovery chose for each resource that the user's settings do not list. */
  readonly policies: ReadonlyMap<string, ResourcePolicy>;
  /** The server's other databases that have locks, and need a store. */
  readonly databases: readonly number[];
  standingOf(resource: string): FoundStanding;
  /**
   * Whether the resource's keys have expired so often that the user must say whether the application intends that.
   * @param isByDefault no setting of the user selects or names the key
   */
  isKindInQuestion(resource: string, key: { readonly isByDefault: boolean }): boolean;
  refusingKeys(): readonly RefusingKey[];
  view(): DiscoveryView | undefined;
  /** The text of a `--config` file that lists both the locks that the user configured and the discovered locks. */
  settingsText(): string;
}

export interface FoundStanding {
  /** The resource's keys are deleted the way released locks are, but it is not yet proven that they are locks. */
  readonly isUnconfirmed: boolean;
  /**
   * The keys may be ordinary data, such as cache entries. A command that arrives after a key's expiry is then listed in
   * the API, but not counted as a likely loss.
   */
  readonly mayBeData: boolean;
  /**
   * The resource had the kind `mutex` so recently that the alert rules, which look back in time, still treat it as one.
   */
  readonly wasMutex: boolean;
}
