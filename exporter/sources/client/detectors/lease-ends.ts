import { EARLY_END_US } from '../../../../contract/wire/outcomes.js';
import type { HeldKeyReading } from '../held-keys.js';
import type { Hold } from '../hold.js';
import type { HoldTable } from '../hold-table.js';
import type { Producer } from '../producers.js';

/**
 * Keys are read from this long before the end of the lease, counted from the receipt of its last report: that comes up to a
 * batch's wait after the grant, so the true end is earlier. A short lease has half of its length.
 */
const READ_MS = 1500;
const READ_SHARE = 1 / 2;
/** A key that is still there this short before its expiry was not given back. */
const KEPT_TO_END_MS = 250;
/** Keys in one reading. */
const MAX_KEYS = 1000;

/** When a key expires, by the clock of its server. */
interface KeyExpiry {
  readonly serverId: string | null;
  readonly us: number;
}

/**
 * Distinguishes abandoned holds from unreported releases, as when a process exits right after its release. A released
 * key is gone before its lease ends, while the key of a dead process stays until it expires. Live clients usually
 * release or renew much earlier, so few keys are read.
 */
export class LeaseEnds {
  readonly #table: HoldTable;
  /** By owner, from the last readings: clients of a cluster do not name the server of their grants. */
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

  /** Whether {@link locks} may return any by this time. */
  mayHaveAnyBy(untilMs: number): boolean {
    return [...this.#table.producers()].some(({ leasesEndFromMs }) => leasesEndFromMs - READ_MS <= untilMs);
  }

  /** Most clients renew or release long before, so their holds are rarely checked. */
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

  /** Applies the readings of all keys that were asked for. */
  keysRead(readings: readonly HeldKeyReading[]): void {
    const expiries = new Map<string, KeyExpiry>();
    for (const reading of readings) {
      const found = reading.state === 'there' ? reading.owner : undefined;
      if (found === null) continue;
      for (const hold of this.#table.holdsOf(reading.lock)) {
        if (reading.state === 'there' && found !== undefined && hold.owner === found) {
          const { serverId, serverUs, leftMs } = reading;
          if ((leftMs ?? 0) <= KEPT_TO_END_MS) hold.mark('keptToEnd');
          if (leftMs !== null) expiries.set(hold.owner, { serverId, us: serverUs + leftMs * 1000 });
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

/** Whether this time of the server that granted the hold is after the grant, and clearly before the lease ends. */
export function isWithinLease({ grantUs, leaseEndUs }: Hold, us: number): boolean {
  return grantUs !== undefined && leaseEndUs !== undefined && us > grantUs && us < leaseEndUs - EARLY_END_US;
}
