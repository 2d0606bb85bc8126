import type { Clock } from '../../../contract/clock.js';
import { lockId } from '../../../contract/lock-id.js';
import type { LocksAnswer, ShownLock } from '../../store/queries/locks-answer.js';
import type { Verdict } from '../../store/queries/verdict.js';
import type { Trouble, TroubledLock } from '../../store/troubles/troubles.js';
import { CommandError } from '../command.js';
import type { ExporterClient } from '../exporter-client.js';
import type { FoundLock } from './found-lock.js';

/** A lock as a running exporter reports it. Without an exporter, `locks --watch` fills in a few of the fields. */
export type KnownLock = Pick<ShownLock, 'owner'> &
  Partial<ShownLock> & {
    /** The largest TTL that `--watch` has read, used as an estimate of the lease. */
    readonly longestLeftMs?: number;
  };

/** The lock client that has reported a hold to the exporter. */
export type KnownClient = ShownLock['clients'][number];

/** Data from a running exporter about the locks that were read from Redis. */
export interface ExporterKnowledge {
  /**
   * The exporter's records by lock key. Only those whose holder matches Redis, because it may monitor another Redis.
   */
  readonly locks: ReadonlyMap<string, KnownLock>;
  readonly troubles: readonly Trouble[];
}

/** Data about a lock that its key does not contain. */
export interface LockContext {
  /** The exporter's record of the lock, if the holder matches. */
  readonly known: KnownLock | undefined;
  /** If the lock is in a deadlock, all locks of that deadlock. */
  readonly cycle?: readonly TroubledLock[] | undefined;
  /** Wall time. */
  readonly nowMs: number;
}

/** Maximum number of keys that an exporter accepts in one request. */
const KEYS_PER_REQUEST = 1000;

/** @throws CommandError */
export async function askAbout(
  exporter: ExporterClient,
  locks: readonly FoundLock[],
): Promise<ExporterKnowledge> {
  return { troubles: await askTroubles(exporter), locks: await askForLocks(exporter, locks) };
}

/** @throws CommandError */
export async function askForLocks(
  exporter: ExporterClient,
  locks: readonly FoundLock[],
): Promise<ReadonlyMap<string, KnownLock>> {
  const known = new Map<string, KnownLock>();
  for (let at = 0; at < locks.length; at += KEYS_PER_REQUEST) {
    const some = locks.slice(at, at + KEYS_PER_REQUEST);
    const keysBase64 = some.map(({ name }) => Buffer.from(name, 'latin1').toString('base64'));
    const answer = (await exporter.ask('/api/v1/locks', { keysBase64 })) as LocksAnswer;
    const byId = new Map(answer.locks.map((lock) => [lock.lock, lock]));
    const stores = new Set(answer.locks.map(({ store }) => store));
    for (const { name, holders } of some) {
      for (const store of stores) {
        const lock = byId.get(lockId(store, Buffer.from(name, 'latin1')));
        if (lock && holders.some(({ owner }) => owner === lock.owner)) known.set(name, lock);
      }
    }
  }
  return known;
}

/**
 * Fetches the current problems, such as deadlocks, from an exporter. Returns an empty list on failure, because a later
 * request reports it.
 */
export async function askTroubles(exporter: ExporterClient): Promise<readonly Trouble[]> {
  const verdict = await exporter.ask('/api/v1/verdict').catch((error: unknown) => {
    if (!(error instanceof CommandError)) throw error;
  });
  return (verdict as Partial<Verdict> | undefined)?.troubles ?? [];
}

/** Selects the context of one lock. @param knowledge undefined without a running exporter */
export function lockContext(
  { name }: Pick<FoundLock, 'name'>,
  knowledge: ExporterKnowledge | undefined,
  clock: Pick<Clock, 'wallMs'>,
): LockContext {
  const known = knowledge?.locks.get(name);
  const cycles = known ? (knowledge?.troubles ?? []).map(({ cycle }) => cycle) : [];
  return {
    known,
    cycle: cycles.find((cycle) => cycle?.some(({ lock }) => lock === known?.lock)),
    nowMs: clock.wallMs(),
  };
}

/** The client that reported the hold of this owner, and has not reported its end. */
export function clientOf(known: KnownLock | undefined, owner: string): KnownClient | undefined {
  return known?.clients?.find((client) => client.owner === owner);
}
