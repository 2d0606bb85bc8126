import type { Library } from './library.js';

/** The kinds of evidence that can show, for one library, that a holder kept working after its lock had expired. */
export interface LateHolderSigns {
  /** The holder sends its token when it releases the lock, and MONITOR shows that command. */
  readonly token: boolean;
  /**
   * The lock's value identifies the holder's process, so a later use of a lock by that process shows that it is alive.
   */
  readonly process: boolean;
  /** The holder's connection closes when the holder dies, so an open connection suggests that it is alive. */
  readonly connections: boolean;
}

/**
 * Returns the evidence that is available for a library. For an unknown library, each holder is assumed to have a random
 * token and a connection of its own.
 */
export function lateHolderSigns(library: Library | undefined): LateHolderSigns {
  return {
    token: !library?.trace?.releasesByDelete,
    process: library?.hasRunId === true,
    connections: !library?.hasNoOwnConnection,
  };
}
