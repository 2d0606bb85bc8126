import type { Library } from './library.js';

/** The ways in which the holder of an expired lock can show that it worked on. */
export interface LateHolderSigns {
  /** It sends its token again, which the trace sees. */
  readonly token: boolean;
  /** Its locks name its process, which may use a lock again. */
  readonly process: boolean;
  /** Its connection closes when it dies. */
  readonly connections: boolean;
}

/** A library that is not known is taken to have a random token and a connection of its own. */
export function lateHolderSigns(library: Library | undefined): LateHolderSigns {
  return {
    token: !library?.trace?.releasesByDelete,
    process: library?.hasRunId === true,
    connections: !library?.hasNoOwnConnection,
  };
}
