// Reads lock keys when Redis reports that they have changed, and applies the results to `view`, the exporter's table of
// known locks. A "message" is one such report, from CLIENT TRACKING or keyspace notifications. A hold lasts from the
// grant of a lock to its release or expiry. A lock is "followed" while each of its changes is read here; other locks
// are known only from the periodic SCAN.

import type { Clock, Timer } from '../../../contract/clock.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { US_PER_MS } from '../../model/basics.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { KEYS_PER_QUERY, type QueryReply } from '../../redis/queries.js';
import { ExpiryQueue } from '../expiry-queue.js';
import type { Disturbances } from '../keys/disturbances.js';
import { type ChangeTime, isLate } from '../keys/expired-or-released.js';
import { INTERRUPTED_MS, type InterruptedHold, type Interruption } from '../keys/interruption.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import {
  expiryMonoMs,
  hasCompanionExpiry,
  isRunning,
  KeyspacePart,
  type KnownKey,
  type ReadingTime,
} from '../keys/known-key.js';
import { addChange, type Change, joinChanges } from './change.js';
import { judgeFlush } from './flush.js';
import { PingPace } from './ping-pace.js';
import { type DueRead, PostponedChanges, type ReadPolicy } from './postponed.js';
import { ServerClock } from './server-clock.js';
import { ShortHolds } from './short-holds.js';

interface ChangeReaderOptions {
  readonly node: Pick<SampledNode, 'query'>;
  readonly view: KeyspaceView;
  /**
   * Sends PING on the connection that carries the messages. Resolves with true when all earlier messages have arrived,
   * or with false if the connection is lost.
   */
  readonly ping: () => Promise<boolean>;
  /**
   * True if the messages are keyspace notifications. Unlike CLIENT TRACKING, they do not report FLUSHDB or FLUSHALL.
   */
  readonly isNotified: boolean;
  /**
   * Whether a message may be about a key of the same name in another monitored database, because CLIENT TRACKING does
   * not name the database. Default: never.
   */
  readonly isMixed?: () => boolean;
  /** Whether this reader gets the messages about this key. Default: true for all keys. */
  readonly owns?: (name: string) => boolean;
  /** Whether this key's prefix was removed from the prefixes for which this reader gets messages. */
  readonly wasAbandoned?: (name: string) => boolean;
  /**
   * Asks Redis whether it is evicting keys, and updates `part.isEvicting`, so that an evicted lock is not counted as
   * released. Returns undefined if no check is needed.
   */
  readonly checkEvictions?: () => Promise<void> | undefined;
  /** Reads the replication offset. Returns undefined for a server without replicas. */
  readonly readOffset?: () => Promise<number | undefined> | undefined;
  /** Decides which reads may be postponed. Default: every changed key is read at once. */
  readonly readPolicy?: ReadPolicy | undefined;
  /**
   * Times of this server's latest stall and failover. The reader records here each stall that it notices. Default:
   * none.
   */
  readonly disturbances?: Disturbances | undefined;
  readonly clock: Clock;
  /** Whether the times of changes must be known precisely, which needs more frequent pings. Default: always. */
  readonly needsCloseTiming?: () => boolean;
  /** Called after each query with the time that Redis spent on it, in µs. */
  readonly onRead: (costUs: number) => void;
  /** Called when Redis has evicted a lock before its grant was read. */
  readonly onUnreadEviction?: () => void;
  /** Called when a ping or a query has failed, so that changes may have been missed. */
  readonly onBroken: () => void;
  readonly onInternalError: (error: unknown) => void;
}

/**
 * What a message says about its key: it was written, it was removed (`end`), or its TTL was set. All CLIENT TRACKING
 * messages count as `end`, because any of them may be about a removal.
 */
export type Message = 'write' | 'end' | 'ttl';

/** The grant of a lock that is known only from a message, because the key has not been read yet. */
export interface UnreadGrant {
  readonly name: string;
  readonly time: ReadingTime;
}

/** Changes within this time are read in one batch. */
const BATCH_MS = 8;
/** Queries in flight at a time, so that a distant server is read fast enough. */
const QUERIES = 4;
/**
 * For this long after a failover every changed key is read at once, because the new master's grants must be compared
 * with the old master's.
 */
const AFTER_FAILOVER_MS = 60_000;
/** The reader counts as lagging while its last successful ping or its oldest unread change is older than this. */
const LAG_MS = 1000;
/** After a change was read late, `isLagging` stays true for this long, so that a scrape can see the lag. */
const LAG_SHOWN_MS = 3000;
/**
 * If a read shows that a hold has ended before any message says so, the reader waits this long for the message. That
 * also gives `ChangeStream` time to notice that the server's data was replaced, as by SWAPDB.
 */
const CONFIRMATION_MS = 1500;
/**
 * Interval for rereading a lock that the periodic SCAN has not found yet. A flush causes no keyspace notification, so
 * the key may be gone unnoticed.
 */
const UNSCANNED_REREAD_MS = 60_000;
/**
 * For a lock found by the periodic SCAN, a read at its expiry is scheduled only if it expires within this time. Locks
 * that expire later are left to later scans.
 */
const HORIZON_MS = 120_000;
/**
 * A lock found by the periodic SCAN is first reread this long before its expiry, because the scan's result may be older
 * than a message that was already handled.
 */
const BEFORE_EXPIRY_MS = 2000;

/** A change whose reading showed an end that no message has confirmed yet. */
type UnconfirmedEnd = Change & { readonly readMs: number };

type Reply = QueryReply & { readonly offset?: number | undefined };

type Batch = readonly (readonly [string, Change])[];

/**
 * Reads locks right after they change, and at their expiry, which Redis may not report for minutes. One reader serves
 * one uninterrupted subscription. {@link PostponedChanges} saves the reads for holds that are already known from
 * MONITOR or a lock client.
 *
 * A message has no timestamp, and may have been delayed. To date it, the reader sends pings on the same connection: if
 * a message arrives after the reply to a ping, the change happened after that ping was sent.
 */
export class ChangeReader {
  readonly #options: ChangeReaderOptions;
  /** The part of `view` for the locks that only this reader has seen, and the periodic SCAN has not found yet. */
  readonly part = new KeyspacePart();
  readonly shortHolds = new ShortHolds();
  readonly #expiries: ExpiryQueue;
  readonly #serverClock = new ServerClock();
  /** Changes whose keys have yet to be read, by key name, oldest first. */
  readonly #unread = new Map<string, Change>();
  readonly #postponed: PostponedChanges | undefined;
  readonly #inFlight = new Set<Batch>();
  /** Names of all keys in `#inFlight`. */
  readonly #keysInFlight = new Set<string>();
  readonly #unconfirmed = new Map<string, UnconfirmedEnd>();
  /**
   * Number of flushes whose effect on the locks is not yet known. Meanwhile the results of reads are not applied,
   * because a flushed lock would look released.
   */
  #flushes = 0;
  /**
   * Time at which this reader started; earlier changes may have been missed. For a resource that was paused, the time
   * in `#resumedMs` applies instead, which is infinite during the pause.
   */
  readonly #sinceMs: number;
  readonly #resumedMs = new Map<string, number>();
  readonly #pings: PingPace;
  #lateMs = Number.NEGATIVE_INFINITY;
  #hasReplicas = false;
  #hasReceivedMessage = false;
  #hasMissedMessage = false;
  #isReading = false;
  #isClosed = false;
  #batchTimer: Timer | undefined;

  constructor(options: ChangeReaderOptions) {
    this.#options = options;
    this.part.beginRound();
    this.#sinceMs = options.clock.monoMs();
    this.#expiries = new ExpiryQueue(this.#sinceMs);
    const { readPolicy, view } = options;
    const [part, serverClock, hasReplicas] = [this.part, this.#serverClock, () => this.#hasReplicas];
    const countsShortHolds = (nowMs: number) => this.shortHolds.areCounted(nowMs);
    this.#postponed =
      readPolicy &&
      new PostponedChanges({ readPolicy, view, part, serverClock, hasReplicas, countsShortHolds });
    this.#pings = new PingPace({
      ...options,
      expiresBy: (monoMs) => this.#expiries.hasAnyBy(monoMs),
      ping: () => void this.#ping().catch(options.onInternalError),
      onTick: (nowMs) => this.#readPostponedIfDue(nowMs),
    });
  }

  /** Monotonic time up to which every message has arrived. */
  get heardMs(): number {
    return this.#pings.heardMs;
  }

  get unread(): number {
    return this.#unread.size + (this.#postponed?.size ?? 0);
  }

  /**
   * How far the reader is behind Redis: the age of the last successful ping, or of the oldest change that is due to be
   * read, whichever is greater.
   */
  get lagMs(): number {
    const [oldest] = this.#unread.values();
    const sinceMs = oldest?.postponed?.untilMs ?? oldest?.afterMs ?? this.heardMs;
    return this.#options.clock.monoMs() - Math.min(sinceMs, this.heardMs);
  }

  get isLagging(): boolean {
    return this.lagMs > LAG_MS || this.#options.clock.monoMs() - this.#lateMs < LAG_SHOWN_MS;
  }

  get hasPostponed(): boolean {
    return (this.#postponed?.size ?? 0) > 0;
  }

  /** Whether keyspace notifications seem to be off: a hold has ended, yet this reader has never received a message. */
  get isDeaf(): boolean {
    return this.#hasMissedMessage && !this.#hasReceivedMessage;
  }

  isUnread(name: string): boolean {
    return this.#unread.has(name);
  }

  /**
   * Handles a message about a lock.
   * @param resource the lock's resource; if it is omitted, the read is never postponed
   */
  changed(name: string, message: Message, resource?: string): void {
    const nowMs = this.#options.clock.monoMs();
    const change = this.#changeAt(nowMs);
    this.#pings.messageArrived(nowMs);
    change.lastMs = nowMs;
    change.writes = Number(message !== 'ttl');
    change.hasEnd = message === 'end';
    this.#hasReceivedMessage = true;
    if (resource === undefined || !this.#postpone(name, resource, change)) {
      this.#enqueueDue(this.#postponed?.take(name, nowMs));
      if (this.#unconfirmed.size > 0) this.#dropIfEndedSilently(name);
      this.#enqueue(name, change);
    }
    this.#pings.wakeIfNeeded();
  }

  /** Queues all postponed reads now, for example because MONITOR has stopped and will not explain those changes. */
  readPostponed(): void {
    for (const due of this.#postponed?.takeDue(this.#options.clock.monoMs(), Infinity) ?? [])
      this.#enqueueDue(due);
  }

  /** Handles a notification that Redis has evicted this key. */
  evicted(name: string): void {
    const { view, clock } = this.#options;
    const nowMs = clock.monoMs();
    this.#enqueueDue(this.#postponed?.take(name, nowMs));
    const key = view.get(name);
    const isPending = this.#pending().get(name)?.lastMs !== undefined;
    if (key && !isPending && this.#isCurrent(key) && isRunning(key, nowMs))
      view.drop(name, { cause: 'eviction' }, nowMs);
    else if (key) view.vanish(name);
    else if (isPending) this.#options.onUnreadEviction?.();
  }

  /** Handles a flush of any database on the server, by finding out whether it has removed this reader's locks. */
  flushed(): void {
    this.#postponed?.flushed();
    this.readPostponed();
    this.#flushes += 1;
    if (this.#flushes === 1) void this.#judgeFlushes().catch(this.#options.onInternalError);
  }

  /** Queues these locks to be read, although no message has reported a change. */
  reread(names: readonly string[]): void {
    for (const name of names) this.#enqueue(name);
  }

  /** Schedules a read shortly before the expiry of a lock that the periodic SCAN has found. */
  adopt(key: KnownKey): void {
    const expiresMs = hasCompanionExpiry(key) ? null : expiryMonoMs(key);
    if (expiresMs === null || expiresMs - this.heardMs > HORIZON_MS || this.#expiries.has(key.name)) return;
    this.#expiries.set(key.name, expiresMs - BEFORE_EXPIRY_MS);
    this.#pings.wakeIfNeeded();
  }

  /** Stops following the locks of a resource. Until {@link resume}, the caller passes on no messages about them. */
  pause(resource: string): void {
    const { view } = this.#options;
    this.#resumedMs.set(resource, Number.POSITIVE_INFINITY);
    this.#postponed?.forget(resource);
    for (const changes of [this.#unread, this.#unconfirmed])
      for (const name of changes.keys()) if (view.resourceOf(name) === resource) changes.delete(name);
    view.forgetFollowed(resource);
    for (const key of view.values()) {
      if (key.resource !== resource) continue;
      this.#expiries.delete(key.name);
      if (key.part === this.part) view.vanish(key.name);
    }
  }

  /**
   * Stops following a lock whose prefix gets no more messages, and leaves it to the periodic SCAN. Otherwise the read
   * at its expiry would mistake a release for an expiry.
   */
  abandon(key: KnownKey): void {
    const { view } = this.#options;
    this.#unconfirmed.delete(key.name);
    this.#expiries.delete(key.name);
    if (key.part === this.part) view.vanish(key.name);
    else view.unfollow(key);
  }

  resume(resource: string): void {
    this.#resumedMs.set(resource, this.#options.clock.monoMs());
  }

  /**
   * Lists the followed holds, each with the facts that a new reader would need to continue it if this reader stopped
   * now.
   */
  *openHolds(data: Interruption['data'], { isLost = false } = {}): Iterable<InterruptedHold> {
    const facts = this.#interruptedNow(data, { isLost });
    const pending = this.#pending();
    for (const key of this.#ownKeys()) {
      const wasOpen = pending.get(key.name)?.lastMs === undefined;
      if (this.#isCurrent(key)) yield { key, wasOpen, ...facts };
    }
  }

  /**
   * Lists the keys that were not held, and have had exactly one write that is not read yet. That write is taken to be a
   * grant.
   */
  *unreadGrants(): Iterable<UnreadGrant> {
    const { view, clock } = this.#options;
    for (const [name, { writes, firstMs: monoMs }] of this.#pending()) {
      if (writes !== 1 || view.get(name) !== undefined) continue;
      const heardUs = this.#serverClock.latestUsAt(monoMs);
      // Fall back on this machine's wall clock, because Redis's clock is unknown before the first read.
      const ownUs = Math.round((clock.wallMs() - clock.monoMs() + monoMs) * US_PER_MS);
      yield { name, time: { monoMs, serverUs: Number.isFinite(heardUs) ? heardUs : ownUs } };
    }
  }

  /**
   * Marks the followed holds in `view` as interrupted, so that the next reader can continue them. Call it before {@link
   * close}.
   * @returns a function that also marks the holds whose reads were postponed. Call it a little later, when MONITOR has
   *   had time to show their grants
   */
  interrupt(data: Interruption['data'], how: { readonly isLost: boolean }): () => void {
    const { view, clock } = this.#options;
    const facts = this.#interruptedNow(data, how);
    for (const hold of this.openHolds(data, how)) view.interrupt(hold);
    return () => {
      for (const { key, change } of this.#postponed?.takeDue(clock.monoMs(), Infinity) ?? []) {
        if (key === undefined) continue;
        view.interrupt({ key, wasOpen: change.lastMs === undefined, ...facts });
        view.unfollow(key);
      }
    };
  }

  /** Stops the reader. Drops the unread changes, and hides the locks that the periodic SCAN has not found. */
  close(): void {
    this.#isClosed = true;
    this.part.end = { kind: 'left' };
    this.#batchTimer?.cancel();
    this.#pings.close();
    this.#unread.clear();
  }

  #interruptedNow(
    data: Interruption['data'],
    { isLost }: { readonly isLost: boolean },
  ): Omit<InterruptedHold, 'key' | 'wasOpen'> {
    const heardMs = this.heardMs;
    const isSudden = isLost && this.#options.clock.monoMs() - heardMs <= LAG_MS;
    return {
      interruption: { data, heardMs, isSudden },
      continuity: 'unknown',
      untilMs: heardMs + INTERRUPTED_MS,
    };
  }

  #readPostponedIfDue(nowMs: number): void {
    if (!this.hasPostponed) return;
    void this.#readOffset().catch(this.#options.onInternalError);
    for (const due of this.#postponed?.takeDue(nowMs) ?? []) this.#enqueueDue(due);
  }

  async #readOffset(): Promise<void> {
    const { clock, readOffset } = this.#options;
    const sentMs = clock.monoMs();
    const offset = await readOffset?.();
    if (offset !== undefined) this.#postponed?.offsetRead(offset, sentMs, clock.monoMs());
  }

  /**
   * Tries to postpone the read for this message, and returns whether it did. Never postpones a key that is already
   * known, queued or being read.
   */
  #postpone(name: string, resource: string, message: Change): boolean {
    const { view, disturbances } = this.#options;
    if (this.#postponed === undefined || this.part.isEvicting || this.#flushes > 0) return false;
    if (message.firstMs < (disturbances?.failover ?? -Infinity) + AFTER_FAILOVER_MS) return false;
    if (view.get(name) || this.#unread.has(name) || this.#keysInFlight.has(name)) return false;
    return this.#postponed.add(name, resource, message);
  }

  /**
   * Queues the read of a key whose postponement is over. The key is read even if MONITOR has shown its grant, because
   * MONITOR shows no replies, so the grant's success is only inferred.
   */
  #enqueueDue(due: DueRead | undefined): void {
    if (due) this.#enqueue(due.name, due.change);
  }

  /**
   * Sends a ping, and then queues reads for the locks whose expiry is due. They wait for the ping's reply, because it
   * proves that no message about an earlier release or renewal is still on its way.
   */
  async #ping(): Promise<void> {
    const { clock, ping, view, readPolicy, onBroken } = this.#options;
    const sentMs = clock.monoMs();
    const isAlive = await ping();
    if (this.#isClosed) return;
    if (!isAlive) return onBroken();
    this.#pings.answered(sentMs);
    for (const name of this.#expiries.take(sentMs)) {
      if (view.get(name) === undefined) this.#unconfirmed.delete(name);
      else this.#enqueue(name);
    }
    for (const { name, time } of this.shortHolds.take(sentMs))
      if (readPolicy?.countsShortHold(name, view.resourceOf(name)) ?? true)
        view.missed(this.part, name, time);
  }

  /** Creates an empty {@link Change}, which records no message yet. */
  #changeAt(firstMs: number): Change {
    const [afterMs, unaskedMs] = [this.heardMs, this.#pings.unaskedMsAt(firstMs)];
    return { afterMs, unaskedMs, firstMs, lastMs: undefined, writes: 0, hasEnd: false, postponed: undefined };
  }

  #enqueue(name: string, change = this.#changeAt(this.#options.clock.monoMs())): void {
    const { clock, onInternalError } = this.#options;
    this.#unread.set(name, addChange(this.#unread.get(name), change));
    this.#batchTimer ??= clock.setTimer(() => {
      this.#batchTimer = undefined;
      void this.#readAll().catch(onInternalError);
    }, BATCH_MS);
  }

  /**
   * Reads the queued keys. Keys that are queued meanwhile are left to the next batch timer, unless that timer has
   * already fired or they exceed one query.
   */
  async #readAll(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      while (this.#flushes === 0 && this.#unread.size > (this.#batchTimer === undefined ? 0 : KEYS_PER_QUERY))
        await Promise.all(Array.from({ length: QUERIES }, () => this.#read(this.#takeUnread())));
    } finally {
      this.#isReading = false;
    }
  }

  #takeUnread(): Batch {
    const some: [string, Change][] = [];
    for (const entry of this.#unread) if (some.push(entry) === KEYS_PER_QUERY) break;
    for (const [name] of some) this.#unread.delete(name);
    return some;
  }

  async #read(changes: Batch): Promise<void> {
    if (changes.length === 0) return;
    const { node, clock, onRead, onBroken, checkEvictions, readOffset } = this.#options;
    const sentMs = clock.monoMs();
    this.#inFlight.add(changes);
    for (const [name] of changes) this.#keysInFlight.add(name);
    const query = node.query(changes.map(([name]) => bytesOf(name))).catch(ignoreFailure);
    const offset = readOffset?.();
    const answer = await query;
    const answeredMs = clock.monoMs();
    const reply: Reply | undefined = answer && offset ? { ...answer, offset: await offset } : answer;
    const checked = reply?.readings.some(({ state }) => state === 'gone') ? checkEvictions?.() : undefined;
    if (checked) await checked;
    if (this.#isClosed) return;
    if (reply === undefined) return onBroken();
    this.#inFlight.delete(changes);
    for (const [name] of changes) this.#keysInFlight.delete(name);
    this.#hasReplicas = offset !== undefined;
    onRead(reply.costUs);
    this.#serverClock.learn(reply.serverUs, sentMs, answeredMs);
    for (const [index, [name, change]] of changes.entries()) {
      const reading = reply.readings[index];
      if (this.#flushes > 0) this.#putBack(name, change);
      else if (reading) this.#apply(name, change, ...this.#asOfChange(change, reading, reply));
    }
    this.#pings.wakeIfNeeded();
  }

  /**
   * Adjusts the result of a postponed read as if the key had been read at its last message: an earlier server time and
   * a longer TTL. This is valid because nothing has written the key since.
   */
  #asOfChange({ postponed, lastMs }: Change, reading: KeyReading, reply: Reply): [KeyReading, Reply] {
    if (postponed === undefined || lastMs === undefined || reading.state !== 'there') return [reading, reply];
    const ageMs = Math.max(
      0,
      Math.floor((reply.serverUs - this.#serverClock.latestUsAt(lastMs)) / US_PER_MS),
    );
    const offset = reply.offset === undefined ? undefined : (postponed.mostOffset ?? reply.offset);
    return [
      { ...reading, leftMs: reading.leftMs === null ? null : reading.leftMs + ageMs },
      { ...reply, serverUs: reply.serverUs - ageMs * US_PER_MS, offset },
    ];
  }

  #putBack(name: string, change: Change): void {
    const later = this.#unread.get(name);
    this.#unread.set(name, later ? addChange(change, later) : change);
  }

  #apply(name: string, latest: Change, reading: KeyReading, reply: Reply): void {
    const { view, clock, readPolicy, isNotified, wasAbandoned } = this.#options;
    if (wasAbandoned?.(name)) return;
    if (this.#resumedMs.size > 0 && this.#resumedMs.get(view.resourceOf(name)) === Number.POSITIVE_INFINITY)
      return;
    const unconfirmed = this.#unconfirmed.get(name);
    this.#unconfirmed.delete(name);
    this.#expiries.delete(name);
    const hasEarlier = unconfirmed && (unconfirmed.lastMs !== undefined || unconfirmed.postponed);
    const change = hasEarlier ? joinChanges(unconfirmed, latest) : latest;
    const known = view.get(name);
    // Ignore a scheduled read of a lock that has left `view` meanwhile. Without a message, the key must not count as a
    // new grant.
    if (known === undefined && change.lastMs === undefined) return;
    const isOutdated = known !== undefined && this.#isOutdated(known);
    if (!isOutdated && !latest.postponed && isLate(this.#timeOf(latest, reply)))
      this.#lateMs = clock.monoMs();
    // The read shows that the hold has ended, but no message has said so: wait for the message. Do not wait for an
    // outdated lock, because it may have ended before this reader started.
    if (known !== undefined && !isOutdated && !change.hasEnd && hasEnded(known, reading)) {
      if (unconfirmed === undefined) {
        this.#unconfirmed.set(name, { ...change, readMs: clock.monoMs() });
        this.#expiries.set(name, clock.monoMs() + CONFIRMATION_MS);
        return;
      }
      // No message came in time, so the outcome is unknown. The exception is a followed hold under CLIENT TRACKING,
      // where the read is trusted, because a replica reports an expiry only once its master has deleted the key.
      if (isNotified || known.hold === undefined) view.vanish(name);
      this.#hasMissedMessage ||= isNotified;
    }
    const time = this.#timeOf(change, reply, isOutdated ? known.lastSeen.serverUs : undefined);
    if (known === undefined && reading.state === 'gone') this.shortHolds.gone(name, time);
    const isTakenAgain = known && change.hasEnd && reading.state === 'there' && hasEnded(known, reading);
    // The lock has a new holder. If reads may be postponed, end the old hold and postpone the new one. Otherwise a key
    // that is never found free would stay known, and be read at each change.
    const mayPostpone = isTakenAgain && (readPolicy?.waitMs(known.resource) ?? 0) > 0;
    if (mayPostpone) view.follow(this.part, name, { state: 'gone' }, time);
    if (mayPostpone && this.#postpone(name, known.resource, { ...change, writes: 1 })) return;
    const key = view.follow(this.part, name, reading, time);
    if (key) this.#readAtExpiry(key, change.postponed ? (change.lastMs ?? time.monoMs) : clock.monoMs());
  }

  /**
   * Handles a message about a key that a read had found gone or taken over before its expiry. If a ping sent after that
   * read has already returned, the message must be about a later hold. The earlier hold then ended without a message,
   * and is removed with an unknown outcome.
   */
  #dropIfEndedSilently(name: string): void {
    const { view } = this.#options;
    const { readMs = Number.POSITIVE_INFINITY } = this.#unconfirmed.get(name) ?? {};
    const key = view.get(name);
    if (key === undefined || this.heardMs <= readMs || !isRunning(key, readMs) || this.#unread.has(name))
      return;
    this.#unconfirmed.delete(name);
    view.vanish(name);
  }

  async #judgeFlushes(): Promise<void> {
    const { view, node, clock, ping, isNotified, onRead, onBroken } = this.#options;
    while (this.#flushes > 0) {
      const flushes = this.#flushes;
      const isJudged = await judgeFlush([...this.#ownKeys()], {
        view,
        clock,
        isNotified,
        read: async (names) => {
          const reply = await node.query(names.map(bytesOf)).catch(ignoreFailure);
          if (reply) onRead(reply.costUs);
          return reply && (await ping()) && !this.#isClosed ? reply : undefined;
        },
        pending: () => this.#pending(),
        isFollowed: (key) => this.#isCurrent(key) && (this.#hasReceivedMessage || !isNotified),
      });
      if (this.#isClosed) return;
      if (!isJudged) return onBroken();
      this.#flushes -= flushes;
    }
    await this.#readAll();
  }

  *#ownKeys(): Iterable<KnownKey> {
    const { view, owns = () => true } = this.#options;
    for (const key of view.all()) if (owns(key.name)) yield key;
  }

  /** All changes that are not applied yet. */
  #pending(): ReadonlyMap<string, Change> {
    const all = new Map<string, Change>();
    for (const changes of [this.#unconfirmed, ...this.#inFlight, this.#unread])
      for (const [name, change] of changes) all.set(name, addChange(all.get(name), change));
    return all;
  }

  /**
   * Whether this reader has had a message for every change since the lock was last read. It also checks the local
   * clock, because `#isOutdated` needs Redis's clock, which is unknown before the first read.
   */
  #isCurrent(key: KnownKey): boolean {
    const sinceMs = this.#resumedMs.get(key.resource) ?? this.#sinceMs;
    return !this.#isOutdated(key) || key.lastSeen.monoMs > sinceMs + LAG_MS;
  }

  /**
   * Whether the periodic SCAN last read this lock before this reader began to get its messages, so that a change may
   * have been missed. A scan that was sent earlier is compared by Redis's clock, because its reply may have arrived late.
   */
  #isOutdated({ hold, lastSeen, resource }: KnownKey): boolean {
    const sinceMs = this.#resumedMs.get(resource) ?? this.#sinceMs;
    if (hold !== undefined || (lastSeen.sentMs ?? sinceMs) > sinceMs) return false;
    return lastSeen.serverUs < this.#serverClock.latestUsAt(sinceMs);
  }

  #timeOf(change: Change, { serverUs, serverId, offset }: Reply, notBeforeUs?: number): ChangeTime {
    const nowMs = this.#options.clock.monoMs();
    const time = {
      monoMs: change.firstMs,
      serverUs,
      serverId: serverId ?? undefined,
      notBeforeUs: notBeforeUs ?? Math.min(serverUs, this.#serverClock.earliestUsAt(change.afterMs)),
      heardUs: change.lastMs === undefined ? serverUs : this.#serverClock.latestUsAt(change.lastMs),
      span: notBeforeUs === undefined ? { fromMs: change.afterMs, untilMs: nowMs } : undefined,
      unaskedMs: change.unaskedMs,
      writes: change.writes,
      mayBeForeign: this.#options.isMixed?.() ?? false,
      offset,
      leastOffset: change.postponed?.leastOffset,
      disturbances: this.#options.disturbances,
    };
    if (isLate(time)) time.monoMs = change.postponed ? this.#serverClock.monoMsAt(serverUs) : nowMs;
    return time;
  }

  /**
   * Schedules the next read of a lock, at the latest for its expiry.
   * @param readMs monotonic time at which the key's TTL was `key.leftMs`
   */
  #readAtExpiry(key: KnownKey, readMs: number): void {
    const rereadMs = key.part === this.part ? UNSCANNED_REREAD_MS : Number.POSITIVE_INFINITY;
    // An expiry that is stored in a companion key does not remove the lock key, so there is nothing to read.
    const leftMs = hasCompanionExpiry(key) ? null : key.leftMs;
    const waitMs = Math.min(leftMs ?? Number.POSITIVE_INFINITY, rereadMs);
    if (Number.isFinite(waitMs)) this.#expiries.set(key.name, readMs + waitMs);
  }
}

/** Whether the key of a lock is gone, or its string has another owner. */
function hasEnded(known: KnownKey, reading: KeyReading): boolean {
  if (reading.state !== 'there') return reading.state === 'gone';
  return reading.owner !== null && reading.owner !== known.owner && !known.facts.staysAfterRelease;
}

function bytesOf(name: string): Buffer {
  return Buffer.from(name, 'latin1');
}
