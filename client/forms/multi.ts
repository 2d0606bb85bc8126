import type { Clock } from '../../contract/clock.js';
import { acquireFields } from '../acquire/acquire-event.js';
import { CallersLock } from '../acquire/callers-lock.js';
import type { ClientCore } from '../client-core.js';
import { type LockName, resourceGroupOf } from '../events/lock-name.js';
import type { AcquireResult, Lease } from '../hold/lease.js';
import { invalidOption } from '../options/option-checks.js';
import type { AcquireOptions, AcquirePlan, LockKey } from '../options/options.js';
import type { Form, OnResult } from './locks.js';
import { MultiLease } from './multi-lease.js';

const MAX_KEYS = 100;
/** Renewals per lease of the locks already granted, while the call waits for the others. */
const RENEWALS_PER_LEASE = 3;
/** A lock with less than this share of its lease left is renewed before the work begins. */
const FRESH_SHARE = 0.9;

type Names = readonly [LockName, ...LockName[]];

/**
 * The `multi` lock type, which acquires several locks, all or none. Every caller takes the keys in byte order, so two
 * callers cannot deadlock.
 */
export function multiForm(core: ClientCore): Form<readonly LockKey[], MultiLease, AcquireOptions> {
  return {
    plan(_, options, { isScoped }) {
      const plan = core.plan(options, { form: 'multi', isScoped });
      if (plan.holdAtLeastMs === 0) return plan;
      throw invalidOption(
        'holdAtLeastMs must be 0 for several locks, because a failed call gives its locks back at once',
      );
    },
    take(keys, plan, onResult) {
      void takeAll(core, sortedNames(core, keys, plan), plan).then((answer) => onResult(...answer));
    },
    leasesOf: ({ leases }) => leases,
  };
}

function sortedNames(core: ClientCore, keys: readonly LockKey[], { resource }: AcquirePlan): Names {
  const isList = Array.isArray(keys) && keys.length <= MAX_KEYS;
  const names = isList ? Array.from(keys, (key) => core.nameOf(key, resource)) : [];
  const distinct = [...new Map(names.map((name) => [name.lock, name])).values()];
  const [first, ...rest] = distinct.sort((a, b) => Buffer.compare(Buffer.from(a.key), Buffer.from(b.key)));
  if (first === undefined) throw invalidOption(`keys must be an array of 1 to ${MAX_KEYS} keys`);
  return [first, ...rest];
}

async function takeAll(
  core: ClientCore,
  names: Names,
  plan: AcquirePlan,
): Promise<Parameters<OnResult<MultiLease>>> {
  const { clock, shedding } = core.context;
  const startMs = clock.monoMs();
  const shed = shedding?.refuse(names, startMs);
  const isShed = shed !== undefined;
  // The metrics count the call once for each resource, at the last key of that resource. If it counted only once in
  // all, the other resources would show their failures but never a success.
  const lastOfResource = new Set(new Map(names.map((name) => [resourceGroupOf(name), name])).values());
  // Each key gets the rest of `waitMs`, but a waiting call keeps at least 1 ms. With 0, its timeout would be reported as
  // a harmless contended try.
  const restOfWaitMs = () => Math.max(Math.min(1, plan.waitMs), plan.waitMs - (clock.monoMs() - startMs));
  const take = (name: LockName, changes: Partial<AcquirePlan>) =>
    new Promise<AcquireResult>((resolve) => core.take(name, { ...plan, isShed, ...changes }, resolve));
  // If the caller holds a later key, wait for that key first, so that the earlier ones stay free for others meanwhile.
  const isOwn = (name: LockName) => CallersLock.find(core.context, name, plan)?.isHeld;
  const own = plan.waitMs > 0 && !isShed ? names.slice(1).find(isOwn) : undefined;
  if (own !== undefined) {
    const result = await take(own, { isPartial: true, observer: undefined });
    if (result.outcome !== 'acquired') return [result, own];
    await result.lease.release();
  }
  const leases: Lease[] = [];
  const set = new MultiLease(leases);
  const stopRenewing = plan.watchdog ? undefined : keepRenewed(set, plan.leaseMs, clock);
  // A shed call fails at the key that was refused, before it has sent anything.
  for (const name of isShed ? [shed] : names) {
    const waitMs = restOfWaitMs();
    // Earlier keys get the remaining wait on top of `maxHoldMs`, because the limit of the set counts from its last
    // grant.
    const maxHoldMs = plan.maxHoldMs + (name === names.at(-1) ? 0 : waitMs);
    const result = await take(name, { waitMs, maxHoldMs, isPartial: !lastOfResource.has(name) });
    if (result.outcome !== 'acquired') {
      stopRenewing?.();
      await set.release();
      return [result, name];
    }
    leases.push(result.lease);
    if (set.loss !== undefined) break;
  }
  stopRenewing?.();
  const aged = leases.slice(0, -1).filter((lease) => lease.remainingMs() < plan.leaseMs * FRESH_SHARE);
  await Promise.all(aged.map((lease) => lease.renew()));
  const lost = names.find((_, at) => leases[at]?.loss !== undefined);
  if (lost === undefined) return [{ outcome: 'acquired', lease: set }, names[0]];
  const failure = { outcome: 'timeout', reason: 'slow_reply' } as const;
  const fields = acquireFields(plan, failure.outcome, clock.monoMs() - startMs, 0, undefined);
  core.context.events.emit({ name: lost, form: plan.form }, Object.assign(fields, failure));
  await set.release();
  return [failure, lost];
}

/** Renews the set's locks until the returned function is called. */
function keepRenewed(set: MultiLease, leaseMs: number, clock: Clock): () => void {
  const renew = (): void => {
    void set.renew();
    timer = clock.setTimer(renew, leaseMs / RENEWALS_PER_LEASE);
  };
  let timer = clock.setTimer(renew, leaseMs / RENEWALS_PER_LEASE);
  return () => timer.cancel();
}
