// Helpers shared by the rules for plain commands and for scripts. The output of MONITOR (the stream) has no replies, so
// results are inferred from our copy of each lock's state. A hold is one ownership of a lock, and it lapses if it ends
// without a release, as by expiry. An excerpt is a saved MONITOR log whose beginning is missing.

import { US_PER_MS } from '../../../model/basics.js';
import { copyOf } from '../../../model/cached.js';
import { KEPT_EXPIRY_SHARE } from '../../../sources/keys/expired-or-released.js';
import type { BlindSpot } from '../events.js';
import { Arguments } from './arguments.js';
import type { Calls } from './calls.js';
import { type InferredHolds, isUnproven, type LateCommandKind, type NewHold } from './holds.js';
import type { KeyGroups } from './key-groups.js';
import type { Operation, OperationOf } from './operations.js';
import { keepsConnections } from './release-styles.js';
import { EDGE_US, type InferredHold, type Lock, type Sighting } from './state.js';
import { isRandom } from './tokens.js';

/** One command of the stream, applied to one lock. */
export interface Step extends Sighting {
  readonly lock: Lock;
  readonly holds: InferredHolds;
  readonly calls: Calls;
  readonly groups: KeyGroups;
  /** Time since the first command of this stream. */
  readonly streamAgeUs: number;
  readonly isExcerpt: boolean;
  /** The saved log may lack lines of this script, or the command that followed this SETNX or GET. */
  readonly isPartial: boolean;
}

type Traits = Partial<NewHold> & Pick<NewHold, 'token'> & { readonly value?: string };

/** Returns the hold whose token is in `sent`. If that hold was known only by its digest, it also gets its token. */
export function findByToken(
  holds: readonly InferredHold[],
  sent: Arguments | string,
): InferredHold | undefined {
  const args = typeof sent === 'string' ? new Arguments([sent]) : sent;
  for (const hold of holds) {
    const token = hold.token ?? args.withDigest(hold.owner);
    if (token === undefined) continue;
    if (hold.token === undefined) Object.assign(hold, { token: copyOf(token), isRandom: isRandom(token) });
    if (args.has(token)) return hold;
  }
  return holds.find(({ token = '', isRandom }) => isRandom && args.hasPacked(token));
}

/** Builds the description of a new hold. Undefined if a key with this content is not a lock. */
export function describeGrant({ lock, groups, client, atUs }: Step, traits: Traits): NewHold | undefined {
  const { token, type = 'string', value, leaseMs, basis = 'written' } = traits;
  const { isShared = false, isConditional = true, isInDoubt = false } = traits;
  const identity = groups.identify(lock.key, type, token, value);
  if (identity === undefined) return undefined;
  const { library, ownerInfo } = identity;
  return {
    client,
    atUs,
    token,
    type,
    leaseMs,
    basis,
    isShared,
    isConditional,
    isInDoubt,
    library,
    ownerInfo,
  };
}

/** Records a grant. If it is exclusive, it ends all holds that our copy still has as live. */
export function grant(step: Step, traits: Traits): InferredHold | undefined {
  const { lock, holds, atUs } = step;
  const described = describeGrant(step, traits);
  if (described === undefined) return undefined;
  findByToken(lock.lapsed, described.token);
  for (const old of described.isShared ? [] : lock.live) {
    if (old.basis === 'guessed' && old.announceUs !== undefined && described.isConditional)
      holds.retract(lock, old, atUs);
    else holds.lapse(lock, old, described.isConditional ? 'vanished' : 'replaced', atUs);
  }
  lock.staysUntilUs = 0;
  const hold = holds.grant(lock, described);
  hold.isExpiryJudged ||= step.isPartial;
  return hold;
}

export function refuse(
  step: Step,
  token: string,
  leaseMs: number | undefined,
  type: InferredHold['type'] = 'string',
): void {
  const { lock, holds, calls, groups, client, atUs } = step;
  findByToken(lock.lapsed, token);
  holds.supersede(lock, token, atUs);
  const holder = lock.live.find((hold) => hold.token === token && !hold.isShared);
  if (holder?.client !== undefined && holder.client !== client) lock.group.sharedToken = holder.token ?? '';
  const value = type === 'zset' ? String(Math.ceil(atUs / US_PER_MS)) : undefined;
  calls.refuse(lock, { token, leaseMs, client, atUs }, () => groups.identify(lock.key, type, token, value));
}

/** Applies a SET NX, which counts as granted if the lock is free in our copy. Returns the new hold, if any. */
export function attempt(
  step: Step,
  { token, leaseMs, name }: OperationOf<'take'>,
  type: InferredHold['type'] = 'string',
): InferredHold | undefined {
  const { lock, holds, client, atUs, streamAgeUs } = step;
  const [holder] = lock.live;
  if (step.isExcerpt)
    for (const old of [...lock.lapsed, ...lock.live]) old.hasTriedAgain ||= old.client === client;
  if (holder === undefined && lock.staysUntilUs < atUs) {
    const isAtEdge = atUs - (lock.lapsed.at(-1)?.expiresUs ?? 0) < EDGE_US;
    const isKnown = lock.isKnown && !isAtEdge;
    // The grant is in doubt while an unseen holder may have the lock. Once the stream is older than a lease, it would
    // have shown that holder's grant or renewal. In an excerpt, the key must have had no command for a whole lease: the
    // log may begin later for this key, and after a wrong guess, any attempt in that time may have been the real grant.
    const quietUs = step.isExcerpt ? atUs - (lock.seenUs ?? atUs) : streamAgeUs;
    const isInDoubt = isAtEdge || (!isKnown && quietUs < (leaseMs ?? Infinity) * US_PER_MS);
    lock.isKnown = isKnown;
    const hold = grant(step, { token, leaseMs, type, isInDoubt, basis: isKnown ? 'inferred' : 'guessed' });
    if (hold && isInDoubt && step.isExcerpt)
      Object.assign(hold, { wasInDoubt: true, isBySetNx: name !== 'set' });
    return hold;
  }
  if (holder?.token === token && holder.isRandom) {
    const isRetry = holder.basis === 'guessed' || (isUnproven(holder) && holder.client === client);
    if (isRetry) holds.retract(lock, holder, atUs);
  }
  const isAtEdge = holder !== undefined && holder.expiresUs - atUs < EDGE_US;
  if (isAtEdge) lock.isKnown = false;
  // This attempt may in fact have got the lock. Its release could then be mistaken for that of an earlier holder, so
  // mark those holds as ambiguous.
  if (isAtEdge || holder?.isDoubtful)
    for (const hold of [holder, ...lock.lapsed])
      hold.isAmbiguous ||= hold.client === client || !keepsConnections(lock.group);
  refuse(step, token, leaseMs, type);
  return undefined;
}

/**
 * Applies a new expiry as a renewal or as a release. Some libraries (`staysAfterRelease`) release by setting the time
 * for which the key still keeps others out, which may be the rest of the lease. For them, only a clearly later expiry
 * is a renewal.
 */
export function renewOrRelease(
  step: Step,
  hold: InferredHold,
  leaseMs: number | undefined,
  by: 'token' | 'connection',
): void {
  const { lock, holds, atUs } = step;
  const untilUs = atUs + (leaseMs ?? Infinity) * US_PER_MS;
  const isLonger = untilUs - hold.expiresUs >= KEPT_EXPIRY_SHARE * (hold.leaseMs ?? 0) * US_PER_MS;
  if (!hold.library?.staysAfterRelease || isLonger) holds.renew(lock, hold, leaseMs, step, by);
  else {
    holds.release(lock, hold, step, 'connection');
    lock.staysUntilUs = untilUs;
  }
}

/** Handles a command with the token of a lapsed hold, when the stream does not show whether the command succeeded. */
export function applyLateCommand(step: Step, hold: InferredHold, lateCommand: LateCommandKind): void {
  const { lock, holds, atUs, streamAgeUs } = step;
  // A hold that was read before the stream began may have been renewed unseen, and so may not have lapsed. That is
  // ruled out once the stream is older than a lease, or once another caller was seen to get the lock.
  const wasOver = hold.expiresUs <= atUs - streamAgeUs;
  const isLapseCertain = wasOver || lock.isKnown || streamAgeUs > (hold.leaseMs ?? Infinity) * US_PER_MS;
  if (hold.basis === 'sampled' && !hold.isSampleCurrent && !hold.isLost && !isLapseCertain) {
    if (lateCommand === 'release') holds.drop(lock, hold, atUs);
    return;
  }
  // A command this close to the expiry may still have succeeded, so it gets only the weaker proof `connection`.
  const isAtEdge = hold.lapse?.by === 'expired' && atUs - hold.lapse.atUs < EDGE_US;
  holds.comeBack(lock, hold, lateCommand, step, isAtEdge ? 'connection' : 'token');
}

/** Stops following holds on which a command had an unknown effect, because any conclusion would be a guess. */
export function stopTracking(
  { lock, holds, atUs }: Step,
  hidden: readonly InferredHold[],
  cause: BlindSpot,
  command: string,
): void {
  lock.isKnown = false;
  for (const hold of hidden) holds.hide(lock, hold, cause, command, atUs);
}

export function applyUnknown(step: Step, { name }: Operation): void {
  stopTracking(step, [...step.lock.lapsed, ...step.lock.live], 'unknown_command', name);
}
