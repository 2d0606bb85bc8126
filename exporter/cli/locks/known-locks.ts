import type { Clock } from '../../../contract/clock.js';
import { lockId } from '../../../contract/lock-id.js';
import type { LocksAnswer, ShownLock } from '../../store/answers/locks-answer.js';
import type { Verdict } from '../../store/answers/verdict.js';
import type { Trouble, TroubledLock } from '../../store/troubles/troubles.js';
import { CommandError } from '../command.js';
import type { ExporterClient } from '../exporter-client.js';
import type { FoundLock } from './found-lock.js';

/** A lock as a running exporter reports it. Repeated readings of Redis give only some of the fields. */
export type KnownLock = Pick<ShownLock, 'owner'> &
  Partial<ShownLock> & {
    /** The largest TTL that `--watch` has read, which stands for the lease. */
    readonly longestLeftMs?: number;
  };

/** The client behind one holder. */
export type KnownClient = ShownLock['clients'][number];

/** Data from a running exporter about the locks that were read from Redis. */
export interface ExporterKnowledge {
  /** By lock name. Only locks whose holder matches, because the exporter may watch another Redis. */
  readonly locks: ReadonlyMap<string, KnownLock>;
  readonly troubles: readonly Trouble[];
}

/** Data about a lock that its key does not contain. */
export interface LockContext {
  /** The exporter's record of the lock, if the holder matches. */
  readonly known: KnownLock | undefined;
  /** The locks of its deadlock. */
  readonly cycle?: readonly TroubledLock[] | undefined;
  /** Wall time. */
  readonly nowMs: number;
}

/** Maximum that an exporter accepts. */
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

/** Empty from an exporter of a version without a verdict. A later question reports any other failure. */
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
