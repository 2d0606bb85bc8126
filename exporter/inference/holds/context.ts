import type { TimeSpan } from '../../model/events.js';
import type { RedisEvents } from '../../store/events/redis-events.js';
import type { StoreState } from '../../store/state.js';
import type { ConnectionWatch } from '../connections/connection-watch.js';
import type { TraceReach } from './trace-reach.js';
import type { UnknownEnds } from './unknown-ends.js';
import type { WrongTokens } from './wrong-tokens.js';

/**
 * State of one monitored database, shared by the handlers of change notifications (`WatchedHolds`) and of MONITOR
 * (`TracedHolds`).
 */
export interface HoldsContext {
  readonly state: StoreState;
  readonly events: RedisEvents;
  readonly reach: TraceReach;
  readonly unknownEnds: UnknownEnds;
  readonly wrongTokens: WrongTokens;
  /** Returns the tracker of Redis's client connections. Undefined without `--watch-connections`. */
  readonly connections: () => ConnectionWatch | undefined;
  /** Whether MONITOR is open, or could be opened now to wait for the holder of an expired lock. */
  readonly canTrace: () => boolean;
  /** The most recent period in which the master of this key did not reply. */
  readonly lastStallOf: (key: string) => TimeSpan | undefined;
  /**
   * Whether `--discover` cannot distinguish the resource's keys from ordinary data: they are not named like locks, and
   * are deleted without a check of their value.
   */
  readonly isDeletedLikeData: (resource: string) => boolean;
}
