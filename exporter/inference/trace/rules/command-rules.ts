// Rules for plain commands, which are those outside scripts. The output of MONITOR (the stream) has no replies, so each
// result is inferred from our copy of the lock's state. Terms:
// - hold: one ownership of a lock. It is live until it is released or lapses, which is any other end, such as an
//   expiry.
// - late holder: a holder that sends a command after its hold has lapsed.
// - excerpt: a saved MONITOR log whose beginning is missing, and which may have been filtered.

import { US_PER_MS } from '../../../model/basics.js';
import { copyOf } from '../../../model/cached.js';
import type { Mistake } from '../events.js';
import { applyAfterRelease } from './early-releases.js';
import { learn } from './habits.js';
import { isGrantInDoubt, mayBeRefused, mayHideSuccessor, SET_UP_US, wasGranted } from './holds.js';
import { addRead, dropReadBeforeAttempt, judgeReadsOfToken } from './lone-reads.js';
import type { Operation, OperationOf } from './operations.js';
import {
  bareCommandOf,
  isOnlyFrom,
  isTrusted,
  isUsual,
  keepsConnections,
  mayBeOfRefused,
  noteUnexplained,
  takeRead,
  UNIX_SOCKET,
} from './release-styles.js';
import {
  type BareCommand,
  EDGE_US,
  FOLLOW_UP_US,
  follows,
  type InferredHold,
  type Lock,
  REACTION_US,
  type Sighting,
} from './state.js';
import {
  applyLateCommand,
  applyUnknown,
  attempt,
  findByToken,
  grant,
  renewOrRelease,
  type Step,
  stopTracking,
} from './step.js';
import { digestOf, isRandom } from './tokens.js';
import { applyUnmatched, emitUnmatched } from './unmatched-releases.js';

/** Commands at most this far apart count as one transaction, even if a filtered log lacks their MULTI. */
const ATOMIC_US = 30;
/** On a busy host, the commands of one transaction are now and then this far apart. */
const SLOW_ATOMIC_US = 2000;
/**
 * Up to this many deletes without a GET are excused, because the excerpt may have cut the GET off. If there are more,
 * they are taken for plain deletes that come through a connection pool.
 */
const MAX_DOUBTED_DELETES = 4;
const COUNT = /^\d{1,3}$/;

/** A command outside a script. */
export interface CommandStep extends Step {
  readonly isInTransaction: boolean;
}

/** Applies a plain command. The stream does not show its result, so our copy of the lock decides. */
export function applyCommand(step: CommandStep, operation: Operation): void {
  const { lock, client, atUs } = step;
  switch (operation.does) {
    case 'take':
      if (follows(lock.get, step)) lock.get = undefined;
      dropReadBeforeAttempt(step);
      judgeReadsOfToken(step, operation.token);
      attempt(step, operation);
      return;
    case 'write':
      write(step, operation);
      return;
    case 'rewrite':
      rewrite(step, operation);
      return;
    case 'renewIf':
    case 'remove':
      applyIfTokenMatches(step, operation);
      return;
    case 'field':
      if (operation.name === 'hsetnx')
        attempt(step, { ...operation, does: 'take', leaseMs: undefined }, 'hash');
      return;
    case 'member':
      addMember(step, operation);
      return;
    case 'expire':
      setExpiry(step, operation.leaseMs);
      return;
    case 'delete':
      // GETDEL is the usual way to consume a one-time token, so it suggests that these keys are data and not locks.
      lock.group.holdsData ||= operation.name === 'getdel';
      deleteKey(step, 'command');
      return;
    case 'read':
      read(step, operation);
      return;
    case 'watch':
      lock.watch = { client: copyOf(client), atUs };
      return;
    case 'count':
      lock.group.holdsData = true;
      return;
    case 'unknown':
      applyUnknown(step, operation);
      return;
    default:
      operation satisfies never;
  }
}

function write(step: CommandStep, { token, leaseMs, name }: OperationOf<'take' | 'write' | 'rewrite'>): void {
  const { lock, holds } = step;
  const isGuarded = follows(lock.get, step) && lock.get.isWatched;
  const rewritten = rewrittenBy(step);
  lock.get = undefined;
  takeRead(lock, step);
  if (isGuarded && COUNT.test(token)) {
    setCount(step, Number(token), leaseMs);
    return;
  }
  const hasSameToken = findByToken(lock.live, token)?.isRandom;
  if (rewritten && !hasSameToken) {
    const value = { token: copyOf(token), owner: digestOf(token), isRandom: isRandom(token) };
    Object.assign(rewritten, value, step.groups.identify(lock.key, 'string', token));
  }
  const own = findByToken(lock.live, token);
  if (own && (hasSameToken || rewritten)) {
    renewOrRelease(step, own, leaseMs, isGuarded && hasSameToken ? 'token' : 'connection');
    return;
  }
  const isConditional = isGuarded || name === 'getset';
  lock.group.holdsData ||= !isConditional;
  if (lock.group.withheld && !isConditional) for (const hold of lock.live) holds.drop(lock, hold, step.atUs);
  else grant(step, { token, leaseMs, isConditional: isGuarded });
}

/**
 * Returns the live hold whose value this write only updates, after a GET under WATCH or in a transaction. That is the
 * hold of the same connection, or a placeholder: a new key without an expiry or a random token, which any caller may
 * complete.
 */
function rewrittenBy({ lock, client, atUs, isInTransaction }: CommandStep): InferredHold | undefined {
  const { holder, isWatched } = lock.reads?.findLast((read) => read.client === client) ?? {};
  if (holder === undefined || holder !== lock.live[0] || !(isWatched || isInTransaction)) return undefined;
  const isOwn = holder.client === client && !lock.group.swapsConnections;
  // If holders release by token, treat the write as a new hold. A later command with the old token then shows whether
  // the old holder has lost the lock.
  if (holder.isRandom) return isOwn && lock.group.releasesBy !== 'token' ? holder : undefined;
  const isPlaceholder = holder.leaseMs === undefined && atUs - (holder.grantedUs ?? 0) < SET_UP_US;
  return isOwn || isPlaceholder ? holder : undefined;
}

/** Applies a write to a semaphore whose value is the number of its holders, and is changed in a transaction. */
function setCount(step: Step, count: number, leaseMs: number | undefined): void {
  const { lock, holds, client, atUs } = step;
  const own = lock.live.findLast((hold) => hold.client === client) ?? lock.live[0];
  learn(lock.group, 'isCounter', true, atUs);
  learn(lock.group, 'releasesBy', 'get', atUs);
  if (follows(lock.refusal, step) && count > lock.live.length) {
    // Undo the refusal of the caller's SET NX, which failed only because the counter already existed.
    lock.refusal.call.refusedAttempts -= 1;
    lock.refusal = undefined;
    grant(step, { token: '1', leaseMs, isShared: count > 1 });
  } else if (own && count < lock.live.length) holds.release(lock, own, step, 'connection');
  for (const hold of lock.live) holds.setLease(hold, leaseMs, atUs);
  lock.staysUntilUs = atUs + (leaseMs ?? Infinity) * US_PER_MS;
}

function rewrite(step: Step, operation: OperationOf<'take' | 'write' | 'rewrite'>): void {
  const { lock, holds, client } = step;
  const { token, leaseMs } = operation;
  const [holder] = lock.live;
  const late = findByToken(lock.lapsed, token);
  if (late?.isRandom && holder?.token !== token) applyLateCommand(step, late, 'renew');
  else if (holder?.token === token || holder?.library?.staysAfterRelease)
    renewOrRelease(step, holder, leaseMs, 'connection');
  else if (holder) lock.group.holdsData = true;
  else {
    const last = lock.lapsed.findLast((hold) => hold.client === client && hold.library?.staysAfterRelease);
    if (last) holds.comeBack(lock, last, 'renew', step, 'connection');
  }
}

/** Applies a command that takes effect only if the lock has the given token: DELEX, DELIFEQ, HDEL, ZREM or SET IFEQ. */
function applyIfTokenMatches(step: Step, operation: OperationOf<'renewIf' | 'remove'>): void {
  const { lock, holds } = step;
  const hold = findByToken(lock.live, operation.token);
  const late = hold ? undefined : findByToken(lock.lapsed, operation.token);
  if (late) applyLateCommand(step, late, operation.does === 'remove' ? 'release' : 'renew');
  else if (hold && operation.does === 'renewIf') holds.renew(lock, hold, operation.leaseMs, step, 'token');
  else if (hold) holds.release(lock, hold, step, 'token');
  else if (operation.does === 'renewIf') applyAfterRelease(step, operation.token, 'renew');
  else if (operation.name.startsWith('del') && lock.isKnown) applyUnmatched(step, operation.token);
}

function addMember(step: Step, { token, mustExist }: OperationOf<'member'>): void {
  const { lock, holds } = step;
  const own = findByToken(lock.live, token);
  if (own) holds.renew(lock, own, own.leaseMs, step, 'connection');
  else if (isRandom(token) && !mustExist && !lock.group.withheld)
    grant(step, { token, type: 'zset', isShared: true, isConditional: false });
}

function setExpiry(step: CommandStep, leaseMs: number): void {
  const { lock, holds, client, atUs } = step;
  correctSetNx(step);
  const holder = lock.live.findLast((hold) => hold.client === client) ?? lock.live[0];
  const isGuarded = follows(lock.get, step);
  lock.get = undefined;
  if (holder === undefined) {
    const late = lock.lapsed.findLast((hold) => hold.client === client);
    if (late && !follows(lock.refusal, step)) holds.comeBack(lock, late, 'renew', step, 'connection');
    return;
  }
  const ageUs = atUs - (holder.grantedUs ?? 0);
  if (holder.leaseMs === undefined && holder.basis !== 'sampled' && holder.renewals === 0) {
    holds.setLease(holder, leaseMs, atUs);
    learn(lock.group, 'setsExpiryApart', true, atUs);
    if (!step.isInTransaction && ageUs < SET_UP_US) checkSeparateExpire(step, holder, ageUs);
  } else if (follows(lock.refusal, step) && (holder.client !== client || isAfterRefusal(lock, step))) {
    holder.expiresUs = atUs + leaseMs * US_PER_MS;
    holds.blame(lock, holder, 'refusal_prolongs', step);
  } else if (ageUs < EDGE_US) holds.setLease(holder, leaseMs, atUs);
  else
    renewOrRelease(
      step,
      holder,
      leaseMs,
      isGuarded && holder.isRandom && holder.client === client ? 'token' : 'connection',
    );
}

/**
 * Reports SETNX and EXPIRE without a MULTI around them as the mistake `separate_expire`. An excerpt may only lack the
 * MULTI line, so there the first pair is excused if its commands are close together.
 */
function checkSeparateExpire(step: Step, holder: InferredHold, gapUs: number): void {
  const { lock, holds } = step;
  const { group } = lock;
  if (gapUs <= ATOMIC_US) learn(group, 'setsExpiryAtOnce', true, step.atUs);
  if (group.setsExpiryAtOnce) return;
  if (!step.isExcerpt || gapUs > SLOW_ATOMIC_US || group.hasSlowPair)
    holds.blame(lock, holder, 'separate_expire', step);
  group.hasSlowPair = true;
}

/**
 * Corrects a wrong guess when an EXPIRE arrives. An earlier SETNX that we took for granted got no EXPIRE, so it was
 * refused. The SETNX just before this EXPIRE, which we took for refused, got the lock.
 */
function correctSetNx(step: Step): void {
  const { lock, holds, atUs } = step;
  const {
    refusal,
    live: [guess],
  } = lock;
  if (guess?.basis !== 'guessed' || guess.leaseMs !== undefined || !follows(refusal, step)) return;
  if (refusal.atUs - (guess.grantedUs ?? 0) < REACTION_US) return;
  holds.retract(lock, guess, atUs);
  refusal.call.refusedAttempts -= 1;
  grant({ ...step, atUs: refusal.atUs }, { token: refusal.call.token, basis: 'guessed' });
}

/**
 * Applies a delete without a token. Only its connection indicates whether it is the holder's release, a late holder's
 * release, or somebody else's delete.
 */
export function deleteKey(step: Step, source: 'command' | 'script'): void {
  const { lock, holds, client } = step;
  const { group, watch } = lock;
  const [holder] = lock.live;
  // If the supposed holder may not have got the lock, the caller that we took for refused may have. Forget that
  // refusal.
  if (holder && mayBeRefused(holder)) lock.refusal = undefined;
  const command = bareCommandOf(step, 'del');
  const isGuarded = followsRead(step, holder);
  const isSafe = source === 'script' || (watch?.client === client && step.atUs - watch.atUs < SET_UP_US);
  const mayLackGuard = holder !== undefined && mayFollowUnseenGuard(step, holder);
  if (mayLackGuard) group.doubtedDeletes = (group.doubtedDeletes ?? 0) + 1;
  const isRoutine = (group.doubtedDeletes ?? 0) > MAX_DOUBTED_DELETES && group.releasesBy !== 'get';
  const unsafe = isGuarded || group.releasesBy === 'get' ? 'get_then_del' : 'plain_del';
  const mistake = isSafe || (mayLackGuard && !isRoutine) ? undefined : unsafe;
  // Decide whether a refused caller sent this delete. On a shared connection the delete must follow the refusal at
  // once, because an older refusal usually belongs to another thread.
  const wasRefused =
    holder?.client === client || group.swapsConnections
      ? isAfterRefusal(lock, step)
      : follows(lock.refusal, step);
  Object.assign(lock, { get: undefined, watch: undefined, isKnown: true, staysUntilUs: 0 });
  if (holder && client.startsWith(UNIX_SOCKET) && (wasRefused || lateHolderOf(step))) {
    if (mistake) holds.blame(lock, holder, mistake, step);
    step.groups.noteUse(lock, holder, 'connection', client);
    stopTracking(step, [...lock.lapsed, ...lock.live], 'shared_address', 'del');
    return;
  }
  // If a refused caller sent this delete, the live holder's release is still to come, and would be mistaken for a late
  // holder's. So mark the lapsed holds of this connection as ambiguous.
  if (!isGuarded && mayBeOfRefused(group, command))
    for (const hold of lock.lapsed) hold.isAmbiguous ||= hold.client === client;
  const isOfHolder = isGuarded || (holder?.client === client && !(wasRefused && holder.isRandom));
  if (holder && source === 'command' && isUnusual(lock, holder, command, { isOfHolder, isGuarded })) {
    takeRead(lock, step, holder);
    holds.lapse(lock, holder, 'deleted', step.atUs);
    holder.deletedBy = copyOf(client);
    return;
  }
  if (holder && isOfHolder) {
    if (isGuarded) learn(group, 'releasesBy', 'get', step.atUs);
    group.releasesBy ??= 'del';
    releaseByDelete(step, holder, mistake);
    return;
  }
  // The delete may still be a normal release: our copy may have wrongly refused its sender, or the sender's GET may
  // have come before the excerpt began.
  const late = wasRefused ? undefined : lateHolderOf(step);
  if (holder && !late && (mayBeRefused(holder) || mayLackGuard) && mayReleaseByDelete(lock, holder)) {
    releaseByDelete(step, holder, group.releasesBy === 'get' ? undefined : mistake);
    return;
  }
  if (late && mistake) holds.blame(lock, late, mistake, step);
  if (late || holder === undefined) takeRead(lock, step);
  if (late) {
    const facts = { isOnlySender: isOnlyFrom(lock, late, command), isPlainDelete: mistake === 'plain_del' };
    holds.comeBack(lock, late, 'release', { ...command, ...facts }, 'connection');
  } else if (source === 'command' && (holder === undefined || wasRefused))
    applyUnexplainedDelete(step, command);
  for (const hold of lock.live) {
    const mayBeRelease = !late && !wasRefused && mayReleaseByDelete(lock, hold);
    if (mayBeRelease && (group.releasesBy || !hold.isRandom || isDeletedByLibrary(lock, hold))) {
      releaseByDelete(step, hold, mistake);
      continue;
    }
    // The holder itself may have sent this delete, on another connection of its pool.
    if (takeRead(lock, step, hold) || (mayBeRelease && command.isFromTaker)) hold.isAmbiguous = true;
    holds.lapse(lock, hold, 'deleted', step.atUs);
    hold.isDeletedByScript = source === 'script';
    if (mayBeRelease) hold.deletedBy = copyOf(client);
    else holds.blame(lock, hold, 'del_of_another', step);
  }
}

/**
 * Whether a GET checked the value before this delete. The GET may also be on the connection that acquired the lock,
 * because Spring sends the GET of a transaction there.
 */
function followsRead({ lock, client }: Step, holder: InferredHold | undefined): boolean {
  const { group, get, reads = [] } = lock;
  if (isUsual(group, 'read')) return reads.some((read) => read.client === client || read.holder === holder);
  return (
    get !== undefined &&
    (get.client === client || get.client === holder?.client) &&
    !isAfterRefusal(lock, get)
  );
}

/** Whether a delete that looks like the holder's release differs from the usual ones, so that it may be a forced unlock. */
function isUnusual(
  lock: Lock,
  holder: InferredHold,
  { isFromTaker }: BareCommand,
  { isOfHolder, isGuarded }: Readonly<Record<'isOfHolder' | 'isGuarded', boolean>>,
): boolean {
  const { group } = lock;
  if (isDeletedByLibrary(lock, holder) || holder.isShared) return false;
  if (group.releasesBy === 'token')
    return isOfHolder && !isUsual(group, 'del') && (holder.isRandom || !isFromTaker);
  if (!isGuarded && isTrusted(group, 'read')) return true;
  return !isFromTaker && holder.client !== undefined && keepsConnections(group);
}

/** Handles a DEL that no holder explains: learns from it, and reports it if it looks like an unlock of a free lock. */
function applyUnexplainedDelete(step: Step, command: BareCommand): void {
  const { group, live, lapsed } = step.lock;
  if (lapsed.some(({ client }) => client === undefined)) return;
  noteUnexplained(group, command);
  const isUnlock =
    command.isSettled && command.isFromTaker && isUsual(group, 'del') && !group.isDeletedByLibrary;
  if (isUnlock && live.length === 0) emitUnmatched(step, 'not_holder', { isPlainDelete: true });
}

/** Whether the GET or WATCH of this delete may have come before the excerpt, or before the first attempt on the key. */
function mayFollowUnseenGuard({ isExcerpt, streamAgeUs, client, atUs }: Step, holder: InferredHold): boolean {
  if (!isExcerpt || holder.client === client) return false;
  const knownForUs = isGrantInDoubt(holder) ? atUs - (holder.grantedUs ?? 0) : streamAgeUs;
  return knownForUs < FOLLOW_UP_US;
}

function releaseByDelete(step: Step, hold: InferredHold, mistake: Mistake | undefined): void {
  step.lock.group.isDeletedByLibrary = isDeletedByLibrary(step.lock, hold) || hold.library?.hasUniqueNames;
  if (mistake) step.holds.blame(step.lock, hold, mistake, step);
  step.holds.release(step.lock, hold, step, 'connection');
}

function mayReleaseByDelete(lock: Lock, hold: InferredHold): boolean {
  return isDeletedByLibrary(lock, hold) || (hold.type === 'string' && lock.group.releasesBy !== 'token');
}

function isDeletedByLibrary({ key }: Lock, { library }: InferredHold): boolean {
  return library?.trace?.releasesByDelete ?? library?.trace?.deletedKeys?.test(key) ?? false;
}

/**
 * Returns the lapsed hold whose holder probably sent this delete, preferably one of the same connection. Otherwise, if
 * the lock is free, it is the hold that lapsed last, because a pool may use any connection.
 */
function lateHolderOf({ lock, calls, client }: Step): InferredHold | undefined {
  const { group, live, lapsed } = lock;
  if (live.length > 0 && group.swapsConnections) return undefined;
  const isBound = keepsConnections(group) && isTrusted(group, 'del');
  const waiting = lapsed.filter(
    (hold) => mayReleaseByDelete(lock, hold) && !mayHideSuccessor(hold) && wasGranted(lock, hold, client),
  );
  const awaited = waiting.filter(({ deletedBy, isSilent }) => deletedBy === undefined && !isSilent);
  // Holds whose key was deleted, or whose wait is over, can match too. Leave out a hold whose deleting connection has
  // tried to take a lock since, because that was only the holder on a new connection of its pool.
  const others = isBound ? waiting.filter(({ deletedBy = '' }) => !calls.isTaker(deletedBy)) : [];
  return (
    [...awaited, ...others].find((hold) => hold.client === client) ??
    (live.length === 0 ? awaited.at(-1) : undefined)
  );
}

/** Whether the command is the reaction of a caller that was just refused. */
function isAfterRefusal({ refusal }: Lock, { client, atUs }: Sighting): boolean {
  return refusal?.client === client && Math.abs(atUs - refusal.atUs) < REACTION_US;
}

function read(step: Step, { name, token }: OperationOf<'read'>): void {
  const { lock, client, atUs } = step;
  if (token !== undefined) {
    const late = findByToken(lock.live, token) ? undefined : findByToken(lock.lapsed, token);
    if (late) applyLateCommand(step, late, 'check');
  } else if (name === 'get') {
    lock.get = undefined;
    // Ignore this GET, because the saved log may lack the DEL that the holder sent after it.
    if (step.isPartial && lock.live.length > 0) return;
    lock.get = { client: copyOf(client), atUs, isWatched: follows(lock.watch, step) };
    addRead(step);
  }
}
