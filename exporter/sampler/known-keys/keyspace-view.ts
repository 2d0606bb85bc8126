import type { KeyReading, LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import { LockReader, type ReadLock, UNREAD } from '../../layouts/lock-reader.js';
import { LockRecognizer } from '../../layouts/recognizer.js';
import type { FollowPort, OwnersPort } from '../ports.js';
import { HoldFollower } from './followed-hold.js';
import type { KeyspacePart } from './keyspace-part.js';
import {
  expiryMonoMs,
  expiryUs,
  isShortened,
  type KnownKey,
  newKey,
  type ReadingTime,
  readingOf,
  updateKey,
} from './known-key.js';
import { LastOwners } from './last-owners.js';
import { ChangeCounts, type ObservedChanges } from './observed-changes.js';
import { RecentExpiries } from './recent-expiries.js';
import { whyVanished } from './vanished-key.js';

const US_PER_MS = 1000;
/** PTTL gives whole milliseconds. */
const ROUNDING_US = 1000;
/** The watch reads a lock within this time after its expiry. */
const WATCH_LAG_MS = 1000;
const UNKNOWN_OWNERS: OwnersPort = { freed: () => {}, hasReturned: () => false };
const NO_FOLLOWER: FollowPort = { granted: () => {}, renewed: () => {}, ended: () => {} };

/**
 * State of all lock keys, from sample to sample. A key stays known until a whole round through its part of the keyspace has
 * passed without it, or until its expiry. A key that moves to another part is still the same key.
 */
export class KeyspaceView {
  readonly #classify: (key: Buffer) => string;
  readonly #reader: LockReader;
  readonly #owners: OwnersPort;
  readonly #follower: HoldFollower;
  readonly #keys = new Map<string, KnownKey>();
  readonly #changes = new ChangeCounts();
  readonly #lastOwners = new LastOwners();
  readonly expiries = new RecentExpiries();

  /**
   * @param classify names the resource of a key seen for the first time
   * @param owners by default no owner reports events
   * @param reader by default no library was selected
   * @param follow is notified of locks whose every change is read
   */
  constructor(
    classify: (key: Buffer) => string,
    owners: OwnersPort = UNKNOWN_OWNERS,
    reader = new LockReader(new LockRecognizer()),
    follow: FollowPort = NO_FOLLOWER,
  ) {
    this.#classify = classify;
    this.#reader = reader;
    this.#owners = owners;
    this.#follower = new HoldFollower(follow);
  }

  /** Counts the known keys of a part. Iterates over all keys. */
  countOf(part: KeyspacePart): number {
    let count = 0;
    for (const key of this.values()) if (key.part === part) count += 1;
    return count;
  }

  /**
   * Records a key of a sweep. `again`: the sweep has seen the lock already, because SCAN may return a key twice and a
   * lock may have several keys. `ignored`: the key is not a lock.
   */
  see(part: KeyspacePart, key: string, live: LiveKey, time: ReadingTime): 'first' | 'again' | 'ignored' {
    const { sweep } = part;
    const name = this.#reader.mainKeyOf(key);
    const known = this.#keys.get(name);
    const lock = this.#read(name, live, time, known);
    if (lock === undefined) return 'ignored';
    if (known === undefined) {
      const resource = this.#classify(Buffer.from(name, 'latin1'));
      this.#keys.set(name, newKey({ name, resource, part, sweep }, readingOf(live, lock, time)));
      return 'first';
    }
    const isFirst = known.part !== part || known.sweep !== sweep;
    this.#update(known, live, lock, time);
    known.part = part;
    known.sweep = sweep;
    return isFirst ? 'first' : 'again';
  }

  /** Applies a reading between two sweeps. A key that no sweep has seen stays unknown. */
  recheck(name: string, resource: string, live: LiveKey, time: ReadingTime): void {
    const known = this.#keys.get(name);
    if (known === undefined || time.serverUs < known.lastSeen.serverUs) return;
    const lock = this.#read(name, live, time, known);
    if (lock === undefined) return;
    known.resource = resource;
    this.#update(known, live, lock, time);
  }

  /**
   * Applies a reading of a lock that has just changed. Every change is read, so the outcome is certain: a lock that is
   * gone before its expiry was released, otherwise it expired. Returns the lock while it is held.
   */
  follow(part: KeyspacePart, name: string, reading: KeyReading, time: ReadingTime): KnownKey | undefined {
    if (reading.state === 'elsewhere' || reading.state === 'unreadable') return undefined;
    const before = this.#keys.get(name);
    const lock = reading.state === 'there' ? this.#read(name, reading, time, before) : undefined;
    if (before && lock && reading.state === 'there' && isShortened(before, reading.leftMs, time)) {
      this.#countEnd(before, 'released');
      this.#follower.end(before, 'released', time);
      updateKey(before, readingOf(reading, lock, time));
      this.#follower.linger(before);
      return before;
    }
    if (before !== undefined && lock?.owner === before.owner && reading.state === 'there') {
      const expiresMs = expiryMonoMs(before) ?? time.monoMs;
      if (!isValid(before)) Object.assign(before, { part, sweep: part.sweep });
      const change = updateKey(before, { isFollowed: true, ...readingOf(reading, lock, time) });
      if (change === 'renewals') {
        this.#changes.add(before.resource, change);
        this.#follower.renew(before, time, expiresMs);
      }
      return before;
    }
    if (before !== undefined) this.#endFollowed(part, before, time);
    if (lock === undefined || reading.state !== 'there') return undefined;
    const resource = before?.resource ?? this.#classify(Buffer.from(name, 'latin1'));
    const key = newKey({ name, resource, part, sweep: part.sweep }, readingOf(reading, lock, time));
    this.#keys.set(name, key);
    if (this.#lastOwners.isHandover(name, key.owner)) this.#countHandover(key);
    this.#follower.begin(key, time);
    return key;
  }

  /**
   * Records that a lock is gone, and why.
   * @param grantedAt time of the grant, for a lock that was gone before it could be read
   */
  endNow(
    part: KeyspacePart,
    name: string,
    how: 'released' | 'expired',
    time: ReadingTime,
    grantedAt?: ReadingTime,
  ): void {
    const known = this.#keys.get(name);
    if (known !== undefined) this.#end(known, how, time);
    else if (grantedAt !== undefined && !this.#reader.isHelper(name)) {
      const resource = this.#classify(Buffer.from(name, 'latin1'));
      const unread = { type: null, leftMs: null, owner: null, facts: UNREAD, time: grantedAt };
      const key = newKey({ name, resource, part, sweep: part.sweep }, unread);
      this.#follower.begin(key, grantedAt);
      this.#end(key, how, time);
    }
  }

  /** Discards the start times of the current holds, because changes may have been missed. */
  forgetFollowed(): void {
    for (const key of this.#keys.values()) key.hold = undefined;
  }

  /** Called after a flush of any database. The next sweep finds the remaining locks. */
  forgetAll(): void {
    this.#keys.clear();
  }

  /** Removes a lock without counting it as released or expired. */
  forget(name: string): void {
    this.#keys.delete(name);
  }

  /** The last state of a lock, even if {@link values} hides it. */
  get(name: string): KnownKey | undefined {
    return this.#keys.get(name);
  }

  /** The key that represents a lock with several keys. */
  mainKeyOf(name: string): string {
    return this.#reader.mainKeyOf(name);
  }

  /** Records that a key was gone at `serverUs`. */
  recheckGone(name: string, serverUs: number): void {
    const known = this.#keys.get(name);
    if (known === undefined || serverUs < known.lastSeen.serverUs) return;
    this.#countVanished(known, serverUs);
    this.#keys.delete(name);
  }

  /**
   * Removes vanished keys after the sweeps of all parts, whose `end` must be set. After a complete round it removes
   * every key that the round did not see. During a round it removes a key that the last sweep did not see only if the
   * key has expired or there are more than `maxKeys`.
   */
  endSweeps(nowMs: number, maxKeys: number): void {
    for (const key of this.#keys.values()) {
      const { part, sweep } = key;
      const { end } = part;
      const hasVanished = end.kind === 'done' && sweep < part.roundBegan;
      const expiresMs = expiryMonoMs(key) ?? Number.POSITIVE_INFINITY;
      const hasExpired = expiresMs <= nowMs;
      // Leave the end of a followed hold to the watch, which is more exact than a sweep.
      if (key.hold && hasExpired && nowMs - expiresMs < WATCH_LAG_MS) continue;
      if (hasVanished && end.isExplained && !key.hold) this.#countVanished(key, end.serverUs);
      const isEvicted = sweep < part.sweep && (hasExpired || this.#keys.size > maxKeys);
      if (hasVanished || isEvicted || end.kind === 'left') this.#keys.delete(key.name);
    }
  }

  /** All known keys, except those of a part that failed or whose data was replaced. */
  *values(): IterableIterator<KnownKey> {
    for (const key of this.#keys.values()) if (isValid(key)) yield key;
  }

  /** One of {@link values}, by its name. */
  find(name: string): KnownKey | undefined {
    const key = this.#keys.get(name);
    return key && isValid(key) ? key : undefined;
  }

  /** Keys that the last sweep of a part has seen. */
  *lastSeenIn(part: KeyspacePart): IterableIterator<KnownKey> {
    for (const key of this.#keys.values()) if (key.part === part && key.sweep === part.sweep) yield key;
  }

  /** Changes observed since the last call. */
  takeChanges(): ObservedChanges[] {
    return this.#changes.take();
  }

  #read(name: string, live: LiveKey, { serverUs }: ReadingTime, known?: KnownKey): ReadLock | undefined {
    return this.#reader.read(name, live, serverUs / US_PER_MS, known);
  }

  #update(known: KnownKey, live: LiveKey, lock: ReadLock, time: ReadingTime): void {
    const ended = lock.owner === known.owner ? undefined : { ...known };
    const change = updateKey(known, readingOf(live, lock, time));
    if (change === 'renewals') this.#changes.add(known.resource, change);
    if (change !== 'handovers' || ended === undefined) return;
    this.#countEnd(ended, this.#endOf(ended, time.serverUs));
    this.#countHandover(known);
  }

  /** Counts that the key has another owner now. */
  #countHandover({ resource, facts }: KnownKey): void {
    this.#changes.add(resource, 'handovers');
    if (facts.reports !== 'no') this.#changes.add(resource, 'reportingHandovers');
  }

  #endFollowed(part: KeyspacePart, key: KnownKey, time: ReadingTime): void {
    const hasExpired = time.serverUs >= (expiryUs(key) ?? Number.POSITIVE_INFINITY) - ROUNDING_US;
    if (hasExpired || !part.isEvicting) this.#end(key, hasExpired ? 'expired' : 'released', time);
    else this.#keys.delete(key.name);
  }

  #end(key: KnownKey, reason: 'released' | 'expired', time: ReadingTime): void {
    const { owner, name } = key;
    const isReturned = owner !== null && this.#owners.hasReturned(owner);
    const how = isReturned ? 'released' : reason;
    this.#countEnd(key, how);
    if (reason === 'released' && owner !== null) this.#owners.freed(owner);
    this.#follower.end(key, how, time);
    this.#lastOwners.set(name, owner);
    this.#keys.delete(name);
  }

  #countVanished(key: KnownKey, goneUs: number): void {
    const { owner } = key;
    this.#countEnd(key, this.#endOf(key, goneUs));
    if (owner !== null && whyVanished(key, goneUs) === 'released') this.#owners.freed(owner);
  }

  #countEnd(key: KnownKey, end: 'released' | 'expired' | undefined): void {
    const { resource, facts, hold, lastSeen } = key;
    if (end === undefined || hold?.state === 'released') return;
    this.#changes.add(resource, end);
    if (end !== 'expired' || facts.reports === 'yes' || facts.staysAfterRelease) return;
    this.#changes.add(resource, 'unreportedExpiries');
    this.expiries.add(resource, expiryMonoMs(key) ?? lastSeen.monoMs);
  }

  /** How a hold ended, given that it was gone by `goneUs`. */
  #endOf(key: KnownKey, goneUs: number): 'released' | 'expired' | undefined {
    const reason = whyVanished(key, goneUs);
    const isReturned = reason === 'expired' && key.owner !== null && this.#owners.hasReturned(key.owner);
    return isReturned ? 'released' : reason;
  }
}

function isValid({ part, sweep }: KnownKey): boolean {
  const { end, validFrom } = part;
  return end.kind !== 'failed' && end.kind !== 'left' && sweep >= validFrom;
}
