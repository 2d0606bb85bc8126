/** Returns the shortest lease, in ms, that a lock client holds now; undefined without one. */
export type FindShortestLease = () => number | undefined;

/** Pauses between two reconnect attempts, in ms. */
const FIRST_MS = 20;
const LONGEST_MS = 1000;
/** Approximate reconnect attempts per shortest lease, so that most of the lease is left for a renewal. */
const TRIES_PER_LEASE = 10;

/** The backoff of each connection. On an application's own connection, it paces only the retries of SELECT. */
const PACES = new WeakMap<object, ReconnectPace>();

/**
 * Sets the delay before a reconnect. It doubles up to a second, or up to a tenth of the shortest lease that is held, so
 * that no lease expires while Redis is already back.
 */
export class ReconnectPace {
  readonly #leases = new Set<FindShortestLease>();

  static set(connection: object, pace: ReconnectPace): void {
    PACES.set(connection, pace);
  }

  static of(connection: object): ReconnectPace {
    const pace = PACES.get(connection) ?? new ReconnectPace();
    PACES.set(connection, pace);
    return pace;
  }

  /** Lets a client's leases limit the delay until the returned function is called. */
  static follow(connection: object, findShortestMs: FindShortestLease): () => void {
    const pace = ReconnectPace.of(connection);
    pace.#leases.add(findShortestMs);
    return () => void pace.#leases.delete(findShortestMs);
  }

  /**
   * The `retryStrategy` for ioredis. It never gives up, because a client without a connection fails every lock, and
   * must recover by itself.
   */
  readonly pauseMs = (attempt: number): number => {
    const shortestMs = Math.min(...[...this.#leases].map((find) => find() ?? Number.POSITIVE_INFINITY));
    const longestMs = Math.min(LONGEST_MS, Math.max(FIRST_MS, shortestMs / TRIES_PER_LEASE));
    return Math.min(longestMs, FIRST_MS * 2 ** Math.min(attempt - 1, 10));
  };
}
