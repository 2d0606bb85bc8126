// The words and the remedy for each reason for which a call to acquire a lock can fail.

import { refusalOf } from '../../contract/remedies.js';
import type { RedisReason, TimeoutReason } from '../../contract/wire/outcomes.js';
import { TROUBLES, type Wording } from './verdict.js';

export type FailureReason = RedisReason | TimeoutReason;

type Failure = readonly [cause: string, remedy: string];

const FIND_HOLDER =
  'Look for a holder that keeps the lock, for a key that is nearly always held, and for bursts of calls.';
const FIND_STALL =
  'Find out why Redis replied late: a slow command, a fork, the network, or a paused caller.';
const READ_REPLY = 'The `cause` of the caller’s error has the whole reply of Redis.';

/** The reasons that are no refusal by Redis. */
const FAILURES: Readonly<Partial<Record<FailureReason, Failure>>> = {
  wait_limit: ['the lock was still held after the longest allowed wait', FIND_HOLDER],
  deadline: ['the caller’s deadline passed first', FIND_HOLDER],
  slow_reply: [
    'the reply of Redis took longer than the lease',
    `${FIND_STALL} Raise a very short \`leaseMs\`.`,
  ],
  command_timeout: ['Redis did not reply in time', FIND_STALL],
  connection: [
    'the caller had no connection to Redis',
    'Check that Redis is up. If it is, check the caller’s Redis address, TLS settings and network.',
  ],
};

/** Replaces the remedies of `refusalOf` that help only a holder whose renewal was refused. */
const REMEDIES: Readonly<Partial<Record<FailureReason, string>>> = {
  loading: 'Calls succeed again once Redis has loaded its data. Find out why it restarted.',
  moved: 'Use a Cluster client. If the caller has one, wait until the slots have moved.',
  cross_slot: 'Give the keys of one call the same hash tag.',
  script: READ_REPLY,
  other: READ_REPLY,
};

/** Describes the problem `failing_calls` by the commonest reason of its calls. */
export function failingCallsText(reason: FailureReason): Pick<Wording, 'statement' | 'advice'> {
  const [reply, ofRefusal] = refusalOf(reason);
  const [cause, advice] = FAILURES[reason] ?? [`Redis replied with ${reply}`, REMEDIES[reason] ?? ofRefusal];
  return { statement: `${TROUBLES.failing_calls.statement}, most often because ${cause}`, advice };
}
