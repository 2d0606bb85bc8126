import type { LeaseLostError } from '../errors.js';
import { dispose, holdOf, type Lease, releaseAll } from '../hold/lease.js';
import { WorkSignal } from '../hold/work-signal.js';
import { invalidOption } from '../options/option-checks.js';
import type { LockKey } from '../options/options.js';
import type { CheckResult, ReleaseResult, RenewResult } from '../results.js';

/** Several locks that were granted together. The set is lost as soon as one of them is. */
export class MultiLease implements AsyncDisposable {
  readonly #leases: readonly Lease[];
  #signal: WorkSignal | undefined;

  /** Made by the lock client. */
  constructor(leases: readonly Lease[]) {
    this.#leases = leases;
  }

  /** One lease for each distinct key, in the order in which they were taken. */
  get leases(): readonly Lease[] {
    return this.#leases;
  }

  /**
   * Returns the lease of one key. Use it to read `fence`, because each lock has its own fencing token.
   * @throws RedisLockError `invalid_option` for a key that is not in the set
   */
  of(key: LockKey): Lease {
    const lease = this.#leases.find((one) => Buffer.from(one.key).equals(Buffer.from(key)));
    if (lease === undefined) throw invalidOption('key must be one of the keys that were locked');
    return lease;
  }

  /** Aborted as soon as the signal of one of the leases is. */
  get signal(): AbortSignal {
    const holds = this.#leases.map(holdOf);
    for (const hold of holds) hold.checkDeadline(hold.now());
    if (this.#signal === undefined) {
      this.#signal = new WorkSignal();
      for (const hold of holds) hold.addSignal(this.#signal);
    }
    return this.#signal.signal;
  }

  /** The loss of the first lock that was lost; undefined when none was. */
  get loss(): LeaseLostError | undefined {
    return this.#leases.find(({ loss }) => loss !== undefined)?.loss;
  }

  /** Whether all leases are certainly still valid. */
  isValid(): boolean {
    return this.#leases.map((lease) => lease.isValid()).every(Boolean);
  }

  /** Time until the first of the leases ends. */
  remainingMs(): number {
    return Math.min(...this.#leases.map((lease) => lease.remainingMs()));
  }

  /** Checks all locks: `held` if all are, otherwise the first other result. */
  async check(): Promise<CheckResult> {
    const results = await Promise.all(this.#leases.map((lease) => lease.check()));
    return firstOtherThan('held', results) ?? { outcome: 'held', leftMs: Math.floor(this.remainingMs()) };
  }

  /** Renews all locks: `renewed` if all were, otherwise the first other result. */
  async renew(leaseMs?: number): Promise<RenewResult> {
    const results = await Promise.all(this.#leases.map((lease) => lease.renew(leaseMs)));
    return firstOtherThan('renewed', results) ?? { outcome: 'renewed', remainingMs: this.remainingMs() };
  }

  /** Releases all locks: `released` if all were, otherwise the first other result. */
  async release(): Promise<ReleaseResult> {
    return firstOtherThan('released', await releaseAll(this.#leases)) ?? { outcome: 'released' };
  }

  /** Reports the business commit for each lock. */
  committed(): void {
    for (const lease of this.#leases) lease.committed();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return dispose(this.#leases, this.#signal);
  }
}

function firstOtherThan<Result extends { outcome: string }>(
  wanted: Result['outcome'],
  results: readonly Result[],
): Result | undefined {
  return results.find(({ outcome }) => outcome !== wanted);
}
