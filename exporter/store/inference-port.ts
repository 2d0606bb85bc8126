// The interface between the exporter's core and the inference: the trace (MONITOR), discovery, and the check of open
// connections. A store (one monitored Redis database) has no inference unless its settings ask for one of the three, so
// to understand the core alone, read each `inference?.` as undefined.

import type { ResourcePolicy } from '../config/policy.js';
import type { FoundSelection } from '../libraries/live-selection.js';
import type {
  ConnectionEvidence,
  ExpiredEvent,
  Observation,
  ObservedEvent,
  Source,
} from '../model/events.js';
import type { TraceCost, TracedParties, TraceState } from '../model/source-states.js';
import type { TraceAnswer, TracedEvent } from '../model/traced-events.js';
import type { OtherExporters } from '../sources/other-exporters.js';
import type { SampledRedis } from '../sources/redis-sources.js';
import type { DiscoveryView, RefusingKey } from './queries/discovery-view.js';
import type { InferredEvidence } from './watch/late-holders.js';

/** The inference of one store. */
export interface Inference {
  /** Sets up the trace and the check of connections. Called again when the store reconnects. */
  connect(redis: SampledRedis): { start(): void; stop(): Promise<unknown> };
  settingsChanged(): void;
  /** Called every second. */
  tick(nowMs: number): void;
  /** Returns the fields that the inference adds to the state file. */
  save(): object;
  /** Restores the fields that {@link save} returned. Returns false if they are damaged. */
  restore(saved: object): boolean;
  /** Whether MONITOR is open, or could be opened now to wait for the holder of an expired lock. */
  canTrace(): boolean;
  /** The ways in which the trace monitors a resource. */
  sourcesOf(resource: string, key: { readonly isWatched: boolean }): readonly Source[];
  evidenceOf(resource: string): InferredEvidence;

  /** Undefined while the store does not read Redis. */
  readonly tracing: TraceSource | undefined;
  /** Undefined without `--watch-connections`. */
  readonly connections: OpenConnections | undefined;
  readonly traced: { apply(event: TracedEvent): void };
  readonly reach: InferenceReach;
  readonly discovery: Discovery;
  /** Holds that stayed until they expired, because their release had the wrong token. Times are monotonic. */
  readonly wrongTokens: {
    expired(expiry: ExpiredEvent, nowMs: number): boolean;
    /** The resource of each hold that has recently expired in this way, with one entry for each hold. */
    recent(nowMs: number): string[];
  };
}

/** The reader of MONITOR. */
export interface TraceSource {
  state(): TraceState;
  /** Returns the cost of a stream on the master where it is highest; undefined while that is not known. */
  cost(): TraceCost | undefined;
  /** Returns the backlog of the stream that is furthest behind. */
  backlog(): { readonly lagMs: number; readonly bytes: number };
  /**
   * Takes each event from the watch or a key scan, unless a lock client reports that hold itself. Events that result
   * from the call are returned, and not emitted.
   */
  observed(event: ObservedEvent): TraceAnswer;
  /** Looks for the holder of a lock whose expiry the watch has not seen. */
  awaitHolder(expiry: ExpiredEvent): void;
  /**
   * Looks on the new master for the holder of a lock that only the old master has after a failover. The search stops
   * when {@link observed} gets the end of that hold.
   */
  awaitStranded(hold: Observation): void;
  /** Redis's clock since which all commands for the key are traced without a gap; undefined if they are not. */
  tracedSinceUs(key: string): number | undefined;
  /** Returns the holders and the waiters of a lock; undefined unless all commands for the key are traced. */
  partiesOf(key: string): TracedParties | undefined;
}

/** The reader of CLIENT LIST. `ConnectionWatch` explains the members. */
export interface OpenConnections {
  readonly state: string;
  readonly pages: boolean;
  readonly countsClosely: boolean;
  readonly others: OtherExporters | undefined;
  ask(lastWrite: ExpiredEvent['lastWrite'], answer: (evidence: ConnectionEvidence) => void): void;
}

/** The current coverage of each resource by the trace. `TraceReach` explains the members. */
export interface InferenceReach {
  covers(event: ObservedEvent, sinceUs: number | undefined): boolean;
  granted(resource: string, how: { readonly isCounted: boolean }): void;
  showsHolds(resource: string): boolean;
  knowsTokens(lock: Pick<ObservedEvent, 'resource' | 'library'>): boolean;
  knowsCalls(resource: string): boolean;
  knowsAttempts(resource: string): boolean;
  hasUnfollowed(resource: string): boolean;
  seesForcedUnlocks(resource: string): boolean;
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
