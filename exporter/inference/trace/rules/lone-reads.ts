// Detects lost locks in applications that release with a GET, followed by a DEL if the value is still theirs. There, a
// GET without a DEL in the output of MONITOR (the stream) suggests that the holder found its lock gone. A hold is one
// ownership of a lock. It is live while the holder has the lock, and lapsed if it ended without a release.

import { copyOf } from '../../../model/cached.js';
import { wasGranted } from './holds.js';
import {
  bareCommandOf,
  isOnlyFrom,
  isTrusted,
  isUsual,
  keepsConnections,
  noteUnexplained,
} from './release-styles.js';
import {
  FOLLOW_UP_US,
  follows,
  hostOf,
  type InferredHold,
  type Lock,
  type OpenRead,
  REACTION_US,
} from './state.js';
import type { Step } from './step.js';

const MAX_READS_EACH = 32;
/** Longest wait for the DEL after a GET that may be the live holder's, because its process may pause in between. */
const PAUSE_US = 5_000_000;

type LockContext = Pick<Step, 'lock' | 'holds'>;

export function addRead(step: Step): void {
  const { lock } = step;
  const facts = { client: copyOf(step.client), isWatched: follows(lock.watch, step), holder: lock.live[0] };
  lock.reads ??= [];
  lock.reads.push(Object.assign(bareCommandOf(step, 'read'), facts));
  const oldest = lock.reads.length > MAX_READS_EACH ? lock.reads.shift() : undefined;
  if (oldest) noteUnexplained(lock.group, oldest);
}

/**
 * Discards a GET that came just before an attempt to acquire on the same connection, because it only checked whether
 * the lock is free. The GET is kept if these locks are known to be read only for a release.
 */
export function dropReadBeforeAttempt(step: Step): void {
  const { group, reads } = step.lock;
  const last = reads?.at(-1);
  if (isTrusted(group, 'read') || !follows(last, step)) return;
  reads?.pop();
  noteUnexplained(group, last);
}

/**
 * Judges at once a pending GET that may come from the lapsed hold of this token. The token is trying to acquire again,
 * which removes that hold.
 */
export function judgeReadsOfToken(context: LockContext, token: string): void {
  const { lock } = context;
  const late = lock.lapsed.find((hold) => hold.isRandom && hold.token === token);
  if (late === undefined) return;
  const read = lock.reads?.find((one) => readerOf(lock, one) === late && !mayBeOfLiveHolder(lock, one));
  if (read === undefined) return;
  lock.reads?.splice(lock.reads.indexOf(read), 1);
  judgeRead(context, read);
}

function mayBeOfLiveHolder({ group, live }: Lock, { holder, client }: OpenRead): boolean {
  if (holder === undefined || !live.includes(holder)) return false;
  return holder.client === client || !isUsual(group, 'same_reader');
}

/** Judges the GETs whose DEL has not come in time. Returns the time at which the next GET is due. */
export function judgeReads(context: LockContext, nowUs: number): number {
  const { lock } = context;
  for (let read = lock.reads?.[0]; read; read = lock.reads?.[0]) {
    const dueUs = read.atUs + (read.holder && lock.live.includes(read.holder) ? PAUSE_US : FOLLOW_UP_US);
    if (dueUs > nowUs) return dueUs;
    lock.reads?.shift();
    judgeRead(context, read);
  }
  return Infinity;
}

/**
 * Judges the pending GETs when the stream ends. A live holder's GET is skipped, because its DEL may come just
 * afterwards.
 */
export function judgeLastReads(context: LockContext, nowUs: number): void {
  const { lock } = context;
  for (const read of lock.reads?.splice(0) ?? []) {
    const isHolders = lock.live.some(({ client }) => client === read.client);
    if (!isHolders && (read.isWatched || nowUs - read.atUs >= FOLLOW_UP_US)) judgeRead(context, read);
  }
}

function judgeRead({ lock, holds }: LockContext, read: OpenRead): void {
  const { group } = lock;
  const isCleanUp = read.sinceRefusalUs < (group.cleansUp ? FOLLOW_UP_US : REACTION_US);
  const late = isCleanUp ? undefined : readerOf(lock, read);
  if (late === undefined) {
    // Count the GET as sent by a non-holder, unless it may belong to a lapsed hold whose connection is unknown, because
    // its grant came before the stream.
    if (!lock.lapsed.some(({ client, isSilent }) => client === undefined && !isSilent))
      noteUnexplained(group, read);
    return;
  }
  const isOnlySender = isOnlyFrom(lock, late, read);
  const readsFirst = isUsual(group, 'read') && !(late.isRandom && isUsual(group, 'script'));
  const isLikely =
    late.deletedBy === undefined && (read.isWatched || group.releasesBy === 'get' || readsFirst);
  const kind = isUsual(group, 'script') ? 'check' : 'release';
  if (isOnlySender || isLikely)
    holds.comeBack(
      lock,
      late,
      kind,
      { ...read, isOnlySender, isTaken: read.holder !== undefined && read.holder !== late },
      'connection',
    );
}

/**
 * Returns the lapsed hold whose holder probably sent this GET. It is matched by connection or, where connections are
 * pooled, by host.
 */
function readerOf(lock: Lock, { client, atUs }: OpenRead): InferredHold | undefined {
  const { group, lapsed } = lock;
  const earlier = lapsed.filter((hold) => (hold.lapse?.atUs ?? 0) <= atUs && wasGranted(lock, hold, client));
  const own = earlier.findLast((hold) => hold.client === client);
  if (own && !own.isSilent) return own;
  if (keepsConnections(group) || !isTrusted(group, 'read')) return own;
  return earlier.findLast((hold) => !hold.isSilent && hostOf(hold.client ?? '') === hostOf(client)) ?? own;
}
