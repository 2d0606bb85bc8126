import type { WorkEnd } from '../../contract/wire/event.js';
import type { LostBy } from '../../contract/wire/outcomes.js';
import type { AcquireArgs } from '../../lua/arguments.js';
import type { NotOwned } from '../../lua/replies.js';
import type { LeaseLostError } from '../errors.js';
import type { HoldIdentity } from '../events/hold-identity.js';
import type { NoteEnd } from '../notes/loss-notes.js';
import type { AcquirePlan } from '../options/options.js';
import type { SendTime } from '../redis/command.js';
import type { RedisRun } from '../redis/redis-run.js';
import type { ServerClock, ServerTime } from '../redis/server-clock.js';
import type { CheckResult, FailureFacts, ReleaseResult } from '../results.js';
import type { RosterMember } from '../roster.js';
import type { LeaseTerm } from './lease-term.js';

/** A granted lock. The lease counts from the send of the command. */
export interface Grant extends SendTime {
  readonly identity: HoldIdentity;
  readonly args: AcquireArgs;
  readonly plan: AcquirePlan;
  /** Redis's clock at the grant. */
  readonly grantUs: number;
  /** The server whose clock gave `grantUs`. After a failover, another one may have sent the reply. */
  readonly grantedBy: RedisRun;
  readonly time: ServerTime;
  /** Number of holders of the lock at the grant, this one included. Above 1 only for read and reentrant locks. */
  readonly holders: number;
}

export interface FoundLoss {
  readonly by: LostBy;
  /** Monotonic time at which the loss was detected. */
  readonly nowMs: number;
  readonly loopDelayMs: number;
  /** The reply of Redis, if a reply revealed the loss. */
  readonly answer: NotOwned | undefined;
  /**
   * Marks the second report of a hold: renewals stopped at `maxHoldMs`, and now the key is gone while the work still
   * runs.
   */
  readonly isAfterMaxHold?: true;
  /** Set if the work has already ended. */
  readonly work?: WorkEnd;
}

export type Writes = Pick<WorkEnd, 'committedMs' | 'acceptedMs' | 'rejectedMs'>;

/**
 * The members of `Hold` that its renewals, checks, release and registry use. The interface avoids an import cycle with
 * `Hold`.
 */
export interface HeldLock extends RosterMember {
  readonly identity: HoldIdentity;
  readonly grant: Grant;
  readonly term: LeaseTerm;
  readonly serverClock: ServerClock;
  readonly isHeld: boolean;
  readonly isSettled: boolean;
  readonly knownLoss: LeaseLostError | undefined;
  readonly loss: LeaseLostError | undefined;
  readonly isLostOnlyByMaxHold: boolean;
  readonly keepUntilMs: number;
  /** The Redis process that last confirmed the lease. */
  readonly confirmedBy: RedisRun;
  /** The hold's age when it sent the last check that Redis confirmed. */
  readonly checkedMs: number | undefined;
  /** Why renewals have failed since `confirmedBy` replied. */
  renewalFailure: FailureFacts | undefined;
  /** The writes that the work has reported. */
  readonly writes: Writes | undefined;
  readonly commits: number;
  /** The end of the work as its note has it, until a later write has been noted too. */
  endOfWork: WorkEnd | undefined;
  /** Set once a note of the loss is left. */
  noteEnd: NoteEnd | undefined;
  now(): number;
  isValid(): boolean;
  remainingMs(): number;
  sleptThroughMs(): number;
  resolveDoubt(): Promise<void>;
  check(): Promise<CheckResult>;
  release(): Promise<ReleaseResult>;
  confirm(leftMs: number | null, sent: SendTime): void;
  extend(leaseMs: number, sent: SendTime, time: ServerTime): void;
  entries(): readonly HeldLock[];
  allowUntil(endMs: number): void;
  mayEndAt(endMs: number): void;
  checkDeadline(nowMs: number): void;
  reportIfOverdue(nowMs: number): void;
  lose(by: LostBy, nowMs: number, answer?: NotOwned): void;
  reportLoss(found: FoundLoss): void;
  forgetAtExpiry(): void;
  stopWork(reason: unknown): void;
  abortIdleWork(): void;
  ended(): void;
}

/**
 * Whether the latest reply came from the server that granted the lock, as far as is known. In a cluster, this is
 * assumed as long as no node has left. Only then can times be compared, because a new master may report a grant time
 * that the old master's clock wrote.
 */
export function isOnOneServer({ serverClock: { redisRun }, grant }: HeldLock): boolean {
  const granted = grant.time.redisRun;
  return redisRun === granted || redisRun?.isSameServer(granted) === true;
}
