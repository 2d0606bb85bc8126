import { z } from 'zod';
import type { Clock } from '../../../contract/clock.js';
import { UNREAD } from '../../libraries/lock-reader.js';
import { MAX_KEPT_KEY_BYTES } from '../../model/revealed.js';
import { mayBeKept, mayBeMinimumHold } from './expired-or-released.js';
import type { InterruptedHold, Interruption } from './interruption.js';
import { hasCompanionExpiry, type KnownKey, newKey, type ReadingTime } from './known-key.js';

const number = z.number().finite();
const time = z.object({ atMs: number, serverUs: number });

/**
 * An open hold as saved in `--state-dir`. Times are wall times, and the holder appears only as the digest of its
 * token, and as the `app` and `instance` of our lock client.
 */
export const savedHoldSchema = z.object({
  /** The key as a latin1 string. */
  key: z.string(),
  owner: z.string(),
  type: z.string().nullable(),
  library: z.string().optional(),
  isOwnerReused: z.boolean(),
  isMarked: z.boolean().optional(),
  sender: z.object({ app: z.string(), instance: z.string() }).optional(),
  leftMs: number,
  leaseMs: number,
  since: time,
  lastSeen: time,
  /** Absent unless a change notification reported the hold's grant or a renewal. */
  watched: z.object({ isGrantSeen: z.boolean(), renewals: number }).optional(),
  serverId: z.string().optional(),
  /** Wall time up to which the lock is known to have been held. `data` has the server's identity and counters then. */
  heardAtMs: number,
  data: z.object({
    name: z.string().nullable(),
    replication: z.object({ id: z.string(), offset: number.optional() }).optional(),
    fullFlushes: number,
    flushes: number,
    countsFlushes: z.boolean(),
    evicted: number.optional(),
  }),
});
export type SavedHold = z.infer<typeof savedHoldSchema>;

type Clocks = Pick<Clock, 'monoMs' | 'wallMs'>;

/**
 * Converts a held lock to the format saved in `--state-dir`. Returns undefined for a lock whose expiry would not
 * indicate a loss, or that has no TTL. Those locks are not saved, and the periodic SCAN finds them again after a
 * restart.
 */
export function saveHold(
  { key, interruption }: Pick<InterruptedHold, 'key' | 'interruption'>,
  clock: Clocks,
): SavedHold | undefined {
  const { name, owner, type, facts, leftMs, hold } = key;
  const { data, heardMs } = interruption;
  const isPlain =
    !mayBeKept(key) && !mayBeMinimumHold(key) && !facts.staysAfterRelease && !hasCompanionExpiry(key);
  if (!isPlain || owner === null || leftMs === null || !data || name.length > MAX_KEPT_KEY_BYTES)
    return undefined;
  const wallOf = (monoMs: number) => Math.round(clock.wallMs() - clock.monoMs() + monoMs);
  const timeOf = ({ monoMs, serverUs }: ReadingTime) => ({ atMs: wallOf(monoMs), serverUs });
  const { fullFlushes, flushes, countsFlushes, evicted } = data;
  const replication = data.replication && { id: data.replication.id, offset: data.replication.offset };
  return {
    key: name,
    owner,
    type,
    library: facts.library,
    isOwnerReused: facts.isOwnerReused,
    leftMs,
    leaseMs: key.longestLeftMs,
    since: timeOf(key.heldSince),
    lastSeen: timeOf(key.lastSeen),
    ...(facts.reports === 'yes' && { isMarked: true }),
    ...(facts.owner?.sender && { sender: facts.owner.sender }),
    watched: hold && { isGrantSeen: hold.state === 'granted', renewals: hold.renewals },
    serverId: key.lastSeen.serverId,
    heardAtMs: wallOf(heardMs),
    data: { name: data.name, replication, fullFlushes, flushes, countsFlushes, evicted },
  };
}

export function restoreHold(
  saved: SavedHold,
  place: Pick<KnownKey, 'resource' | 'part'>,
  clock: Clocks,
): { readonly key: KnownKey; readonly interruption: Interruption } {
  const { key: name, owner, type, library, isOwnerReused, leftMs, serverId, watched } = saved;
  const monoOf = (atMs: number) => clock.monoMs() + Math.min(0, atMs - clock.wallMs());
  const timeOf = ({ atMs, serverUs }: SavedHold['since']) => ({ monoMs: monoOf(atMs), serverUs, serverId });
  const reports = saved.isMarked ? 'yes' : 'no';
  const details = saved.sender && { sender: saved.sender };
  const facts = {
    ...UNREAD,
    library,
    holders: 1,
    owner: details,
    isOwnerReused,
    reports,
    isPartial: true,
  } as const;
  const key = newKey({ name, ...place, sweep: 0 }, { type, owner, facts, leftMs, time: timeOf(saved.since) });
  const [lastSeen, sinceMs] = [timeOf(saved.lastSeen), key.heldSince.monoMs];
  key.lastSeen = lastSeen;
  key.longestLeftMs = saved.leaseMs;
  key.hold = watched && {
    state: watched.isGrantSeen ? 'granted' : 'joined',
    sinceMs,
    renewals: watched.renewals,
    extendedMs: lastSeen.monoMs + leftMs - saved.leaseMs,
    lastWrite: undefined,
    peakUse: 0,
  };
  const data = { ...saved.data, evicted: saved.data.evicted, keys: 0, connection: 0 };
  return { key, interruption: { data, heardMs: monoOf(saved.heardAtMs), isSudden: false } };
}
