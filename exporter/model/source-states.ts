// States of the watch (change notifications from Redis) and of the trace (a MONITOR stream), as the metrics, the API
// and the web UI show them.

import type { OwnerInfo, TraceMode } from './events.js';

/**
 * State of the watch:
 * - `starting`: connecting or reconnecting.
 * - `refused`: the user lacks ACL permissions, or the server lacks support.
 * - `lagging`: changes are read late.
 * - `too_many_changes`: more changes than `--watch-limit` or the budget allows.
 * - `patterns`: no key prefix is known to subscribe to.
 * - `partly`: some keys are watched, and others only scanned.
 * - `learned`: a pattern begins with `*`, so the prefixes of the locks found so far are watched.
 * - `overloaded`: the exporter is short of CPU, and reads only some of the changes of its busiest resources.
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
  // Nothing would limit the server's output buffer if the exporter stalled: the server shows no buffer limit, and does
  // not end the stream by itself.
  | 'no_server_limit'
  | 'low_memory'
  // The traffic is above the budget, or Redis is short of CPU.
  | 'over_budget'
  // The exporter is short of CPU.
  | 'overloaded'
  | 'connection'
  // A bug of the exporter.
  | 'internal_error';

/** The trace mode in effect on all masters of a Redis. `reason` says why less is traced than `--trace` allows. */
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
  /** The pattern of its attempts shows a thread that does nothing but wait for this lock. */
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

/**
 * CPU limits for MONITOR, as shares of one core of Redis. `mean`: what it may add on average. `added`: what it may add
 * at any time. `total`: what Redis may use in all, including MONITOR.
 */
export const MAX_CPU = { mean: 0.05, added: 0.4, total: 0.8 };

/** The work that the exporter stops when it is short of CPU, in this order, each with its description for users. */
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
  /**
   * Reports a gap from the monotonic time `sinceMs` until now, in which locks may have been lost unnoticed. It is
   * called repeatedly while the gap lasts.
   */
  watchWasBlind(sinceMs: number): void;
}
