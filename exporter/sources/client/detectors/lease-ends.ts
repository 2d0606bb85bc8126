import { EARLY_END_US } from '../../../../contract/wire/outcomes.js';
import type { HeldKeyReading } from '../held-keys.js';
import type { Hold } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';

/**
 * Polling of a key starts this long before the estimated end of its lease, or halfway through a short lease. The
 * estimate counts from the arrival of the client's report, which waited for its batch, so the true end is a little
 * earlier.
 */
const READ_MS = 1500;
const READ_SHARE = 1 / 2;
/** If a key still exists with at most this TTL left, its holder is assumed not to have released it. */
const KEPT_TO_END_MS = 250;
/** Maximum number of keys that are read in one poll. */
const MAX_KEYS = 1000;

/** When a key expires, by the clock of its server. */
interface KeyExpiry {
  readonly serverId: string | null;
  readonly us: number;
}

/**
 * Polls lock keys shortly before their leases end, to distinguish an abandoned hold from a release that was never
 * reported, as when a process exits right after releasing. A released key is gone before its lease ends, while the key
 * of a dead process stays until it expires. Live clients usually release or renew much earlier, so few keys are read.
 */
export class LeaseEnds {
  readonly #table: HoldTable;
  /**
   * Expiry of each owner's key at the previous poll. It is needed in a cluster, where clients do not report which
   * server granted a lock, so that their times cannot be compared with a server's clock.
   */
  #expiries: ReadonlyMap<string, KeyExpiry> = new Map();

  constructor(table: HoldTable) {
    this.#table = table;
  }

  /** Lock ids of the keys to read now. */
  locks(nowMs: number): readonly string[] {
    const locks = new Set<string>();
    for (const producer of this.#table.producers()) {
      if (producer.leasesEndFromMs - READ_MS <= nowMs) this.#addEnding(producer, nowMs, locks);
      if (locks.size >= MAX_KEYS) break;
    }
    return [...locks].slice(0, MAX_KEYS);
  }

  /** Whether any key may become due for reading by `untilMs`, so that {@link locks} would return it. */
  mayHaveAnyBy(untilMs: number): boolean {
    return [...this.#table.producers()].some(({ leasesEndFromMs }) => leasesEndFromMs - READ_MS <= untilMs);
  }

  /**
   * Adds the client's locks whose leases are about to end. Also records its earliest lease end, so that the client is
   * skipped until then. Most clients renew or release long before, so their holds are rarely iterated.
   */
  #addEnding(producer: Producer, nowMs: number, locks: Set<string>): void {
    let firstEndMs = Number.POSITIVE_INFINITY;
    for (const hold of this.#table.activeOf(producer)) {
      const { state, leaseEndMs, leaseMs, lock } = hold;
      const leftMs = leaseEndMs - nowMs;
      if (leftMs <= 0) continue;
      firstEndMs = Math.min(firstEndMs, leaseEndMs);
      const isEnding = leftMs <= Math.min(READ_MS, leaseMs * READ_SHARE);
      if (isEnding && state === 'live' && !hold.is('freed')) locks.add(lock);
    }
    producer.leasesEndFromMs = firstEndMs;
  }

  /**
   * Applies the results of one poll. Marks a hold as `keptToEnd` if its key is about to expire, and as `freed` if the
   * key went away early.
   */
  keysRead(readings: readonly HeldKeyReading[]): void {
    const expiries = new Map<string, KeyExpiry>();
    for (const reading of readings) {
      const found = reading.state === 'there' ? reading.owner : undefined;
      if (found === null) continue;
      for (const hold of this.#table.holdsOf(reading.lock)) {
        if (reading.state === 'there' && found !== undefined && hold.owner === found) {
          const { serverId, serverUs, leftMs } = reading;
          const expiry = leftMs === null ? undefined : { serverId, us: serverUs + leftMs * 1000 };
          if ((leftMs ?? 0) <= KEPT_TO_END_MS) keptToEnd(hold, expiry);
          if (expiry) expiries.set(hold.owner, expiry);
        } else if (this.#isEarly(hold, reading)) hold.mark('freed');
      }
    }
    this.#expiries = expiries;
  }

  /** Whether the key was gone before its expiry, by the clock of one server. */
  #isEarly(hold: Hold, { serverId, serverUs }: HeldKeyReading): boolean {
    if (serverId === null) return false;
    if (hold.serverId !== undefined) return hold.serverId === serverId && isWithinLease(hold, serverUs);
    const expiry = this.#expiries.get(hold.owner);
    return expiry?.serverId === serverId && serverUs < expiry.us - EARLY_END_US;
  }
}

/** Also records the key's expiry, which includes any renewal whose report is still on its way. */
function keptToEnd(hold: Hold, expiry: KeyExpiry | undefined): void {
  hold.mark('keptToEnd');
  if (expiry === undefined || expiry.serverId !== hold.serverId) return;
  if (expiry.us > (hold.leaseEndUs ?? 0) + EARLY_END_US) hold.leaseEndUs = expiry.us;
}

/** Whether `us`, a time on the granting server's clock, is after the grant and clearly before the end of the lease. */
export function isWithinLease({ grantUs, leaseEndUs }: Hold, us: number): boolean {
  return grantUs !== undefined && leaseEndUs !== undefined && us > grantUs && us < leaseEndUs - EARLY_END_US;
}
