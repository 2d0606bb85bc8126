import { lockId } from '../../../contract/lock-id.js';
import type { ResourcePolicy } from '../../config/policy.js';
import { PEAK_USE_RATIO } from '../../metrics/catalogue/spec.js';
import { type ResourceTotals, WHOLE_STORE } from '../../metrics/totals.js';
import { groupBy, sum } from '../../model/basics.js';
import { EXPECTED_TIMEOUTS, LEASE_USE } from '../../model/counts.js';
import { type FailureReason, failingCallsText } from '../../model/failed-calls.js';
import { type HotLock, RECENT_MS, STEP_MS } from '../../model/figures.js';
import { adviceOfMinute, mayBeSaturated } from '../../model/hot-advice.js';
import { REFUSALS, type RefusalCause } from '../../model/refusals.js';
import { keepKey, type ShownKey } from '../../model/revealed.js';
import { blocksWork, TROUBLE_LIMITS, TROUBLES, type TroubleKind } from '../../model/verdict.js';
import { expiryMonoMs, type KnownKey } from '../../sources/keys/known-key.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { Discovery, Inference } from '../inference-port.js';
import { leaseUseOf, type RecentCounts, sumOf } from '../resources/count-history.js';
import { whyCallsFail } from './failing-calls.js';
import { usualHoldMs } from './hold-limits.js';
import { heldMsOf, type LockParties, partiesOf } from './lock-parties.js';
import { findTroubledLocks, type LockJudge, type Troubled } from './troubled-locks.js';

/** A problem that needs attention but is not a lost lock. */
export interface Trouble {
  readonly kind: TroubleKind;
  readonly store: string;
  /** Empty if the problem concerns the whole store (the monitored Redis database). */
  readonly resource: string;
  /** Description of the problem. */
  readonly statement: string;
  /** The next step. */
  readonly advice: string;
  /** The shipped alert rules treat this problem as critical. */
  readonly critical: boolean;
  /**
   * The longest-held lock with this problem. `held` has `lock`, `key`, `owner`, `ownerInfo`, `address`, `heldMs`,
   * `leftMs`, `waiters` and `waiting` of a held lock, and `usualHoldMs`. `app` and `instance` name a holder that
   * uses our lock client, and `holders` counts those of a shared lock. `held.locks` counts the locks with this problem.
   * `held.refused` has the number of `calls` that did not get the lock, with or without waiting, and the
   * last caller's `address`.
   */
  readonly held:
    | (TroubledLock & { readonly locks: number; readonly usualHoldMs?: number | undefined })
    | null;
  /**
   * The most recently acquired other locks with this problem. They are listed so that one old lock in `held` does not
   * hide new cases.
   */
  readonly others?: readonly TroubledLock[];
  /** The locks of a deadlock. The holder of each waits for the next lock, and the last for the first. */
  readonly cycle?: readonly TroubledLock[];
  /**
   * For `dead_waiters`, where dead callers block the wait queue of a free lock: the lock that has been free the
   * longest.
   */
  readonly free?: ShownKey & { readonly lock: string; readonly waiters: number; readonly freeMs: number };
  /**
   * For `saturated`: the resource's busiest saturated lock in the last full minute, and the number of its saturated
   * locks. With `isInferred`, this exporter sees no calls, but Redis shows that several processes take the lock in turn.
   */
  readonly hot?: ShownKey &
    Pick<HotLock, 'lock' | 'busyRatio' | 'contendedRatio'> & {
      readonly locks: number;
      readonly isInferred?: true;
    };
  /** If `kind` is `refusing`: why Redis refuses locks, as the label `reason` of `redis_lock_refusing_seconds`. */
  readonly cause?: RefusalCause;
  /** If `kind` is `failing_calls`: their commonest `reason` in `redis_lock_acquire_failures_total`. */
  readonly reason?: FailureReason;
}

export interface TroubledLock extends ShownKey, LockParties {
  readonly lock: string;
  readonly owner: string | undefined;
  /** Number of holders, at most 64. Absent unless there are several. */
  readonly holders?: number | null;
  readonly heldMs: number;
  /** Remaining TTL; `null` if the key has no expiry. */
  readonly leftMs?: number | null;
  /** Number of acquire calls that MONITOR showed failing during this hold, and the address of the last caller. */
  readonly refused?: { readonly calls: number; readonly address: string | undefined };
}

/** The current locks of one Redis database, with the policies and statistics needed to find stuck ones. */
export interface SampledStore extends LockJudge {
  readonly store: string;
  readonly sources: LockJudge['sources'] & Pick<RedisSources, 'blocks'>;
  /** Another exporter reads the same locks. */
  readonly hasTwin: boolean;
  /** Other exporters were seen on this Redis. */
  readonly mayHaveSidecars: boolean;
  readonly wrongTokens: Pick<Inference['wrongTokens'], 'recent'>;
  readonly refusingKeys: Discovery['refusingKeys'];
}

export interface TroubleInput {
  readonly store: string;
  readonly recent: RecentCounts;
  readonly policyOf: (resource: string) => ResourcePolicy;
  readonly sampled: SampledStore | undefined;
  /** The busiest locks of the last full minute, and a lookup of their keys as latin1 strings. Default none. */
  readonly hot?: {
    readonly locks: readonly HotLock[];
    readonly keyOf: (lock: string) => string | undefined;
    /** Whether several processes that report elsewhere take the lock in turn. */
    readonly isTakenInTurns?: (lock: string) => boolean;
  };
}

const UNMONITORED = {
  statement: 'a key that is named like a lock has no expiry, and refuses its callers',
  advice:
    'It was never seen released, so it is not monitored, and opens no ticket. If it is a lock, confirm that its holder is dead, release it, and take it with an expiry from now on. If it is meant to stay, leave it out with --ignore.',
};

/** Text of a `stuck` problem whose hold has already ended, because the lock client gave it up at `maxHoldMs`. */
const GIVEN_UP = { statement: 'a holder kept its lock until maxHoldMs, and may have hung' };

/** Text of a `saturated` problem whose callers this exporter does not see. */
const IN_TURNS = {
  statement: 'a lock is nearly always held, by several processes in turn, so it may be saturated',
  advice:
    'If callers wait for it or fail, split the lock into several keys, or shorten the work under it. If they are meant to be refused, as duplicates are, give its resource the kind try.',
};

const NO_PARTIES: LockParties = { ownerInfo: undefined, address: undefined, waiters: null, waiting: [] };

const MAX_OTHERS = 3;
const KINDS = Object.keys(TROUBLES) as readonly TroubleKind[];

/** A store's problems other than lost locks, the most urgent first. Each resource has each kind at most once. */
export function findTroubles(input: TroubleInput): Trouble[] {
  const { sampled } = input;
  const all = [
    ...(sampled
      ? [...heldTroubles(sampled), ...unmonitored(sampled), ...deadWaiters(sampled), ...refusals(sampled)]
      : []),
    ...(sampled?.wrongTokens.recent(sampled.monoMs) ?? []).map((one) =>
      troubleOf('wrong_token', input.store, one),
    ),
    ...countedTroubles(input),
  ];
  const each = groupBy([...all, ...saturated(input, all)], ({ kind, resource, cause }) =>
    JSON.stringify([kind, resource, cause]),
  );
  return [...each.values()].map(([first]) => first).sort(byUrgency);
}

export function byUrgency(a: Trouble, b: Trouble): number {
  return Number(b.critical) - Number(a.critical) || KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);
}

/**
 * The held locks that are deadlocked, held too long or without TTL, except where their resource's policy allows it. The
 * longest held first.
 * @param only judge these keys instead of all
 */
export function lockTroubles(sampled: SampledStore, only?: ReadonlySet<KnownKey>): Troubled[] {
  const { sources, policyOf, monoMs } = sampled;
  const troubled = findTroubledLocks(sampled, only).filter(
    ({ kind, resource }) => kind !== 'no_expiry' || policyOf(resource).expiry === 'optional',
  );
  for (const key of only ?? sources.view.values())
    if (key.leftMs === null && policyOf(key.resource).expiry === 'required')
      troubled.push({
        kind: 'no_expiry',
        key,
        resource: key.resource,
        heldMs: monoMs - key.heldSince.monoMs,
      });
  return troubled.sort((a, b) => b.heldMs - a.heldMs);
}

function troubleOf(kind: TroubleKind, store: string, resource: string): Trouble {
  const { statement, advice } = TROUBLES[kind];
  const critical = kind === 'failing_calls' || kind === 'deadlock';
  return { kind, store, resource, statement, advice, critical, held: null };
}

function heldTroubles(sampled: SampledStore): Trouble[] {
  const { store, policyOf } = sampled;
  const groups = groupBy(lockTroubles(sampled), ({ kind, resource }) => `${kind} ${resource}`);
  return [...groups.values()].map((group) => {
    const [first] = group;
    const { kind, resource } = first;
    const cycle = 'cycle' in first ? first.cycle : undefined;
    return {
      ...troubleOf(kind, store, resource),
      ...(kind === 'no_expiry' && { critical: policyOf(resource).expiry === 'required' }),
      held: { ...showTroubled(first, sampled), locks: group.length, usualHoldMs: usualOf(first, sampled) },
      ...(!cycle &&
        group.length > 1 && {
          others: group
            .slice(1)
            .slice(-MAX_OTHERS)
            .reverse()
            .map((one) => showTroubled(one, sampled)),
        }),
      ...(cycle && { cycle: cycle.map((one) => showLock(one, sampled)) }),
    };
  });
}

function usualOf(troubled: Troubled, { uses, records }: SampledStore): number | undefined {
  if ('hold' in troubled) return troubled.usualHoldMs;
  const { kind, key, resource } = troubled;
  return kind === 'no_expiry' ? undefined : usualHoldMs(uses.ofKey(key).habit, records.get(resource));
}

function showTroubled(troubled: Troubled, sampled: SampledStore): TroubledLock {
  if (!('hold' in troubled)) return showLock(troubled.key, sampled);
  const { lock, key, owner, app, instance, heldMs, leftMs } = troubled.hold;
  const seen = troubled.key ? showLock(troubled.key, sampled) : { ...NO_PARTIES, ...keepKey(key), leftMs };
  return { ...seen, lock, owner, app, instance, heldMs };
}

/**
 * Reports unmonitored keys that `--discover` suspects to be locks, if they have no expiry and callers fail to acquire
 * them.
 */
function unmonitored({ store, sources, refusingKeys, monoMs }: SampledStore): Trouble[] {
  const keys = refusingKeys()
    .filter(({ key }) => sources.view.find(key) === undefined)
    .sort((a, b) => b.calls - a.calls);
  return [...groupBy(keys, ({ resource }) => resource)].map(([resource, group]) => {
    const [{ key, sinceMs, calls }] = group;
    const held = { heldMs: monoMs - sinceMs, leftMs: null, refused: { calls, address: undefined } };
    return {
      ...troubleOf('blocking', store, resource),
      ...UNMONITORED,
      held: { ...namesOf(key, store), owner: undefined, ...NO_PARTIES, ...held, locks: group.length },
    };
  });
}

export function showLock(
  key: KnownKey,
  { store, sources, refused, ledger, monoMs }: SampledStore,
): TroubledLock {
  const reported = ledger.holderOf(key.owner ?? '');
  const [expiresMs, callers] = [expiryMonoMs(key), refused.of(key.name)];
  return {
    ...namesOf(key.name, store),
    owner: key.owner ?? undefined,
    ...partiesOf(key, sources, monoMs),
    ...(reported?.app && { app: reported.app, instance: reported.instance }),
    ...(key.facts.holders > 1 && { holders: key.facts.holders }),
    heldMs: heldMsOf(key, sources, monoMs),
    leftMs: expiresMs === null ? null : Math.max(0, expiresMs - monoMs),
    ...(callers && { refused: { calls: callers.calls, address: callers.address } }),
  };
}

function namesOf(key: string, store: string): ShownKey & { readonly lock: string } {
  return { lock: lockId(store, Buffer.from(key, 'latin1')), ...keepKey(key) };
}

function deadWaiters({ store, sources: { blocks, view }, monoMs }: SampledStore): Trouble[] {
  return blocks
    .deadQueues()
    .sort((a, b) => a.sinceMs - b.sinceMs)
    .map(({ key, waiters, sinceMs }) => ({
      ...troubleOf('dead_waiters', store, view.resourceOf(key)),
      free: { ...namesOf(key, store), waiters, freeMs: monoMs - sinceMs },
    }));
}

function refusals({ store, sources }: SampledStore): Trouble[] {
  return sources.blocks.refusals().map(({ cause, risingMs }) => ({
    ...troubleOf('refusing', store, WHOLE_STORE),
    statement: REFUSALS[cause].statement,
    advice: REFUSALS[cause].advice,
    critical: risingMs >= TROUBLE_LIMITS.refusingMs,
    cause,
  }));
}

/**
 * Reports locks that are nearly always held while other callers want them. A lock that is busy because of a single hold
 * is skipped, because that is long or hung work and not saturation.
 */
function saturated({ store, hot, policyOf }: TroubleInput, others: readonly Trouble[]): Trouble[] {
  const hanging = new Set(others.filter(({ kind }) => blocksWork(kind)).map(({ held }) => held?.lock));
  const isLikely = (one: HotLock) =>
    one.contendedRatio === null &&
    mayBeSaturated(one) &&
    !EXPECTED_TIMEOUTS.kinds.some((kind) => kind === policyOf(one.resource).kind) &&
    hot?.isTakenInTurns?.(one.lock);
  const full = (hot?.locks ?? [])
    .filter((one) => (adviceOfMinute(one) === 'saturated' || isLikely(one)) && !hanging.has(one.lock))
    .sort((a, b) => b.busyRatio - a.busyRatio);
  return [...groupBy(full, ({ resource }) => resource)].map(([resource, locks]) => {
    const { lock, busyRatio, contendedRatio, isSaturated } = locks.find((one) => one.isSaturated) ?? locks[0];
    return {
      ...troubleOf('saturated', store, resource),
      ...(!isSaturated && IN_TURNS),
      hot: {
        lock,
        ...keepKey(hot?.keyOf(lock)),
        busyRatio,
        contendedRatio,
        locks: locks.length,
        ...(!isSaturated && { isInferred: true }),
      },
    };
  });
}

function countedTroubles({ store, recent, policyOf, sampled }: TroubleInput): Trouble[] {
  return [...recent.steps].flatMap(([resource, steps]) => {
    if (resource === WHOLE_STORE) return [];
    const { kind } = policyOf(resource);
    const suffers = sampled?.refused.suffers(resource, sampled.monoMs) ?? false;
    const reason = whyCallsFail(steps, { kind, suffers });
    const isPresent: Readonly<Partial<Record<TroubleKind, boolean>>> = {
      failing_calls: reason !== undefined,
      stuck: kind !== 'leader' && sumOf(steps, 'givenUp') > 0,
      near_lease:
        kind !== 'cron' &&
        isNearLease(steps) &&
        !isOnlyPunctual(resource, sampled) &&
        sumOf(steps, 'lost') + sumOf(steps, 'overruns') === 0,
    };
    return KINDS.filter((one) => isPresent[one]).map((one) => ({
      ...troubleOf(one, store, resource),
      ...(one === 'stuck' && GIVEN_UP),
      ...(one === 'failing_calls' && reason && { reason, ...failingCallsText(reason) }),
    }));
  });
}

/** Whether the P99 of the share of a lease that was used is above the limit. */
function isNearLease(steps: readonly ResourceTotals[]): boolean {
  const holds = leaseUseOf(steps);
  return (
    sum(holds.slice(PEAK_USE_RATIO.indexOf(TROUBLE_LIMITS.nearLease) + 1)) >
    (1 - LEASE_USE.quantile) * sum(holds)
  );
}

/**
 * Whether all recent holds that nearly used up their lease did so because their library renews that late by design. A
 * longer lease would not change that.
 */
function isOnlyPunctual(resource: string, sampled: SampledStore | undefined): boolean {
  const { punctual = -Infinity, other = -Infinity } = sampled?.records.get(resource)?.nearLeaseMs ?? {};
  const sinceMs = (sampled?.monoMs ?? 0) - RECENT_MS - 2 * STEP_MS;
  return punctual > sinceMs && other <= sinceMs;
}
