import { createHmac, randomBytes } from 'node:crypto';
import { DIGEST_DIGITS, lockId } from '../../../contract/lock-id.js';
import type { Party } from '../../findings/finding.js';
import { UNREAD } from '../../libraries/lock-reader.js';
import { groupBy } from '../../model/basics.js';
import type { OwnerInfo } from '../../model/events.js';
import { namedHolder } from '../../model/named-holder.js';
import { showKey } from '../../model/revealed.js';
import type { ClientHold } from '../../sources/client/ledger.js';
import type { RunningHold } from '../../sources/client/running-holds.js';
import type { LastSample, SampledLocks, Sampler, SamplerState } from '../../sources/sweep/sampler.js';
import { type HungHold, judgeHolds } from '../troubles/hung-holds.js';
import { type LockParties, partiesOf } from '../troubles/lock-parties.js';
import { lockTroubles, type SampledStore } from '../troubles/troubles.js';

/** Selects locks: up to `limit`, optionally of one resource, or those with the given keys. */
export type LocksQuery =
  | {
      readonly resource?: string;
      readonly limit: number;
      /** Also lists the holds that only their clients' reports show. Default false. */
      readonly addsReported?: true;
    }
  | { readonly keys: readonly Buffer[] };

export interface LocksSource extends Pick<Sampler, 'find' | 'findKeys'> {
  state(): Pick<SamplerState, 'status' | 'reason'> & {
    readonly last: Pick<LastSample, 'takenAtMs' | 'truncated'> | undefined;
  };
}

type SampledLock = SampledLocks['locks'][number];

interface LocksOptions {
  readonly revealKeys: boolean;
  /** Returns the digest that is shown in place of a text that must not be revealed. */
  readonly digestOf: (text: string) => string;
  /** If set, the response includes each lock's problems (such as `stuck`), and its holder and waiters from MONITOR. */
  readonly sampled?: SampledStore | undefined;
  /** Looks up the holder that a lock client has reported, by the digest of its lock token. */
  readonly holderOf: (owner: string) => Pick<Party, 'app' | 'instance' | 'fence'> | undefined;
  readonly clientsOf: (lock: string) => readonly ClientHold[];
}

/** The response of `/api/v1/locks`. */
export type LocksAnswer = Omit<ReturnType<typeof answerLocks>, 'store'> & {
  /** Name of the monitored database. `null` if the response covers several; each lock then names its own. */
  readonly store: string | null;
  /** Set if the exporter misses short holds, so that more locks may be held than are listed. */
  readonly omitsShortHolds?: true;
};
export type ShownLock = LocksAnswer['locks'][number];

/** Answers `/api/v1/locks`. @param source undefined when sampling is off */
export function answerLocks(
  query: LocksQuery,
  store: string,
  source: LocksSource | undefined,
  options: LocksOptions,
) {
  const state = source?.state();
  const good = state?.status === 'ok' ? state.last : undefined;
  const found = 'keys' in query ? source?.findKeys(query.keys) : source?.find(query.resource, query.limit);
  const { matching, locks: read } = found ?? { matching: 0, locks: [] };
  const { sampled } = options;
  const unsampled = sampled ? unsampledHangs(query, sampled) : [];
  const listed = [...unsampled.map(({ hold }) => lockOfHold(hold)), ...read];
  const reported = sampled && 'addsReported' in query ? unreadHolds(query.resource, listed, sampled) : [];
  const locks = [...listed, ...reported.map(lockOfHold)].slice(0, 'limit' in query ? query.limit : undefined);
  const troubled = [...unsampled, ...(sampled ? troublesOf(read, sampled) : [])];
  const troubles = groupBy(troubled, (one) => ('hold' in one ? one.hold.key : one.key.name));
  return {
    store,
    /** The sampler's `status`, or `off` if sampling is turned off. */
    sample: state?.status ?? 'off',
    /** The sampler's `reason`. */
    reason: state?.reason ?? null,
    /** When the last sample was taken. */
    takenAtMs: good?.takenAtMs ?? null,
    /** Whether the last sample missed keys. */
    truncated: good?.truncated ?? false,
    /** Number of locks that match the query, including those beyond `limit`. */
    matching: matching + unsampled.length + reported.length,
    /** The list of held locks, which is empty without a successful sample of Redis. */
    locks: locks.map((lock) => ({
      store,
      ...showLock(lock, options),
      /** The kinds of the lock's problems. */
      troubles: troubles.get(lock.key.toString('latin1'))?.map(({ kind }) => kind) ?? [],
    })),
  };
}

/**
 * Finds the problems of only the locks in this response. Checking all locks each time would be costly, because the
 * `locks` command fetches them in many small requests.
 */
function troublesOf(locks: readonly SampledLock[], sampled: SampledStore) {
  const keys = locks.flatMap(({ key }) => sampled.sources.view.get(key.toString('latin1')) ?? []);
  return lockTroubles(sampled, new Set(keys));
}

/** The hung holds that the query selects, and whose keys no scan finds. Only their clients' reports show them. */
function unsampledHangs(query: LocksQuery, sampled: SampledStore): HungHold[] {
  const ids = 'keys' in query ? query.keys.map((key) => lockId(sampled.store, key)) : undefined;
  const resource = 'keys' in query ? undefined : query.resource;
  return judgeHolds(sampled, ids).hung.filter(
    (one) => !one.key && one.hold.key !== undefined && (resource ?? one.resource) === one.resource,
  );
}

/**
 * One running hold of each lock that a client reports, and that no reading of Redis shows. The watch postpones reading
 * the keys of such clients, so it misses most short holds. The longest held come first.
 */
function unreadHolds(
  resource: string | undefined,
  listed: readonly SampledLock[],
  { ledger, sources: { view } }: SampledStore,
): RunningHold[] {
  const running = ledger.runningHolds((name) => ((resource ?? name) === name ? 0 : Infinity));
  if (running.length === 0) return [];
  // The list may be cut. Its other locks are recognised by their owners, because hashing every key would cost too much.
  const readOwners = new Set(Array.from(view.values(), ({ owner }) => owner));
  const readLocks = new Set(
    [...listed, ...running.filter(({ owner }) => readOwners.has(owner))].map(({ lock }) => lock),
  );
  const unread = running
    .filter(({ lock, leftMs }) => leftMs > 0 && !readLocks.has(lock))
    .filter(({ lock }) => ledger.heldKeys.holdersOf(lock).length > 0)
    .sort((a, b) => b.heldMs - a.heldMs);
  return [...groupBy(unread, ({ lock }) => lock).values()].map(([oldest]) => oldest);
}

function lockOfHold(hold: RunningHold): SampledLock {
  const { lock, key = '', resource, owner, leftMs, heldMs, grantUs = 0, confirmedUs = 0 } = hold;
  const unread = { type: null, firstSeenUs: grantUs, lastSeenUs: confirmedUs, renewals: null, waiters: null };
  const times = { leftMs: Math.round(leftMs), heldMs: Math.round(heldMs) };
  return { lock, key: Buffer.from(key, 'latin1'), resource, owner, facts: UNREAD, ...times, ...unread };
}

function showLock({ key, facts, ...known }: SampledLock, options: LocksOptions) {
  const { lock, resource, type, leftMs, owner, ...seen } = known;
  const { app, instance, ownerInfo, address, waiters, waiting } = partiesOfLock(
    { key, facts, ...known },
    options,
  );
  const view = options.sampled?.sources.view;
  const read = view?.get(key.toString('latin1'));
  const reported = owner === null ? undefined : options.holderOf(owner);
  const holder = reported ?? (app === undefined ? undefined : { app, instance, fence: undefined });
  return {
    lock,
    resource,
    /** Type of the key in Redis. */
    type,
    /** Remaining TTL, extrapolated from the sample. `leftMs` is null for a lock without an expiry. */
    leftMs,
    /** Whether the lock's lease has ended since the last sample of Redis. */
    expired: leftMs === 0,
    ...(read &&
      view?.holdStateOf(read) === 'unsure' && {
        /** Set if the holder uses `holdAtLeastMs`, and the exporter cannot see whether it has released the lock. */
        mayBeReleased: true as const,
      }),
    owner,
    /** `app` and `instance` of a holder that uses our lock client, and its `fence` if it reports to this exporter. */
    holder: holder ? { app: holder.app, instance: holder.instance, fence: holder.fence } : null,
    /**
     * `app`, `instance`, `fence` and `owner` of each reported hold. `silentInMs` is the time until a hold's client
     * counts as dead.
     */
    clients: options.clientsOf(lock),
    library: facts.library ?? null,
    /** Without `--reveal-keys`, the details are digests, which differ between runs. */
    ownerInfo: ownerInfo ? showOwner(ownerInfo, options) : null,
    address: address ?? null,
    /** Number of holders, at most 64. */
    holders: facts.holders === 0 ? null : facts.holders,
    /** Whether the key is too large to read. */
    tooLarge: facts.isTooLarge,
    ...seen,
    /** A lower bound of the number of waiting callers. */
    waiters,
    /** The ten callers in the trace that have waited longest, with `owner`, `ownerInfo`, `address` and `waitedMs`. */
    waiting: waiting.map((one) => ({
      ...one,
      ownerInfo: one.ownerInfo && showOwner(one.ownerInfo, options),
    })),
    ...(options.revealKeys ? showKey(key) : {}),
  };
}

function partiesOfLock({ key, facts, waiters }: SampledLock, { sampled }: LocksOptions): LockParties {
  const known = sampled?.sources.view.get(key.toString('latin1'));
  if (sampled && known) return partiesOf(known, sampled.sources, sampled.monoMs);
  return { ...namedHolder(facts.owner), address: undefined, waiters, waiting: [] };
}

/** Replaces the holder's text fields with digests, unless `--reveal-keys` is set. */
function showOwner(owner: OwnerInfo, { revealKeys, digestOf }: LocksOptions): OwnerInfo {
  if (revealKeys) return owner;
  const show = (value: unknown) => (typeof value === 'string' ? digestOf(value) : value);
  return Object.fromEntries(Object.entries(owner).map(([name, value]) => [name, show(value)]));
}

/**
 * Creates a keyed hash for guessable texts, such as host names and pids. The secret is new in each run of the
 * exporter, so that digests cannot be reversed with a lookup table.
 */
export function createTextDigest(secret: Buffer = randomBytes(16)): (text: string) => string {
  return (text) => createHmac('sha256', secret).update(text).digest('hex').slice(0, DIGEST_DIGITS);
}
