import type { Chance } from '../chance.js';
import type { Reply, Words } from '../redis/protocol.js';
import type { ModelScript } from '../redis/script.js';
import type { Scenario } from '../scenario.js';
import type { AppProcess } from './process.js';

export type Send = (...words: Words) => Promise<Reply>;

/** A thread of an application, as its lock library sees it. */
export interface Caller {
  readonly process: AppProcess;
  /** Unique within its process. */
  readonly thread: number;
  readonly chance: Chance;
  /** Sends one command on any connection. */
  readonly send: Send;
  /** Sends several commands on one connection. */
  session<T>(run: (send: Send) => Promise<T>): Promise<T>;
  /** Subscribes on the process's connection for channels. Call the result to unsubscribe. */
  subscribe(channel: string, onMessage: () => void): () => void;
  /** Posts a batch of events to the exporter. Undefined while that is not running. */
  report(body: unknown): { readonly status: number; readonly body: unknown } | undefined;
}

export interface LockRequest {
  readonly key: string;
  readonly leaseMs: number;
  readonly waitMs: number;
  /** The holder will leave the lock to expire. */
  readonly isLeftToExpire?: boolean;
}

export interface Lock {
  /** Keeps the lock for further work, by a renewal if need be. False if it is lost. */
  keep(): Promise<boolean>;
  /** @param by another caller than the holder releases a marker */
  release(by: Caller): Promise<unknown>;
  /** Writes the result of the work, if the lock still has its token. */
  save?(by: Caller, check: NonNullable<Scenario['checksToken']>): Promise<unknown>;
  /** The work has ended, and the key stays. Most libraries need no call for that. */
  leave?(): Promise<unknown>;
}

/** A lock library in the hands of one caller. */
export interface Locker {
  /** Undefined if the lock was refused. */
  acquire(request: LockRequest): Promise<Lock | undefined>;
  /** Before the process exits in good order. */
  close?(): Promise<void>;
}

/** The commands by which a library takes and releases a lock, and what they reveal of a late holder. */
export interface Recipe {
  /** The key of a lock, as users of the library name it. */
  readonly keyOf: (resource: string, id: number | string) => string;
  /** What a late holder sends: `report`, a report to the exporter; `command`, one without a random token. */
  readonly lateSign: 'report' | 'token' | 'command' | 'nothing';
  /** Many calls write the same value, so retries cannot be told from new calls. */
  readonly repeatsValue?: boolean;
  /** Its locks show which process holds them. */
  readonly namesProcess?: boolean;
  /** It renews by itself, and with this lease whatever the caller asks for. */
  readonly watchdogLeaseMs?: number;
  readonly scripts: readonly ModelScript[];
  open(caller: Caller): Locker;
}

/** Runs a script by its name, and loads it first if Redis does not know it. */
export async function evalScript(send: Send, script: ModelScript, keys: Words, args: Words): Promise<Reply> {
  const run = () => send('EVALSHA', script.sha, String(keys.length), ...keys, ...args);
  const reply = await run();
  if (!(reply instanceof Error)) return reply;
  await send('SCRIPT', 'LOAD', script.source);
  return await run();
}
