import { lockId } from '../../../contract/lock-id.js';
import type { Party } from '../../findings/finding.js';
import { type Hold, partyOf } from './hold.js';
import type { HoldTable } from './hold-table.js';

/** A lock that a client reports as held. */
export interface ReportedLock {
  /** Lock id. */
  readonly lock: string;
  /** Name of the key, one character for each byte. */
  readonly name: string;
  readonly resource: string;
  /** It is not confirmed that the lock's client uses the Redis database that the exporter reads. Default false. */
  readonly isDatabaseUnknown?: boolean;
}

/** The locks that clients report as held. The exporter reads their keys by name, without a SCAN. */
export interface ReportedLocks {
  /** Returns the ids of the locks whose keys should be read. */
  list(): readonly string[];
  /** Undefined once the lock is released, and when the reported key does not match the lock id. */
  find(lock: string): ReportedLock | undefined;
  /** Number of holds evicted from the exporter's table since it started. Their keys are no longer read. */
  readonly evicted: number;
}

/** State on the master of a key that a client reports as held. */
export type HeldKeyReading = {
  /** Lock id. */
  readonly lock: string;
  readonly resource: string;
  /** Redis's clock at the reading; comparable only within one `serverId`, which is `null` where it is not known. */
  readonly serverUs: number;
  readonly serverId: string | null;
  /**
   * Another database of the server has keys, so a missing lock key may be there. This is checked only if a client's
   * database is unknown. Default false.
   */
  readonly hasOtherDatabases?: boolean;
} & (
  | { readonly state: 'gone' }
  | {
      readonly state: 'there';
      /** The key's TTL; `null` if it has none. */
      readonly leftMs: number | null;
      /** Digest of the value; `null` when it is no string, or too large to read. */
      readonly owner: string | null;
    }
);

/** A key in Redis as it was read. */
export interface SeenKey {
  readonly owner: string | null;
  /** The key's remaining TTL now; `null` if it has none. */
  readonly leftMs: number | null;
  /** Redis's clock at the reading. */
  readonly seenUs: number;
  /** Redis's clock at the key's expiry; `null`: without expiry. */
  readonly expiresUs: number | null;
}

/** The fields of a known key by which its hold is found among the reported ones. */
interface ReadKey {
  readonly name: string;
  readonly type: string | null;
  readonly owner: string | null;
  readonly facts: Pick<SweptKey, 'reports'> & { readonly holders: number };
  readonly lastSeen: { readonly serverUs: number };
  /** Set if change notifications keep the key up to date. */
  readonly hold: object | undefined;
}

/** A lock key as the periodic SCAN saw it. */
export interface SweptKey {
  readonly resource: string;
  /** Whether the owner's token shows that its client reports events about this lock. */
  readonly reports: 'yes' | 'no' | 'unknown';
  /** The key's remaining TTL now, estimated from the last read; `null` if it has none. */
  readonly leftMs: number | null;
  readonly owner: string | null;
  /** Redis's clock at the last reading. */
  readonly lastSeenUs: number;
  /** Redis's clock at the key's expiry; `null`: without expiry. */
  readonly expiresUs: number | null;
}

/**
 * `held`: the key's client is reporting. `orphan`: its client is silent. `foreign`: its owner was never reported here.
 */
export type KeyStanding = 'held' | 'orphan' | 'foreign';

/**
 * A key is no longer read after this many samples in a row found it gone. By then its holder is dead, or will report
 * the loss itself.
 */
const MAX_GONE_SAMPLES = 12;

/** The keys that clients have reported with their holds. */
export class HeldKeys implements ReportedLocks {
  readonly #table: HoldTable;
  readonly #store: string;

  constructor(table: HoldTable, store: string) {
    this.#table = table;
    this.#store = store;
  }

  get evicted(): number {
    return this.#table.evictedActive;
  }

  list(): string[] {
    return this.#table.locksWith(shouldRead);
  }

  find(lock: string): ReportedLock | undefined {
    for (const hold of this.#table.holdsOf(lock)) {
      const name = shouldRead(hold) ? this.#checkedKey(hold) : undefined;
      if (name !== undefined)
        return { lock, name, resource: hold.resource, isDatabaseUnknown: !hold.producer.isInDatabase };
    }
    return undefined;
  }

  /**
   * The key of a lock, with one character for each byte, if a client reported it with a hold that is still remembered.
   */
  keyOf(lock: string): string | undefined {
    for (const hold of this.#table.holdsOf(lock)) {
      const name = this.#checkedKey(hold);
      if (name !== undefined) return name;
    }
    return undefined;
  }

  /** The resource that a client reported for this key, if one holds it. Costs a SHA-256. */
  resourceOf(key: Uint8Array): string | undefined {
    if (this.#table.activeCount === 0) return undefined;
    return this.#table.holdsOf(lockId(this.#store, key)).find(shouldRead)?.resource;
  }

  /**
   * Returns the state that clients have reported for the hold in a key's last reading, if any. A busy lock
   * soon evicts that hold from the table, so a later grant also proves its end.
   * @param readsOnlyHeld the key is read only while a client of this exporter holds it
   */
  reportOf(key: ReadKey, { readsOnlyHeld = false } = {}): 'held' | 'released' | undefined {
    const { name, owner, type, facts, hold: followed, lastSeen } = key;
    const hold = this.#table.find(owner ?? '');
    if (hold && !hold.is('returned')) return hold.state === 'ended' ? undefined : 'held';
    if (hold && type === 'string') return 'released';
    if (!readsOnlyHeld && (followed || facts.reports !== 'yes' || this.#table.lockCount === 0))
      return undefined;
    const holds = this.#table.holdsOf(lockId(this.#store, Buffer.from(name, 'latin1')));
    const isLater = ({ grantUs = 0 }: Hold) => grantUs > lastSeen.serverUs;
    if (type === 'string' && holds.some(isLater)) return 'released';
    // Another reader may still hold the key, or a holder that has lost it may still work.
    if (holds.some((one) => !one.is('settled') && !isLater(one))) return undefined;
    return readsOnlyHeld || (hold && facts.holders <= 1) ? 'released' : undefined;
  }

  /** The holders that report this lock as theirs, and whose key was not seen gone. */
  holdersOf(lock: string): Party[] {
    return this.#table
      .holdsOf(lock)
      .filter((hold) => hold.state === 'live' && !hold.is('freed') && hold.goneSamples === 0)
      .map(partyOf);
  }

  /** Counts the samples in a row that found a key gone. */
  keysRead(readings: readonly HeldKeyReading[]): void {
    for (const { lock, state } of readings)
      for (const hold of this.#table.holdsOf(lock))
        hold.goneSamples = state === 'gone' ? hold.goneSamples + 1 : 0;
  }

  /**
   * Returns the key that the client reported with a hold, after checking that it hashes to the lock id. A key that does
   * not is discarded, because otherwise a forged event could make the exporter read any key.
   */
  #checkedKey(hold: Hold): string | undefined {
    if (hold.keyBase64 === undefined) return undefined;
    const key = Buffer.from(hold.keyBase64, 'base64');
    if (!hold.is('keyChecked') && lockId(this.#store, key) !== hold.lock) {
      hold.keyBase64 = undefined;
      return undefined;
    }
    hold.mark('keyChecked');
    return key.toString('latin1');
  }
}

/**
 * Whether the hold's key should be read from Redis. This includes a hold that ended without a release, because its key
 * may stay or still be renewed.
 */
function shouldRead(hold: Hold): boolean {
  return hold.keyBase64 !== undefined && !hold.is('settled') && hold.goneSamples < MAX_GONE_SAMPLES;
}
