// A service finds the Sentinels in the variable SENTINELS, and its rows of the lock table in LOCKS, as JSON.
// It prints "ready", then reads one command and prints one report per line. On SIGTERM it finishes its holds.
import type { Resource } from '../locks.js';

/** Work under one lock. */
export interface Task {
  readonly resource: Resource;
  readonly key: string;
  readonly workMs: number;
  /** Name of the scripted hold; empty for ordinary work. */
  readonly label: string;
  /** Go can `renew` the lease, or `cancel` the request before its release. BullMQ can `block` its event loop. */
  readonly mode?: 'renew' | 'cancel' | 'block';
}

/** `hold` retries until it gets the lock, and `try` (Python only) asks once. `idle` suspends the ordinary work. */
export type Command = ({ readonly action: 'hold' | 'try' } & Task) | { readonly action: 'idle' | 'resume' };

/** `gone` means that the lock no longer belonged to the caller. */
export type Result = 'ok' | 'refused' | 'gone' | 'error';

/** One call of a lock library, with the wall times of its start and end. */
export interface Report extends Pick<Task, 'resource' | 'key' | 'label'> {
  readonly call: 'acquire' | 'renew' | 'release';
  readonly result: Result;
  readonly fromMs: number;
  readonly atMs: number;
}
