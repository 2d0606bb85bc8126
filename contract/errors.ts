import { acceptOtherCopies, OWN_ERROR } from './other-copies.js';

/**
 * Every error that this project throws, by id. An id never changes, because it doubles as a label value and as the anchor
 * in the reference. `remedy` says what to do, and names the option where there is one.
 */
export const ERRORS = {
  invalid_option: {
    meaning: 'An option of the client has a value outside its range. Nothing was sent to Redis.',
    remedy: 'Correct the option that the message names.',
  },
  lease_lost: {
    meaning:
      'The lease ended, or another owner got the key, while the work was running. Writes since then are not protected.',
    remedy:
      'A fenced write that was accepted stands, so neither undo nor repeat it. Check any other write before you try again. After withLock, error.result has the result of the work.',
  },
  lease_released: {
    meaning: 'The lock was released, which aborts its signal. This is no loss.',
    remedy:
      'Await this step before the release, or catch its error. If the step needs no lock, do not pass it lease.signal.',
  },
  acquire_contended: {
    meaning: 'Another owner holds the lock.',
    remedy: 'Treat it as a normal result, or set waitMs to wait for the lock.',
  },
  acquire_timeout: {
    meaning:
      'The lock was not granted within waitMs, or not in time for the deadline, or the reply was slower than the lease.',
    remedy: 'Raise waitMs, shorten the critical section, or split the lock by business id.',
  },
  acquire_aborted: {
    meaning: 'The call’s signal aborted, load shedding refused the call, or the client is closed.',
    remedy: 'Nothing to fix where the abort was meant; for load shedding, shorten the work or raise leaseMs.',
  },
  acquire_failed: {
    meaning: 'Redis replied with an error, or could not be reached.',
    remedy:
      'The lock was not granted. See error.reason, and error.cause for the message of Redis or the connection.',
  },
  acquire_unknown: {
    meaning:
      'It is not known whether Redis granted the lock: the reply was lost, or the script failed part way. The client releases the lock in the background.',
    remedy: 'Do not start the work. Try again; an orphaned key expires with its lease.',
  },
  client_closed: {
    meaning: 'The lock client was closed, or its process is about to exit.',
    remedy: 'Make a new client, or close it after the last lock.',
  },
  bad_reply: {
    meaning: 'A lock script returned something that this version does not know.',
    remedy: 'Check that no proxy rewrites replies and that client and lua are of one version.',
  },
  invalid_resource_rule: {
    meaning: 'A resource rule cannot be understood.',
    remedy: 'Write PATTERN=NAME, for example bull:<queue>:*:lock=bull-$queue.',
  },
  config_invalid: {
    meaning: 'The exporter’s configuration is invalid. The message lists each fault.',
    remedy: 'Correct each fault; --help shows all options, --check-config checks without starting.',
  },
  listen_failed: {
    meaning: 'The exporter cannot listen on an address.',
    remedy: 'Choose another with --metrics-listen or --local-listen, or end the process that uses it.',
  },
} as const satisfies Record<string, { meaning: string; remedy: string }>;

export type ErrorId = keyof typeof ERRORS;

/** Base of every error this project throws. The message ends with what to do. */
export class RedisLockError extends Error {
  override readonly name: string = 'RedisLockError';
  readonly id: ErrorId;

  /** @param detail what happened, in one sentence without a full stop; never contains a token or a secret */
  constructor(id: ErrorId, detail: string, options?: { cause?: unknown; remedy?: string }) {
    super(`${detail}. ${options?.remedy ?? ERRORS[id].remedy}`, options);
    this.id = id;
  }
}

Object.defineProperty(RedisLockError.prototype, OWN_ERROR, { value: true });
acceptOtherCopies(RedisLockError);
