// Arguments of the lock scripts. A lock has up to two main keys: the lock key stores the holder's owner token, and the
// fence key stores the fencing token of the latest grant.

export interface LockArgs {
  /** Name of the lock key as sent: without the connection's `keyPrefix`. */
  key: string | Buffer;
  /** Name of the fence key as sent, from `fenceKey()`; `null`: without fencing. */
  fenceKey: string | Buffer | null;
  /** The owner token of this hold. Never empty, never shared, never reused. */
  token: string;
  /**
   * How the TTL of the fence key is set; `fence-life.lua` has a worked example.
   * - `auto`: the key expires soon after a release, and stays long only if a lease expired without a release.
   * - `last`: as `auto`, and this renewal counts as the release. A release with `holdAtLeastMs` is sent as a renewal.
   * - undefined: the key stays for `fenceTtlMs`.
   */
  fenceLife?: 'auto' | 'last' | undefined;
  /** Set for reentrant, fair, read/write and Redlock locks, which use the script in `forms/`. */
  form?: FormArgs;
}

/** Further arguments of the script in `forms/`. */
export interface FormArgs {
  /** Names of the lock's fence, sharers, queue and timeouts keys, from `helperKeys()`. */
  readonly helperKeys: readonly (string | Buffer)[];
  /** TTL of the fence key in ms; 0 for a lock without fencing. */
  readonly fenceTtlMs: number;
  /** Time after which a waiter that stops polling is removed from the lock's queue; 0 if the caller does not queue. */
  readonly waiterTimeoutMs: number;
  readonly maxWaiters: number;
}

export interface AcquireArgs extends LockArgs {
  /**
   * Set when the caller enters a read or reentrant lock that it already holds: the owner token of that outer hold.
   * Redis refuses the acquire if the outer hold has ended.
   */
  joinedToken?: string;
  /** Whether a nested read is granted although others wait in the queue. Has no effect without `joinedToken`. */
  passesQueue?: boolean;
  /** How long Redis is asked to keep the lock: an integer, 1 to 86,400,000 ms. */
  leaseMs: number;
  /** How long the fence key outlives the grant: an integer, 1 to 31,622,400,000 ms (366 days). Not used without a fence key. */
  fenceTtlMs: number;
}

export interface RenewArgs extends LockArgs {
  /** New TTL of the lock key, from now: an integer, 1 to 86,400,000 ms. */
  leaseMs: number;
}
