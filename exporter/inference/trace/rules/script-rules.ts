// Rules for Lua scripts and functions. The output of MONITOR (the stream) has the commands that a script ran, but no
// results. The rules infer the result, and update our copy of the lock's state. Terms:
// - hold: one ownership of a lock. It is live until it is released or lapses, which is any other end, such as an
//   expiry.
// - late holder: a holder that sends a command after its hold has lapsed.
// - role: whether a script acquires, renews, releases or only checks a lock.

import type { ScriptRole } from '../../../libraries/library.js';
import { US_PER_MS } from '../../../model/basics.js';
import { NO_CLIENT } from '../events.js';
import { Arguments } from './arguments.js';
import { deleteKey } from './command-rules.js';
import { applyAfterRelease } from './early-releases.js';
import { learn } from './habits.js';
import { isUnproven, type LateCommandKind, mayHideSuccessor, SET_UP_US } from './holds.js';
import {
  COUNTS_HOLDERS,
  type Learnt,
  type Operation,
  type OperationOf,
  roleOfShape,
  type Script,
  tokenOf,
} from './operations.js';
import { bareCommandOf, isOnlyFrom, keepsConnections, takeRead } from './release-styles.js';
import { EDGE_US, FOLLOW_UP_US, type InferredHold } from './state.js';
import {
  applyLateCommand,
  applyUnknown,
  attempt,
  describeGrant,
  findByToken,
  grant,
  refuse,
  renewOrRelease,
  type Step,
  stopTracking,
} from './step.js';
import { BARE_UUID, isRandom } from './tokens.js';
import { applyUnmatched, emitUnmatched, holderOfWrapped } from './unmatched-releases.js';

/**
 * A sorted set score more than this far in the future is the member's expiry. A nearer score may be the time of the
 * grant, from a client whose clock is fast.
 */
const MIN_SCORE_LEASE_MS = 50;
/** Read commands that scripts do not use to compare a token. */
const BLIND_READS = /^(?:type|p?ttl|exists|getrange)$/;

/** One run of a script, with its commands on one lock. */
export interface ScriptStep extends Step {
  readonly script: Script;
  readonly learnt: Learnt;
  readonly operations: readonly Operation[];
  /** Tokens that this run has granted or refused so far, on any key. */
  readonly granted: Set<string>;
  readonly refused: Set<string>;
}

/** The result of a script that wrote. */
interface Outcome {
  readonly role: ScriptRole;
  readonly token: string | undefined;
  readonly isTentative?: boolean;
}

/** Applies a script. Its writes show which way its conditions went, so they correct our copy of the lock. */
export function applyScript(step: ScriptStep): void {
  const { lock, operations, learnt, script } = step;
  if (operations.some(({ name }) => name === 'zremrangebyscore'))
    for (const hold of lock.lapsed) hold.isPurged = true;
  if (operations.every(({ does }) => does === 'read' || does === 'unknown')) {
    const unknown = find(step, 'unknown');
    if (unknown) applyUnknown(step, unknown);
    else if (step.client === NO_CLIENT) applyUnseenScript(step, tokenCandidatesOf(step), 'check');
    else applyFailure(step);
    return;
  }
  const outcome = applyWrites(step);
  if (outcome === undefined) return;
  const { role, token, isTentative = false } = outcome;
  if (role === 'acquire' && token !== undefined && findByToken(lock.live, token)) step.granted.add(token);
  // A renewal does not replace a role that is already known, because a script that acquires or releases may also extend
  // the lease, as for a reentrant lock. It can only correct a tentative role.
  const isCorrection = learnt.isTentative && operations.some(({ does }) => does === 'write');
  if (role === 'renew' && learnt.role !== undefined && !isCorrection) return;
  if (isTentative && learnt.role !== undefined) return;
  const tokenAt = token === undefined ? -1 : script.inArgs.indexOf(token);
  Object.assign(learnt, { role, isTentative }, tokenAt >= 0 && { tokenAt });
}

/**
 * Applies a script whose commands or whose call are missing from a saved log. A release before the expiry has certainly
 * succeeded. In any other case the result is unknown, and the hold is no longer tracked.
 */
export function applyUnseenScript(step: Step, args: Arguments, role: ScriptRole | undefined): void {
  const { lock, holds, groups, client } = step;
  const hold = findByToken(lock.live, args) ?? findByToken(lock.lapsed, args);
  if (hold === undefined) return;
  groups.noteUse(lock, hold, 'token', client);
  if (role === 'release' && hold.lapse === undefined) holds.release(lock, hold, step, 'token');
  else stopTracking(step, [hold], 'partial_script', 'eval');
}

function applyWrites(step: ScriptStep): Outcome | undefined {
  const take = find(step, 'take');
  const write = find(step, 'write') ?? find(step, 'rewrite');
  if (take && !write) return applyTake(step, take);
  if (write) return applyWrite(step, write);
  const entry = step.operations.find(isEntry);
  const removal = step.operations.find(
    (one): one is OperationOf<'remove'> =>
      one.does === 'remove' && (isRandom(one.token) || isHeld(step, one.token)),
  );
  if (entry?.does === 'member') return applyMember(step, entry);
  if (removal || find(step, 'delete')) return applyRelease(step, removal?.token);
  if (entry) return applyField(step, entry);
  const leaseMs = leaseOf(step) ?? find(step, 'renewIf')?.leaseMs;
  return leaseMs === undefined || find(step, 'count') ? undefined : applyRenewal(step, leaseMs);
}

function applyTake(step: ScriptStep, take: OperationOf<'take'>): Outcome {
  const { lock, holds, learnt, operations, atUs } = step;
  const { token } = take;
  const leaseMs = leaseOf(step);
  const [holder] = lock.live;
  const isSurelyHeld = holder !== undefined && lock.isKnown && holder.expiresUs - atUs > EDGE_US;
  // This script sets a lease when it gets the lock. So a guessed holder that has no lease was in fact refused.
  const wasRefused = holder?.basis === 'guessed' && holder.leaseMs === undefined;
  if (leaseMs !== undefined && holder?.token === token && holder.isRandom && !wasRefused)
    holds.renew(lock, holder, leaseMs, step, 'token');
  else if (take.leaseMs !== undefined) attempt(step, take);
  else if (leaseMs === undefined) {
    learnt.skipsExpiry = true;
    if (learnt.setsExpiry || operations.at(-1)?.does === 'read') refuse(step, token, undefined);
    else attempt(step, take);
  } else if (learnt.skipsExpiry) {
    learnt.setsExpiry = true;
    grant(step, { token, leaseMs });
  } else {
    learnt.setsExpiry = true;
    if (holder && !isSurelyHeld && (holder.basis !== 'guessed' || wasRefused))
      grant(step, { token, leaseMs });
    else if (!attempt(step, { ...take, leaseMs }) && holder) {
      holder.expiresUs = atUs + leaseMs * US_PER_MS;
      holds.blame(lock, holder, 'refusal_prolongs', step);
    }
  }
  return { role: 'acquire', token };
}

function applyWrite(step: ScriptStep, write: OperationOf<'take' | 'write' | 'rewrite'>): Outcome | undefined {
  const { lock, learnt, operations, script } = step;
  const { token } = write;
  const leaseMs = write.leaseMs ?? leaseOf(step);
  const first = operations[0]?.name;
  const own = findByToken(lock.live, token);
  const renews = (learnt.role ?? script.knownRole) === 'renew' && first === 'get';
  if (own && first !== 'exists' && (own.isRandom || isGuarded(step)))
    return applyRenewal(step, leaseMs, token);
  if (
    first === 'get' &&
    write.does === 'write' &&
    applyRetake(step, token, leaseMs, renews ? 'renew' : undefined)
  )
    return { role: 'renew', token };
  if (renews || write.does === 'rewrite') return applyRenewal(step, leaseMs, token);
  // Ignore a write with neither an expiry nor a random value, because it may be a counter or a flag next to the lock.
  if (leaseMs === undefined && !isRandom(token)) return undefined;
  const isTentative = first === 'get' && (!lock.isKnown || findByToken(lock.lapsed, token) !== undefined);
  const isConditional =
    isGuarded(step) || step.groups.identify(lock.key, 'string', token)?.library !== undefined;
  if (lock.group.withheld && !(isConditional && (isRandom(token) || lock.group.nameSays === 'lock')))
    return undefined;
  return grant(step, { token, leaseMs, isConditional }) && { role: 'acquire', token, isTentative };
}

/**
 * Detects a renewal that recreates a missing key, and records it as a loss and a new grant. Some libraries renew like
 * this and report success, so the holder never learns that it lost the lock. Returns whether this was such a renewal.
 */
function applyRetake(
  step: ScriptStep,
  token: string,
  leaseMs: number | undefined,
  role: ScriptRole | undefined,
): boolean {
  const { lock, holds, atUs } = step;
  const late = findByToken(lock.lapsed, token);
  if (!late?.isRandom || late.lapse?.by === 'vanished' || atUs - (late.lapse?.atUs ?? atUs) < EDGE_US)
    return false;
  // If the hold came from a plain SET NX (`isUnproven`), this script is not how the caller acquires, so it is a
  // renewal.
  const isRenewal = role === 'renew' || isUnproven(late) || late.library?.trace?.retakesOnRenewal;
  if (!isRenewal || late.library?.isTokenReused || lock.group.reusesTokens) return false;
  applyLateCommand(step, late, 'renew');
  if (!late.isLost) return false;
  holds.drop(lock, late, atUs);
  grant(step, { token, leaseMs });
  return true;
}

function applyField(step: ScriptStep, field: OperationOf<'field'>): Outcome | undefined {
  const { lock, holds, operations, atUs } = step;
  const isNamedByValue = !isRandom(field.token);
  const token = isNamedByValue ? field.value : field.token;
  const leaseMs = leaseOf(step);
  const isLeaving = field.name === 'hincrby' && Number(field.value) < 0;
  // HEXISTS on the token indicates a reentry, unless the script also counts the holders, which it does only for a new
  // one.
  const isReentry =
    !countsHolders(step) &&
    operations.some((one) => one.name === 'hexists' && 'token' in one && one.token === token);
  const own = findByToken(lock.live, token) ?? (isLeaving || isReentry ? findWriter(step, token) : undefined);
  const isShared =
    operations[0]?.name !== 'exists' &&
    !operations.some((one) => one.does === 'field' && one.value === 'write');
  if (own) holds.confirm(lock, own, atUs);
  else if (!isLeaving) {
    const isConditional =
      isGuarded(step) &&
      (leaseMs !== undefined ||
        lock.group.nameSays === 'lock' ||
        isLibraryLock(step, 'hash', token, field.value));
    const value = isNamedByValue ? '1' : field.value;
    if (!grant(step, { token, value, leaseMs, type: 'hash', isShared, isConditional })) return undefined;
  }
  for (const hold of lock.live) holds.setLease(hold, leaseMs, atUs);
  return { role: isLeaving ? 'release' : 'acquire', token };
}

function applyMember(step: ScriptStep, member: OperationOf<'member'>): Outcome | undefined {
  const { lock, holds, operations, atUs } = step;
  const { token, score } = member;
  const nowMs = atUs / US_PER_MS;
  const aheadMs = Math.round((score < nowMs / 100 ? score * 1000 : score) - nowMs);
  const leaseMs = aheadMs > MIN_SCORE_LEASE_MS && aheadMs < nowMs ? aheadMs : leaseOf(step);
  const counts = countsHolders(step);
  const asksForOwn = operations.some(({ name }) => name === 'zscore' || name === 'sismember');
  const wasKeyGone = atUs > (lock.keyExpiresUs ?? Infinity) + EDGE_US;
  lock.keyExpiresUs = atUs + (leaseOf(step) ?? Infinity) * US_PER_MS;
  if (member.mustExist && !findByToken(lock.live, token)) {
    const late = findByToken(lock.lapsed, token);
    // ZADD XX succeeds even after the member's lease has ended, as long as the member is still in the set.
    if (late && !late.isPurged && !wasKeyGone) holds.confirm(lock, late, atUs);
    else {
      if (late) applyLateCommand(step, late, 'renew');
      return { role: 'renew', token };
    }
  }
  if (
    findByToken(lock.live, token) ||
    (asksForOwn && !counts && leaseMs !== undefined && step.learnt.role !== 'acquire')
  )
    return applyRenewal(step, leaseMs, token);
  const value = String(score);
  const type = member.name === 'sadd' && isLibraryLock(step, 'set', token, value) ? 'set' : 'zset';
  const isConditional =
    counts || type === 'set' || (isGuarded(step) && isLibraryLock(step, type, token, value));
  if (lock.group.withheld && !isConditional) return undefined;
  // The lock is exclusive if the script adds a second member beside the token, as a marker.
  const isShared = !operations.some((one) => one.does === 'member' && one.token !== token);
  const sharedMs = type === 'set' ? lock.live[0]?.leaseMs : undefined;
  if (!grant(step, { token, value, leaseMs: leaseMs ?? sharedMs, type, isShared, isConditional }))
    return undefined;
  shareLease(step, leaseMs);
  return { role: 'acquire', token };
}

/** Sets the lease of all holders in a hash or a set, because they expire together with the key. */
function shareLease({ lock, holds, atUs }: ScriptStep, leaseMs: number | undefined): void {
  for (const hold of lock.live)
    if (hold.type === 'hash' || hold.type === 'set') holds.setLease(hold, leaseMs, atUs);
}

function applyRelease(step: ScriptStep, removed: string | undefined): Outcome | undefined {
  const { lock, holds, script, atUs } = step;
  const args = removed ?? script.inArgs;
  const late = findByToken(lock.live, args) ? undefined : findByToken(lock.lapsed, args);
  // The write does not prove that the lock was still held if expired members stay in their set until they are removed,
  // or if the script checked nothing first. So this is a late release.
  if (late?.library?.endsWithHolders || (late && !isGuarded(step))) {
    holds.comeBack(lock, late, 'release', step, 'token');
    return { role: 'release', token: late.token };
  }
  const hold = findWriter(step, removed);
  if (hold === undefined) {
    // The script has matched a token that our copy does not know. An unknown holder therefore had the lock, and any SET
    // NX that we only assumed to be granted was refused.
    const hasToken = isGuarded(step) && script.inArgs.random.length > 0;
    if (hasToken) for (const guess of lock.live) if (isUnproven(guess)) holds.retract(lock, guess, atUs);
    // Treat it as a delete without a token. Skip that if our copy has no holder and the script matched a token or is
    // incomplete: we have then only missed the grant, and the delete must not be attributed to a late holder.
    if (removed === undefined && (lock.live.length > 0 || !(hasToken || step.isPartial)))
      deleteKey(step, 'script');
    return undefined;
  }
  if (isGuarded(step)) holds.confirm(lock, hold, atUs);
  if (!hold.isRandom && applyLateConstant(step, hold)) return { role: 'release', token: hold.token };
  holds.release(lock, hold, step, 'token');
  if (hold.library?.channelsOf?.(lock.key).some((channel) => script.inKeys.has(channel)))
    learn(lock.group, 'announcesReleases', true, atUs);
  if (find(step, 'delete')) for (const other of lock.live) holds.lapse(lock, other, 'vanished', atUs);
  shareLease(step, leaseOf(step));
  return { role: 'release', token: hold.token };
}

/**
 * Detects a late release where all callers use the same token. The comparison of the token then succeeds, and the
 * script deletes the next holder's lock. Returns whether this was such a release.
 */
function applyLateConstant(step: ScriptStep, holder: InferredHold): boolean {
  const { lock, holds, client, atUs } = step;
  const late = holder.client === client ? undefined : lapsedOf(step, holder.token ?? '');
  if (late?.lapse?.by !== 'expired' || !keepsConnections(lock.group)) return false;
  if (!isOnlyFrom(lock, late, bareCommandOf(step, 'script'))) return false;
  holds.comeBack(lock, late, 'release', { client, atUs, isOnlySender: true }, 'token');
  holds.lapse(lock, holder, 'deleted', atUs);
  return true;
}

/** Returns the lapsed hold whose token is in the arguments. If several match, one of this connection is preferred. */
function lapsedOf(
  { lock: { lapsed }, client }: ScriptStep,
  args: Arguments | string,
): InferredHold | undefined {
  return (
    findByToken(lapsed.filter((hold) => hold.client === client).reverse(), args) ?? findByToken(lapsed, args)
  );
}

function applyRenewal(step: ScriptStep, leaseMs: number | undefined, token?: string): Outcome | undefined {
  const { lock, holds, atUs } = step;
  const writer = findWriter(step, token);
  const hold = writer ?? lock.live[0];
  if (hold === undefined) return undefined;
  if (writer && isGuarded(step)) holds.confirm(lock, hold, atUs);
  const isNew = atUs - (hold.grantedUs ?? 0) < SET_UP_US && hold.renewals === 0 && !hold.isLeaseFinal;
  if (
    isNew &&
    (writer === undefined || hold.leaseMs === undefined || hold.library?.trace?.setsLeaseAfterGrant)
  ) {
    hold.isLeaseFinal = true;
    holds.setLease(hold, leaseMs, atUs);
  } else renewOrRelease(step, hold, leaseMs, writer?.isRandom ? 'token' : 'connection');
  shareLease(step, leaseMs);
  return writer && { role: 'renew', token: writer.token };
}

/**
 * Returns the hold on whose behalf the script wrote. Normally it is live. If our copy was wrong, it is a lapsed hold,
 * or is created now for a caller that we took for refused or never saw.
 */
function findWriter(step: ScriptStep, written: string | undefined): InferredHold | undefined {
  const { lock, holds, script, learnt, operations } = step;
  const args = written === undefined ? tokenCandidatesOf(step) : new Arguments([written]);
  const live = findByToken(lock.live, args);
  if (live || !isGuarded(step)) return live;
  const late = findByToken(lock.lapsed, args);
  // Do not revive a hold that was already reported as lost, because events cannot be taken back.
  if (late?.isLost) holds.drop(lock, late, step.atUs);
  else if (late) return late;
  const type = typeOf(step);
  const [call] = [...(lock.calls ?? [])]
    .filter(([caller, { isRandom }]) => isRandom && args.has(caller))
    .sort(([one], [other]) => args.indexOf(one) - args.indexOf(other))
    .map(([, open]) => open);
  if (call && type === 'string') {
    const { token, client, leaseMs, lastUs } = call;
    call.refusedAttempts -= 1;
    for (const wrong of lock.live)
      if (isUnproven(wrong) && (wrong.grantedUs ?? 0) > lastUs) holds.retract(lock, wrong, step.atUs);
    const hold = grant({ ...step, client, atUs: lastUs }, { token, leaseMs });
    // Do not report a missing expiry. The caller's EXPIRE was not applied to this hold, which our copy did not have
    // then.
    if (hold) hold.isExpiryJudged = true;
    return hold;
  }
  const token = written ?? tokenOf(script, learnt, operations);
  if (token === undefined || !isRandom(token) || lock.group.withheld) return undefined;
  const isShared = type !== 'string';
  const [holder] = lock.live;
  // Keep a holder that is certain, although the token differs. The script may have got that token in another encoding.
  if (holder && !isShared && holder.basis === 'written') return holder;
  const value = type === 'zset' ? String(Math.ceil(step.atUs / US_PER_MS)) : '1';
  const described = describeGrant(step, { token, type, value, isShared, isConditional: false });
  if (holder?.basis === 'sampled' && !isShared) holds.drop(lock, holder, step.atUs);
  return described && holds.adopt(lock, described);
}

/** Applies a script that wrote nothing. It is a failed acquire, renewal or release, or only a check of the lock. */
function applyFailure(step: ScriptStep): void {
  const { lock, holds, script, learnt, operations, atUs } = step;
  const args = tokenCandidatesOf(step);
  const live = findByToken(lock.live, args);
  const hold = live ?? lapsedOf(step, args);
  const knownRole = learnt.role ?? script.knownRole;
  if (applyIfUnmatched(step, hold, knownRole)) return;
  if (hold === undefined && (knownRole === 'release' || knownRole === 'check')) return;
  const token =
    (knownRole === 'acquire' ? undefined : hold?.token) ?? tokenOf(script, learnt, operations) ?? hold?.token;
  if (token === undefined) return;
  const role = knownRole ?? roleOfShape(script, operations, token);
  if (role === 'acquire') {
    // This is no refusal if the sender already holds the lock, and the script was never seen to acquire. More likely it
    // checks the lock before it writes to another key.
    const isHeldBySender = live?.token === token && live.isRandom && !mayHideSuccessor(live);
    if (isHeldBySender && learnt.role !== 'acquire') return;
    // Some locks have several keys. Count no refusal if this run was granted another key, and only read this one. Also
    // count no second refusal when a refused writer counts the readers with SCARD.
    if (step.granted.has(token) || (operations[0]?.name === 'scard' && step.refused.has(token))) return;
    step.refused.add(token);
    if (live?.basis === 'sampled') holds.drop(lock, live, atUs);
    refuse(step, token, undefined, typeOf(step));
    if (lock.refusal)
      lock.refusal.call.isLikeRedlock = operations[0]?.name === 'exists' && typeOf(step) === 'string';
    return;
  }
  if (hold === undefined && role === 'renew') applyAfterRelease(step, token, role);
  // A token that is not random, such as "1", can be an argument of any script by chance, even of the exporter's own. So
  // it counts only if the script ran a read that can compare a token.
  const mayCompare = hold?.isRandom || operations.some(({ name }) => !BLIND_READS.test(name));
  if (hold && mayCompare)
    applyHoldersFailure(step, hold, role, knownRole === undefined ? 'guessed' : 'known');
}

/** Handles a release whose token matches no hold. Returns whether the script was such a release. */
function applyIfUnmatched(
  step: ScriptStep,
  hold: InferredHold | undefined,
  knownRole: ScriptRole | undefined,
): boolean {
  const { lock, script, learnt, operations, isPartial } = step;
  const [{ name = '' } = {}, ...more] = operations;
  if (
    isPartial ||
    more.length > 0 ||
    (name !== 'get' && name !== 'hexists') ||
    (knownRole ?? 'release') !== 'release'
  )
    return false;
  const token =
    tokenOf(script, learnt, operations) ?? (script.args.length === 1 ? script.args[0] : undefined);
  // A release script that never succeeds can only be guessed from its reads and arguments, and an ownership check looks
  // the same. So guess only while no other way of releasing these locks is known.
  const isRelease = (token: string) =>
    lock.group.releasesBy === undefined && roleOfShape(script, operations, token) === 'release';
  if (token === undefined || !(knownRole || isRelease(token))) return false;
  const holder = holderOfWrapped(step, token);
  if (holder) emitUnmatched(step, 'wrong_token', { holder });
  else if (hold === undefined) applyUnmatched(step, token);
  return holder !== undefined || hold === undefined;
}

function applyHoldersFailure(
  step: ScriptStep,
  hold: InferredHold,
  role: LateCommandKind | undefined,
  roleIs: 'known' | 'guessed',
): void {
  const { lock, holds, operations, atUs } = step;
  // A renewal that went on to read the TTL has not failed: it found its token, and saw no need to extend the lease.
  const hasFailed = role === 'release' || (role === 'renew' && operations.every(asksForHolder));
  if (hold.lapse === undefined && step.isPartial) {
    stopTracking(step, [hold], 'partial_script', 'eval');
    return;
  }
  if (hold.lapse === undefined) {
    if (!hasFailed) return;
    // If the grant was only assumed, this failure suggests that it was refused. Many libraries send a release after a
    // refusal, in case the attempt succeeded without their knowledge.
    const isFresh = atUs - (hold.grantedUs ?? 0) < FOLLOW_UP_US;
    const isCleanUp = isUnproven(hold) && (hold.basis === 'guessed' || isFresh);
    if (isCleanUp && (roleIs === 'known' || hold.announceUs !== undefined)) holds.retract(lock, hold, atUs);
    else if (roleIs === 'known') holds.lapse(lock, hold, 'vanished', atUs);
    if (!lock.lapsed.includes(hold)) return;
  }
  // If tokens are reused, this may be no late holder. The holder may have released before the stream began, and now be
  // refused in a new attempt with the same token.
  const mayBeReused =
    hold.library?.isTokenReused || lock.group.reusesTokens || BARE_UUID.test(hold.token ?? '');
  const mayBeAcquire = roleIs === 'guessed' && role !== 'release' && operations[0]?.name !== 'hexists';
  if (mayBeAcquire && mayBeReused && hold.basis === 'sampled') return;
  const command = bareCommandOf(step, 'script');
  const isOnlySender = roleIs === 'known' && isOnlyFrom(lock, hold, command);
  takeRead(lock, step);
  if (hasFailed)
    holds.comeBack(
      lock,
      hold,
      mayBeAcquire && mayBeReused ? 'check' : role,
      { ...command, isOnlySender },
      'token',
    );
  else applyLateCommand(step, hold, 'check');
}

function countsHolders({ operations }: ScriptStep): boolean {
  return operations.some(({ name }) => COUNTS_HOLDERS.test(name));
}

function isLibraryLock(
  { lock, groups }: ScriptStep,
  type: InferredHold['type'],
  token: string,
  value: string,
): boolean {
  return groups.identify(lock.key, type, token, value)?.library !== undefined;
}

function asksForHolder({ name }: Operation): boolean {
  return !/ttl$/.test(name);
}

/**
 * Returns the candidates for the caller's token: the first random token in the commands on this key, or else all
 * arguments. The commands are preferred, because a script for many keys has the tokens of all of them as arguments.
 */
function tokenCandidatesOf({ operations, script }: ScriptStep): Arguments {
  const asked = operations.flatMap((one) =>
    'token' in one && one.token && isRandom(one.token) ? one.token : [],
  );
  return asked.length > 0 ? new Arguments(asked.slice(0, 1)) : script.inArgs;
}

function isEntry(operation: Operation): operation is OperationOf<'field' | 'member'> {
  if (operation.does === 'member') return isRandom(operation.token);
  return operation.does === 'field' && (isRandom(operation.token) || isRandom(operation.value));
}

function isHeld({ lock }: ScriptStep, token: string): boolean {
  return lock.live.some((hold) => hold.token === token);
}

/** Whether the script read the key before it wrote. */
function isGuarded({ operations: [first] }: ScriptStep): boolean {
  return first?.does === 'read' || first?.does === 'take' || first?.name === 'hsetnx';
}

function typeOf({ operations }: ScriptStep): InferredHold['type'] {
  if (operations.some(({ name }) => name.startsWith('z'))) return 'zset';
  return operations.some(({ name }) => name.startsWith('h')) ? 'hash' : 'string';
}

function leaseOf({ operations }: ScriptStep): number | undefined {
  return operations.findLast((one) => one.does === 'expire')?.leaseMs;
}

function find<Does extends Operation['does']>(
  { operations }: ScriptStep,
  does: Does,
): OperationOf<Does> | undefined {
  return operations.find((one): one is OperationOf<Does> => one.does === does);
}
