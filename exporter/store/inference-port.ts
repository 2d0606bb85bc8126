// All that the core knows of the inference, which finds the lost locks of other libraries from outside. A store has no
// inference unless its settings need one, so a reader of the core can take each `inference?.` as undefined.

import type { ResourcePolicy } from '../config/policy.js';
import type { FoundSelection } from '../libraries/live-selection.js';
import type { ClientEvent, ExpiredEvent, ObservedEvent, Source } from '../model/events.js';
import type { GivenUp, TraceCost, TracedParties, TraceState } from '../model/source-states.js';
import type { OtherExporters } from '../sources/other-exporters.js';
import type { Followers, SampledRedis } from '../sources/redis-sources.js';
import type { DiscoveryView, RefusingKey } from './answers/discovery-view.js';
import type { LateHolderEvidence } from './records/paging.js';

/** The inference of one store. */
export interface Inference {
  /** Builds its sources on the sweep's connections. Called again when the store reconnects. */
  connect(redis: SampledRedis): Followers;
  /** Takes over an event that was read from Redis. */
  follow(event: ObservedEvent): FollowedEvent;
  /** Takes an event of a lock client, so that its hold need not be read. @param ageMs when its batch was sent */
  reported(event: ClientEvent, ageMs: number): void;
  freedByPerson(owner: string): void;
  settingsChanged(): void;
  /** Called every second. */
  tick(nowMs: number): void;
  /** Its fields of the state file. */
  save(): object;
  /** Returns false if its fields are damaged. */
  restore(saved: object): boolean;

  readonly reach: InferenceReach;
  /** The work that is given up now for lack of CPU, and the monotonic time at which any last was. */
  readonly shedding: { readonly givenUp: readonly GivenUp[]; readonly lastMs: number };
  readonly discovery: Discovery;
  /** Holds that stayed until they expired, because their release had the wrong token. Times are monotonic. */
  readonly wrongTokens: {
    expired(expiry: ExpiredEvent, nowMs: number): boolean;
    /** The resource of each. */
    recent(nowMs: number): string[];
  };
}

export interface FollowedEvent {
  /** Counts the event. The core may wait for a client's report first, and then not call this. */
  apply(event: ObservedEvent): void;
  /** Counts an expiry only if its holder turns out to be alive, and if it is still `isUnexplained` then. */
  applyIfAlive?(expiry: ExpiredEvent, isUnexplained: () => boolean): void;
  /** Applies the events that were waiting for this one. */
  done?(): void;
}

/** How much the watch and the trace can see now. */
export interface InferenceReach {
  status(): {
    readonly watchesAll: boolean;
    readonly trace: TraceState & { readonly cost?: TraceCost };
    /** Undefined if that is not known. */
    readonly otherExporters: OtherExporters | undefined;
  };
  /** Whether the trace would have shown it if somebody else had recently deleted one of the resource's locks. */
  seesForcedUnlocks(resource: string): boolean;
  /** The sources that cover a resource, judged by one of its keys. */
  sourcesOf(resource: string, key: string): readonly Source[];
  watches(key: string): boolean;
  /** Monotonic time since which every change of the key is read. Undefined unless the user's own settings select it. */
  watchedSinceMs(key: string): number | undefined;
  /** Monotonic time at which the last failover of this key's master ended, or will end. */
  lastFailoverMs(key: string): number | undefined;
  partiesOf(key: string): TracedParties | undefined;
  /** Whether refused calls are seen. */
  knowsCalls(resource: string): boolean;
  /** Whether refused attempts are seen, even if they cannot be joined to calls. */
  knowsAttempts(resource: string): boolean;
  /** Whether the holder of a recent expiry could not be waited for. */
  hasUnfollowed(resource: string): boolean;
  lateHolders(resource: string): LateHolderEvidence;
}

/** The results of `--discover`. They are empty without it. */
export interface Discovery {
  readonly selection: FoundSelection;
  /** By resource, for those that the settings do not list. */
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
  /** The user's own locks and the found ones, as a file for `--config`. */
  settingsText(): string;
}

export interface FoundStanding {
  /** Its keys are deleted like released locks, but that is no proof yet. */
  readonly isUnconfirmed: boolean;
  /** A late command gives only a finding. */
  readonly mayBeData: boolean;
  /** The alerts still remember its former kind `mutex`. */
  readonly wasMutex: boolean;
}
