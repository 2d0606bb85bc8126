import type { Clock, Timer } from '../../../contract/clock.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { US_PER_MS } from '../../model/basics.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { KEYS_PER_QUERY, type QueryReply } from '../../redis/queries.js';
import { ExpiryQueue } from '../../sources/expiry-queue.js';
import type { Disturbances } from '../../sources/keys/disturbances.js';
import { type ChangeTime, isLate } from '../../sources/keys/expired-or-released.js';
import { INTERRUPTED_MS, type InterruptedHold, type Interruption } from '../../sources/keys/interruption.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import {
  expiryMonoMs,
  hasCompanionExpiry,
  isRunning,
  KeyspacePart,
  type KnownKey,
  type ReadingTime,
} from '../../sources/keys/known-key.js';
import { addChange, type Change, joinChanges } from './change.js';
import { judgeFlush } from './flush.js';
import { PingPace } from './ping-pace.js';
import { PostponedChanges, type ReadPolicy, type Rest } from './postponed.js';
import { ServerClock } from './server-clock.js';
import { ShortHolds } from './short-holds.js';

interface ChangeReaderOptions {
  readonly node: Pick<SampledNode, 'query'>;
  readonly view: KeyspaceView;
  /** Resolves when all messages that Redis had sent before it have arrived; with false if the connection is lost. */
  readonly ping: () => Promise<boolean>;
  /** The messages are keyspace notifications, which report no flush. */
  readonly isNotified: boolean;
  /** Whether a message may be about the same key name in another store. Default: never. */
  readonly isMixed?: () => boolean;
  /** Whether this reader gets the changes of a key. Default: of all. */
  readonly owns?: (name: string) => boolean;
  /** Whether this key has lost its watched prefix. */
  readonly wasAbandoned?: (name: string) => boolean;
  /** Updates `part.isEvicting` before an end counts as a release. Returns undefined if there is nothing to wait for. */
  readonly checkEvictions?: () => Promise<void> | undefined;
  /** Reads the replication offset. Returns undefined for a server without replicas. */
  readonly readOffset?: () => Promise<number | undefined> | undefined;
  /** Default: every change is read at once. */
  readonly readPolicy?: ReadPolicy | undefined;
  /** Those of this server so far. The reader adds the stalls that it sees. Default: none. */
  readonly disturbances?: Disturbances | undefined;
  readonly clock: Clock;
  /** Default: always. */
  readonly needsCloseTiming?: () => boolean;
  /** Called with Redis's time for each reading, in µs. */
  readonly onRead: (costUs: number) => void;
  /** Called when Redis has evicted a lock before its grant was read. */
  readonly onUnreadEviction?: () => void;
  /** Called when changes were lost. */
  readonly onBroken: () => void;
  readonly onInternalError: (error: unknown) => void;
}

/** The kind of a message. Those of tracking are all `end`, because it does not tell ends from other writes. */
export type Message = 'write' | 'end' | 'ttl';

/** A grant that Redis has reported, and whose key was not read. */
export interface UnreadGrant {
  readonly name: string;
  readonly time: ReadingTime;
}

/** Changes within this time are read in one batch. */
const BATCH_MS = 8;
/** Queries in flight at a time, so that a distant server is read fast enough. */
const QUERIES = 4;
/** For this time after a failover nothing is postponed, because grants are compared with those of the old master. */
const AFTER_FAILOVER_MS = 60_000;
/** The reader lags while its newest ping or its oldest unread change is older than this. */
const LAG_MS = 1000;
/** It also lags for this time after a late change, so that a scrape sees it. */
const LAG_SHOWN_MS = 3000;
/** Wait for the message of an end that a reading has seen first. In this time `ChangeStream` notices replaced data. */
const CONFIRMATION_MS = 1500;
/** A lock that no sweep has found after this time is read again, because a flush causes no notification. */
const UNSWEPT_MS = 60_000;
/** A lock that a sweep found is read at its expiry if that is this near. Later sweeps bring the others. */
const HORIZON_MS = 120_000;
/** It is first read this long before, because the sweep's reading may be older than a message that has passed. */
const AHEAD_MS = 2000;

/** A change whose reading showed an end that no message has confirmed yet. */
type UnconfirmedEnd = Change & { readonly readMs: number };

type Reply = QueryReply & { readonly offset?: number | undefined };

type Batch = readonly (readonly [string, Change])[];

/**
 * Reads locks right after they change, and at their expiry, which Redis may not report for minutes. One reader serves
 * one uninterrupted stream of messages. {@link PostponedChanges} spares it the holds that another source shows.
 *
 * A message carries no time, and may have waited for long. So the reader sends pings through the same connection: a
 * change whose message comes after the reply to a ping happened after that ping was sent.
 */
export class ChangeReader {
  readonly #options: ChangeReaderOptions;
  /** Holds the locks that no sweep has found yet. */
  readonly part = new KeyspacePart();
  readonly shortHolds = new ShortHolds();
  readonly #expiries: ExpiryQueue;
  readonly #serverClock = new ServerClock();
  /** Oldest first. */
  readonly #unread = new Map<string, Change>();
  readonly #postponed: PostponedChanges | undefined;
  readonly #inFlight = new Set<Batch>();
  /** The keys of those batches. */
  readonly #asked = new Set<string>();
  readonly #unconfirmed = new Map<string, UnconfirmedEnd>();
  /** Flushes that are not judged yet. No reading is applied meanwhile, because it would take a flush for a release. */
  #flushes = 0;
  /** Changes before this time may have been missed: of all resources, and of those that were set aside. */
  readonly #sinceMs: number;
  readonly #resumedMs = new Map<string, number>();
  readonly #pings: PingPace;
  #lateMs = Number.NEGATIVE_INFINITY;
  #hasReplicas = false;
  #hasHeard = false;
  #hasMissed = false;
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
    this.#postponed =
      readPolicy && new PostponedChanges({ readPolicy, view, part, serverClock, hasReplicas });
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

  /** Age of the newest ping, or of the oldest change that is due for its reading. */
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

  /** A lock has ended, and no notification has ever come. */
  get isDeaf(): boolean {
    return this.#hasMissed && !this.#hasHeard;
  }

  isUnread(name: string): boolean {
    return this.#unread.has(name);
  }

  /** Handles a message about a lock. @param resource without it, the key is read at once */
  changed(name: string, message: Message, resource?: string): void {
    const nowMs = this.#options.clock.monoMs();
    const change = this.#changeAt(nowMs);
    this.#pings.messageArrived(nowMs);
    change.lastMs = nowMs;
    change.writes = Number(message !== 'ttl');
    change.hasEnd = message === 'end';
    this.#hasHeard = true;
    if (resource === undefined || !this.#postpone(name, resource, change)) {
      this.#takeOver(this.#postponed?.take(name, nowMs));
      if (this.#unconfirmed.size > 0) this.#settleUnconfirmed(name);
      this.#enqueue(name, change);
    }
    this.#pings.wakeIfNeeded();
  }

  /** Ends every wait, because the source that has shown the holds has stopped. */
  readPostponed(): void {
    for (const rest of this.#postponed?.takeDue(this.#options.clock.monoMs(), Infinity) ?? [])
      this.#takeOver(rest);
  }

  /** Redis has named an evicted key. */
  evicted(name: string): void {
    const { view, clock } = this.#options;
    const nowMs = clock.monoMs();
    this.#takeOver(this.#postponed?.take(name, nowMs));
    const key = view.get(name);
    const isPending = this.#pending().get(name)?.lastMs !== undefined;
    if (key && !isPending && this.#isCurrent(key) && isRunning(key, nowMs))
      view.drop(name, { cause: 'eviction' }, nowMs);
    else if (key) view.vanish(name);
    else if (isPending) this.#options.onUnreadEviction?.();
  }

  /** Some database was flushed. Finds out whether that has dropped these locks. */
  flushed(): void {
    this.readPostponed();
    this.#flushes += 1;
    if (this.#flushes === 1) void this.#judgeFlushes().catch(this.#options.onInternalError);
  }

  /** Reads locks that no message names. */
  reread(names: readonly string[]): void {
    for (const name of names) this.#enqueue(name);
  }

  /** Follows a lock that a sweep has found to its expiry. */
  adopt(key: KnownKey): void {
    const expiresMs = hasCompanionExpiry(key) ? null : expiryMonoMs(key);
    if (expiresMs === null || expiresMs - this.heardMs > HORIZON_MS || this.#expiries.has(key.name)) return;
    this.#expiries.set(key.name, expiresMs - AHEAD_MS);
    this.#pings.wakeIfNeeded();
  }

  /** Stops following a resource, whose messages are no longer passed on. */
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

  /** Leaves a lock to the sweeps, because its prefix is no longer watched. Its release would look like an expiry. */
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

  /** The followed holds, as the next reader would get them if this one ended now. */
  *openHolds(data: Interruption['data'], { isLost = false } = {}): Iterable<InterruptedHold> {
    const facts = this.#interruptedNow(data, { isLost });
    const pending = this.#pending();
    for (const key of this.#ownKeys()) {
      const wasOpen = pending.get(key.name)?.lastMs === undefined;
      if (this.#isCurrent(key)) yield { key, wasOpen, ...facts };
    }
  }

  /** The free locks that were written once and not read since. */
  *unreadGrants(): Iterable<UnreadGrant> {
    const { view, clock } = this.#options;
    for (const [name, { writes, firstMs: monoMs }] of this.#pending()) {
      if (writes !== 1 || view.get(name) !== undefined) continue;
      const heardUs = this.#serverClock.latestUsAt(monoMs);
      // Redis's clock is not known before the first reading.
      const ownUs = Math.round((clock.wallMs() - clock.monoMs() + monoMs) * US_PER_MS);
      yield { name, time: { monoMs, serverUs: Number.isFinite(heardUs) ? heardUs : ownUs } };
    }
  }

  /**
   * Leaves the followed holds to the next reader. Call it before {@link close}.
   * @returns a function that does the same for the postponed holds. Call it when the trace has had time to show them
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

  /** Drops pending changes, and hides the locks that no sweep has found. */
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
    for (const rest of this.#postponed?.takeDue(nowMs) ?? []) this.#takeOver(rest);
  }

  async #readOffset(): Promise<void> {
    const { clock, readOffset } = this.#options;
    const sentMs = clock.monoMs();
    const offset = await readOffset?.();
    if (offset !== undefined) this.#postponed?.offsetRead(offset, sentMs, clock.monoMs());
  }

  /** Returns whether the reading of this message waits. A key that is followed, or about to be, is read at once. */
  #postpone(name: string, resource: string, message: Change): boolean {
    const { view, disturbances } = this.#options;
    if (this.#postponed === undefined || this.part.isEvicting || this.#flushes > 0) return false;
    if (message.firstMs < (disturbances?.failover ?? -Infinity) + AFTER_FAILOVER_MS) return false;
    if (view.get(name) || this.#unread.has(name) || this.#asked.has(name)) return false;
    return this.#postponed.add(name, resource, message);
  }

  /** A hold that was handed over is read too, because the trace only infers that a grant has succeeded. */
  #takeOver(rest: Rest | undefined): void {
    if (rest) this.#enqueue(rest.name, rest.change);
  }

  /** Also reads the locks that are due: only now is it known that nothing changed them before. */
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

  /** A change without any message. */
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

  /** Changes that come meanwhile wait for their own batch, unless its time has passed. */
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
    for (const [name] of changes) this.#asked.add(name);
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
    for (const [name] of changes) this.#asked.delete(name);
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

  /** Dates the reading of a postponed change back to its last message, since which the key has only aged. */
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
    // A lock that was forgotten while it was due has not been granted anew.
    if (known === undefined && change.lastMs === undefined) return;
    const isOutdated = known !== undefined && this.#isOutdated(known);
    if (!isOutdated && !latest.postponed && isLate(this.#timeOf(latest, reply)))
      this.#lateMs = clock.monoMs();
    // The message of an outdated lock's end may have come before this reader did.
    if (known !== undefined && !isOutdated && !change.hasEnd && hasEnded(known, reading)) {
      if (unconfirmed === undefined) {
        this.#unconfirmed.set(name, { ...change, readMs: clock.monoMs() });
        this.#expiries.set(name, clock.monoMs() + CONFIRMATION_MS);
        return;
      }
      // A replica reports an expiry only when its master does, so with tracking the reading of a followed hold is enough.
      if (isNotified || known.hold === undefined) view.vanish(name);
      this.#hasMissed ||= isNotified;
    }
    const time = this.#timeOf(change, reply, isOutdated ? known.lastSeen.serverUs : undefined);
    if (known === undefined && reading.state === 'gone') this.shortHolds.gone(name, time);
    const isTakenAgain = known && change.hasEnd && reading.state === 'there' && hasEnded(known, reading);
    // A key that is never free would otherwise be read at each of its changes.
    const isLeft = isTakenAgain && (readPolicy?.waitMs(known.resource) ?? 0) > 0;
    if (isLeft) view.follow(this.part, name, { state: 'gone' }, time);
    if (isLeft && this.#postpone(name, known.resource, { ...change, writes: 1 })) return;
    const key = view.follow(this.part, name, reading, time);
    if (key) this.#readAtExpiry(key, change.postponed ? (change.lastMs ?? time.monoMs) : clock.monoMs());
  }

  /** A message that comes after a ping that followed the reading is about a later hold, so the unconfirmed one ended silently. */
  #settleUnconfirmed(name: string): void {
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
        isFollowed: (key) => this.#isCurrent(key) && (this.#hasHeard || !isNotified),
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

  /** Whether every change since the lock's last reading was reported. Redis's clock is not known before the first reading. */
  #isCurrent(key: KnownKey): boolean {
    const sinceMs = this.#resumedMs.get(key.resource) ?? this.#sinceMs;
    return !this.#isOutdated(key) || key.lastSeen.monoMs > sinceMs + LAG_MS;
  }

  /** Whether the lock may have changed unheard since a sweep read it. Redis's clock decides, because a reply may come late. */
  #isOutdated({ hold, lastSeen, resource }: KnownKey): boolean {
    const sinceMs = this.#resumedMs.get(resource) ?? this.#sinceMs;
    return hold === undefined && lastSeen.serverUs < this.#serverClock.latestUsAt(sinceMs);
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

  /** @param readMs the time for which the key's TTL holds */
  #readAtExpiry(key: KnownKey, readMs: number): void {
    const unsweptMs = key.part === this.part ? UNSWEPT_MS : Number.POSITIVE_INFINITY;
    // An expiry that is stored in a companion key does not remove the lock key, so there is nothing to read.
    const leftMs = hasCompanionExpiry(key) ? null : key.leftMs;
    const waitMs = Math.min(leftMs ?? Number.POSITIVE_INFINITY, unsweptMs);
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
