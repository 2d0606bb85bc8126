// Finds out which locks a FLUSHDB or FLUSHALL has removed. A "message" is Redis's report that a key has changed, from
// CLIENT TRACKING or keyspace notifications.

import type { Clock } from '../../../contract/clock.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { KEYS_PER_QUERY, type QueryReply } from '../../redis/queries.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { isRunning, type KnownKey, type ReadingTime } from '../keys/known-key.js';

/** Summary of the messages by key name: the number of writes, and whether any may have removed the key. */
type Changes = ReadonlyMap<string, { readonly writes: number; readonly hasEnd: boolean }>;

interface FlushContext {
  readonly view: KeyspaceView;
  readonly clock: Pick<Clock, 'monoMs'>;
  /**
   * True if the messages are keyspace notifications. They do not report a flush, so it was noticed by polling INFO, up
   * to a second late.
   */
  readonly isNotified: boolean;
  /**
   * Reads keys, and then waits until all messages sent before the read have arrived. Undefined if the connection is
   * lost.
   */
  readonly read: (names: readonly string[]) => Promise<QueryReply | undefined>;
  /** Returns the messages that have arrived but are not yet reflected in `view`. */
  readonly pending: () => Changes;
  /** Whether a release of this lock would have caused a message. */
  readonly isFollowed: (key: KnownKey) => boolean;
}

/**
 * Maximum number of locks that are reread after a flush, because other changes must wait meanwhile. Further locks count
 * as `unclear`.
 */
const MAX_KEYS = 10_000;

/**
 * Rereads the locks, and ends the holds that a flush has removed. Redis does not say which database was flushed. But it
 * sends a message for each released key and none for each flushed key, so a lock that is gone without a message was
 * flushed. See {@link FlushOutcome}.
 * @returns false if the connection is lost
 */
export async function judgeFlush(keys: readonly KnownKey[], context: FlushContext): Promise<boolean> {
  const { view, clock, read, pending } = context;
  const flush = { monoMs: clock.monoMs(), before: pending() };
  const outcomes = new Map(keys.slice(MAX_KEYS).map((key): [KnownKey, FlushOutcome] => [key, 'unclear']));
  for (let at = 0; at < Math.min(keys.length, MAX_KEYS); at += KEYS_PER_QUERY) {
    const some = keys.slice(at, at + KEYS_PER_QUERY);
    const reply = await read(some.map(({ name }) => name));
    if (reply === undefined) return false;
    const seen = { time: { monoMs: clock.monoMs(), serverUs: reply.serverUs }, changes: pending() };
    for (const [index, key] of some.entries()) {
      const outcome = outcomeOf(key, reply.readings[index], { ...flush, ...seen }, context);
      if (outcome === 'spared') return true;
      outcomes.set(key, outcome);
    }
  }
  for (const [key, outcome] of outcomes) {
    if (view.get(key.name) !== key) continue;
    if (outcome === 'dropped') view.drop(key.name, { cause: 'flush' }, flush.monoMs);
    else if (outcome === 'unclear') view.vanish(key.name);
  }
  return true;
}

/**
 * What a flush did to one lock:
 * - `spared`: the lock is unchanged, so another database was flushed.
 * - `dropped`: the flush removed it, because the hold is over and no message can have been its release.
 * - `unclear`: the hold is over, but the cause is unknown. For example, a message may have been its release, or a
 *   renewal before the flush.
 * - `usual`: the lock needs no special handling, and its changes are read like any others.
 */
type FlushOutcome = 'spared' | 'dropped' | 'unclear' | 'usual';

interface Evidence {
  /** When the flush was reported, and the changes that were pending then. */
  readonly monoMs: number;
  readonly before: Changes;
  /** When the lock was read, and the changes up to then. */
  readonly time: ReadingTime;
  readonly changes: Changes;
}

function outcomeOf(
  key: KnownKey,
  reading: KeyReading | undefined,
  evidence: Evidence,
  { view, isNotified, isFollowed }: FlushContext,
): FlushOutcome {
  if (reading?.state !== 'there' && reading?.state !== 'gone') return 'usual';
  const { writes = 0, hasEnd = false } = evidence.changes.get(key.name) ?? {};
  // With keyspace notifications, an unchanged lock does not prove that another database was flushed. The flush was
  // noticed late, so the lock may have been granted after it.
  if (view.isStillHeld(key, reading, evidence.time))
    return writes === 0 && !isNotified && isFollowed(key) ? 'spared' : 'usual';
  if (isNotified && hasEnd) return 'usual';
  const isNextGrant = writes === 1 && reading.state === 'there' && !evidence.before.get(key.name)?.writes;
  const isSilent = isNotified || writes === 0 || isNextGrant;
  return isSilent && isFollowed(key) && isRunning(key, evidence.monoMs) ? 'dropped' : 'unclear';
}
