import type { Clock } from '../../contract/clock.js';
import { type DeadlineItem, type DeadlineQueue, NOT_QUEUED } from '../scheduling/deadline-queue.js';
import { setImmediate } from '../scheduling/real-time.js';
import type { LockConnection } from './lock-connection.js';
import type { GateWaiter, ReadyGate } from './ready-gate.js';
import { ConnectionRecovery } from './recovery.js';
import {
  commandTimedOut,
  connectionEnded,
  connectionNotReady,
  explainFailure,
  type RedisFailure,
} from './redis-errors.js';
import type { RedisRun, RedisRuns } from './redis-run.js';
import type { Caller, ScriptSender } from './script-sender.js';

/** When a command was sent. */
export interface SendTime {
  /** Monotonic send time. For a command that was never sent, the time of its creation. */
  readonly sentMs: number;
  /** How far the wall clock was ahead of the monotonic one; 0 for a command that was never sent. */
  readonly offsetMs: number;
}

export interface OkAnswer<Reply> extends SendTime {
  readonly ok: true;
  readonly reply: Reply;
  /** Monotonic time at which the reply was read. */
  readonly receivedMs: number;
  readonly redisRun: RedisRun;
  /** The connection broke meanwhile, so ioredis may have resent the command, and this may be the second reply. */
  readonly mayBeResent: boolean;
}

interface FailedAnswer extends SendTime {
  readonly ok: false;
  readonly failure: RedisFailure;
  readonly receivedMs: number;
}

export type Answer<Reply> = OkAnswer<Reply> | FailedAnswer;

export interface CommandHandler<Reply> {
  /** Passes the script call to the sender. Called at once, or when the connection is ready. */
  send(command: Command<Reply>, sentMs: number): void;
  /** Called once: with the reply, or at the time limit. Not called after `abandon()`. */
  onAnswer(answer: Answer<Reply>): void;
  /** Called when a reply comes after the time limit or after `abandon()`: the command may have been carried out. */
  onLate?(answer: Answer<Reply>): void;
  /** Called after each step of the time limit. A stall of this process can delay the steps beyond the limit. */
  onWaiting?(nowMs: number): void;
}

export interface CommandContext {
  readonly clock: Clock;
  readonly deadlines: DeadlineQueue;
  readonly redisRuns: RedisRuns;
  readonly gate: ReadyGate;
  readonly redis: LockConnection;
  readonly sender: ScriptSender;
  readonly commandTimeoutMs: number;
}

/**
 * A command's timeout is split into this many consecutive timers, so that a stall of this process uses up only one of
 * them. That leaves time for what could not be sent during the stall: a handshake, the EVAL after NOSCRIPT, or the
 * second round of a Redlock.
 */
export const LIMIT_STEPS = 4;

/** `waiting` (for the connection) → `sent` → `over`; `over` at the reply, at the limit, or when abandoned. */
type CommandState = 'waiting' | 'sent' | 'over';

/**
 * One pending command with its own time limit, because ioredis may have none and may queue a command indefinitely. The
 * limit does not cancel a command that was sent; a late reply is passed to `onLate`.
 */
export class Command<Reply> implements DeadlineItem, GateWaiter, Caller<Reply> {
  dueMs = 0;
  queueIndex = NOT_QUEUED;
  readonly #context: CommandContext;
  readonly #handler: CommandHandler<Reply>;
  readonly #limitMs: number;
  #state: CommandState = 'waiting';
  #stepsLeft = LIMIT_STEPS;
  #sentMs: number;
  #offsetMs = 0;
  #sentOn: RedisRun | undefined;
  /** Sent to a permanently closed connection, so certainly not executed. */
  #wasEnded = false;

  /** Sends at once, or when the connection is ready. `onAnswer` is never called before the constructor returns. */
  constructor(context: CommandContext, handler: CommandHandler<Reply>, limitMs: number) {
    this.#context = context;
    this.#handler = handler;
    this.#limitMs = limitMs;
    this.#sentMs = context.clock.monoMs();
    const isOpen = context.gate.isOpen;
    // Send first, so that the bookkeeping overlaps with the round trip.
    if (isOpen) this.#sendNow(this.#sentMs);
    context.deadlines.set(this, this.#sentMs + limitMs / LIMIT_STEPS);
    if (!isOpen) context.gate.wait(this);
  }

  /** The connection on which the command was first sent. */
  get sentOn(): RedisRun | undefined {
    return this.#sentOn;
  }

  /** True while a reply may still come that says what Redis did. */
  get isUnanswered(): boolean {
    return this.#state === 'sent';
  }

  /** Why there is no reply at this moment; undefined once the command is over. */
  whyUnanswered(nowMs: number): RedisFailure | undefined {
    return this.#state === 'over' ? undefined : this.#unanswered(nowMs - this.#sentMs);
  }

  /** Not sent yet, because the connection is not ready. */
  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  /** Stops waiting. An unsent command is never sent, and the reply to a sent one is passed to `onLate`. */
  abandon(): void {
    if (this.#state === 'waiting') this.#context.gate.leave(this);
    this.#state = 'over';
    this.#context.deadlines.cancel(this);
  }

  onReady(): void {
    if (this.#state === 'waiting') this.#sendNow(this.#context.clock.monoMs());
  }

  onEnd(): void {
    if (this.#state === 'waiting')
      this.#settle(this.#failed(connectionEnded(), this.#context.clock.monoMs()));
  }

  onReply(reply: Reply): void {
    const { clock, redisRuns } = this.#context;
    const redisRun = redisRuns.current;
    this.#settle({
      ok: true,
      reply,
      sentMs: this.#sentMs,
      offsetMs: this.#offsetMs,
      receivedMs: clock.monoMs(),
      redisRun,
      mayBeResent: redisRun !== this.#sentOn,
    });
  }

  onError(error: unknown): void {
    this.#settle(this.#failed(this.#explain(error), this.#context.clock.monoMs()));
  }

  onDue(nowMs: number): void {
    // Poll the connection's state, because ioredis emits `ready` in the next tick, which a test's fake timers may have
    // dropped.
    if (this.#state === 'waiting') this.#context.gate.recheck();
    // A renewal waits until its lease ends, which would be too late to leave a dead socket.
    else if (nowMs - this.#sentMs >= this.#context.commandTimeoutMs)
      ConnectionRecovery.of(this.#context.redis)?.onFailure('command_timeout');
    this.#stepsLeft -= 1;
    this.#handler.onWaiting?.(nowMs);
    if (this.#stepsLeft > 0) this.#context.deadlines.set(this, nowMs + this.#limitMs / LIMIT_STEPS);
    // Let Node read the socket before timing out, because timers run first and the reply may already be there.
    else setImmediate(() => this.#timeOut());
  }

  #timeOut(): void {
    if (this.#state === 'over') return;
    this.#settle(this.#failed(this.#unanswered(this.#limitMs), this.#context.clock.monoMs()));
  }

  #unanswered(waitedMs: number): RedisFailure {
    return this.#state === 'waiting'
      ? connectionNotReady(waitedMs, this.#context.gate.lastError)
      : this.#withNodeError(commandTimedOut(waitedMs));
  }

  #sendNow(nowMs: number): void {
    this.#state = 'sent';
    this.#sentMs = nowMs;
    this.#offsetMs = this.#context.clock.wallMs() - nowMs;
    this.#sentOn = this.#context.redisRuns.current;
    this.#wasEnded = this.#context.redis.status === 'end';
    this.#handler.send(this, nowMs);
  }

  /**
   * Classifies an error, and decides whether the command may have run. After a reconnect it always may have: ioredis
   * resends pending commands, so the error may belong to the resend while the first send succeeded.
   */
  #explain(error: unknown): RedisFailure {
    const failure = explainFailure(error);
    if (this.#wasEnded) return { ...failure, notDone: true };
    if (this.#context.redisRuns.current === this.#sentOn) return failure;
    return this.#withNodeError({ ...failure, notDone: false });
  }

  /** Names a node's certificate as the cause. The application's own Cluster only tries other nodes until it gives up. */
  #withNodeError(failure: RedisFailure): RedisFailure {
    const error =
      this.#sentOn === this.#context.redisRuns.current ? undefined : this.#sentOn?.certificateError;
    const isVague = failure.reason === 'connection' || failure.reason === 'command_timeout';
    return error && isVague ? { ...explainFailure(error), notDone: false } : failure;
  }

  #failed(failure: RedisFailure, receivedMs: number): Answer<Reply> {
    return { ok: false, failure, sentMs: this.#sentMs, offsetMs: this.#offsetMs, receivedMs };
  }

  #settle(answer: Answer<Reply>): void {
    if (!answer.ok) ConnectionRecovery.of(this.#context.redis)?.onFailure(answer.failure.reason);
    if (this.#state === 'over') {
      this.#handler.onLate?.(answer);
      return;
    }
    this.abandon();
    this.#handler.onAnswer(answer);
  }
}
