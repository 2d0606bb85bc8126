// Tracks holds in our copy of each lock's state. The copy is inferred from the output of MONITOR (the stream), which
// has no replies, so the result of a SET NX can be a guess. Terms:
// - hold: one ownership of a lock. It is live until it is released or lapses, which is any other end, such as an
//   expiry.
// - silent hold: a lapsed hold whose last event was emitted. It is kept in case its holder still sends a command.
// - sampled hold: a hold that is known from reading the key, because its grant came before the stream.
// - excerpt: a saved MONITOR log whose beginning is missing.

import { hasMinimumHold } from '../../../../contract/token-mark.js';
import { LIBRARIES } from '../../../libraries/all.js';
import { US_PER_MS } from '../../../model/basics.js';
import { copyOf } from '../../../model/cached.js';
import type {
  BlindSpot,
  Comeback,
  Conclusion,
  KnownHold,
  Lapse,
  Mistake,
  TracedHold,
  TracerOptions,
} from '../events.js';
import type { Attempt, Calls } from './calls.js';
import { ageHabits, learn } from './habits.js';
import type { KeyGroups } from './key-groups.js';
import { isUsual, knowsConnections, scoreRelease, takeRead, UNIX_SOCKET } from './release-styles.js';
import {
  EDGE_US,
  FOLLOW_UP_US,
  type Identity,
  type InferredHold,
  keyOf,
  type Lock,
  type Sighting,
} from './state.js';
import { digestOf, isRandom } from './tokens.js';

const MAX_LIVE_EACH = 1000;
const MAX_LAPSED_EACH = 32;
/** Limit on silent holds. It is far below the capacity of the lock table, so that they do not evict active holds. */
const MAX_SILENT = 10_000;
/** A guessed grant is reported after this time, unless a retry of its caller has disproved it. */
const GUESS_US = 5_000_000;
/** A lock that was created without an expiry gets this long for a second command, such as EXPIRE, to set one. */
export const SET_UP_US = 1_000_000;
/**
 * Replaces `SET_UP_US` for an uncertain `SET … NX` in an excerpt. The longer time lets the log show that the command
 * was refused, or that an EXPIRE usually follows it.
 */
const DOUBTED_SET_UP_US = 30_000_000;
/**
 * After another connection has deleted a lock, its holder gets at most this long to send a command. If it sends none,
 * the delete counts as its release.
 */
const DELETED_US = 30_000_000;

const TIMESTAMP = /^\d{10,}/;

export type Proof = Comeback['proof'];
export type LateCommandKind = 'release' | 'renew' | 'check';

type LateSighting = Sighting & Pick<Comeback, 'isOnlySender' | 'isPlainDelete' | 'isTaken'>;

export interface NewHold
  extends Attempt,
    Identity,
    Pick<InferredHold, 'type' | 'basis' | 'isShared' | 'isConditional'> {
  /** The attempt may have been refused, so its `granted` event is delayed. */
  readonly isInDoubt: boolean;
}

/** The transitions of holds, and their events. */
export class InferredHolds {
  readonly #groups: KeyGroups;
  readonly #calls: Calls;
  readonly #options: TracerOptions;
  /** The silent holds with their locks, oldest first. */
  readonly #silent = new Map<InferredHold, Lock>();
  /** Set once any holder was seen to GET its lock before releasing it. From then on, every GET of a lock is tracked. */
  followsReads = false;

  constructor(groups: KeyGroups, calls: Calls, options: TracerOptions) {
    this.#groups = groups;
    this.#calls = calls;
    this.#options = options;
  }

  /** Adds a live hold. Its `granted` event follows with {@link announce}, when the command has set its lease. */
  grant(lock: Lock, grant: NewHold): InferredHold {
    const { atUs, leaseMs, token } = grant;
    ageHabits(lock.group, atUs);
    lock.group.firstGrantUs ??= atUs;
    lock.group.leaseMs = leaseMs;
    this.supersede(lock, token, atUs);
    const hold = this.#add(lock, grant, atUs);
    hold.call = this.#calls.succeed(lock, grant);
    if (lock.refusal?.call === hold.call) lock.refusal = undefined;
    hold.announceUs = atUs + (grant.isInDoubt ? Math.min(GUESS_US, (leaseMs ?? Infinity) * US_PER_MS) : 0);
    if (grant.basis === 'written') lock.isKnown = true;
    return hold;
  }

  /** Adds a hold whose grant came before the stream. */
  adopt(lock: Lock, grant: NewHold): InferredHold {
    return this.#add(lock, grant, undefined);
  }

  seed(lock: Lock, known: KnownHold): InferredHold {
    const { token, owner, ownerInfo, grantedUs, leaseMs, renewals, expiresUs = Infinity } = known;
    const hold: InferredHold = {
      token,
      owner,
      ownerInfo,
      grantedUs,
      leaseMs,
      renewals,
      expiresUs,
      library: LIBRARIES.find(({ id }) => id === known.library),
      isRandom: token !== undefined && isRandom(token),
      isMarked: known.isMarked ?? this.#calls.isMarked(token ?? ''),
      type: 'string',
      basis: 'sampled',
      isSampleCurrent: token !== undefined,
      isShared: false,
      isConditional: true,
      isExpiryJudged: true,
      client: undefined,
      peakUse: undefined,
    };
    lock.live.push(hold);
    return hold;
  }

  /**
   * Drops the lapsed holds of a token that tries to acquire again, because its later commands refer to the new attempt.
   */
  supersede(lock: Lock, token: string, atUs: number): void {
    for (const old of lock.lapsed) if (old.token === token && old.isRandom) this.drop(lock, old, atUs);
  }

  announce(lock: Lock, hold: InferredHold): void {
    const { grantedUs, token = '', client = '' } = hold;
    if (hold.announceUs === undefined || grantedUs === undefined) return;
    hold.announceUs = undefined;
    const traced = describe(lock, hold);
    for (const old of lock.lapsed) if (old !== hold && !(old.isShared && hold.isShared)) old.next ??= traced;
    const call = this.#calls.ofGrant(lock, hold, grantedUs);
    this.#emit(lock, hold, { kind: 'granted', atUs: grantedUs, hold: traced, call });
    this.#groups.noteGrant(lock, hold);
    const { group } = lock;
    const isConstant = hold.isRandom ? group.sharedToken === token : group.endedTokens.has(token);
    // A name such as `worker-1` is not constant as long as only one host uses it.
    const isName = hold.ownerInfo?.name !== undefined && group.sharedToken !== token;
    if (isConstant && !isName && !hold.library?.isTokenReused && !group.isCounter && !TIMESTAMP.test(token))
      this.blame(lock, hold, 'constant_token', { client, atUs: grantedUs });
  }

  /**
   * Marks a hold as certainly live, whatever our copy said, because a script has found its token and written to the
   * key.
   */
  confirm(lock: Lock, hold: InferredHold, atUs: number): void {
    if (hold.lapse) {
      this.forget(lock, hold);
      lock.live.push(hold);
      Object.assign(hold, {
        isSilent: false,
        lapse: undefined,
        next: undefined,
        deletedBy: undefined,
        isLapseReported: false,
      });
    }
    if (hold.expiresUs < atUs)
      Object.assign(hold, { expiresUs: Infinity, leaseMs: undefined, isExpiryJudged: true });
    for (const other of lock.live) if (other !== hold && isUnproven(other)) this.retract(lock, other, atUs);
    hold.basis = 'written';
    lock.isKnown = true;
  }

  /** Takes back a hold whose SET NX turns out to have been refused. */
  retract(lock: Lock, hold: InferredHold, atUs: number): void {
    const { token = '', client = '', grantedUs = atUs, leaseMs } = hold;
    lock.isKnown = false;
    if (hold.announceUs === undefined) {
      this.drop(lock, hold, atUs);
      return;
    }
    lock.live = without(lock.live, hold);
    if (hold.call) this.#calls.reopen(lock, hold.call);
    this.#calls.refuse(lock, { token, client, atUs: grantedUs, leaseMs }, () => hold);
  }

  setLease(hold: InferredHold, leaseMs: number | undefined, atUs: number): void {
    if (leaseMs === undefined) return;
    hold.leaseMs = leaseMs;
    hold.expiresUs = atUs + leaseMs * US_PER_MS;
  }

  renew(lock: Lock, hold: InferredHold, leaseMs: number | undefined, now: Sighting, by: Proof): void {
    const { atUs, client } = now;
    const leftMs = Number.isFinite(hold.expiresUs)
      ? Math.max(0, hold.expiresUs - atUs) / US_PER_MS
      : undefined;
    this.announce(lock, hold);
    noteUse(hold, atUs);
    takeRead(lock, now, hold);
    hold.renewals += 1;
    // A renewal is evidence that the key is a lock only if it has a token, or the key's name suggests a lock. Sessions
    // and cache entries also get their expiry extended, without a token.
    if (by === 'token' || lock.group.nameSays === 'lock') this.#groups.noteUse(lock, hold, by, client);
    if (hold.client !== client) hold.client = copyOf(client);
    this.setLease(hold, leaseMs, atUs);
    this.#emit(lock, hold, { kind: 'renewed', atUs, hold: describe(lock, hold), leftMs });
  }

  release(lock: Lock, hold: InferredHold, now: Sighting, by: Proof): void {
    const { atUs, client } = now;
    this.#learnStyle(lock, hold, now, by);
    this.announce(lock, hold);
    if (!isGrantInDoubt(hold) || hold.client === client) this.#judgeExpiry(lock, hold);
    noteUse(hold, atUs);
    if (by === 'token') learn(lock.group, 'releasesBy', 'token', atUs);
    lock.group.isPooled ||= hold.client !== client && !isGrantInDoubt(hold);
    this.#groups.noteUse(lock, hold, by, client);
    if (hold.client !== client) hold.client = copyOf(client);
    const isKnownByConnection = knowsConnections(lock.group) && !client.startsWith(UNIX_SOCKET);
    const hasToken = lock.group.releasesBy === 'token' && hold.isRandom;
    const shown = describe(lock, hold);
    const event = { kind: 'released', atUs, hold: shown, isKnownByConnection, hasToken } as const;
    const isTokenUnique = hold.isRandom && !hold.isMarked && !hold.library?.isTokenReused;
    if (by === 'token' && isTokenUnique && hold.token) this.#calls.releases.add(hold.token, event);
    this.#end(lock, hold, event);
  }

  lapse(lock: Lock, hold: InferredHold, by: Lapse['by'], atUs: number): void {
    // A sampled hold that is gone before its expiry was probably released before the stream began, so report no lapse.
    if (hold.basis === 'sampled' && by !== 'expired' && by !== 'deleted' && atUs < hold.expiresUs - EDGE_US) {
      this.drop(lock, hold, atUs);
      return;
    }
    this.announce(lock, hold);
    const isExpiry = by === 'expired' || (by !== 'deleted' && atUs >= hold.expiresUs - EDGE_US);
    hold.lapse = isExpiry ? { by: 'expired', atUs: Math.min(atUs, hold.expiresUs) } : { by, atUs };
    lock.live = without(lock.live, hold);
    lock.lapsed.push(hold);
    if (lock.lapsed.length > MAX_LAPSED_EACH) this.#evict(lock, lock.lapsed[0], atUs);
  }

  /**
   * Ends a hold whose key Redis has evicted. The exporter had read this holder from the key, so the grant is certain.
   */
  evictedByRedis(lock: Lock, hold: InferredHold, atUs: number): void {
    hold.basis = 'written';
    this.lapse(lock, hold, 'evicted', atUs);
    this.#reportLapse(lock, hold);
  }

  /** Handles a command from the holder of a lapsed hold, and reports that the holder has lost the lock. */
  comeBack(
    lock: Lock,
    hold: InferredHold,
    lateCommand: LateCommandKind,
    {
      atUs,
      client,
      isOnlySender = false,
      isPlainDelete = false,
      isTaken = !hold.isShared && lock.live.length > 0,
    }: LateSighting,
    by: Proof,
  ): void {
    const { lapse } = hold;
    // A token that was seen from several addresses identifies no holder. The exception is a token that contains the run
    // id of a process, which may just be connecting through several proxies.
    const isShared = hold.token === lock.group.sharedToken && !hold.library?.hasRunId;
    const proof = hold.isRandom && !isShared ? by : 'connection';
    if (lapse === undefined || (hold.isSilent && proof !== 'token' && !isOnlySender)) return;
    // An uncertain grant also counts as the next holder. Even if that attempt was refused, somebody else had the lock.
    const doubted = lock.live.find(
      (other) => other.announceUs !== undefined && (other.grantedUs ?? 0) >= lapse.atUs,
    );
    const next = hold.next ?? (doubted && !hold.isShared ? describe(lock, doubted) : undefined);
    hold.deletedBy = undefined;
    this.#reportLapse(lock, hold);
    if (lateCommand !== 'check') this.#groups.noteUse(lock, hold, by, client);
    noteUse(hold, atUs);
    hold.client = copyOf(client);
    const comeback = {
      atUs,
      hold: describe(lock, hold),
      lapse,
      proof,
      isOnlySender,
      isPlainDelete,
      next,
      isTaken,
    };
    if (!hold.isLost) this.#emit(lock, hold, { ...comeback, kind: 'lost', by: lateCommand });
    hold.isLost = true;
    // Report only the first late renewal. A former leader keeps running the same script while it is on standby, and
    // those runs are not renewals.
    if (lateCommand === 'renew' && !hold.hasFailedRenewal) {
      hold.hasFailedRenewal = true;
      this.#emit(lock, hold, { ...comeback, kind: 'late_renewal' });
    }
    if (lateCommand === 'release') this.#end(lock, hold, { ...comeback, kind: 'late_release' });
  }

  /** Stops following a hold. */
  drop(lock: Lock, hold: InferredHold, atUs: number, hiddenBy?: BlindSpot): void {
    if (hold.isSilent) this.forget(lock, hold);
    if (hold.isSilent || this.#countDeleteAsRelease(lock, hold)) return;
    this.announce(lock, hold);
    if (hold.basis !== 'sampled') this.#reportLapse(lock, hold);
    this.#end(lock, hold, {
      kind: 'unfollowed',
      atUs,
      hold: describe(lock, hold),
      lapse: hold.lapse,
      ...(hiddenBy && { hiddenBy }),
    });
  }

  /** Removes a hold without an event. */
  forget(lock: Lock, hold: InferredHold): void {
    if (hold.lapse) lock.lapsed = without(lock.lapsed, hold);
    else lock.live = without(lock.live, hold);
    if (hold.isSilent) this.#silent.delete(hold);
  }

  /** Stops following a hold, because the stream does not show what a command did to it. */
  hide(lock: Lock, hold: InferredHold, cause: BlindSpot, command: string, atUs: number): void {
    const facts = { kind: 'blind_spot', cause, command: copyOf(command), atUs } as const;
    if (!hold.isSilent) this.#emit(lock, hold, { ...keyOf(lock, hold.library), ...facts });
    this.drop(lock, hold, atUs, cause);
  }

  blame(lock: Lock, hold: InferredHold, mistake: Mistake, { client, atUs }: Sighting): void {
    this.#emit(lock, hold, {
      ...keyOf(lock, hold.library),
      kind: 'mistake',
      mistake,
      atUs,
      client: copyOf(client),
    });
  }

  /** Lapses the live holds that Redis has expired by `nowUs`. */
  expire(lock: Lock, nowUs: number): void {
    const startOfMs = Math.floor(nowUs / US_PER_MS) * US_PER_MS;
    for (const hold of lock.live)
      if (hold.expiresUs < startOfMs) this.lapse(lock, hold, 'expired', hold.expiresUs);
  }

  /** Applies the expiries, timeouts and delayed events that are due at `nowUs`. Returns when the next one is due. */
  advance(lock: Lock, nowUs: number): number {
    let nextUs = Infinity;
    const isDue = (atUs: number) => {
      if (atUs > nowUs) nextUs = Math.min(nextUs, atUs);
      return atUs <= nowUs;
    };
    this.expire(lock, nowUs);
    for (const hold of lock.live) {
      nextUs = Math.min(nextUs, hold.expiresUs + US_PER_MS);
      if (hold.announceUs !== undefined && !isDue(hold.announceUs)) continue;
      this.announce(lock, hold);
      if (hold.leaseMs === undefined && !hold.isExpiryJudged && isDue(expiryDueUsOf(hold)))
        this.#judgeExpiry(lock, hold);
    }
    for (const hold of lock.lapsed) {
      const { lapse } = hold;
      if (lapse === undefined) continue;
      const waitUs = this.#options.waitForHolderMs * US_PER_MS;
      if (hold.isSilent) {
        if (isDue(lapse.atUs + (this.#options.waitForTokenMs ?? 0) * US_PER_MS)) this.forget(lock, hold);
      } else if (hold.deletedBy !== undefined) {
        if (isDue(lapse.atUs + Math.min(waitUs, DELETED_US))) this.#endDoubt(lock, hold);
      } else if (isDue(lapse.atUs + waitUs)) this.#endWait(lock, hold, lapse, lapse.atUs + waitUs);
      else if (hold.basis !== 'sampled' && isDue(lapse.atUs + FOLLOW_UP_US)) this.#reportLapse(lock, hold);
    }
    return nextUs;
  }

  #learnStyle(lock: Lock, hold: InferredHold, now: Sighting, by: Proof): void {
    const { group } = lock;
    const hasOwnRead = lock.reads?.some(({ client, holder }) => holder === hold && client === hold.client);
    const read = hold.lapse ? undefined : takeRead(lock, now, hold);
    const isSame = hold.client === now.client;
    const isOther = !isSame && hold.client !== undefined && !hold.isDoubtful;
    if (isOther && this.#calls.isTaker(now.client)) learn(group, 'swapsConnections', true, now.atUs);
    this.followsReads ||= read === true;
    scoreRelease(group, {
      read,
      same_reader: read ? hasOwnRead : undefined,
      del: by === 'connection',
      script: by === 'token',
      same_connection: isOther ? false : (isSame && hold.grantedUs !== undefined) || undefined,
    });
  }

  /**
   * Counts an unusual delete as the release, because the holder has sent nothing since. If the holder could be
   * recognised by its token or connection, the hold is kept as silent, so that a later command can still prove a loss.
   */
  #endDoubt(lock: Lock, hold: InferredHold): void {
    const { client } = hold;
    this.#countDeleteAsRelease(lock, hold);
    Object.assign(hold, { client, isLapseReported: true });
    if (isUsual(lock.group, 'script') || knowsConnections(lock.group)) this.#awaitProof(lock, hold);
  }

  #endWait(lock: Lock, hold: InferredHold, lapse: Lapse, atUs: number): void {
    this.#reportLapse(lock, hold);
    this.#end(lock, hold, { kind: 'silent', atUs, hold: describe(lock, hold), lapse });
    if (lapse.by !== 'vanished' && lapse.by !== 'replaced') this.#awaitProof(lock, hold);
  }

  #awaitProof(lock: Lock, hold: InferredHold): void {
    const { waitForHolderMs, waitForTokenMs = 0 } = this.#options;
    const isRecognised = hold.isRandom || hold.token === undefined || knowsConnections(lock.group);
    if (waitForTokenMs <= waitForHolderMs || !isRecognised) return;
    hold.isSilent = true;
    lock.lapsed = [hold, ...lock.lapsed];
    this.#silent.set(hold, lock);
    const [oldest] = this.#silent.size > MAX_SILENT ? this.#silent : [];
    if (oldest) this.forget(oldest[1], oldest[0]);
  }

  #add(lock: Lock, grant: NewHold, grantedUs: number | undefined): InferredHold {
    const { token, library, ownerInfo, type, basis, isShared, isConditional, atUs } = grant;
    const hold: InferredHold = {
      token: copyOf(token),
      owner: digestOf(token),
      isRandom: isRandom(token) && !library?.sharesHash,
      isMarked: this.#calls.isMarked(token),
      library,
      ownerInfo,
      type,
      basis,
      isShared,
      isConditional,
      client: copyOf(grant.client),
      grantedUs,
      leaseMs: undefined,
      expiresUs: Infinity,
      renewals: 0,
      peakUse: undefined,
      isDoubtful: grant.isInDoubt,
      isExpiryJudged: grantedUs === undefined,
      call: undefined,
      announceUs: undefined,
    };
    this.setLease(hold, grant.leaseMs, atUs);
    if (lock.live.length >= MAX_LIVE_EACH) this.#evict(lock, lock.live[0], atUs);
    lock.live.push(hold);
    return hold;
  }

  #countDeleteAsRelease(lock: Lock, hold: InferredHold): boolean {
    const { deletedBy: client, lapse } = hold;
    if (client === undefined || lapse === undefined) return false;
    lock.group.releasesBy ??= 'del';
    // Do not report `plain_del` if holders release by token and another connection sent the delete. That mistake would
    // mean that lost locks cannot be detected, but here they still can.
    const isOfHolder = client === hold.client || lock.group.releasesBy !== 'token';
    if (!hold.isDeletedByScript && isOfHolder)
      this.blame(lock, hold, 'plain_del', { client, atUs: lapse.atUs });
    this.release(lock, hold, { client, atUs: lapse.atUs }, 'connection');
    return true;
  }

  #judgeExpiry(lock: Lock, hold: InferredHold): void {
    const { leaseMs, isExpiryJudged, client = '', grantedUs = 0 } = hold;
    hold.isExpiryJudged = true;
    const mayBeRefused = hold.basis === 'guessed' && lock.group.setsExpiryApart;
    if (leaseMs === undefined && !isExpiryJudged && !mayBeRefused)
      this.blame(lock, hold, 'no_expiry', { client, atUs: grantedUs });
  }

  #reportLapse(lock: Lock, hold: InferredHold): void {
    const { lapse } = hold;
    if (lapse === undefined || hold.isLapseReported) return;
    hold.isLapseReported = true;
    noteUse(hold, lapse.atUs);
    this.#emit(lock, hold, { kind: 'lapsed', atUs: lapse.atUs, hold: describe(lock, hold), lapse });
  }

  #evict(lock: Lock, hold: InferredHold | undefined, atUs: number): void {
    if (hold) this.drop(lock, hold, atUs);
    if (!lock.group.withheld && !hold?.isSilent) this.#options.onEvicted?.();
  }

  #end(lock: Lock, hold: InferredHold, event: Conclusion): void {
    this.forget(lock, hold);
    if (hold.isLost && hold.isRandom) lock.lateToken = hold.token;
    if (hold.token !== undefined && hold.client !== undefined && event.kind !== 'unfollowed')
      this.#calls.noteEnded(lock, hold.token, { client: hold.client, wasLate: event.kind !== 'released' });
    this.#emit(lock, hold, event);
  }

  #emit(lock: Lock, hold: InferredHold, event: Conclusion): void {
    if (!hold.isMarked || 'hold' in event) this.#groups.emit(lock, event);
  }
}

/** Whether only our copy says that the hold's SET NX succeeded. */
export function isUnproven({ basis }: InferredHold): boolean {
  return basis === 'guessed' || basis === 'inferred';
}

/** Whether another caller may have got the lock unseen, after the hold was sampled and before the stream began. */
export function mayHideSuccessor({ basis, isSampleCurrent }: InferredHold): boolean {
  return basis === 'sampled' && !isSampleCurrent;
}

/** Whether the hold comes from an excerpt that does not show if its SET NX succeeded. */
export function isGrantInDoubt({ basis, wasInDoubt = false }: InferredHold): boolean {
  return basis === 'guessed' && wasInDoubt;
}

/** Whether the hold's uncertain SET NX may have been refused, with a later attempt getting the lock instead. */
export function mayBeRefused(hold: InferredHold): boolean {
  return isGrantInDoubt(hold) && hold.wasContended === true;
}

/**
 * Whether the hold can be taken as really granted, now that `client` sends a late release. An uncertain grant qualifies
 * if the release comes on its own connection, which is not pooled and has not tried again. A refused caller would not
 * release a whole lease later.
 */
export function wasGranted({ group }: Lock, hold: InferredHold, client: string): boolean {
  return !mayBeRefused(hold) || (hold.client === client && !hold.hasTriedAgain && !group.isPooled);
}

/**
 * Returns when a hold without an expiry is reported as the mistake `no_expiry`. For an uncertain SETNX that is never,
 * because a refused SETNX is not followed by EXPIRE either.
 */
function expiryDueUsOf(hold: InferredHold): number {
  const { grantedUs = 0, isBySetNx } = hold;
  if (!isGrantInDoubt(hold)) return grantedUs + SET_UP_US;
  return isBySetNx ? Infinity : grantedUs + DOUBTED_SET_UP_US;
}

/** Returns the list without this hold. It is a copy, so that holds can be removed during a loop over the original. */
function without(holds: readonly InferredHold[], hold: InferredHold): InferredHold[] {
  return holds.filter((other) => other !== hold);
}

function noteUse(hold: InferredHold, atUs: number): void {
  if (hold.leaseMs === undefined || !Number.isFinite(hold.expiresUs)) return;
  hold.peakUse = Math.max(hold.peakUse ?? 0, 1 - (hold.expiresUs - atUs) / US_PER_MS / hold.leaseMs);
}

export function describe({ db, key, group }: Lock, hold: InferredHold): TracedHold {
  const { owner, ownerInfo, client, grantedUs, leaseMs, renewals, peakUse } = hold;
  const { resource } = group;
  return {
    db,
    key,
    resource,
    library: hold.library?.id,
    owner,
    ownerInfo,
    client,
    grantedUs,
    leaseMs,
    renewals,
    peakUse,
    isMarked: hold.isMarked || undefined,
    hasMinimumHold: hasMinimumHold(hold.token ?? '') || undefined,
  };
}
