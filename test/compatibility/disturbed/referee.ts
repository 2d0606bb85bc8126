import type { Lease } from '../../../client/index.js';
import { type Held, type LockType, leasesOf } from '../../support/lock-types.js';

/** One call for a lock. The entries of a reentrant owner are one call. */
export interface Call {
  readonly type: LockType;
  /** Monotonic time before which `holdAtLeastMs` certainly keeps others out. */
  readonly keptUntilMs?: number;
}

/** Compares each grant with all earlier grants of its key. A slow machine can hide a fault, but cannot make one up. */
export class Referee {
  readonly faults: string[] = [];
  /** Fences that Redis had before the first grant, by key. */
  readonly storedFences = new Map<Lease['key'], number>();
  readonly #grants: { call: Call; lease: Lease }[] = [];

  granted(call: Call, held: Held): void {
    for (const lease of leasesOf(held)) {
      // A lease that is over already may be older than grants that were seen before it.
      if (lease.isValid()) this.#judge(call, lease);
      this.#grants.push({ call, lease });
    }
  }

  #judge(call: Call, lease: Lease): void {
    if (Number(lease.fence) <= (this.storedFences.get(lease.key) ?? 0))
      this.faults.push(`${lease.key}: not above the stored fence: ${call.type} ${lease.fence}`);
    for (const earlier of this.#grants.filter((grant) => grant.lease.key === lease.key)) {
      const fault = (what: string) =>
        this.faults.push(
          `${lease.key}: ${what}: ${earlier.call.type} ${earlier.lease.fence}, then ${call.type} ${lease.fence}`,
        );
      const rise = Number(lease.fence) - Number(earlier.lease.fence);
      if (call === earlier.call) {
        if (rise !== 0) fault('an inner entry got another fence');
      } else if (call.type === 'read' && earlier.call.type === 'read') {
        if (rise < 0) fault('the fence fell');
      } else {
        if (rise <= 0) fault('the fence did not rise');
        if (earlier.lease.isValid()) fault('two valid leases');
        if (performance.now() < (earlier.call.keptUntilMs ?? 0)) fault('granted within holdAtLeastMs');
      }
    }
  }
}
