// States of the watch and the trace, as the metrics, the API and the web UI show them.

import type { OwnerInfo, TraceMode } from './events.js';

/**
 * State of the watch. `starting`: connecting or reconnecting. `refused`: the user lacks permission, or the server lacks
 * support. `lagging`: changes are read late. `too_many_changes`: more than `--watch-limit`, or than the budget allows.
 * `patterns`: no prefix is known. `partly`: some keys are watched, and others only swept. `learned`: a pattern begins
 * with `*`, and the prefixes of all its locks that were found so far are watched. `overloaded`: the exporter is short of
 * CPU, and reads only a part of the changes of its busiest resources.
 */
export type WatchReason =
  | 'ok'
  | 'learned'
  | 'partly'
  | 'lagging'
  | 'overloaded'
  | 'starting'
  | 'refused'
  | 'too_many_changes'
  | 'patterns';

/** Why a server is not traced. */
export type TraceStop =
  // MONITOR is not allowed, or does not exist.
  | 'refused'
  // The server does not end the stream by itself, and shows no limit on a stalled reader's buffer.
  | 'no_server_limit'
  | 'low_memory'
  // The traffic is above the budget, or Redis is short of CPU.
  | 'over_budget'
  // The exporter is short of CPU.
  | 'overloaded'
  | 'connection'
  // A bug of the exporter.
  | 'internal_error';

/** The mode that is in effect on all masters of a store. `reason` says why it is below what `--trace` allows. */
export interface TraceState {
  readonly mode: TraceMode;
  readonly reason: 'ok' | 'starting' | TraceStop;
}

/** The load that an open stream causes on one server, or would cause, as a mean of the last minute. */
export interface TraceCost {
  /** The share of a core that it adds to Redis. */
  readonly share: number;
  readonly bytesPerS: number;
}

/** A caller that was refused, and has neither got the lock nor given up. */
export interface TracedWaiter {
  /** Digest of its token. */
  readonly owner: string;
  readonly ownerInfo: OwnerInfo | undefined;
  readonly address: string;
  /** Times since its first and its last attempt. */
  readonly waitedMs: number;
  readonly askedMs: number;
  /** It waits for a message, and does not poll. */
  readonly isListening: boolean;
  /** Its attempts are those of a thread that does nothing else. */
  readonly isBlocked: boolean;
}

/** The holders of a lock and its waiters, as far as the stream has shown them. */
export interface TracedParties {
  readonly holders: readonly {
    readonly owner: string;
    readonly address: string | undefined;
    /** Undefined if the time of the grant is not known. */
    readonly heldMs: number | undefined;
  }[];
  readonly waiters: readonly TracedWaiter[];
}

/** Shares of one core: what the trace may add as a mean and at any time, and what Redis may then use in all. */
export const MAX_CPU = { mean: 0.05, added: 0.4, total: 0.8 };

/** The work that the exporter gives up when it is short of CPU, in this order. Each has the words for its loss. */
export const GIVEN_UP = {
  search: 'the search for new locks',
  stream: 'the trace between expiries, which counts calls',
  counts: 'counting the healthy holds of the busiest resources',
  following: 'following those resources between scans',
} as const;
export type GivenUp = keyof typeof GIVEN_UP;

/** Receives the state of the watch. */
export interface WatchPort {
  /** @param sinceMs wall time since which no change was missed; undefined unless `reason` is `ok`, `learned` or `partly` */
  watchChanged(reason: WatchReason, sinceMs: number | undefined): void;
  /** Locks may have been lost unseen from this monotonic time until now. A gap that lasts is reported again and again. */
  watchWasBlind(sinceMs: number): void;
}
