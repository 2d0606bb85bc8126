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
/** Far below the size of the table, so that holds which have had their last event evict no others. */
const MAX_SILENT = 10_000;
/** A guessed grant is reported after this time, unless a retry of its caller has disproved it. */
const GUESS_US = 5_000_000;
/** Time for a second command to set the expiry of a new lock. */
export const SET_UP_US = 1_000_000;
/** Time for an excerpt to show that a `SET … NX` without an expiry was refused, or is usually followed by EXPIRE. */
const DOUBTED_SET_UP_US = 30_000_000;
/** Longest wait for a holder whose key another connection has deleted, before that counts as its release. */
const DELETED_US = 30_000_000;

const TIMESTAMP = /^\d{10,}/;

export type Proof = Comeback['proof'];
export type LateCommandKind = 'release' | 'renew' | 'check';

type LateSighting = Sighting & Pick<Comeback, 'isOnlySender' | 'isPlainDelete' | 'isTaken'>;

export interface NewHold
  extends Attempt,
    Identity,
    Pick<InferredHold, 'type' | 'basis' | 'isShared' | 'isConditional'> {
  /** The grant is reported only after a while. */
  readonly isInDoubt: boolean;
}

/** The transitions of holds, and their events. */
export class InferredHolds {
  readonly #groups: KeyGroups;
  readonly #calls: Calls;
  readonly #options: TracerOptions;
  /** The oldest first. */
  readonly #silent = new Map<InferredHold, Lock>();
  /** Some holders read their lock before they release it, so all reads of locks matter. */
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

  /** The token tries to acquire again, so its later commands no longer refer to its lapsed hold. */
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

  /** A script has written for this hold, so it is live whatever our copy said. */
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

  /** The SET NX of this hold was refused after all. */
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
    // Sessions and caches are prolonged without a token too.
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
    // A sampled hold that is gone before its time was probably released before the stream.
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

  /** The watch has read the hold, so its grant is no guess any more. */
  evictedByRedis(lock: Lock, hold: InferredHold, atUs: number): void {
    hold.basis = 'written';
    this.lapse(lock, hold, 'evicted', atUs);
    this.#reportLapse(lock, hold);
  }

  /** The holder of a lapsed hold has sent a command. */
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
    // A token with the id of a run is that of one process, also if it comes through several proxies.
    const isShared = hold.token === lock.group.sharedToken && !hold.library?.hasRunId;
    const proof = hold.isRandom && !isShared ? by : 'connection';
    if (lapse === undefined || (hold.isSilent && proof !== 'token' && !isOnlySender)) return;
    // A grant that is still in doubt counts too: if it was refused, then another had the lock.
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
    // A former leader stands by with the same script, so its further calls are no renewals.
    if (lateCommand === 'renew' && !hold.hasFailedRenewal) {
      hold.hasFailedRenewal = true;
      this.#emit(lock, hold, { ...comeback, kind: 'late_renewal' });
    }
    if (lateCommand === 'release') this.#end(lock, hold, { ...comeback, kind: 'late_release' });
  }

  /** Stops following a hold. */
  drop(lock: Lock, hold: InferredHold, atUs: number, hiddenBy?: BlindSpot): void {
    if (hold.isSilent) this.forget(lock, hold);
    if (hold.isSilent || this.#settleDeleted(lock, hold)) return;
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

  /** Lets the leases end that Redis has ended by this time. */
  expire(lock: Lock, nowUs: number): void {
    const startOfMs = Math.floor(nowUs / US_PER_MS) * US_PER_MS;
    for (const hold of lock.live)
      if (hold.expiresUs < startOfMs) this.lapse(lock, hold, 'expired', hold.expiresUs);
  }

  /** Concludes what follows from time alone. Returns the time of the next conclusion. */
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

  /** The delete counts as the release. Where it was no usual one, the holder can still prove that wrong. */
  #endDoubt(lock: Lock, hold: InferredHold): void {
    const { client } = hold;
    this.#settleDeleted(lock, hold);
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

  #settleDeleted(lock: Lock, hold: InferredHold): boolean {
    const { deletedBy: client, lapse } = hold;
    if (client === undefined || lapse === undefined) return false;
    lock.group.releasesBy ??= 'del';
    // Where holders release by their token, another's delete does not hide their losses.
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

/** Whether another may have got the lock between the hold's sample and the stream. */
export function mayHideSuccessor({ basis, isSampleCurrent }: InferredHold): boolean {
  return basis === 'sampled' && !isSampleCurrent;
}

/** Whether an excerpt leaves it open that the hold's SET NX was refused. */
export function isGrantInDoubt({ basis, wasInDoubt = false }: InferredHold): boolean {
  return basis === 'guessed' && wasInDoubt;
}

/** A SET NX that was in doubt may have been refused, and a later one granted in its place. */
export function mayBeRefused(hold: InferredHold): boolean {
  return isGrantInDoubt(hold) && hold.wasContended === true;
}

/** Whether a release by this connection can be that of the hold. A refused caller does not release after a whole lease. */
export function wasGranted({ group }: Lock, hold: InferredHold, client: string): boolean {
  return !mayBeRefused(hold) || (hold.client === client && !hold.hasTriedAgain && !group.isPooled);
}

/** When a hold without a lease counts as a mistake. A refused SETNX has no EXPIRE either, so time alone proves nothing. */
function expiryDueUsOf(hold: InferredHold): number {
  const { grantedUs = 0, isBySetNx } = hold;
  if (!isGrantInDoubt(hold)) return grantedUs + SET_UP_US;
  return isBySetNx ? Infinity : grantedUs + DOUBTED_SET_UP_US;
}

/** Makes a new list, so that a loop over the old one may end holds. */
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
