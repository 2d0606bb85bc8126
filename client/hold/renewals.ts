import type { Timer } from '../../contract/clock.js';
import { isUnanswered } from '../../contract/loss-advice.js';
import type { RenewReply } from '../../lua/replies.js';
import type { ClientContext } from '../client-context.js';
import { duration, type EventFields, reasonOf } from '../events/client-event.js';
import { type Answer, Command, type CommandHandler, type OkAnswer } from '../redis/command.js';
import { isMock } from '../redis/lock-connection.js';
import { LOST_ANSWER, WRONG_TYPE } from '../redis/redis-errors.js';
import type { RedisRun } from '../redis/redis-run.js';
import { failedResult, latestGrant, notOwned, notOwnedReply } from '../reply-to-result.js';
import type { FailedResult, NotOwnedResult, RenewResult } from '../results.js';
import { type DeadlineItem, NOT_QUEUED } from '../scheduling/deadline-queue.js';
import { setFakeTimer } from '../scheduling/real-time.js';
import type { HeldLock } from './held-lock.js';

/** The watchdog renews when this share of the lease has passed since the last confirmed renewal was sent. */
const RENEW_SHARE = 1 / 3;
/** Pause after a failure, as a share of the lease. About six retries fit into the remaining lease. */
const RETRY_SHARE = 1 / 10;
/** Shortest pause between two attempts, in ms. */
const MIN_RETRY_MS = 5;

/**
 * Renews one hold: whenever its caller asks for it, and with `watchdog` also by itself, at a third of each lease.
 *
 * Only one renewal is in flight at a time. The watchdog retries after every error, because even a wrong ACL may be
 * corrected within the lease. It also checks whether the connection of the renewal in flight is still open. It stops
 * permanently at the first `expired` or `stolen` reply, and when the hold ends.
 * An ended hold is never renewed, so a late timer does no harm.
 */
export class Renewals implements DeadlineItem {
  dueMs = 0;
  queueIndex = NOT_QUEUED;
  readonly #context: ClientContext;
  readonly #hold: HeldLock;
  #renewal: Renewal | undefined;
  /** When the watchdog's next renewal is to be sent, monotonic. */
  #plannedMs = 0;
  #isWatching: boolean;
  #fakeTimer: Timer | undefined;

  constructor(context: ClientContext, hold: HeldLock) {
    this.#context = context;
    this.#hold = hold;
    this.#isWatching = hold.grant.plan.watchdog;
  }

  get isInFlight(): boolean {
    return this.#renewal?.isOver === false;
  }

  /** Whether a renewal is in flight whose new lease would still run at this time. */
  mayCover(nowMs: number): boolean {
    return this.#renewal?.isOver === false && nowMs < this.#renewal.askedEndMs;
  }

  /** Renews once, after any renewal in flight. Never rejects. */
  async renew(leaseMs: number): Promise<RenewResult> {
    while (this.#renewal?.isOver === false) await this.#renewal.result;
    const result = await this.#send({ leaseMs, limitMs: this.#context.commandTimeoutMs });
    if (result.outcome === 'renewed') this.planNext();
    return result;
  }

  /** Lets the watchdog renew at a third of the lease that was confirmed last. */
  planNext(): void {
    const { confirmedMs, leaseMs } = this.#hold.term;
    this.#planAt(confirmedMs + leaseMs * RENEW_SHARE);
  }

  /**
   * Lets the watchdog renew as soon as possible. Called after a suspend of the machine, which may have used up part of
   * the lease.
   */
  hurry(): void {
    this.#planAt(this.#hold.now());
  }

  stop(nowMs: number): void {
    this.#stopWatching();
    if (this.#renewal?.isOver === false) this.#renewal.stop(nowMs);
  }

  onDue(nowMs: number): void {
    if (this.#renewal?.isOver === false) this.#renewal.dropIfDead();
    if (!this.#isWatching) return;
    if (!this.isInFlight) void this.#renewAsPlanned(nowMs);
    if (this.#isWatching) this.#context.deadlines.set(this, nowMs + this.#retryMs);
  }

  async #renewAsPlanned(nowMs: number): Promise<void> {
    const { term } = this.#hold;
    // Wait for the reply until the lease ends. Timing out and retrying would not help, because a second renewal cannot
    // overtake this one on the connection. Wait at least one command timeout, because a late reply to an earlier
    // renewal may still extend the lease.
    const limitMs = Math.max(this.#context.commandTimeoutMs, term.leaseEndMs - nowMs);
    const result = await this.#send({ leaseMs: term.leaseMs, plannedMs: this.#plannedMs, limitMs });
    if (result.outcome === 'renewed') this.planNext();
    else if ('reason' in result) this.#planAt(this.#hold.now() + this.#retryMs);
    else this.#stopWatching();
  }

  #send(plan: RenewalPlan): Promise<RenewResult> {
    this.#hold.checkDeadline(this.#hold.now());
    if (!this.#hold.isHeld) return Promise.resolve({ outcome: 'ended' });
    this.#hold.term.ask(plan.leaseMs);
    this.#renewal = new Renewal(this.#context, this.#hold, plan);
    return this.#renewal.result;
  }

  #planAt(dueMs: number): void {
    if (!this.#isWatching) return;
    this.#plannedMs = dueMs;
    this.#context.deadlines.set(this, dueMs);
    if (!isMock(this.#context.redis)) return;
    // With ioredis-mock, keys expire by the test's fake clock, so also schedule the renewal on a fake timer.
    this.#fakeTimer?.cancel();
    this.#fakeTimer = setFakeTimer(() => this.onDue(this.#hold.now()), dueMs - this.#hold.now());
  }

  #stopWatching(): void {
    this.#isWatching = false;
    this.#fakeTimer?.cancel();
    this.#context.deadlines.cancel(this);
  }

  get #retryMs(): number {
    return Math.max(MIN_RETRY_MS, this.#hold.term.leaseMs * RETRY_SHARE);
  }
}

interface RenewalPlan {
  readonly leaseMs: number;
  /** Planned send time, monotonic. Undefined for a renewal that the caller asked for. */
  readonly plannedMs?: number;
  readonly limitMs: number;
}

/** One renewal: sends the command, reports its event, and moves the end of the lease. */
class Renewal implements CommandHandler<RenewReply> {
  readonly result: Promise<RenewResult>;
  isOver = false;
  /** End of the lease that was asked for, once the command is sent. Monotonic. */
  askedEndMs = Number.NEGATIVE_INFINITY;
  readonly #context: ClientContext;
  readonly #hold: HeldLock;
  readonly #plan: RenewalPlan;
  readonly #command: Command<RenewReply>;
  /** Send time, and the remaining lease at that time. */
  #sent: { readonly nowMs: number; readonly leftMs: number; readonly redisRun: RedisRun } | undefined;
  #resolve: (result: RenewResult) => void = () => {};

  constructor(context: ClientContext, hold: HeldLock, plan: RenewalPlan) {
    this.#context = context;
    this.#hold = hold;
    this.#plan = plan;
    this.result = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    this.#command = new Command(context, this, plan.limitMs);
  }

  send(command: Command<RenewReply>, nowMs: number): void {
    const { leaseMs } = this.#plan;
    const leftMs = this.#hold.term.leaseEndMs - nowMs;
    this.#sent = { nowMs, leftMs, redisRun: this.#context.redisRuns.current };
    this.askedEndMs = nowMs + leaseMs;
    // A renewal that shortens the lease may take effect as soon as it is sent, even without a reply.
    this.#hold.mayEndAt(this.askedEndMs);
    const { key, fenceKey, token, fenceLife, form } = this.#hold.grant.args;
    this.#context.sender.renew({ key, fenceKey, token, leaseMs, fenceLife, ...(form && { form }) }, command);
  }

  /** Fails the renewal as a lost reply if its connection has closed, because ioredis may never settle the command. */
  dropIfDead(): void {
    if (this.#sent === undefined || this.#sent.redisRun === this.#context.redisRuns.current) return;
    this.#command.abandon();
    this.#report(failedResult(LOST_ANSWER));
    this.#end(failedResult(LOST_ANSWER));
  }

  /**
   * Stops waiting because the hold has ended. The renewal is reported only if it explains the loss: it was never sent, or
   * had no reply by the end of the lease.
   */
  stop(nowMs: number): void {
    const failure = this.#command.whyUnanswered(nowMs);
    const isFailed = this.#command.isWaiting || nowMs >= this.#hold.term.leaseEndMs;
    this.#command.abandon();
    if (failure !== undefined && isFailed) this.#report(failedResult(failure));
    this.#end({ outcome: 'ended' });
  }

  onAnswer(answer: Answer<RenewReply>): void {
    // Report the failure before the loss that it may explain.
    if (!answer.ok && this.#hold.isHeld) this.#report(failedResult(answer.failure));
    this.#extendDefaultMaxHold(answer);
    if (!this.#isStillValid(answer)) this.#hold.checkDeadline(answer.receivedMs);
    if (!this.#hold.isHeld) {
      this.onLate(answer);
      this.#end({ outcome: 'ended' });
    } else if (answer.ok) this.#answered(answer);
    else this.#end(failedResult(answer.failure));
  }

  /**
   * After a successful manual `renew()`, extends the default `maxHoldMs` so that it does not cut the new lease short.
   */
  #extendDefaultMaxHold(answer: Answer<RenewReply>): void {
    if (this.#plan.plannedMs !== undefined || !answer.ok || answer.reply.word !== 'renewed') return;
    for (const entry of this.#hold.entries()) entry.allowUntil(answer.sentMs + this.#plan.leaseMs);
  }

  /** Whether the reply proves that the lock was held throughout and still is, even if the old lease has passed. */
  #isStillValid(answer: Answer<RenewReply>): boolean {
    if (!answer.ok || answer.reply.word !== 'renewed') return false;
    return answer.receivedMs < Math.min(answer.sentMs + this.#plan.leaseMs, this.#hold.term.maxHoldEndMs);
  }

  /** Applies a reply that arrives after the client stopped waiting for it, because Redis has still run the renewal. */
  onLate(answer: Answer<RenewReply>): void {
    this.#hold.checkDeadline(answer.receivedMs);
    if (answer.ok && this.#hold.isHeld) this.#applyToHold(answer);
    else if (answer.ok && answer.reply.word === 'renewed' && this.#hold.knownLoss?.by === 'max_hold')
      this.#hold.term.keyLastsUntil(answer.sentMs + this.#plan.leaseMs);
  }

  #answered(answer: OkAnswer<RenewReply>): void {
    const { reply } = answer;
    if (reply.word === 'renewed') {
      this.#applyToHold(answer);
      this.#report({ outcome: 'renewed' }, answer);
      this.#end({ outcome: 'renewed', remainingMs: this.#hold.remainingMs() });
      return;
    }
    const result = reply.word === 'wrong_type' ? failedResult(WRONG_TYPE) : notOwned(reply);
    this.#report(result, answer);
    this.#end(result);
    this.#applyToHold(answer);
  }

  #applyToHold(answer: OkAnswer<RenewReply>): void {
    const { reply, receivedMs, redisRun, sentMs, offsetMs } = answer;
    if (reply.word !== 'renewed') this.#hold.lose('renew', receivedMs, notOwnedReply(answer));
    else if (sentMs >= this.#hold.term.confirmedMs) {
      const time = { serverUs: reply.serverUs, receivedMs, redisRun };
      this.#hold.extend(this.#plan.leaseMs, { sentMs, offsetMs }, time);
    }
  }

  #report(result: { outcome: 'renewed' } | NotOwnedResult | FailedResult, answer?: Answer<RenewReply>): void {
    if ('reason' in result) this.#rememberFailure(result);
    const stamp = answer && this.#hold.serverClock.learn(answer);
    const { leaseMs, plannedMs } = this.#plan;
    const nowMs = this.#sent?.nowMs ?? this.#hold.now();
    const leftMs = this.#sent?.leftMs ?? this.#hold.term.leaseEndMs - nowMs;
    const fields = {
      kind: 'renew',
      outcome: result.outcome,
      leaseMs,
      leftMs: duration(leftMs),
      ...(plannedMs !== undefined && { lateMs: duration(nowMs - plannedMs) }),
      ...reasonOf(result),
      ...latestGrant(answer && notOwnedReply(answer)),
    } as EventFields;
    this.#context.events.emit(this.#hold.identity, fields, stamp);
  }

  /** Keeps a refusal rather than a later missing reply, because the end of the lease cuts the last attempt short. */
  #rememberFailure(failure: FailedResult): void {
    if (isUnanswered(failure.reason)) this.#hold.renewalFailure ??= failure;
    else this.#hold.renewalFailure = failure;
  }

  #end(result: RenewResult): void {
    this.isOver = true;
    this.#resolve(result);
  }
}
