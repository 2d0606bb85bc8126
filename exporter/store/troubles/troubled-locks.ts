// Finds held locks that are deadlocked, held too long or without a TTL. A key is compared with its history (`habit`),
// the statistics of earlier holds of similar keys. A "marker" is a key that is held from the queueing of a job until
// the job is done.

import type { ResourcePolicy } from '../../config/policy.js';
import { libraryById, worksWithoutExpiry } from '../../libraries/all.js';
import { followsHolds } from '../../model/figures.js';
import { type LockTrouble, TROUBLE_LIMITS } from '../../model/verdict.js';
import type { Ledger } from '../../sources/client/ledger.js';
import {
  expiryMonoMs,
  hasCompanionExpiry,
  isUnreadCollection,
  type KnownKey,
} from '../../sources/keys/known-key.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { ResourceRecord } from '../resources/record.js';
import { MIN_ENDS } from '../usage/pattern.js';
import type { RefusedCallers } from '../usage/refused-callers.js';
import type { KeyUse, Uses } from '../usage/uses.js';
import { findDeadlocks } from './deadlocks.js';
import { hasFallenSilent, holdLimitMs, isOneRunningHold, MUCH_LEFT_MS } from './hold-limits.js';
import { type HungHold, judgeHolds } from './hung-holds.js';
import { heldMsOf, type PartySources, tracedHolderOf, waitersOf } from './lock-parties.js';
import { type WorkLimits, workLimits } from './work-limits.js';

/** A held lock that needs attention. */
export interface TroubledKey {
  readonly kind: LockTrouble;
  readonly key: KnownKey;
  readonly resource: string;
  readonly heldMs: number;
  /** For a deadlock: its locks, beginning with this one. */
  readonly cycle?: readonly KnownKey[];
  /** The hold is too long for the status, but not yet for a ticket. */
  readonly isEarly?: boolean;
}

export type Troubled = TroubledKey | HungHold;

export interface LockJudge {
  readonly sources: PartySources & Pick<RedisSources, 'view'>;
  readonly records: ReadonlyMap<string, ResourceRecord>;
  readonly uses: Pick<Uses, 'ofKey' | 'runsOf'>;
  readonly ledger: Pick<Ledger, 'runningHolds' | 'hasReturned' | 'holderOf' | 'heldKeys'>;
  readonly lockOf: (key: string) => string;
  readonly refused: Pick<RefusedCallers, 'of' | 'suffers'>;
  readonly policyOf: (resource: string) => ResourcePolicy;
  /** Whether MONITOR currently shows the acquire calls of this resource that fail because the lock is held. */
  readonly knowsCalls: (resource: string) => boolean;
  readonly monoMs: number;
}

/**
 * Finds the held locks that need attention. Callers filter out those without expiry that a policy excuses.
 * @param only judge these keys instead of all
 */
export function findTroubledLocks(judge: LockJudge, only?: ReadonlySet<KnownKey>): Troubled[] {
  const { lockOf } = judge;
  const { hung, judged } = judgeHolds(judge, only && [...only].map(({ name }) => lockOf(name)));
  const isJudged = ({ kind, key }: TroubledKey) =>
    kind !== 'no_expiry' && kind !== 'deadlock' && judged.has(lockOf(key.name));
  return [...hung, ...findTroubledKeys(judge, only).filter((one) => !isJudged(one))];
}

function findTroubledKeys(judge: LockJudge, only?: ReadonlySet<KnownKey>): TroubledKey[] {
  const { sources, uses, monoMs } = judge;
  const troubled = only ? deadlockedAmong(only, judge) : deadlockedKeys(judge);
  const deadlocked = new Set(troubled.map(({ key }) => key));
  for (const key of only ?? sources.view.values()) {
    const [use, { resource }] = [uses.ofKey(key), key];
    if (lacksExpiry(key) && !normallyLacksExpiry(key, use, judge))
      troubled.push({ kind: 'no_expiry', key, resource, heldMs: monoMs - key.heldSince.monoMs });
    const hang = deadlocked.has(key) ? undefined : hangOf(key, use, judge);
    if (hang) troubled.push({ key, resource, heldMs: heldMsOf(key, sources, monoMs), ...hang });
  }
  return troubled;
}

function hangOf(
  key: KnownKey,
  use: KeyUse,
  judge: LockJudge,
): Pick<TroubledKey, 'kind' | 'isEarly'> | undefined {
  const { ledger, monoMs } = judge;
  if (
    hasFallenSilent(key, use, monoMs) &&
    key.hold?.state !== 'released' &&
    !ledger.hasReturned(key.owner ?? '')
  )
    return { kind: 'left_over' };
  const limits = markedWorkLimits(key, judge);
  if (limits) {
    const heldMs = runningMs(key, judge);
    return heldMs > limits.statusMs ? { kind: 'stuck', isEarly: heldMs <= limits.ticketMs } : undefined;
  }
  const kind = hangByUse(key, use, judge);
  return kind && { kind };
}

/**
 * The limits of a renewed key whose token marks it as our client's work. The central exporter has nothing else to go by
 * if the holder reports to a sidecar. The mark of a minimum hold replaces that of work, and does not rule out a leader.
 */
function markedWorkLimits(
  key: KnownKey,
  { uses, records, policyOf, lockOf }: LockJudge,
): WorkLimits | undefined {
  const { name, resource, facts, isRenewed, longestLeftMs: leaseMs } = key;
  if (!isRenewed || !(facts.isFiniteWork || facts.hasMinimumHold)) return undefined;
  const runs = uses.runsOf({ resource, key: name, lock: lockOf(name) });
  if (!facts.isFiniteWork && runs.habit.isKept(name)) return undefined;
  const seesEveryRun = followsHolds(records.get(resource)?.sources ?? []);
  return workLimits({ maxHold: 'default', leaseMs, seesEveryRun }, runs, policyOf(resource));
}

function hangByUse(key: KnownKey, use: KeyUse, judge: LockJudge): LockTrouble | undefined {
  const { sources, records, policyOf, monoMs } = judge;
  const policy = policyOf(key.resource);
  const isOlder = (limitMs: number) =>
    monoMs - key.heldSince.monoMs > limitMs && runningMs(key, judge) > limitMs;
  const limitMs = holdLimitMs(key, use, records.get(key.resource), policy);
  if (isOlder(limitMs)) return key.isRenewed ? 'stuck' : 'overdue';
  // A mutex without a TTL never frees itself, so it can be overdue even with little history or an unknown owner.
  const isEndless =
    use.use === 'mutex' &&
    policy.expiry === 'optional' &&
    lacksExpiry(key) &&
    normallyLacksExpiry(key, use, judge);
  if (isEndless && heldMsOf(key, sources, monoMs) > (policy.holdLimitMs ?? use.habit.longMs))
    return 'overdue';
  return limitMs === Infinity && mayBlock(key, use, judge) && isOlder(0) ? 'blocking' : undefined;
}

/**
 * Whether keys like this one normally have no TTL. The resource then gets one warning, instead of a `no_expiry` problem
 * for each hold.
 */
function normallyLacksExpiry(key: KnownKey, { use, habit }: KeyUse, { policyOf }: LockJudge): boolean {
  return policyOf(key.resource).expiry !== 'required' && (use === 'marker' || habit.isEndless);
}

/**
 * Whether a lock with too little history for a hold limit may have been left behind by a dead holder. That requires a
 * long remaining TTL, and no renewal or client report that shows the holder alive.
 */
function mayBlock(key: KnownKey, { use, habit }: KeyUse, judge: LockJudge): boolean {
  const { refused, knowsCalls, monoMs, records } = judge;
  const { name, hold, isRenewed, facts, heldSince } = key;
  const hasLongToLive = (expiryMonoMs(key) ?? Infinity) - monoMs >= MUCH_LEFT_MS && !lacksExpiry(key);
  const isReported = facts.reports === 'yes' && !records.get(key.resource)?.delivery.standsIn;
  if (use === 'expiring' || isRenewed || isReported || !hasLongToLive) return false;
  const { released, granted, expired } = habit.counts;
  const refusedAfterMs = (refused.of(name)?.lastMs ?? -Infinity) - heldSince.monoMs;
  // Measure how long the lock has blocked callers, up to the last refused call. If refused calls cannot be seen, use
  // the lock's age instead, but only if similar keys are released and never expire.
  const isByAge = released >= MIN_ENDS && expired === 0 && !knowsCalls(key.resource);
  const blockedMs = isByAge ? monoMs - heldSince.monoMs : refusedAfterMs;
  // Similar keys were released, though too few to derive a hold limit. Only a mutex is reported here, because an old
  // marker gets a warning instead.
  if (released > 0) return use === 'mutex' && released >= granted / 2 && blockedMs > habit.longMs;
  if (hold !== undefined) return false;
  // The key was acquired before monitoring began. Report it if a caller was refused. A rarely acquired mutex is also
  // reported by its age alone, because some callers only check whether the key exists, which is not seen as a refusal.
  const isAlone = use === 'mutex' && granted < MIN_ENDS && key.leftMs !== null;
  return refusedAfterMs > -Infinity || (isAlone && monoMs - heldSince.monoMs > TROUBLE_LIMITS.longHoldMs);
}

/**
 * How long the current holder has held the lock. 0 if it has released the lock, or if the key's age may span several
 * holds.
 */
export function runningMs(key: KnownKey, { sources, ledger, monoMs }: LockJudge): number {
  const heldMs = heldMsOf(key, sources, monoMs);
  const isTraced = tracedHolderOf(key, sources)?.address !== undefined;
  const isHeld = sources.view.holdStateOf(key) === 'held' && !ledger.hasReturned(key.owner ?? '');
  return isHeld && isOneRunningHold(key, heldMs, { isTraced }) ? heldMs : 0;
}

/** Whether the key has no TTL, although its library normally sets one. */
function lacksExpiry(key: KnownKey): boolean {
  if (key.leftMs !== null || isUnreadCollection(key)) return false;
  return !hasCompanionExpiry(key) && !worksWithoutExpiry(key.facts.library);
}

/**
 * Returns those of `keys` that are in a deadlock. A cycle can pass through any other key, so all keys are searched, but
 * only if one of `keys` is long held and has waiters.
 */
function deadlockedAmong(keys: ReadonlySet<KnownKey>, judge: LockJudge): TroubledKey[] {
  if (awaitedOldLocks(keys, judge).length === 0) return [];
  return deadlockedKeys(judge).filter(({ key }) => keys.has(key));
}

function awaitedOldLocks(keys: Iterable<KnownKey>, { sources, monoMs }: LockJudge) {
  const { longHoldMs } = TROUBLE_LIMITS;
  const old = [];
  for (const key of keys) {
    // Skip locks acquired recently. Also skip libraries whose tokens have no globally unique process id, because pids
    // and thread ids repeat across hosts and could form a false cycle.
    if (monoMs - key.heldSince.monoMs <= longHoldMs || !libraryById(key.facts.library)?.hasRunId) continue;
    const heldMs = heldMsOf(key, sources, monoMs);
    const waiters = heldMs > longHoldMs ? waitersOf(key, sources, monoMs) : [];
    if (waiters.length > 0) old.push({ key, heldMs, holder: key.facts.owner, waiters });
  }
  return old;
}

function deadlockedKeys(judge: LockJudge): TroubledKey[] {
  return findDeadlocks(awaitedOldLocks(judge.sources.view.values(), judge)).flatMap((locks) => {
    const keys = locks.map(({ key }) => key);
    return locks.map(({ key, heldMs }, at): TroubledKey => {
      const cycle = [...keys.slice(at), ...keys.slice(0, at)];
      return { kind: 'deadlock', key, resource: key.resource, heldMs, cycle };
    });
  });
}
