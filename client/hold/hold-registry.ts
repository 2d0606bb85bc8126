import type { Hold as HoldReport } from '../../contract/wire/batch.js';
import { maxHoldOf } from '../acquire/acquire-event.js';
import type { RedisRun, RedisRuns } from '../redis/redis-run.js';
import { NOT_LISTED, Roster } from '../roster.js';
import { IdleWaiters } from '../scheduling/idle-waiters.js';
import type { HeldLock } from './held-lock.js';
import type { HoldingClient } from './overdue-holds.js';

/**
 * Shortest time between two searches for holds whose lease has ended, so that many losses in a row do not each scan all
 * holds.
 */
const SEARCH_GAP_MS = 10;
/** Up to this many holds are cheap enough to scan many times a second. */
const FEW_HOLDS = 64;

/**
 * The locks that one client holds, which its heartbeats report to the exporter. Even a lost hold stays listed until its
 * release is reported, or until the client stops waiting for that release.
 */
export class HoldRegistry implements HoldingClient {
  rosterIndex = NOT_LISTED;
  #nextSearchMs = Number.NEGATIVE_INFINITY;
  readonly #holds = new Roster<HeldLock>();
  /** The holds of reentrant locks, one for each acquire, by lock id and owner. */
  readonly #entries = new Map<string, Set<HeldLock>>();
  readonly #unreported = new WeakSet<HeldLock>();
  readonly #clients: Roster<HoldingClient>;
  readonly #onSooner: (leaseMs: number) => void;
  readonly #idleWaiters = new IdleWaiters();
  #awaited: { readonly holds: Set<HeldLock>; resolve(): void } | undefined;
  /** Lower bound of all leases. Stale after the shortest hold has ended, until the next full scan. */
  #shortestMs = Number.POSITIVE_INFINITY;

  /**
   * @param clients the process's list of clients that hold locks. This registry is in it while it has holds
   * @param onSooner called for a first hold, and for one with a shorter lease, because heartbeats and measurements of
   *   the event loop may be due sooner
   */
  constructor(clients: Roster<HoldingClient>, onSooner: (leaseMs: number) => void) {
    this.#clients = clients;
    this.#onSooner = onSooner;
  }

  get size(): number {
    return this.#holds.size;
  }

  /** Whether any hold is neither lost nor released. */
  get hasHeld(): boolean {
    for (const { isHeld } of this.#holds) if (isHeld) return true;
    return false;
  }

  /**
   * Returns the shortest lease among the holds. Scans all holds, so call it once per heartbeat and not for each lock.
   */
  findShortestLeaseMs(): number | undefined {
    if (this.#holds.size === 0) return undefined;
    let shortestMs = Number.POSITIVE_INFINITY;
    for (const { term } of this.#holds) shortestMs = Math.min(shortestMs, term.leaseMs);
    this.#shortestMs = shortestMs;
    return shortestMs;
  }

  /** Like {@link findShortestLeaseMs}, but always cheap. Among many holds, it may be that of a hold that has ended. */
  estimateShortestLeaseMs(): number | undefined {
    return this.#holds.size <= FEW_HOLDS ? this.findShortestLeaseMs() : this.#shortestMs;
  }

  /** Shortest lease among the valid holds. Scans all holds, so call it only once per reconnect attempt. */
  findShortestValidMs(): number | undefined {
    let shortestMs: number | undefined;
    for (const hold of this.#holds) {
      if (hold.isValid()) shortestMs = Math.min(shortestMs ?? hold.term.leaseMs, hold.term.leaseMs);
    }
    return shortestMs;
  }

  /** Least time left among the valid holds; Infinity without any. Scans all holds, so call it only for a failure. */
  findLeastLeftMs(): number {
    return this.list().reduce((ms, hold) => Math.min(ms, hold.remainingMs() || ms), Number.POSITIVE_INFINITY);
  }

  /** Whether one hold of this lock has lasted since that monotonic time. Scans all holds, so call it only for a failure. */
  hasHeldSince(lock: string, sinceMs: number): boolean {
    for (const { identity, grant, isHeld } of this.#holds)
      if (isHeld && grant.time.receivedMs <= sinceMs && identity.name.lock === lock) return true;
    return false;
  }

  reportOverdue(): void {
    const [first] = this.#holds;
    if (first === undefined) return;
    const nowMs = first.now();
    if (nowMs < this.#nextSearchMs) return;
    for (const hold of this.#holds.list()) hold.reportIfOverdue(nowMs);
    this.#nextSearchMs = first.now() + SEARCH_GAP_MS;
  }

  abortIdleWork(): void {
    for (const hold of this.#holds) hold.abortIdleWork();
  }

  has(hold: HeldLock): boolean {
    return this.#holds.has(hold);
  }

  /** One owner's holds of a reentrant lock whose work is still running. */
  entriesOf(lock: string, ownerDigest: string): HeldLock[] {
    return [...(this.#entries.get(lock + ownerDigest) ?? [])].filter(({ isSettled }) => !isSettled);
  }

  add(hold: HeldLock): void {
    this.#holds.add(hold);
    const owner = ownerKeyOf(hold);
    if (owner !== undefined) this.#entries.set(owner, (this.#entries.get(owner) ?? new Set()).add(hold));
    if (this.#holds.size === 1) {
      this.#shortestMs = Number.POSITIVE_INFINITY;
      this.#clients.add(this);
    }
    this.leaseChanged(hold);
  }

  delete(hold: HeldLock): void {
    this.#holds.delete(hold);
    if (this.#holds.size === 0) this.#clients.delete(this);
    const owner = ownerKeyOf(hold);
    if (owner !== undefined) {
      const entries = this.#entries.get(owner);
      if (entries?.delete(hold) && entries.size === 0) this.#entries.delete(owner);
    }
    this.#idleWaiters.notify(this.#holds.size);
    if (this.#awaited?.holds.delete(hold) && this.#awaited.holds.size === 0) this.#awaited.resolve();
  }

  /** Resolves as soon as these holds have been removed. Only one caller may wait at a time. */
  whenGone(holds: readonly HeldLock[]): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { holds: new Set(holds.filter((hold) => this.has(hold))), resolve };
      if (this.#awaited.holds.size === 0) resolve();
    });
  }

  /** Resolves as soon as there is no hold. */
  whenEmpty(): Promise<void> {
    return this.#idleWaiters.wait(this.#holds.size);
  }

  /** To be called when the lease of a registered hold has changed. */
  leaseChanged({ term }: HeldLock): void {
    if (term.leaseMs >= this.#shortestMs) return;
    this.#shortestMs = term.leaseMs;
    this.#onSooner(term.leaseMs);
  }

  /** Returns a copy, because holds may end during iteration. */
  list(): HeldLock[] {
    return this.#holds.list();
  }

  /** Leaves a hold out of {@link reports} from now on. Returns false if it was left out already. */
  stopReporting(hold: HeldLock): boolean {
    if (this.#unreported.has(hold)) return false;
    this.#unreported.add(hold);
    return true;
  }

  /** All holds as heartbeats report them. Each is read when the iterator reaches it, and skipped if it has ended by then. */
  *reports(redisRuns: RedisRuns): Iterable<HoldReport> {
    for (const hold of this.#holds.list()) {
      if (hold.rosterIndex === NOT_LISTED || this.#unreported.has(hold)) continue;
      yield reportOf(hold, redisRuns.current, hold.now());
    }
  }
}

function ownerKeyOf({ identity, grant: { plan } }: HeldLock): string | undefined {
  return plan.ownerDigest && identity.name.lock + plan.ownerDigest;
}

function reportOf(
  { identity, grant, term, knownLoss }: HeldLock,
  current: RedisRun,
  nowMs: number,
): HoldReport {
  const { name, owner, fence, form } = identity;
  const { id } = grant.grantedBy;
  const maxHold = maxHoldOf(grant.plan);
  return {
    lock: name.lock,
    owner,
    resource: name.resource,
    ...(fence === undefined ? {} : { fence }),
    ...(form === undefined ? {} : { form }),
    grantUs: grant.grantUs,
    ...(id === undefined || id === current.id ? {} : { serverId: id }),
    leaseMs: term.leaseMs,
    // Report 0 for a lost hold even if its local deadline has not passed. If the loss event was dropped, this is the
    // only way for the exporter to learn of the loss.
    leftMs: knownLoss === undefined ? Math.max(0, Math.round(term.endMs - nowMs)) : 0,
    renewals: term.renewals,
    ...(maxHold && { maxHold }),
    ...(name.keyBase64 === undefined ? {} : { keyBase64: name.keyBase64 }),
    ...(name.batchKey?.guessedResource === undefined ? {} : { isResourceGuessed: true }),
    ...(name.batchKey?.isResourceChosen && { isResourceChosen: true }),
  };
}
