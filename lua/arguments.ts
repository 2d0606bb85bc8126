export interface LockArgs {
  /** Name of the lock key as sent: without the connection's `keyPrefix`. */
  key: string | Buffer;
  /** Name of the fence key as sent, from `fenceKey()`; `null`: without fencing. */
  fenceKey: string | Buffer | null;
  /** The owner token of this hold. Never empty, never shared, never reused. */
  token: string;
  /**
   * `auto`: the fence key stays long only after a grant that was not released, see `fence-life.lua`. `last`: the same, for a
   * renewal that counts as the release. Undefined: it stays for `fenceTtlMs`.
   */
  fenceLife?: 'auto' | 'last' | undefined;
  /** Present for the forms of locks that have their own script. */
  form?: FormArgs;
}

/** Further arguments of the script in `forms/`. */
export interface FormArgs {
  /** From `helperKeys()`. */
  readonly helperKeys: readonly (string | Buffer)[];
  /** 0: without a fence. */
  readonly fenceTtlMs: number;
  /** 0: the caller does not join a queue. */
  readonly waiterTimeoutMs: number;
  readonly maxWaiters: number;
}

export interface AcquireArgs extends LockArgs {
  /** For a shared lock: the token of the caller's own hold. The lock is granted only while that hold lasts. */
  joinedToken?: string;
  /** How long Redis is asked to keep the lock: an integer, 1 to 86,400,000 ms. */
  leaseMs: number;
  /** How long the fence key outlives the grant: an integer, 1 to 31,622,400,000 ms (366 days). Not used without a fence key. */
  fenceTtlMs: number;
}

export interface RenewArgs extends LockArgs {
  /** New remaining life, from now: an integer, 1 to 86,400,000 ms. */
  leaseMs: number;
}
