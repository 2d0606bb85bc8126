// The watch normally reads a lock's key after each change notification ("message") from Redis. It can skip that read if
// MONITOR or a lock client's report shows the same hold. This file delays the reads, to give those two sources time.
// It also delays them for holds that sidecars measure. One read then shows that such a hold is over, instead of two.

import { BoundedMap } from '../../model/bounded-map.js';
import type { ChangeTime } from '../keys/expired-or-released.js';
import { type KeyspaceView, UNREAD_OFFSET } from '../keys/keyspace.js';
import type { KeyspacePart, KnownKey, LockReading } from '../keys/known-key.js';
import { addChange, type Change, type Postponement } from './change.js';
import { RecurringKeys } from './recurring-keys.js';
import type { ServerClock } from './server-clock.js';

/** Says which reads may be postponed, and what MONITOR or a lock client has shown of a key meanwhile. */
export interface ReadPolicy {
  /** How long the read of a changed key of this resource may be postponed; 0 if it must be read at once. */
  waitMs(resource: string): number;
  /** Whether the watch should count a hold as released if it began and ended before its key could be read. */
  countsShortHold(name: string, resource: string): boolean;
  /** Removes and returns what MONITOR or a lock client has shown of a key. */
  take(name: string): ShownKey | undefined;
  /** Defined if this resource's holds are measured by other exporters, and no source shows them here. */
  sidecarsOf(resource: string): SidecarPort | undefined;
}

/** Receives what happens to the holds that are left to sidecars or shards. */
export interface SidecarPort {
  /** A hold has ended before its key was read, so its length is unknown. */
  onUntimed(resource: string): void;
  /** A flush has probably removed a lock whose key was not read. */
  onFlushed(): void;
}

export interface ShownKey {
  /**
   * Number of grants, renewals and releases in the key's completed holds. Those holds are already counted in the
   * metrics.
   */
  readonly writes: number;
  /**
   * The grant of a hold that has not ended, with its time on Redis's clock. The watch must track this hold from now on.
   */
  readonly open: (Omit<LockReading, 'time'> & { serverUs: number; serverId: string | undefined }) | undefined;
}

/** A key whose postponement is over, and which must still be read. */
export interface DueRead {
  readonly name: string;
  /** The lock, if MONITOR has shown its grant and no release yet. */
  readonly key: KnownKey | undefined;
  /**
   * The messages that neither MONITOR nor a lock client explains. Empty if the read only verifies the grant in `key`.
   */
  readonly change: Change;
}

interface PostponedOptions {
  readonly readPolicy: ReadPolicy;
  readonly view: KeyspaceView;
  readonly part: KeyspacePart;
  readonly serverClock: ServerClock;
  readonly hasReplicas: () => boolean;
  /** Whether a hold that ends before its key is read would be counted as a release. */
  readonly countsShortHolds: (nowMs: number) => boolean;
}

interface Waiting {
  readonly resource: string;
  readonly sidecars: SidecarPort | undefined;
  dueMs: number;
  all: Change;
  last: Change;
}

/**
 * Some holds of each resource are read at once as spot checks: the `first` few, and then one per `everyMs`. They show
 * how the resource's locks are stored, whether they are recognised in MONITOR, and whether their lock client's reports
 * arrive.
 */
const SPOT_CHECKS = { first: 20, everyMs: 5000 };
const MAX_RESOURCES = 10_000;
/** Margin for a time that is converted from Redis's clock, which is known only to within a round trip. */
const CLOCK_ERROR_MS = 10;
/** Number of recent replication offsets that are kept, enough to cover the longest postponement. */
const MAX_OFFSETS = 32;

/**
 * The changed keys of one subscription whose reads are postponed. Most holds end during the wait, and a hold that
 * MONITOR or a lock client has shown from grant to release is not read at all. If any message remains unexplained, the
 * key is read after the wait, so a hold that those sources miss is still noticed.
 */
export class PostponedChanges {
  readonly #options: PostponedOptions;
  readonly #waiting = new Map<string, Waiting>();
  /**
   * Rate limiter for the spot checks of each resource. Each check advances this time by `everyMs`, and is allowed only
   * if the result is not in the future.
   */
  readonly #checkedMs = new BoundedMap<string, number>(MAX_RESOURCES);
  readonly #recurring = new RecurringKeys();
  #offsets: { readonly sentMs: number; readonly answeredMs: number; readonly offset: number }[] = [];

  constructor(options: PostponedOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /**
   * Postpones the read for a message about a key that is not known to be held. Returns false if the key must be read
   * now.
   */
  add(name: string, resource: string, message: Change): boolean {
    const waiting = this.#waiting.get(name);
    if (waiting) {
      waiting.all = addChange(waiting.all, message);
      waiting.last = message;
      // The second write is normally the release. Do not wait any longer, or the key's next hold would merge with this
      // one, and the two would count as one.
      if (waiting.sidecars && waiting.all.writes > 1) {
        waiting.dueMs = message.firstMs;
        waiting.sidecars.onUntimed(resource);
      }
      return true;
    }
    const { readPolicy, countsShortHolds } = this.#options;
    const nowMs = message.firstMs;
    const waitMs = readPolicy.waitMs(resource);
    if (waitMs === 0) return false;
    const sidecars = readPolicy.sidecarsOf(resource);
    // A key that is taken again and again may be a hot lock, so its holds are still timed.
    if (sidecars && (this.#recurring.add(name, nowMs) || !countsShortHolds(nowMs))) return false;
    if (this.#claimSpotCheck(resource, nowMs)) return false;
    this.#waiting.set(name, { resource, sidecars, dueMs: nowMs + waitMs, all: message, last: message });
    return true;
  }

  /** Reports a flush, if it has met a running hold that is left to sidecars. */
  flushed(): void {
    const running = [...this.#waiting.values()].find(({ sidecars, all }) => sidecars && all.writes === 1);
    running?.sidecars?.onFlushed();
  }

  /**
   * Records the master's replication offset. The offsets before and after a write are needed after a failover, to
   * decide whether the write reached the new master.
   */
  offsetRead(offset: number, sentMs: number, answeredMs: number): void {
    this.#offsets = [...this.#offsets.slice(1 - MAX_OFFSETS), { sentMs, answeredMs, offset }];
  }

  /** Ends the postponement of one key. Undefined if the key was not postponed, or no longer needs to be read. */
  take(name: string, nowMs: number): DueRead | undefined {
    const waiting = this.#waiting.get(name);
    if (waiting === undefined) return undefined;
    this.#waiting.delete(name);
    const { all, last } = waiting;
    const { writes: shownWrites = 0, open } = this.#options.readPolicy.take(name) ?? {};
    const key = open && this.#follow(name, open);
    // The messages count as explained only if their number equals that of the writes shown. Fewer messages prove
    // nothing, because CLIENT TRACKING merges writes in quick succession into one message.
    const writes = all.writes - shownWrites - Number(key !== undefined);
    const isExplained = writes === 0 && (last.writes > 0 || (shownWrites > 0 && !key));
    if (isExplained && !key) return undefined;
    const unexplained = writes > 1 || shownWrites + Number(key !== undefined) === 0 ? all : last;
    const postponed = { untilMs: nowMs, ...this.#offsetsAround(unexplained.afterMs, last.firstMs) };
    // Read the key even though MONITOR explains every message. Redis may have merged a release into the grant's
    // message, so the lock is known to have been held only at the time of its grant.
    if (isExplained)
      return { name, key, change: { ...last, lastMs: undefined, writes: 0, hasEnd: false, postponed } };
    return { name, key, change: { ...unexplained, writes: Math.max(writes, last.writes), postponed } };
  }

  /** Ends the postponements that are due by `untilMs`, and yields the keys that must still be read. */
  *takeDue(nowMs: number, untilMs = nowMs): Iterable<DueRead> {
    for (const [name, { dueMs }] of this.#waiting) {
      const due = dueMs <= untilMs ? this.take(name, nowMs) : undefined;
      if (due) yield due;
    }
  }

  forget(resource: string): void {
    for (const [name, waiting] of this.#waiting)
      if (waiting.resource === resource) this.#waiting.delete(name);
  }

  #claimSpotCheck(resource: string, nowMs: number): boolean {
    const { first, everyMs } = SPOT_CHECKS;
    const checkedMs = Math.max(this.#checkedMs.get(resource) ?? -Infinity, nowMs - first * everyMs) + everyMs;
    if (checkedMs > nowMs) return false;
    this.#checkedMs.set(resource, checkedMs);
    return true;
  }

  /**
   * Adds a hold seen in MONITOR to the known locks, as if its key had been read at its grant. Undefined if the periodic
   * SCAN has found the key meanwhile.
   */
  #follow(name: string, { serverUs, serverId, ...lock }: ShownKey['open'] & {}): KnownKey | undefined {
    const { view, part, serverClock, hasReplicas } = this.#options;
    if (view.get(name)) return undefined;
    const monoMs = serverClock.monoMsAt(serverUs);
    const { leastOffset, mostOffset = UNREAD_OFFSET } = this.#offsetsAround(monoMs, monoMs);
    const time: ChangeTime = {
      monoMs,
      serverUs,
      serverId,
      notBeforeUs: serverUs,
      heardUs: serverUs,
      span: { fromMs: monoMs - CLOCK_ERROR_MS, untilMs: monoMs + CLOCK_ERROR_MS },
      writes: 1,
      ...(hasReplicas() && { leastOffset, offset: mostOffset }),
    };
    return view.followShown(part, name, { ...lock, time }, time);
  }

  #offsetsAround(fromMs: number, untilMs: number): Omit<Postponement, 'untilMs'> {
    const before = this.#offsets.findLast(({ answeredMs }) => answeredMs < fromMs - CLOCK_ERROR_MS);
    const after = this.#offsets.find(({ sentMs }) => sentMs > untilMs + CLOCK_ERROR_MS);
    return { leastOffset: before ? before.offset + 1 : 0, mostOffset: after?.offset };
  }
}
