import type { Clock } from '../../../contract/clock.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { KEYS_PER_QUERY, type QueryReply } from '../../redis/queries.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import { isRunning, type KnownKey, type ReadingTime } from '../../sources/keys/known-key.js';

/** The messages about each key. */
type Changes = ReadonlyMap<string, { readonly writes: number; readonly hasEnd: boolean }>;

interface FlushContext {
  readonly view: KeyspaceView;
  readonly clock: Pick<Clock, 'monoMs'>;
  /** The messages are keyspace notifications, and the flush was noticed up to a second late. */
  readonly isNotified: boolean;
  /** Reads keys, and waits for all messages from before the reading. Undefined if the stream is lost. */
  readonly read: (names: readonly string[]) => Promise<QueryReply | undefined>;
  /** The changes that are not applied yet. */
  readonly pending: () => Changes;
  /** Whether a release of this lock would have caused a message. */
  readonly isFollowed: (key: KnownKey) => boolean;
}

/** Reading more would keep the watch from its changes for too long. */
const MAX_KEYS = 10_000;

/**
 * Ends the holds that a flush has dropped. Redis does not say which database it has flushed, but it reports every
 * release, and no flush of a single key. So the messages of each lock decide: see {@link FlushOutcome}.
 * @returns false if the stream is lost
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
 * `spared`: the lock is unchanged, so the flush was of another database. `dropped`: its hold is over, and no message can
 * be that of a release. `unclear`: a message may be that of a release, or of a renewal before the flush. `usual`: the
 * reader can judge it as any other.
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
  // A lock that was granted after the flush is unchanged too, if the flush was noticed late.
  if (view.isStillHeld(key, reading, evidence.time))
    return writes === 0 && !isNotified && isFollowed(key) ? 'spared' : 'usual';
  if (isNotified && hasEnd) return 'usual';
  const isNextGrant = writes === 1 && reading.state === 'there' && !evidence.before.get(key.name)?.writes;
  const isSilent = isNotified || writes === 0 || isNextGrant;
  return isSilent && isFollowed(key) && isRunning(key, evidence.monoMs) ? 'dropped' : 'unclear';
}
