/**
 * Decoded replies of the scripts. Times end in `Us` (microseconds, by Redis's clock) or `Ms` (milliseconds). `leftMs`
 * is the key's remaining life when the script ran; `null` when the key has no expiry.
 */

/** The lock key, or the fence key, holds something that no lock script wrote there (a hash, a list ...). Nothing was changed. */
export interface WrongType {
  word: 'wrong_type';
  of: 'lock' | 'fence';
}

/**
 * The caller does not own the lock: the key is gone (`expired`) or has another owner's token (`stolen`). Nothing was
 * changed. If `latestFence` is above the caller's fencing token, somebody else was granted the lock meanwhile.
 * `latestFence` and `latestGrantUs` are `null` without fencing, and when the fence key is gone or unreadable.
 */
export interface NotOwned {
  word: 'expired' | 'stolen';
  serverUs: number;
  latestFence: number | null;
  latestGrantUs: number | null;
}

/** The lock was free and is now the caller's. `serverUs` is the time of the grant; `fence` is `null` without a fence key. */
export interface Granted {
  word: 'granted';
  serverUs: number;
  fence: number | null;
  /** Number of holds of a shared lock, this one included. */
  holders?: number;
}

/**
 * The lock already holds this very token: an earlier send of the same command was granted. That grant stands, its
 * lease was not extended. `fence` and `grantUs` are that grant's, `null` when the fence key is gone or not used;
 * `serverUs` is the time of this reply.
 */
export interface Own {
  word: 'own';
  serverUs: number;
  fence: number | null;
  grantUs: number | null;
  leftMs: number | null;
  holders?: number;
}

/**
 * The lock is held: by another owner if this is the reply to an acquire, by the caller if it is the reply to a check.
 */
export interface Held {
  word: 'held';
  serverUs: number;
  leftMs: number | null;
  /** The caller's position in the lock's queue, from 1; `null`: the queue is full. */
  position?: number | null;
  /** The caller's ticket in the queue. Readers that enter together have the same ticket. */
  ticket?: number | null;
  /** The ticket that gets the lock next. */
  firstTicket?: number | null;
}

export interface Renewed {
  word: 'renewed';
  serverUs: number;
}

export interface Released {
  word: 'released';
  serverUs: number;
}

export type AcquireReply = Granted | Own | Held | WrongType;
export type RenewReply = Renewed | NotOwned | WrongType;
export type ReleaseReply = Released | NotOwned | WrongType;
export type CheckReply = Held | NotOwned | WrongType;
