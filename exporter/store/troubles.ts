import { lockId } from '../../contract/lock-id.js';
import type { ResourcePolicy } from '../config/policy.js';
import { LEASE_RATIO } from '../metrics/catalogue/spec.js';
import { type ResourceTotals, WHOLE_STORE } from '../metrics/totals.js';
import { sum } from '../model/basics.js';
import { LEASE_USE } from '../model/counts.js';
import type { OwnerInfo } from '../model/events.js';
import { STEP_MS } from '../model/figures.js';
import { keepKey, type ShownKey } from '../model/revealed.js';
import { TROUBLE_LIMITS, TROUBLES, type TroubleKind } from '../model/verdict.js';
import { type KnownKey, troubleOf } from '../sources/keys/known-key.js';
import { leaseUseOf, type RecentCounts, sumOf } from './figures.js';

/** Something about a resource that is no loss, and needs attention. `docs/reference/http-api.md` describes the fields. */
export interface Trouble {
  readonly kind: TroubleKind;
  readonly store: string;
  readonly resource: string;
  readonly statement: string;
  readonly advice: string;
  /** The shipped rules count it as critical. */
  readonly critical: boolean;
  /** The longest held of the locks that have it now; `null` if it is not about a held lock. */
  readonly held: TroubledLock | null;
}

interface TroubledLock extends ShownKey {
  readonly lock: string;
  readonly owner: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
  readonly heldMs: number;
  /** Number of locks of the resource with this trouble. */
  readonly locks: number;
}

export interface TroubleInput {
  readonly store: string;
  /** The locks of the present sample. */
  readonly keys: Iterable<KnownKey>;
  readonly recent: RecentCounts;
  readonly policyOf: (resource: string) => ResourcePolicy;
  readonly monoMs: number;
}

const KINDS = Object.keys(TROUBLES) as readonly TroubleKind[];

/** The troubles of a store, the most urgent first. Each resource has each kind at most once. */
export function findTroubles(input: TroubleInput): Trouble[] {
  const { store, recent, policyOf } = input;
  const held = troubledLocks(input);
  const resources = new Set([...held.stuck.keys(), ...held.no_expiry.keys(), ...recent.steps.keys()]);
  resources.delete(WHOLE_STORE);
  const troubles = [...resources].flatMap((resource) => {
    const policy = policyOf(resource);
    const steps = recent.steps.get(resource) ?? [];
    const signs: Readonly<Record<TroubleKind, boolean>> = {
      failing_calls: areCallsFailing(steps),
      stuck: policy.kind !== 'leader' && (held.stuck.has(resource) || sumOf(steps, 'givenUp') > 0),
      no_expiry: policy.expiry !== 'none' && held.no_expiry.has(resource),
      near_lease:
        policy.kind !== 'cron' && isNearLease(steps) && sumOf(steps, 'lost') + sumOf(steps, 'overruns') === 0,
    };
    return KINDS.filter((kind) => signs[kind]).map((kind): Trouble => {
      const { statement, advice } = TROUBLES[kind];
      const critical = kind === 'failing_calls' || (kind === 'no_expiry' && policy.expiry === 'required');
      const locks = kind === 'stuck' || kind === 'no_expiry' ? held[kind].get(resource) : undefined;
      return {
        kind,
        store,
        resource,
        statement,
        advice,
        critical,
        held: locks ? showLocks(locks, input) : null,
      };
    });
  });
  return troubles.sort(byUrgency);
}

export function byUrgency(a: Trouble, b: Trouble): number {
  return Number(b.critical) - Number(a.critical) || KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);
}

interface Locks {
  readonly oldest: KnownKey;
  readonly count: number;
}

function troubledLocks({ keys, policyOf, monoMs }: TroubleInput) {
  const found = { stuck: new Map<string, Locks>(), no_expiry: new Map<string, Locks>() };
  for (const key of keys) {
    const isRequired = key.leftMs === null && policyOf(key.resource).expiry === 'required';
    const kind = isRequired ? 'no_expiry' : troubleOf(key, monoMs);
    if (kind === undefined) continue;
    const { oldest = key, count = 0 } = found[kind].get(key.resource) ?? {};
    const isOlder = key.heldSince.monoMs < oldest.heldSince.monoMs;
    found[kind].set(key.resource, { oldest: isOlder ? key : oldest, count: count + 1 });
  }
  return found;
}

function showLocks({ oldest, count }: Locks, { store, monoMs }: TroubleInput): TroubledLock {
  const { name, owner, facts, heldSince } = oldest;
  return {
    lock: lockId(store, Buffer.from(name, 'latin1')),
    ...keepKey(name),
    owner: owner ?? undefined,
    ownerInfo: facts.owner,
    heldMs: monoMs - heldSince.monoMs,
    locks: count,
  };
}

/** In any of the alert's windows. Each mode is judged by itself, so that contended tries do not hide failing waits. */
function areCallsFailing(steps: readonly ResourceTotals[]): boolean {
  const { failingWindowMs, failingCalls, failingShare } = TROUBLE_LIMITS;
  return Object.keys(steps.at(-1)?.byMode ?? {}).some((mode) => {
    const ofMode = steps.map(({ byMode }) => byMode?.[mode] ?? {});
    return ofMode.some((_, at) => {
      const window = ofMode.slice(at, at + failingWindowMs / STEP_MS);
      const calls = sumOf(window, 'calls');
      return calls >= failingCalls && sumOf(window, 'failedCalls') > failingShare * calls;
    });
  });
}

/** Whether the P99 of the share of a lease that was used is above the limit. */
function isNearLease(steps: readonly ResourceTotals[]): boolean {
  const holds = leaseUseOf(steps);
  return (
    sum(holds.slice(LEASE_RATIO.indexOf(TROUBLE_LIMITS.nearLease) + 1)) >
    (1 - LEASE_USE.quantile) * sum(holds)
  );
}
