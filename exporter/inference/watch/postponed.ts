import { BoundedMap } from '../../model/bounded-map.js';
import type { ChangeTime } from '../../sources/keys/expired-or-released.js';
import { type KeyspaceView, UNREAD_OFFSET } from '../../sources/keys/keyspace.js';
import type { KeyspacePart, KnownKey, LockReading } from '../../sources/keys/known-key.js';
import { addChange, type Change, type Postponement } from './change.js';
import type { ServerClock } from './server-clock.js';

/** Says which changes the watch need not read at once, and what other sources have shown of them. */
export interface ReadPolicy {
  /** How long a change of this resource may wait for its reading; 0 if it may not. */
  waitMs(resource: string): number;
  /** Whether a hold that is over when its key is read counts as released. */
  countsShortHold(name: string, resource: string): boolean;
  /** Removes and returns what the trace or a lock client has shown of a key. */
  take(name: string): ShownKey | undefined;
}

export interface ShownKey {
  /** The grants, renewals and releases of the holds that are over. Those holds are counted. */
  readonly writes: number;
  /** The grant of a hold that is still open, by Redis's clock. The watch must follow it from now on. */
  readonly open: (Omit<LockReading, 'time'> & { serverUs: number; serverId: string | undefined }) | undefined;
}

/** A key whose wait is over, and which the reader must still read. */
export interface Rest {
  readonly name: string;
  /** The open hold that another source has handed over. */
  readonly key: KnownKey | undefined;
  /** The messages that no source has explained. It has none if the key is read only to check the hand-over. */
  readonly change: Change;
}

interface PostponedOptions {
  readonly readPolicy: ReadPolicy;
  readonly view: KeyspaceView;
  readonly part: KeyspacePart;
  readonly serverClock: ServerClock;
  readonly hasReplicas: () => boolean;
}

interface Waiting {
  readonly resource: string;
  readonly dueMs: number;
  all: Change;
  last: Change;
}

/**
 * Holds of each resource that are read at once all the same: a first few, and then one at this interval. They show how its
 * locks are stored, whether the trace recognises them, and whether their client is heard.
 */
const SPOT_CHECKS = { first: 20, everyMs: 5000 };
const MAX_RESOURCES = 10_000;
/** Margin for a time that is converted from Redis's clock, which is known only to within a round trip. */
const CLOCK_ERROR_MS = 10;
/** Readings of the replication offset that are kept. They cover the longest wait. */
const MAX_OFFSETS = 32;

/**
 * The changes of one stream whose reading waits, because most holds end soon. A hold that the trace or a lock client has
 * shown from grant to release is then not read at all. Each message that they do not explain is read after the wait, so
 * no hold depends on them alone.
 */
export class PostponedChanges {
  readonly #options: PostponedOptions;
  readonly #waiting = new Map<string, Waiting>();
  /** By resource: the time up to which its spot checks are used up. */
  readonly #checkedMs = new BoundedMap<string, number>(MAX_RESOURCES);
  #offsets: { readonly sentMs: number; readonly answeredMs: number; readonly offset: number }[] = [];

  constructor(options: PostponedOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Takes one message about a key that the watch does not follow. Returns false if the key must be read now. */
  add(name: string, resource: string, message: Change): boolean {
    const waiting = this.#waiting.get(name);
    if (waiting) {
      waiting.all = addChange(waiting.all, message);
      waiting.last = message;
      return true;
    }
    const waitMs = this.#options.readPolicy.waitMs(resource);
    if (waitMs === 0 || this.#claimSpotCheck(resource, message.firstMs)) return false;
    this.#waiting.set(name, { resource, dueMs: message.firstMs + waitMs, all: message, last: message });
    return true;
  }

  /** A failover keeps the holds up to some replication offset, so each write needs the offsets around it. */
  offsetRead(offset: number, sentMs: number, answeredMs: number): void {
    this.#offsets = [...this.#offsets.slice(1 - MAX_OFFSETS), { sentMs, answeredMs, offset }];
  }

  /** Ends the wait of one key. Undefined if it has none, or nothing is left to do. */
  take(name: string, nowMs: number): Rest | undefined {
    const waiting = this.#waiting.get(name);
    if (waiting === undefined) return undefined;
    this.#waiting.delete(name);
    const { all, last } = waiting;
    const { writes: shownWrites = 0, open } = this.#options.readPolicy.take(name) ?? {};
    const key = open && this.#follow(name, open);
    // Tracking reports writes in quick succession as one, so fewer messages than writes explain nothing either.
    const writes = all.writes - shownWrites - Number(key !== undefined);
    const isExplained = writes === 0 && (last.writes > 0 || (shownWrites > 0 && !key));
    if (isExplained && !key) return undefined;
    const unexplained = writes > 1 || shownWrites + Number(key !== undefined) === 0 ? all : last;
    const postponed = { untilMs: nowMs, ...this.#offsetsAround(unexplained.afterMs, last.firstMs) };
    // The grant's message may stand for the release too, so the key is known to be held only at that time.
    if (isExplained)
      return { name, key, change: { ...last, lastMs: undefined, writes: 0, hasEnd: false, postponed } };
    return { name, key, change: { ...unexplained, writes: Math.max(writes, last.writes), postponed } };
  }

  /** Ends the waits that are over by `untilMs`. */
  *takeDue(nowMs: number, untilMs = nowMs): Iterable<Rest> {
    for (const [name, { dueMs }] of this.#waiting) {
      const rest = dueMs <= untilMs ? this.take(name, nowMs) : undefined;
      if (rest) yield rest;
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

  /** Adds a hold to the view as if its key had been read at its grant. Undefined if a sweep has found it meanwhile. */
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
