import type { DuplicateOutcome, FenceOutcome } from '../../contract/wire/outcomes.js';
import type { ClientContext } from '../client-context.js';
import type { LeaseLostError } from '../errors.js';
import { invalidOption } from '../options/option-checks.js';
import { checkLease, type LockKey } from '../options/options.js';
import type { AcquireFailure, CheckResult, ReleaseResult, RenewResult } from '../results.js';
import type { Hold } from './hold.js';
import { warnOfCommitAfterRelease } from './hold-warnings.js';
import { WorkSignal } from './work-signal.js';

/** How `tryAcquire` ends. */
export type AcquireResult<Held = Lease> =
  { readonly outcome: 'acquired'; readonly lease: Held } | AcquireFailure;

/** Gives the client the hold behind a lease, which applications cannot reach. */
export let holdOf: (lease: Lease) => Hold;

/**
 * Ends a block of `await using`: releases the leases, and throws the first loss unless the block knew how it had fared.
 * @param signal the common signal of a `multi` lock
 */
export let dispose: (leases: readonly Lease[], signal?: WorkSignal) => Promise<void>;

/**
 * A lock that was granted. It is valid only until a deadline, so call `isValid()` before each step,
 * pass `signal` on, and let the storage refuse late writes by `fence`.
 */
export class Lease implements AsyncDisposable {
  readonly #hold: Hold;
  readonly #context: ClientContext;
  #signal: WorkSignal | undefined;
  /** The work has been told that its lock is gone, or has reported what became of its write. */
  #knowsOutcome = false;

  static {
    holdOf = (lease) => lease.#hold;
    dispose = async (leases, signal) => {
      // Asked before the release, because a loss that only the release notices comes too late for the block.
      const knew =
        signal?.hasShownLoss || leases.some((one) => one.#knowsOutcome || one.#signal?.hasShownLoss);
      await releaseAll(leases);
      const lost = leases.find(({ loss }) => loss !== undefined);
      if (lost === undefined) return;
      await lost.#context.events.flushLosses();
      if (!knew) throw lost.loss;
    };
  }

  /** Made by the lock client. */
  constructor(context: ClientContext, hold: Hold) {
    this.#context = context;
    this.#hold = hold;
  }

  /** The lock's key, as given to `acquire`. */
  get key(): LockKey {
    return this.#hold.identity.name.key;
  }

  /** The lock's `resource` label in the metrics. */
  get resource(): string {
    return this.#hold.identity.name.resource;
  }

  /**
   * Fencing token of this grant; null with `fence: false`. It is higher than that of every earlier grant, except that
   * holders who may share the lock, such as readers, get the same token.
   */
  get fence(): number | null {
    return this.#hold.identity.fence ?? null;
  }

  /**
   * Number of holders at this grant, this one included: the readers, or the nested acquires of a reentrant owner. 1 for
   * other lock types.
   */
  get holders(): number {
    return this.#hold.grant.holders;
  }

  /**
   * Aborts when the lock is lost or released, so it is live only while you hold the lock. Its reason is a
   * `LeaseLostError` after a loss, and has the id `lease_released` after a release. A lease that ends aborts it even if
   * Redis is unreachable. If the work of `withLock` rejects, the reason is that error. It has the id `client_closed` if
   * the process is about to exit, or if `close()` has waited `workMs` for a lease from `acquire`.
   */
  get signal(): AbortSignal {
    this.#hold.checkDeadline(this.#hold.now());
    if (this.#signal === undefined) {
      this.#signal = new WorkSignal();
      this.#hold.addSignal(this.#signal);
    }
    return this.#signal.signal;
  }

  /** The cause of the loss; undefined when the lease was not lost. */
  get loss(): LeaseLostError | undefined {
    return this.#hold.loss;
  }

  /**
   * Whether the lease is certainly still valid by this machine's clocks, even after a stall. If the machine may have slept
   * past the end of the lease, returns false until a background check in Redis has confirmed the lock. Also false
   * once `signal` has aborted.
   */
  isValid(): boolean {
    const isValid = this.#hold.isValid() && !this.#hold.isToldToStop;
    if (!isValid) this.#knowsOutcome = true;
    return isValid;
  }

  /** Remaining lease, never more than in Redis; 0 when `isValid()` is false. */
  remainingMs(): number {
    return this.#hold.isToldToStop ? 0 : this.#hold.remainingMs();
  }

  /**
   * Asks Redis whether this lease still owns the lock. Call it before a commit, and commit only on `held`.
   * The lock can still be lost right after the reply, so a fencing token is safer. Never rejects.
   */
  async check(): Promise<CheckResult> {
    const result = await this.#hold.check();
    if (result.outcome !== 'held') this.#knowsOutcome = true;
    return result;
  }

  /**
   * Extends the lease once, from now. It waits for a renewal in flight, and never re-creates an expired key.
   * @param leaseMs the new lease, by default the last one requested
   * @throws RedisLockError `invalid_option`, before anything is sent
   */
  async renew(leaseMs?: number): Promise<RenewResult> {
    const result = await this.#hold.renew(
      leaseMs === undefined ? this.#hold.term.leaseMs : checkLease(leaseMs),
    );
    if (result.outcome !== 'renewed') this.#knowsOutcome = true;
    return result;
  }

  /**
   * Aborts `signal` and releases the lock, once; repeated and concurrent calls share one result. The hold ends at the
   * call, not when Redis replies. Even after a loss it asks Redis and reports the result. Never rejects.
   */
  release(): Promise<ReleaseResult> {
    this.#knowsOutcome = true;
    return this.#hold.release();
  }

  /**
   * Reports that your write is committed. Call it right after the write, so that the exporter can show whether a late
   * holder wrote. A call after the release gives the warning `commit_after_release`.
   */
  committed(): void {
    this.#hold.reportLossOfRunningWork(this.#hold.now());
    const sinceGrantMs = this.#hold.recordWrite('committedMs');
    this.#context.events.emit(this.#hold.identity, { kind: 'commit', sinceGrantMs });
    if (this.#hold.isGivenUp) warnOfCommitAfterRelease(this.#hold, this.#context.warnings);
  }

  /**
   * Reports that your storage checked this lease's fencing token, and accepted or refused the write.
   * @param seen highest fencing token that the storage had seen, a whole number from 0
   * @throws RedisLockError `invalid_option`, also for a lease without a fencing token
   */
  reportFence(outcome: FenceOutcome, seen: number): void {
    if (this.fence === null) throw invalidOption('reportFence needs a lock acquired with fence: true');
    if (!Number.isSafeInteger(seen) || seen < 0) throw invalidOption('seen must be a whole number from 0');
    if (outcome !== 'accepted' && outcome !== 'rejected')
      throw invalidOption('A fencing token is accepted or rejected');
    this.#knowsOutcome = true;
    this.#hold.recordWrite(outcome === 'accepted' ? 'acceptedMs' : 'rejectedMs');
    this.#context.events.emit(this.#hold.identity, { kind: 'fence', outcome, seen });
  }

  /**
   * Reports that a business action ran a second time: idempotency caught it (`absorbed`), or it took effect twice
   * (`unabsorbed`), which pages.
   * @throws RedisLockError `invalid_option`
   */
  reportDuplicate(outcome: DuplicateOutcome): void {
    if (outcome !== 'absorbed' && outcome !== 'unabsorbed')
      throw invalidOption('A duplicate is absorbed or unabsorbed');
    this.#context.events.emit(this.#hold.identity, { kind: 'duplicate', outcome });
  }

  /**
   * `await using`: releases at the end of the block.
   * @throws LeaseLostError when the lease was lost and the block had no way to know. It knows if `signal`, `isValid()`,
   * `check()`, `renew()` or `release()` showed it the loss. A block that has called `reportFence()` gets no error
   * either, because its storage has decided
   */
  [Symbol.asyncDispose](): Promise<void> {
    return dispose([this]);
  }
}

/** Releases leases in the reverse order of their grants, so that the next holder of the first finds the others free. */
export function releaseAll(leases: readonly Lease[]): Promise<ReleaseResult[]> {
  // Losses come first, or the release of another lease would be the reason of their common signal.
  for (const hold of leases.map(holdOf)) hold.checkDeadline(hold.now());
  return Promise.all(leases.toReversed().map((lease) => lease.release()));
}
