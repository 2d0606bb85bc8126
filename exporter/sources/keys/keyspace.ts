import type { Clock } from '../../../contract/clock.js';
import type { KeyReading, LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import { LockReader, type ReadLock, UNREAD } from '../../libraries/lock-reader.js';
import { LockRecognizer } from '../../libraries/recognizer.js';
import { US_PER_MS } from '../../model/basics.js';
import { expiryUs, isRenewal } from '../../model/events.js';
import { disturbedBy } from './disturbances.js';
import {
  type ChangeTime,
  hadExpired,
  isOfOurClient,
  isRewritten,
  mayOutlastWork,
  wasBrief,
  whyEnded,
  whyVanished,
} from './expired-or-released.js';
import { type DropCause, type EmitEvent, HoldFollower } from './hold-follower.js';
import {
  continuityOf,
  INTERRUPTED_MS,
  type InterruptedHold,
  inheritedOffsetOf,
  outageMsOf,
  type ServerNow,
  startMsOf,
  wasReplicated,
} from './interruption.js';
import {
  expiryMonoMs,
  hasCompanionExpiry,
  isRunning,
  isUnreadCollection,
  KeyspacePart,
  type KnownKey,
  type LockReading,
  newKey,
  type ReadingTime,
  readingOf,
  updateKey,
} from './known-key.js';
import { restoreHold, type SavedHold } from './saved-hold.js';

/** Longest time from a lock's expiry until the exporter has handled Redis's change notification for it. */
const WATCH_LAG_MS = 5000;
/**
 * Maximum number of held locks to remember while change notifications are interrupted, because all are read at once
 * when notifications resume. Further locks are left to the periodic SCAN.
 */
const MAX_INTERRUPTED = 10_000;
/** Placeholder for a grant's replication offset until the real offset is read. It is higher than any real offset. */
export const UNREAD_OFFSET = Number.MAX_SAFE_INTEGER;

/**
 * Placeholder for locks that belong to no Redis node at the moment. They are hidden until the periodic SCAN or a change
 * notification finds them again.
 */
const DETACHED = new KeyspacePart();
DETACHED.end = { kind: 'left' };

export interface ViewHooks {
  /** The shortest lease that a lock of this resource is known to have had. */
  readonly shortestLeaseMs?: (resource: string) => number | undefined;
  /** Called for each held lock over `MAX_INTERRUPTED`, which is not remembered until change notifications resume. */
  readonly onTooMany?: () => void;
  /** Returns the state that lock clients have reported for the hold in the key's last reading. */
  readonly reportOf?: (key: KnownKey) => 'held' | 'released' | undefined;
}

/**
 * State of all lock keys, updated by the periodic SCAN and by Redis's change notifications. A key stays known until it
 * expires, or until a full SCAN of its node has not returned it. A key that moves to another node is still the same
 * key.
 *
 * Every hold that was reported as acquired later gets exactly one end event, so no key is removed silently. A hold is
 * reported as acquired twice if the SCAN finds it before the notification of its grant is handled.
 */
export class KeyspaceView {
  readonly #classify: (key: Buffer) => string;
  readonly #reader: LockReader;
  readonly #follower: HoldFollower;
  readonly #hooks: ViewHooks;
  readonly #keys = new Map<string, KnownKey>();
  readonly #interrupted = new Map<string, InterruptedHold>();

  /**
   * @param classify returns the resource name for a key seen for the first time
   * @param reader parses a key's value into a lock; the default works as if the user had named no lock library
   */
  constructor(
    classify: (key: Buffer) => string,
    emit: EmitEvent,
    reader = new LockReader(new LockRecognizer()),
    hooks: ViewHooks = {},
  ) {
    this.#hooks = hooks;
    this.#classify = classify;
    this.#reader = reader;
    this.#follower = new HoldFollower(emit);
  }

  get size(): number {
    return this.#keys.size;
  }

  /** Counts the known keys of one Redis node. Iterates over the keys of all nodes. */
  countOf(part: KeyspacePart): number {
    let count = 0;
    for (const key of this.values()) if (key.part === part) count += 1;
    return count;
  }

  /**
   * Records a key that the periodic SCAN has read. Returns `ignored` if it is not a lock, and `again` if this run of
   * the SCAN has already seen the lock: SCAN may return a key twice, and a lock may have several keys.
   */
  see(part: KeyspacePart, key: string, live: LiveKey, time: ReadingTime): 'first' | 'again' | 'ignored' {
    const { sweep } = part;
    const name = this.#reader.mainKeyOf(key);
    const known = this.#keys.get(name);
    const lock = this.#read(name, live, time, known);
    if (lock === undefined) return 'ignored';
    if (known === undefined) {
      const resource = this.resourceOf(name);
      const found = newKey({ name, resource, part, sweep }, readingOf(live, lock, time));
      this.#keys.set(name, found);
      this.#follower.found(found, { isHandover: false });
      return 'first';
    }
    const isFirst = known.part !== part || known.sweep !== sweep;
    this.#update(known, live, lock, time);
    known.part = part;
    known.sweep = sweep;
    return isFirst ? 'first' : 'again';
  }

  /** Updates a known key that was read by name between two periodic SCANs. Unknown keys are ignored. */
  recheck(name: string, resource: string, live: LiveKey, time: ReadingTime): void {
    const known = this.#keys.get(name);
    if (known === undefined || time.serverUs < known.lastSeen.serverUs) return;
    const lock = this.#read(name, live, time, known);
    if (lock === undefined) return;
    known.resource = resource;
    this.#update(known, live, lock, time);
  }

  /**
   * Updates a lock whose key was read after a change notification, and reports its grant, renewal or end. Returns the
   * lock's state, or undefined if it is not held or its holders cannot be read.
   */
  follow(part: KeyspacePart, name: string, reading: KeyReading, changed: ChangeTime): KnownKey | undefined {
    if (reading.state === 'elsewhere' || reading.state === 'unreadable') return undefined;
    const before = this.#keys.get(name);
    const lock = reading.state === 'there' ? this.#read(name, reading, changed, before) : undefined;
    const isShared = Math.max(before?.facts.holders ?? 0, lock?.facts.holders ?? 0) > 1;
    const time = isShared ? { isShared, ...changed } : changed;
    const now = lock && reading.state === 'there' ? readingOf(reading, lock, time) : undefined;
    if ((before && isUnreadCollection(before)) || (now && isUnreadCollection(now))) {
      if (before && now && before.part !== part) {
        this.#follower.unwatched(before);
        updateKey(before, now);
      } else this.vanish(name);
      return undefined;
    }
    if (before && now) {
      const isRelease = isRewritten(before, now, time);
      if (isRelease || isSameHold(before, now, time)) {
        this.#interrupted.delete(name);
        const isGrant = isSweptGrant(before, now, time);
        if (!isValid(before)) Object.assign(before, { part, sweep: part.sweep });
        if (isRelease) this.#linger(before, now, time);
        else if (isGrant) this.#followSwept(before, now, time);
        else this.#updateFollowed(before, now, time);
        return before;
      }
    }
    if (before !== undefined) this.#endFollowed(part, before, time);
    if (now === undefined) return undefined;
    const resource = before?.resource ?? this.resourceOf(name);
    const key = newKey({ name, resource, part, sweep: part.sweep }, now);
    this.#keys.set(name, key);
    this.#follower.granted(key, time);
    return key;
  }

  /**
   * Records a grant of a free lock that another source, such as MONITOR, has reported, and tracks the hold from then
   * on.
   */
  followShown(part: KeyspacePart, name: string, grant: LockReading, time: ChangeTime): KnownKey {
    const key = newKey({ name, resource: this.resourceOf(name), part, sweep: part.sweep }, grant);
    this.#keys.set(name, key);
    this.#follower.granted(key, time);
    return key;
  }

  /**
   * Records a lock that was set and deleted before the exporter could read its key. It counts as released, unless it
   * may have expired or been evicted.
   */
  missed(part: KeyspacePart, name: string, time: ChangeTime): void {
    const key = this.#unreadKey(part, name, time);
    if (key === undefined) return;
    if (!wasBrief(time, this.#hooks.shortestLeaseMs?.(key.resource))) this.#follower.vanished(key);
    else if (part.isEvicting) this.#follower.mayBeEvicted(key, time);
    else this.#follower.ended(key, 'released', time);
  }

  /**
   * Stops measuring the current holds of one resource, or of all, because change notifications for them may be missed.
   * Their start times are discarded.
   */
  forgetFollowed(resource?: string): void {
    for (const key of this.#keys.values())
      if ((resource ?? key.resource) === key.resource) this.#follower.unwatched(key);
  }

  /** Like {@link forgetFollowed}, for one lock. */
  unfollow(key: KnownKey): void {
    this.#follower.unwatched(key);
  }

  /** Removes a lock that has ended in an unknown way, or whose end will not be seen. */
  vanish(name: string): void {
    const key = this.#keys.get(name);
    if (key) this.#follower.vanished(key);
    this.#remove(name);
  }

  /**
   * Removes a lock that Redis itself lost, as in a restart.
   * @param openMs monotonic time at which the lock was last known to be held
   */
  drop(name: string, why: DropCause, openMs: number): void {
    const key = this.#interrupted.get(name)?.key ?? this.#keys.get(name);
    if (key) this.#follower.dropped(key, why, openMs);
    this.#remove(name);
  }

  /** Records a lock that Redis granted and lost before the exporter could read its key. Its holder is unknown. */
  dropUnread(name: string, why: DropCause, time: ReadingTime): void {
    const key = this.#unreadKey(DETACHED, name, time);
    if (key) this.#follower.dropped(key, why, time.monoMs);
  }

  /** Whether a reading shows that the lock still has its known owner. */
  isStillHeld(key: KnownKey, reading: KeyReading, time: ReadingTime): boolean {
    return reading.state === 'there' && this.#read(key.name, reading, time, key)?.owner === key.owner;
  }

  /**
   * Remembers a lock that was held when change notifications broke off, until they resume. The periodic SCAN alone
   * cannot determine whether a restart or failover lost the lock.
   */
  interrupt(hold: InterruptedHold): void {
    if (this.#interrupted.has(hold.key.name)) return;
    if (this.#interrupted.size >= MAX_INTERRUPTED) this.#hooks.onTooMany?.();
    else this.#interrupted.set(hold.key.name, { ...hold, key: { ...hold.key } });
  }

  /** The locks that were held when change notifications broke off, and have not been read again since. */
  interrupted(): Iterable<InterruptedHold> {
    return this.#interrupted.values();
  }

  /**
   * Restores the held locks that the exporter saved before its restart. They may have been released since, so they are
   * read again as after any break in the change notifications.
   */
  restore(holds: readonly SavedHold[], clock: Pick<Clock, 'monoMs' | 'wallMs'>): void {
    const untilMs = clock.monoMs() + INTERRUPTED_MS;
    for (const saved of holds) {
      const place = { resource: this.resourceOf(saved.key), part: DETACHED };
      const { key, interruption } = restoreHold(saved, place, clock);
      this.interrupt({ key, interruption, untilMs, wasOpen: false, continuity: 'unknown' });
      key.hold = undefined;
      this.#keys.set(key.name, key);
      this.#follower.found(key, { isHandover: false });
    }
  }

  get hasInterrupted(): boolean {
    return this.#interrupted.size > 0;
  }

  /**
   * Handles the locks that were held when change notifications broke off, now that `server` sends them again. Ends the
   * locks if Redis has restarted empty; otherwise returns their keys, for the caller to read again.
   * @param owns whether the new subscription covers a key
   */
  resume(server: ServerNow, owns: (name: string) => boolean): string[] {
    const names: string[] = [];
    for (const [name, hold] of this.#interrupted) {
      if (!owns(name)) continue;
      hold.continuity = continuityOf(hold.interruption, server);
      hold.inheritedOffset = inheritedOffsetOf(hold.interruption.data, server.data);
      if (hold.continuity !== 'restart') names.push(name);
      else if (hold.wasOpen && isRunning(hold.key, startMsOf(server)))
        this.drop(name, { cause: 'restart' }, hold.interruption.heardMs);
      else this.vanish(name);
    }
    return names;
  }

  /**
   * Creates a second view with copies of the locks that were held when change notifications broke off. After a failover
   * it tracks those locks on the old master, while this view tracks the new one.
   */
  forOldMaster(emit: EmitEvent): KeyspaceView {
    const view = new KeyspaceView(this.#classify, emit, this.#reader, this.#hooks);
    for (const hold of this.#interrupted.values()) {
      view.interrupt(hold);
      view.#keys.set(hold.key.name, { ...hold.key, hold: undefined, part: DETACHED });
    }
    return view;
  }

  /** Moves all known keys from `old`, which this view replaces, and assigns their resources anew. */
  inherit(old: KeyspaceView): void {
    for (const [name, key] of old.#keys) {
      const resource = this.#classify(Buffer.from(name, 'latin1'));
      this.#keys.set(name, Object.assign(key, { resource, part: DETACHED }));
      const hold = old.#interrupted.get(name);
      if (hold === undefined) continue;
      const interruption = { ...hold.interruption, isReload: true };
      this.#interrupted.set(name, { ...hold, interruption, key: { ...hold.key, resource } });
    }
    old.#keys.clear();
    old.#interrupted.clear();
  }

  /** The resource of a key, whether it is known or not. */
  resourceOf(name: string): string {
    return this.#keys.get(name)?.resource ?? this.#classify(Buffer.from(name, 'latin1'));
  }

  /** The last state of a lock, even if {@link values} hides it. */
  get(name: string): KnownKey | undefined {
    return this.#keys.get(name);
  }

  /** The main key of a lock that consists of several keys. */
  mainKeyOf(name: string): string {
    return this.#reader.mainKeyOf(name);
  }

  /** Records that a read by name found a key gone at `serverUs` on Redis's clock. */
  recheckGone(name: string, serverUs: number): void {
    const known = this.#keys.get(name);
    if (known === undefined || serverUs < known.lastSeen.serverUs) return;
    if (this.#interrupted.has(name)) return;
    this.#foundEnded(known, serverUs);
    this.#remove(name);
  }

  /**
   * Removes keys that are gone, after the periodic SCAN has run on all nodes and set each {@link KeyspacePart.end}. If
   * a node's SCAN is complete, every key that it did not return is removed. If not, such a key is removed only if it
   * has expired or more than `maxKeys` keys are known.
   * @param isFound whether only `--discover` selects a key. Such keys never cause the eviction of a key that the user
   * selected
   */
  endSweeps(nowMs: number, maxKeys: number, isFound?: (name: string) => boolean): void {
    const isOverLimit = this.#limitOf(maxKeys, isFound);
    for (const key of this.#keys.values()) {
      const { part, sweep } = key;
      const { end } = part;
      const hasVanished = end.kind === 'done' && sweep < part.roundBegan;
      const expiresMs = expiryMonoMs(key) ?? Number.POSITIVE_INFINITY;
      const hasExpired = expiresMs <= nowMs;
      // If change notifications cover this hold, wait for the one that reports its end: it is more exact than a SCAN.
      const isWatchDue = hasExpired
        ? nowMs - expiresMs < WATCH_LAG_MS
        : hasVanished && sweep === part.roundBegan - 1;
      if (key.hold && isWatchDue) continue;
      if (this.#interrupted.size > 0 && this.#awaitsWatch(key, nowMs)) {
        if (!hasVanished) continue;
        if (!end.isExplained) {
          key.part = DETACHED;
          continue;
        }
      }
      const isEvicted = sweep < part.sweep && (hasExpired || isOverLimit(key.name));
      const isRemoved = hasVanished || isEvicted || end.kind === 'left';
      if (!isRemoved) continue;
      if (hasVanished && end.isExplained && !key.hold) this.#foundEnded(key, end.serverUs);
      else this.#follower.vanished(key);
      this.#remove(key.name);
    }
  }

  /** All known keys, except those of a node that could not be scanned, is gone, or had its data replaced. */
  *values(): IterableIterator<KnownKey> {
    for (const key of this.#keys.values()) if (isValid(key)) yield key;
  }

  /** All known keys, including those that {@link values} hides. */
  all(): IterableIterator<KnownKey> {
    return this.#keys.values();
  }

  /** Looks up a key by name. Undefined if the key is unknown, or if {@link values} hides it. */
  find(name: string): KnownKey | undefined {
    const key = this.#keys.get(name);
    return key && isValid(key) ? key : undefined;
  }

  /**
   * Whether a known key stands for a running hold. A key outlasts its hold until it is read again, and with a minimum
   * hold time until it expires. It is `unsure` if such a release may have gone unseen, as before the watch subscribed.
   */
  holdStateOf(key: KnownKey): 'held' | 'released' | 'unsure' {
    const { hold, facts } = key;
    const reported = hold?.state === 'released' ? 'released' : this.#hooks.reportOf?.(key);
    if (reported) return reported;
    if (facts.hasMinimumHold && hold?.shortenedToMs !== undefined) return 'released';
    return mayOutlastWork(key) ? 'unsure' : 'held';
  }

  /** Keys that the latest run of the periodic SCAN saw on one node. */
  *lastSeenIn(part: KeyspacePart): IterableIterator<KnownKey> {
    for (const key of this.#keys.values()) if (key.part === part && key.sweep === part.sweep) yield key;
  }

  #read(name: string, live: LiveKey, { serverUs }: ReadingTime, known?: KnownKey): ReadLock | undefined {
    return this.#reader.read(name, live, serverUs / US_PER_MS, known);
  }

  /**
   * Creates the state for a lock whose content was never read. Undefined for a library's helper key, which is not a
   * lock.
   */
  #unreadKey(part: KeyspacePart, name: string, time: ReadingTime): KnownKey | undefined {
    if (this.#reader.isHelper(name)) return undefined;
    const unread = { type: null, leftMs: null, owner: null, facts: UNREAD, time };
    return newKey({ name, resource: this.resourceOf(name), part, sweep: part.sweep }, unread);
  }

  #update(known: KnownKey, live: LiveKey, lock: ReadLock, time: ReadingTime): void {
    // If change notifications cover this hold, ignore a SCAN result with another owner or expiry, because it may be
    // older or newer than the last notification.
    const reading = readingOf(live, lock, time);
    const isFollowed = known.hold !== undefined && known.hold.state !== 'released';
    if (isFollowed && isValid(known) && (lock.owner !== known.owner || hasMoved(known, reading))) return;
    if (lock.owner !== known.owner && this.#interrupted.has(known.name)) return;
    const ended = lock.owner === known.owner ? undefined : { ...known };
    const change = updateKey(known, reading);
    if (change === 'renewals') this.#follower.foundRenewed(known);
    if (ended === undefined) return;
    if (change === 'handovers') {
      if (isValid(ended)) this.#foundEnded(ended, time.serverUs);
      else this.#follower.vanished(ended);
      this.#follower.found(known, { isHandover: true });
    } else this.#follower.unwatched(ended);
  }

  #updateFollowed(key: KnownKey, reading: LockReading, time: ChangeTime): void {
    const expiresMs = expiryMonoMs(key) ?? time.monoMs;
    const beforeUs = expiryUs(key);
    if (key.hold?.offset === UNREAD_OFFSET) key.hold.offset = time.offset ?? UNREAD_OFFSET;
    if (updateKey(key, { isFollowed: true, ...reading }) === 'renewals')
      this.#follower.renewed(key, time, expiresMs);
    else if (isRenewal(expiryUs(key), beforeUs)) this.#follower.shortened(key);
    else if ((time.mayBeForeign || isOfOurClient(key.facts)) && time.writes > 0)
      this.#follower.mayBeRewritten(key);
  }

  #followSwept(key: KnownKey, reading: LockReading, time: ChangeTime): void {
    updateKey(key, reading);
    key.heldSince = time;
    this.#follower.granted(key, time);
    // If the library releases by rewriting the key, this write may instead be the release of a lock that was granted
    // before the exporter subscribed to change notifications.
    this.#follower.mayBeRewritten(key);
  }

  #linger(key: KnownKey, reading: LockReading, time: ChangeTime): void {
    this.#follower.ended(key, 'released', time);
    updateKey(key, reading);
    this.#follower.lingers(key);
  }

  #endFollowed(part: KeyspacePart, key: KnownKey, time: ChangeTime): void {
    const { name } = key;
    const interrupted = this.#interrupted.get(name);
    const isFailover = interrupted?.continuity === 'failover';
    const replicated = isFailover ? wasReplicated(interrupted) : undefined;
    if (interrupted?.wasOpen && isFailover && replicated !== 'yes' && isRunning(key, time.monoMs)) {
      const failover = replicated === 'no' ? 'not_replicated' : 'missing';
      const { interruption } = interrupted;
      const outageMs = outageMsOf(interruption, time.monoMs);
      this.drop(name, { cause: 'failover', failover, outageMs }, interruption.heardMs);
      return;
    }
    const isSameData = interrupted
      ? interrupted.continuity === 'same' || replicated === 'yes'
      : isOfSameData(key, time);
    const how = isSameData ? whyEnded(key, time) : undefined;
    const mayHaveExpired = isSameData || (isFailover && interrupted.wasOpen);
    if (how === undefined && mayHaveExpired && interrupted?.key.owner === key.owner)
      this.#follower.mayHaveExpired(
        interrupted.key,
        interrupted.interruption.heardMs,
        disturbedBy(key, time.disturbances),
      );
    else if (how === undefined) this.#follower.vanished(key);
    else if (how === 'released' && part.isEvicting) this.#follower.mayBeEvicted(key, time);
    else this.#follower.ended(key, how, time);
    this.#remove(name);
  }

  #limitOf(maxKeys: number, isFound?: (name: string) => boolean): (name: string) => boolean {
    const isOver = () => this.#keys.size > maxKeys;
    if (isFound === undefined || !isOver()) return isOver;
    const given = new Set([...this.#keys.keys()].filter((name) => !isFound(name)));
    return given.size > maxKeys ? isOver : (name) => isOver() && !given.has(name);
  }

  #awaitsWatch({ name }: KnownKey, nowMs: number): boolean {
    if (nowMs >= (this.#interrupted.get(name)?.untilMs ?? Infinity)) this.#interrupted.delete(name);
    return this.#interrupted.has(name);
  }

  #remove(name: string): void {
    this.#keys.delete(name);
    this.#interrupted.delete(name);
  }

  #foundEnded(key: KnownKey, goneUs: number): void {
    this.#follower.foundEnded(key, whyVanished(key, goneUs), goneUs);
  }
}

function hasMoved(known: KnownKey, { leftMs, time: lastSeen }: LockReading): boolean {
  const [beforeUs, nowUs] = [expiryUs(known), expiryUs({ leftMs, lastSeen })];
  return isRenewal(beforeUs, nowUs) || isRenewal(nowUs, beforeUs);
}

function isSameHold(before: KnownKey, lock: ReadLock, time: ChangeTime): boolean {
  const isNextHold = time.writes > 0 && !hasCompanionExpiry(before) && hadExpired(before, time);
  return !isNextHold && lock.owner === before.owner;
}

/** Whether a change notification is for the grant of a lock that the periodic SCAN has already found. */
function isSweptGrant(known: KnownKey, reading: LockReading, time: ChangeTime): boolean {
  if (known.hold !== undefined || time.writes === 0 || !isOfSameData(known, time)) return false;
  return known.firstSeen.serverUs > time.notBeforeUs && !hasMoved(known, reading);
}

/**
 * Whether the server still has the data in which the lock was last read, with no restart or failover since. Always true
 * if change notifications cover the hold, because then no change was missed, even if the key moved to another node.
 */
function isOfSameData({ hold, lastSeen, part, sweep }: KnownKey, { serverId }: ReadingTime): boolean {
  if (hold !== undefined) return true;
  return (lastSeen.serverId ?? serverId) === serverId && part.end.kind !== 'left' && sweep >= part.validFrom;
}

function isValid({ part, sweep }: KnownKey): boolean {
  const { end, validFrom } = part;
  return end.kind !== 'failed' && end.kind !== 'left' && sweep >= validFrom;
}
