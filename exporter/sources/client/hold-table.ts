import { isShared } from '../../../contract/forms.js';
import { MAX_OTHERS, type Others, type Party } from '../../findings/finding.js';
import { LinkedList } from '../../model/linked-list.js';
import { Hold, type HoldFacts, LockHistory, partyOf } from './hold.js';
import type { Producer } from './producers.js';

/** Limits on the holds and lock clients that the exporter remembers. Above a limit, the oldest entry is evicted. */
export interface LedgerLimits {
  /** Maximum number of holds that have not ended. */
  readonly maxHolds: number;
  /** Maximum number of holds that have ended, and are kept for reports that come late. */
  readonly maxEnded: number;
  readonly maxProducers: number;
}

/** Numbers of evicted items, by table. */
export interface Evicted {
  holds: number;
  ended: number;
  producers: number;
}

/** Maximum number of holds that are remembered for one lock, including those that have ended. */
export const HOLDS_PER_LOCK = 12;
/**
 * Higher limit for a lock that has many holds at once (readers or reentrant holds). It applies while none has ended.
 */
const SHARED_HOLDS_PER_LOCK = 128;
/**
 * Active holds may exceed their limit by this share before eviction starts. They are evicted in bulk, because each
 * eviction iterates over the table.
 */
const EVICT_SHARE = 1 / 16;
/** An ended hold is remembered this long after its lease, unless it is evicted: late reports and samples refer to it. */
const KEEP_ENDED_MS = 600_000;
/** Maximum number of ended holds that one call of `age` checks. It is called once a second. */
const MAX_CHECKS = 1000;

/** Maximum number of resource names that are interned. More distinct names than this suggest forged events. */
const MAX_INTERNED = 1024;

const NO_HOLDS: readonly Hold[] = Object.freeze([]);

/**
 * The holds that lock clients (`Producer`) have reported, indexed by owner and by lock. A hold is active until it has
 * ended, and active holds are also indexed by client.
 */
export class HoldTable {
  #limits: LedgerLimits;
  /** All holds by the digest of their token, in the order in which they were first reported. */
  readonly #byOwner = new Map<string, Hold>();
  /** The holds of each lock, the newest first. Most locks have one hold, which is stored without an array. */
  readonly #byLock = new Map<string, Hold | Hold[]>();
  readonly #resources = new Map<string, string>();
  readonly #active = new Map<Producer, LinkedList<Hold>>();
  /** The ended holds, in the order in which they ended, except for holds that {@link age} moved to the back. */
  readonly #ended = new LinkedList<Hold>();
  /** Cache of the last lookup, because consecutive events are often about the same hold. */
  #found: Hold | undefined = undefined;
  readonly #forgottenGrants = new ForgottenGrants();
  readonly #evicted: Evicted;
  #order = 0;

  constructor(limits: LedgerLimits, evicted: Evicted) {
    this.#limits = limits;
    this.#evicted = evicted;
  }

  get activeCount(): number {
    return this.#byOwner.size - this.#ended.size;
  }

  get endedCount(): number {
    return this.#ended.size;
  }

  get lockCount(): number {
    return this.#byLock.size;
  }

  /** Active holds evicted since the start. */
  get evictedActive(): number {
    return this.#evicted.holds;
  }

  /** The sequence number (`Hold.order`) of the hold that was added last. */
  get lastOrder(): number {
    return this.#order;
  }

  /** Clients that have active holds, or had some. */
  producers(): Iterable<Producer> {
    return this.#active.keys();
  }

  /** The active holds of a client. They may end while they are iterated. */
  activeOf(producer: Producer): Iterable<Hold> {
    return this.#active.get(producer) ?? NO_HOLDS;
  }

  hasActive(producer: Producer): boolean {
    return (this.#active.get(producer)?.size ?? 0) > 0;
  }

  find(owner: string): Hold | undefined {
    if (this.#found?.owner === owner) return this.#found;
    const hold = this.#byOwner.get(owner);
    if (hold) this.#found = hold;
    return hold;
  }

  /** The remembered holds of a lock, the youngest first. */
  holdsOf(lock: string): readonly Hold[] {
    const holds = this.#byLock.get(lock) ?? NO_HOLDS;
    return holds instanceof Hold ? [holds] : holds;
  }

  /** Ids of the locks that have at least one hold for which `isWanted` is true. */
  locksWith(isWanted: (hold: Hold) => boolean): string[] {
    const locks: string[] = [];
    this.#byLock.forEach((holds, lock) => {
      if (holds instanceof Hold ? isWanted(holds) : holds.some(isWanted)) locks.push(lock);
    });
    return locks;
  }

  /** Holders that were granted the lock after `hold` and before `untilUs`, but were evicted while `hold` was active. */
  forgottenDuring(hold: Hold, serverId: string | undefined, untilUs: number): Others {
    return this.#forgottenGrants.during(hold, serverId, untilUs);
  }

  /** Adds a hold, as active. */
  add(facts: HoldFacts, producer: Producer, nowMs: number): Hold {
    this.#order += 1;
    const hold = new Hold(facts, this.#internResource(facts.resource), producer, nowMs, this.#order);
    this.#byOwner.set(hold.owner, hold);
    this.#found = hold;
    this.#activate(hold, producer);
    const holds = this.#byLock.get(hold.lock);
    if (holds) this.#addToLock(hold, holds);
    else this.#byLock.set(hold.lock, hold);
    this.#evictActive();
    return hold;
  }

  /** Marks a hold as ended, and moves it to the back of the list of ended holds. */
  end(hold: Hold): void {
    hold.state = 'ended';
    if (hold.is('forgotten')) return;
    this.#ended.add(hold);
    this.#evictEnded();
  }

  limitTo(limits: Partial<LedgerLimits>): void {
    this.#limits = { ...this.#limits, ...limits };
    this.#evictEnded();
    this.#evictActive();
  }

  /** Makes an ended hold active again, because its client has reported that it still holds the lock. */
  revive(hold: Hold, producer: Producer): void {
    if (hold.is('forgotten')) return;
    hold.producer = producer;
    this.#activate(hold, producer);
    this.#evictActive();
  }

  /** Removes a client from the index. The caller must have ended its holds. */
  removeProducer(producer: Producer): void {
    this.#active.delete(producer);
  }

  /**
   * Removes ended holds after `KEEP_ENDED_MS`, starting with the hold that ended first. A hold whose lease is still
   * running is moved to the back of the list, so that it does not block the others.
   */
  age(nowMs: number): void {
    let checks = Math.min(this.#ended.size, MAX_CHECKS);
    for (const hold of this.#ended) {
      if (checks === 0) return;
      checks -= 1;
      if (Math.max(hold.leaseEndMs, hold.knownMs) + KEEP_ENDED_MS < nowMs) this.#forget(hold);
      else if (hold.leaseEndMs <= nowMs) return;
      else this.#ended.add(hold);
    }
  }

  /** Interns the name, because each report brings its own copy. */
  #internResource(resource: string): string {
    const known = this.#resources.get(resource);
    if (known !== undefined) return known;
    if (this.#resources.size < MAX_INTERNED) this.#resources.set(resource, resource);
    return resource;
  }

  #addToLock(hold: Hold, known: Hold | Hold[]): void {
    const holds = known instanceof Hold ? [known] : known;
    if (holds !== known) this.#byLock.set(hold.lock, holds);
    const [youngest] = holds;
    if (youngest) youngest.history ??= new LockHistory(holds);
    hold.history = youngest?.history;
    holds.unshift(hold);
    if (holds.length > HOLDS_PER_LOCK) this.#evictFrom(holds);
  }

  #activate(hold: Hold, producer: Producer): void {
    let holds = this.#active.get(producer);
    if (!holds) {
      holds = new LinkedList();
      this.#active.set(producer, holds);
    }
    holds.add(hold);
  }

  #evictEnded(): void {
    while (this.#ended.size > this.#limits.maxEnded && this.#ended.first) {
      this.#forget(this.#ended.first);
      this.#evicted.ended += 1;
    }
  }

  /** Evicts the active holds that became known first. */
  #evictActive(): void {
    const { maxHolds } = this.#limits;
    if (this.activeCount <= maxHolds + Math.floor(maxHolds * EVICT_SHARE)) return;
    for (const hold of this.#byOwner.values()) {
      if (this.activeCount <= maxHolds) return;
      if (hold.state === 'ended') continue;
      this.#forget(hold);
      this.#evicted.holds += 1;
    }
  }

  /**
   * Evicts the oldest ended hold of a lock. That is routine on a busy lock, so only evicted active holds are counted.
   */
  #evictFrom(holds: readonly Hold[]): void {
    const oldest = holds.length - 1;
    let index = oldest;
    while (index > 0 && holds[index]?.state !== 'ended') index -= 1;
    // If no older hold has ended, evict the oldest. Never evict the hold at index 0, which was just added.
    if (index === 0) index = oldest;
    const evicted = holds[index];
    if (!evicted) return;
    if (evicted.state !== 'ended' && isShared(evicted.form) && holds.length <= SHARED_HOLDS_PER_LOCK) return;
    if (evicted.state !== 'ended') this.#evicted.holds += 1;
    for (let older = oldest; older > index; older -= 1) {
      const hold = holds[older];
      if (hold) this.#forgottenGrants.add(hold, evicted);
    }
    this.#forget(evicted);
  }

  #forget(hold: Hold): void {
    this.#forgottenGrants.delete(hold);
    hold.list?.remove(hold);
    if (hold.state === 'live') hold.producer.countLive(hold.resource, -1);
    hold.mark('forgotten');
    this.#byOwner.delete(hold.owner);
    if (hold === this.#found) this.#found = undefined;
    const { history } = hold;
    if (!history || history.size === 1) this.#byLock.delete(hold.lock);
    history?.remove(hold);
    hold.history = undefined;
  }
}

const NONE: Others = Object.freeze({ others: [], moreOthers: 0 });
/**
 * Maximum number of evicted grants of which only the time is kept, after the first `MAX_OTHERS` that keep their
 * holder's details.
 */
const MAX_TIMES = 256;

/**
 * The evicted grants that followed one hold, in decreasing detail: the first few with their holders (`named`), further
 * ones only as times (`grantsUs`), and the `rest` only as a count.
 */
interface LaterGrants {
  readonly named: Party[];
  readonly grantsUs: number[];
  rest: number;
}

/**
 * Summarises holds that were evicted while an earlier hold of the same lock was still active. If the earlier hold later
 * turns out to have overlapped them, the summary shows when the overlap began and who else had the lock. It is usually
 * empty, because a lock's oldest hold has nearly always ended.
 */
class ForgottenGrants {
  readonly #byHold = new Map<Hold, LaterGrants>();

  /** Records the grant of `later`, which is being evicted, for the older and still active `hold`. */
  add(hold: Hold, later: Hold): void {
    const { grantUs } = later;
    if (grantUs === undefined || !isGrantedAfter(later, hold) || later.sharesWith(hold)) return;
    let grants = this.#byHold.get(hold);
    if (!grants) {
      grants = { named: [], grantsUs: [], rest: 0 };
      this.#byHold.set(hold, grants);
    }
    if (grants.named.length < MAX_OTHERS) grants.named.push(partyOf(later));
    else if (grants.grantsUs.length < MAX_TIMES) grants.grantsUs.push(grantUs);
    else grants.rest += 1;
  }

  /**
   * The evicted grants that the server of `hold` made after `hold` and before `untilUs`, in the order of their
   * eviction.
   */
  during(hold: Hold, serverId: string | undefined, untilUs: number): Others {
    const grants = this.#byHold.get(hold);
    if (!grants || hold.serverId !== serverId) return NONE;
    const { named, grantsUs, rest } = grants;
    const others = named.filter(({ grantUs = untilUs }) => grantUs < untilUs);
    const timed = grantsUs.filter((us) => us < untilUs).length;
    return { others, moreOthers: timed + (timed === MAX_TIMES ? rest : 0) };
  }

  /** Drops the grants that were recorded for a hold, because that hold is itself being removed. */
  delete(hold: Hold): void {
    if (this.#byHold.size > 0) this.#byHold.delete(hold);
  }
}

function isGrantedAfter(later: Hold, hold: Hold): boolean {
  if (later.serverId !== hold.serverId) return false;
  return later.grantUs !== undefined && hold.grantUs !== undefined && later.grantUs > hold.grantUs;
}
