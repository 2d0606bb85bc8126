import type { AcquireArgs } from '../../lua/arguments.js';
import type { ReleaseReply } from '../../lua/replies.js';
import { type DeadlineItem, NOT_QUEUED } from '../scheduling/deadline-queue.js';
import { IdleWaiters } from '../scheduling/idle-waiters.js';
import { type Answer, Command, type CommandContext, type CommandHandler } from './command.js';
import { isReady } from './database-check.js';
import { isEnded } from './lock-connection.js';
import { isTransient } from './redis-errors.js';
import type { RedisRun } from './redis-run.js';

/** Maximum concurrent clean-ups. Further ones are dropped and counted, and their orphaned keys expire with the lease. */
export const MAX_CLEAN_UPS = 1000;
/** First and longest pause between two attempts, in ms. */
const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 1000;

/**
 * Releases locks that may have been granted but have no holder: after a lost or late reply, an abort, or a failed release.
 * It deletes a key only if the token matches, so it never touches another owner's lock.
 *
 * The first attempt is sent at once, because on one connection it cannot overtake the original command, in ioredis's queues
 * or on the wire. Retries wait for the connection, and end when Redis replies or the lease is certainly over.
 */
export class CleanUp {
  readonly #context: CommandContext;
  readonly #tasks = new Set<CleanUpTask>();
  readonly #idleWaiters = new IdleWaiters();
  #limit = MAX_CLEAN_UPS;
  #dropped = 0;
  #isStopped = false;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  get pending(): number {
    return this.#tasks.size;
  }

  /** Clean-ups not started because there were too many or the client was closed. */
  get dropped(): number {
    return this.#dropped;
  }

  /**
   * @param keepUntilMs monotonic time until which the lock must stay; by default it is released at once
   * @param onGiveUp called if the clean-up is dropped, or ends without a reply that settles it
   */
  start(args: AcquireArgs, keepUntilMs = 0, onGiveUp?: () => void): void {
    if (this.#isStopped || this.#tasks.size >= this.#limit) {
      this.#dropped += 1;
      onGiveUp?.();
      return;
    }
    const task = new CleanUpTask(this.#context, args, keepUntilMs, () => {
      if (this.#tasks.delete(task) && !task.isDone) onGiveUp?.();
      this.#idleWaiters.notify(this.#tasks.size);
    });
    this.#tasks.add(task);
    task.start();
  }

  /** Lifts `MAX_CLEAN_UPS` when the client closes. The number of its acquires and holds then bounds the clean-ups. */
  removeLimit(): void {
    this.#limit = Number.POSITIVE_INFINITY;
  }

  /** Resolves as soon as no clean-up is pending. */
  whenDone(): Promise<void> {
    return this.#idleWaiters.wait(this.#tasks.size);
  }

  /** Abandons pending clean-ups and refuses new ones. */
  stop(): void {
    this.#isStopped = true;
    for (const task of this.#tasks) task.stop();
  }
}

class CleanUpTask implements DeadlineItem, CommandHandler<ReleaseReply> {
  dueMs = 0;
  queueIndex = NOT_QUEUED;
  /** Redis has run the release. */
  isDone = false;
  readonly #context: CommandContext;
  readonly #args: AcquireArgs;
  readonly #keepUntilMs: number;
  readonly #onOver: () => void;
  #command: Command<ReleaseReply> | undefined;
  #pauseMs = FIRST_PAUSE_MS;
  #endMs = 0;
  /** The connection on which `#endMs`, the time to give up, was last set. A different value means a reconnect. */
  #redisRun: RedisRun | undefined;

  constructor(context: CommandContext, args: AcquireArgs, keepUntilMs: number, onOver: () => void) {
    this.#context = context;
    this.#args = args;
    this.#keepUntilMs = keepUntilMs;
    this.#onOver = onOver;
  }

  start(): void {
    this.#extend();
    this.#attempt();
  }

  stop(): void {
    this.#command?.abandon();
    this.#context.deadlines.cancel(this);
    this.#onOver();
  }

  send(command: Command<ReleaseReply>, sentMs: number): void {
    this.#context.sender.release(this.#args, this.#keepUntilMs - sentMs, command);
  }

  onAnswer(answer: Answer<ReleaseReply>): void {
    this.isDone ||= answer.ok;
    if (answer.ok || !isTransient(answer.failure.reason) || isEnded(this.#context.redis)) this.stop();
    else this.#pause(answer.receivedMs);
  }

  /** A late reply ends the task, even if a retry is already scheduled. */
  onLate(answer: Answer<ReleaseReply>): void {
    if (answer.ok) this.onAnswer(answer);
  }

  onDue(nowMs: number): void {
    if (isEnded(this.#context.redis)) {
      this.stop();
      return;
    }
    if (isReady(this.#context.redis)) {
      // After a reconnect, retry for another whole lease, because the original command may have run at any time until
      // the previous connection closed.
      if (this.#redisRun !== this.#context.redisRuns.current) this.#extend();
      if (nowMs < this.#endMs) this.#attempt();
      else this.stop();
      return;
    }
    // Do not give up while disconnected. A queued acquire may run after the reconnect, and its key would then live for
    // a whole lease.
    this.#extend();
    this.#pause(nowMs);
  }

  #attempt(): void {
    this.#command = new Command(this.#context, this, this.#context.commandTimeoutMs);
  }

  #pause(nowMs: number): void {
    this.#context.deadlines.set(this, nowMs + this.#pauseMs);
    this.#pauseMs = Math.min(LONGEST_PAUSE_MS, this.#pauseMs * 2);
  }

  #extend(): void {
    const { clock, commandTimeoutMs, redisRuns } = this.#context;
    this.#redisRun = redisRuns.current;
    this.#endMs = clock.monoMs() + this.#args.leaseMs + commandTimeoutMs;
  }
}
