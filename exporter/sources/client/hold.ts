import type { LossFacts } from '../../../contract/loss-cause.js';
import type { MaxHold } from '../../../contract/wire/event.js';
import type { Party, SuspectWindow } from '../../findings/finding.js';
import type { Linked, LinkedList } from '../../model/linked-list.js';
import type { Producer } from './producers.js';

// State of the holds that lock clients report. A hold lasts from the grant of a lock until its holder is done, and its
// "work" is the application code that runs under the lock. Times in µs are on a Redis server's clock. "Awake time" is
// the exporter's monotonic time, not counting pauses of its own process.

/** Boolean flags of a hold, packed into one number. Separate fields would take a quarter of a hold's memory. */
const MARKS = {
  /** The holder's work has finished, successfully or not. */
  settled: 1,
  /** `workedUntilUs` is the real end of the work, accurate to one round trip, and not just a lower bound. */
  endKnown: 2,
  /** Its owner sent a release, or shut down. */
  givenUp: 4,
  /** Redis confirmed the release, so nobody else had the lock in between. */
  returned: 8,
  /** A watchdog renews its lease. */
  watchdog: 16,
  /** Several masters granted the lock with the same token, which a majority lock such as Redlock does on purpose. */
  onManyMasters: 64,
  /**
   * The key was gone before its lease ended, so the lock counts as released although the client did not report that.
   */
  freed: 128,
  /** The key still existed just before its lease ended, so the lock was not released. A later renewal clears it. */
  keptToEnd: 256,
  /** The flags from here to `splitBrain` record which problems were already reported for this hold. */
  overlap: 512,
  loss: 1024,
  abandoned: 2048,
  takenOver: 4096,
  regression: 8192,
  likelySplitBrain: 16_384,
  splitBrain: 32_768,
  /** The hold was evicted from the table. A detector may still refer to it, for an `openOverlap` or a `suspicion`. */
  forgotten: 65_536,
  /** The key that the client reported was checked, and matches the lock id. */
  keyChecked: 131_072,
  /** Its lease was renewed at least once. */
  renewed: 262_144,
  /** The two values of the reported `maxHold`. */
  defaultMaxHold: 524_288,
  setMaxHold: 1_048_576,
} as const;
type HoldMark = keyof typeof MARKS;

/** See {@link Hold}. */
type HoldState = 'unknown' | 'live' | 'lost' | 'silent' | 'ended';

/** The facts that the first report of a hold contains. */
export interface HoldFacts {
  readonly lock: string;
  readonly owner: string;
  readonly resource: string;
  readonly form?: string | undefined;
}

/** A sample on the master found the key of a hold gone, or with another owner. */
interface Suspicion {
  /** Awake time at which the sample was reported. */
  readonly sinceMs: number;
  readonly seenUs: number;
  readonly serverId: string;
  /** Digest of the other owner. */
  readonly found: string | undefined;
  /**
   * One batch that was built after the sample still reported the hold. A second such batch is needed to prove a loss,
   * because a paused client may send a batch before it reads the pending reply to its release.
   */
  isStillHeld: boolean;
}

/**
 * An overlap (another holder got the lock during this hold's work) that was reported, but whose length is not yet
 * known.
 */
interface OpenOverlap {
  /** The period of the overlap and the other holders, as they were last reported. */
  window: SuspectWindow;
  /** Awake times at which the overlap was reported, and at which the exporter learnt that this hold had ended. */
  readonly reportedMs: number;
  endedMs: number | undefined;
}

/**
 * One hold of one lock, merged from reports in whatever order they arrive. A token is never shared or reused, so its
 * digest (`owner`) identifies the hold. The states are:
 *
 * - `unknown`: no report has said yet that the client has the lock.
 * - `live`: a grant, a renewal or the client's full list of holds has said so.
 * - `lost`: the client or the exporter knows that the lock is gone, while the work goes on.
 * - `silent`: the client has sent nothing until after the lease ended. Its next batch makes the hold `live` again.
 * - `ended`: the work has finished, or the client no longer reports the hold. In the second case, a later renewal or
 *   list of holds revives it.
 */
export class Hold implements Linked<Hold> {
  readonly lock: string;
  readonly owner: string;
  readonly resource: string;
  /** The lock type, such as `read` or `reentrant`. Undefined for a plain lock. */
  readonly form: string | undefined;
  /** Sequence number of the hold, in the order in which holds were first reported. */
  readonly order: number;
  /** Awake time at which the hold was first reported, in whole ms. */
  readonly knownMs: number;
  producer: Producer;
  #state: HoldState = 'unknown';

  keyBase64: string | undefined = undefined;
  /** Samples in a row that found its key gone. */
  goneSamples = 0;
  traceId: string | undefined = undefined;
  fence: number | undefined = undefined;
  /** The server that granted the lock. `grantUs` and `leaseEndUs` are on that server's clock. */
  serverId: string | undefined = undefined;
  grantUs: number | undefined = undefined;
  leaseEndUs: number | undefined = undefined;
  leaseMs = 0;
  #leaseEndMs = 0;
  /** The holder was working at least until this time, on the clock of `workedServer`. */
  workedUntilUs: number | undefined = undefined;
  workedServer: string | undefined = undefined;
  /** Redis's clock when it replied to the release. */
  releasedUs: number | undefined = undefined;
  /** When change notifications showed the key gone within its lease. It may have been released. */
  freedUs: number | undefined = undefined;
  /** What its client measured of its loss. */
  measured: LossFacts | undefined = undefined;

  /** Summary of all remembered holds of the same lock. Undefined if this is the lock's only hold. */
  history: LockHistory | undefined = undefined;
  suspicion: Suspicion | undefined = undefined;
  openOverlap: OpenOverlap | undefined = undefined;

  list: LinkedList<Hold> | undefined = undefined;
  previous: Hold | undefined = undefined;
  next: Hold | undefined = undefined;
  #marks = 0;

  constructor(
    { lock, owner, form }: HoldFacts,
    resource: string,
    producer: Producer,
    knownMs: number,
    order: number,
  ) {
    this.lock = lock;
    this.owner = owner;
    this.form = form;
    this.resource = resource;
    this.producer = producer;
    this.knownMs = Math.ceil(knownMs);
    this.order = order;
  }

  get state(): HoldState {
    return this.#state;
  }

  set state(state: HoldState) {
    const wasLive = this.#state === 'live';
    this.#state = state;
    if (wasLive === (state === 'live') || this.is('forgotten')) return;
    this.producer.countLive(this.resource, wasLive ? -1 : 1);
  }

  /** Set if the client has reported the hold as work that a watchdog renews, and that is meant to end. */
  get maxHold(): MaxHold | undefined {
    if (this.is('defaultMaxHold')) return 'default';
    return this.is('setMaxHold') ? 'set' : undefined;
  }

  learnMaxHold(maxHold: MaxHold | undefined): void {
    if (maxHold) this.mark(maxHold === 'set' ? 'setMaxHold' : 'defaultMaxHold');
  }

  /** Latest possible end of the lease, in whole ms of awake time. The lease is counted from when its report arrived. */
  get leaseEndMs(): number {
    return this.#leaseEndMs;
  }

  endLeaseBy(awakeMs: number): void {
    this.#leaseEndMs = Math.ceil(awakeMs);
    if (awakeMs < this.producer.leasesEndFromMs) this.producer.leasesEndFromMs = awakeMs;
  }

  /**
   * Whether this hold began after all known activity of the lock's other holds, so that it cannot conflict with them.
   */
  get isFront(): boolean {
    return this.history === undefined || this.history.isFront(this);
  }

  /**
   * Whether both holds may have the lock at the same time. That is true for two readers, and for two reentrant holds of
   * one owner, which have the same fencing token.
   */
  sharesWith(other: Hold): boolean {
    if (this.form !== other.form) return false;
    if (this.form !== 'reentrant') return this.form === 'read';
    return this.fence === undefined || other.fence === undefined || this.fence === other.fence;
  }

  /** Records the time, the server and the fencing token of the grant. */
  grant(grantUs: number, serverId: string | undefined, fence: number | undefined): void {
    this.grantUs = grantUs;
    this.serverId = serverId;
    this.fence ??= fence;
    this.history?.granted(this);
  }

  /** Records the fencing token, unless it is already known. */
  learnFence(fence: number | undefined): void {
    this.fence ??= fence;
    this.history?.fenced(this.fence);
  }

  /** Records that the holder was working until `untilUs`, on the clock of `serverId`. */
  work(untilUs: number, serverId: string): void {
    this.workedUntilUs = untilUs;
    this.workedServer = serverId;
    this.history?.worked(this);
  }

  is(mark: HoldMark): boolean {
    return (this.#marks & MARKS[mark]) !== 0;
  }

  mark(mark: HoldMark): void {
    this.#marks |= MARKS[mark];
  }

  unmark(mark: HoldMark): void {
    this.#marks &= ~MARKS[mark];
  }
}

/**
 * Summary of the remembered holds of one lock, created when the lock gets its second hold. It tracks the latest time
 * that any of the holds reported. A hold that was granted after that time need not be compared with each of the others,
 * and on a busy lock that is nearly every hold.
 */
export class LockHistory {
  readonly #holds: Hold[];
  /** The lock's holds may have been granted by more than one server. */
  isOnSeveralServers = false;
  /**
   * The hold that was granted after all known activity of the other holds, on one server's clock, if there is such a
   * hold.
   */
  #front: Hold | undefined = undefined;
  /**
   * The server that made the last grant. `#latestUs` is the latest time of any grant or work on that server's clock.
   */
  #serverId: string | undefined = undefined;
  #latestUs = Number.NEGATIVE_INFINITY;
  #highestFence = Number.NEGATIVE_INFINITY;

  /** @param holds the lock's holds, only one so far. `HoldTable` shares this array, and adds further holds to it */
  constructor(holds: Hold[]) {
    this.#holds = holds;
    this.#changeServer(holds[0]?.serverId);
  }

  /**
   * Whether the summary already shows that this hold overlaps no known hold, and that its fencing token is not too low.
   */
  isFront(hold: Hold): boolean {
    return hold === this.#front;
  }

  get size(): number {
    return this.#holds.length;
  }

  /** Removes a hold that is being evicted. */
  remove(hold: Hold): void {
    if (hold === this.#front) this.#front = undefined;
    if (hold === this.#holds.at(-1)) this.#holds.pop();
    else this.#holds.splice(this.#holds.indexOf(hold), 1);
  }

  /** Records a new grant. */
  granted(hold: Hold): void {
    const { grantUs = Number.NEGATIVE_INFINITY, fence } = hold;
    if (hold.serverId !== this.#serverId) {
      this.isOnSeveralServers = true;
      this.#changeServer(hold.serverId, hold);
    }
    const isLater = grantUs >= this.#latestUs && (fence === undefined || fence > this.#highestFence);
    this.#front = isLater ? hold : undefined;
    this.#latestUs = Math.max(this.#latestUs, grantUs);
    // Include the end of the hold's work, which may have been reported before its grant.
    if (hold.workedServer === this.#serverId) this.worked(hold);
    this.fenced(fence);
  }

  fenced(fence: number | undefined): void {
    if (fence !== undefined && fence > this.#highestFence) this.#highestFence = fence;
  }

  /**
   * Records how long the work of a hold ran. A time from another server's clock cannot be compared with the summary, so
   * it clears `#front`, and the holds are then compared one by one.
   */
  worked({ workedUntilUs = Number.NEGATIVE_INFINITY, workedServer }: Hold): void {
    if (workedServer !== this.#serverId) this.#front = undefined;
    else if (workedUntilUs > this.#latestUs) this.#latestUs = workedUntilUs;
  }

  /** Switches to this server's clock, and recomputes the summary from all holds except `granted`. */
  #changeServer(serverId: string | undefined, granted?: Hold): void {
    this.#serverId = serverId;
    this.#latestUs = Number.NEGATIVE_INFINITY;
    for (const hold of this.#holds) {
      if (hold === granted) continue;
      const { grantUs = Number.NEGATIVE_INFINITY, workedUntilUs = Number.NEGATIVE_INFINITY } = hold;
      if (hold.serverId === serverId) this.#latestUs = Math.max(this.#latestUs, grantUs);
      if (hold.workedServer === serverId) this.#latestUs = Math.max(this.#latestUs, workedUntilUs);
      this.fenced(hold.fence);
    }
  }
}

/** Describes the holder for the report of a problem, such as one of the two holders in an overlap. */
export function partyOf({ owner, fence, grantUs, serverId, producer, traceId }: Hold): Party {
  const { name, app, instance } = producer;
  return { owner, fence, grantUs, serverId, producer: name, app, instance, traceId };
}
