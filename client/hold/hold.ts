import { RedisLockError } from '../../contract/errors.js';
import type { WorkEnd } from '../../contract/wire/event.js';
import type { LostBy } from '../../contract/wire/outcomes.js';
import type { NotOwned } from '../../lua/replies.js';
import type { ClientContext } from '../client-context.js';
import { LeaseLostError } from '../errors.js';
import { duration } from '../events/client-event.js';
import type { HoldIdentity } from '../events/hold-identity.js';
import type { NoteEnd } from '../notes/loss-notes.js';
import type { SendTime } from '../redis/command.js';
import type { RedisRun } from '../redis/redis-run.js';
import { ServerClock, type ServerTime } from '../redis/server-clock.js';
import type { CheckResult, FailureFacts, ReleaseResult, RenewResult } from '../results.js';
import { NOT_LISTED } from '../roster.js';
import { type DeadlineItem, NOT_QUEUED } from '../scheduling/deadline-queue.js';
import { setImmediate } from '../scheduling/real-time.js';
import type { FoundLoss, Grant, HeldLock, Writes } from './held-lock.js';
import { warnOfUnreleased } from './hold-warnings.js';
import { LeaseTerm } from './lease-term.js';
import { emitLoss } from './loss-report.js';
import { abortAfterNotes } from './overdue-holds.js';
import { runCheck } from './pre-commit-check.js';
import { noteLateWrite, releaseHold } from './release.js';
import { Renewals } from './renewals.js';
import type { WorkSignal } from './work-signal.js';

/** Pause before retrying a failed check of whether the lease survived a suspend of the machine, in ms. */
const RETRY_CHECK_MS = 500;

/** How long after the end of its lease the client waits for the release of a lost hold outside `withLock`, in ms. */
export const FORGET_AFTER_MS = 10_000;

/** A grant whose reply has used up this share of the lease is renewed at once, as the watchdog would do. */
const SLOW_GRANT_SHARE = 1 / 3;

type HoldState = 'held' | 'lost' | 'settling' | 'ended';

/**
 * One hold of one lock, from the grant to the reply to its release. "The work" is the application's code under the
 * lock.
 *
 * - `held`: no loss is known. Renewals, checks and the local deadline are active.
 * - `lost`: while the work ran, the lease ended or Redis replied that the lock is no longer owned. This is reported
 *   once, by an event and the abort signal, and renewals stop. Reaching `maxHoldMs` also counts as a loss, although the
 *   key protects the work until it expires. If the work is still running then, a second loss is reported.
 * - `settling`: the work has finished, its signal has aborted, and the release is in flight. A lost hold is released
 *   too, because the reply may show whether another owner got the lock.
 * - `ended`: the result of the release was reported, so heartbeats no longer include the hold.
 *
 * The states follow in this order, and only `lost` can be skipped. If the machine may have been suspended past the end
 * of the lease, a hold is *in doubt*: still `held`, but not valid until Redis has confirmed it.
 *
 * Outside `withLock`, the application might never release a lost hold. So the hold is *forgotten* soon after its lease
 * ends: the client stops tracking it, but its `Lease` can still release it.
 */
export class Hold implements DeadlineItem, HeldLock {
  dueMs = 0;
  queueIndex = NOT_QUEUED;
  rosterIndex = NOT_LISTED;
  readonly grant: Grant;
  readonly term: LeaseTerm;
  readonly #context: ClientContext;
  readonly serverClock = new ServerClock();
  confirmedBy: RedisRun;
  checkedMs: number | undefined;
  renewalFailure: FailureFacts | undefined;
  writes: Writes | undefined;
  commits = 0;
  endOfWork: WorkEnd | undefined;
  noteEnd: NoteEnd | undefined;
  #state: HoldState = 'held';
  #isClientClosed = false;
  #hasOutlivedKey = false;
  #loss: LeaseLostError | undefined;
  /** The signals that the work has asked for: that of its lease, and that of a `multi` lock. */
  #signals: WorkSignal[] | undefined;
  /** Why the work was told to stop although the lock is not lost. */
  #stop: { readonly reason: unknown } | undefined;
  #renewals: Renewals | undefined;
  #release: Promise<ReleaseResult> | undefined;
  #resolvingDoubt: Promise<void> | undefined;

  constructor(context: ClientContext, grant: Grant) {
    const { plan, time } = grant;
    this.#context = context;
    this.grant = grant;
    this.confirmedBy = time.redisRun;
    const isLimited = plan.watchdog || plan.isMaxHoldSet;
    this.term = new LeaseTerm(grant, plan.leaseMs, isLimited ? plan.maxHoldMs : Number.POSITIVE_INFINITY);
    this.serverClock.add(time);
    if (plan.watchdog) this.#renewals = new Renewals(context, this);
  }

  /** Starts the deadline timer, and the watchdog if it is enabled. */
  start(): void {
    this.#context.holds.add(this);
    this.#context.deadlines.set(this, this.term.endMs);
    this.#renewals?.planNext();
    // The machine may have slept while the grant was in flight.
    if (this.isInDoubt) void this.resolveDoubt();
  }

  /** Redis may have made a slow grant only just now, but the client has to count from its request. A renewal settles that. */
  renewIfGrantWasSlow(): void {
    const { plan, time, sentMs } = this.grant;
    if (!plan.watchdog && time.receivedMs - sentMs >= plan.leaseMs * SLOW_GRANT_SHARE)
      void this.renew(plan.leaseMs);
  }

  get identity(): HoldIdentity {
    return this.grant.identity;
  }

  /** Neither released nor known to be lost. */
  get isHeld(): boolean {
    return this.#state === 'held';
  }

  /** The work has finished; its release may still be in flight. */
  get isSettled(): boolean {
    return this.#release !== undefined;
  }

  /**
   * Monotonic time until which `holdAtLeastMs` keeps the lock, even if the work ends earlier. It counts from the
   * arrival of the reply, which is the latest possible time of the grant.
   */
  get keepUntilMs(): number {
    return this.grant.time.receivedMs + this.grant.plan.holdAtLeastMs;
  }

  /**
   * Released, and no longer protected. After its release, a hold is still protected by `holdAtLeastMs`, and by the other
   * entries of a reentrant lock that share its fencing token.
   */
  get isGivenUp(): boolean {
    if (!this.isSettled || this.now() < this.keepUntilMs) return false;
    return !this.entries().some(
      (entry) => entry.identity.fence === this.identity.fence && entry.remainingMs() > 0,
    );
  }

  /** The loss that was already detected. Unlike `loss`, it does not check the deadline. */
  get knownLoss(): LeaseLostError | undefined {
    return this.#loss;
  }

  /** Reason of the loss, or undefined while the hold is not lost. Checks the deadline first. */
  get loss(): LeaseLostError | undefined {
    this.checkDeadline(this.now());
    return this.#loss;
  }

  /** Aborts `signal` at {@link stopWork}, a loss or the release, whichever comes first. */
  addSignal(signal: WorkSignal): void {
    this.#signals ??= [];
    this.#signals.push(signal);
    this.#abortIfOver();
  }

  /** Builds the reason of a release only if the work has asked for a signal, so that other releases cost nothing. */
  #abortIfOver(): void {
    if (this.#signals === undefined || (this.isHeld && this.#stop === undefined)) return;
    const reason = this.#stop ? this.#stop.reason : (this.#loss ?? releasedReason(this.identity));
    for (const signal of this.#signals) signal.abort(reason);
  }

  get isToldToStop(): boolean {
    return this.#stop !== undefined;
  }

  now(): number {
    return this.#context.clock.monoMs();
  }

  /** Whether the lease is certainly valid. A hold in doubt starts a check, and is invalid until Redis confirms it. */
  isValid(): boolean {
    this.checkDeadline(this.now());
    if (this.isInDoubt) void this.resolveDoubt();
    return this.isHeld && !this.isInDoubt;
  }

  remainingMs(): number {
    return this.isValid() ? Math.max(0, this.term.endMs - this.now()) : 0;
  }

  /** The machine may have slept for longer than the lease had left. */
  get isInDoubt(): boolean {
    return this.isHeld && this.sleptThroughMs() > 0;
  }

  /** Repeats a check until Redis replies whether the lease survived a suspend of the machine. Never rejects. */
  resolveDoubt(): Promise<void> {
    this.#resolvingDoubt ??= this.#checkWhileInDoubt().finally(() => {
      this.#resolvingDoubt = undefined;
    });
    return this.#resolvingDoubt;
  }

  async #checkWhileInDoubt(): Promise<void> {
    while (this.isInDoubt) {
      const { outcome } = await this.check();
      if (outcome !== 'error') continue;
      await new Promise<void>((resolve) => this.#context.clock.setTimer(resolve, RETRY_CHECK_MS));
    }
  }

  /** Applies a check that confirmed the lease. Its `leftMs` counts only while the hold is in doubt. */
  confirm(leftMs: number | null, sent: SendTime): void {
    this.checkedMs = Math.max(this.checkedMs ?? 0, sent.sentMs - this.grant.sentMs);
    if (!this.isInDoubt) return;
    this.term.confirm(leftMs, sent);
    this.#context.deadlines.set(this, this.term.endMs);
    this.#renewals?.hurry();
  }

  /** How long the machine may have been suspended, in ms, if that was enough to end the lease; otherwise 0. */
  sleptThroughMs(): number {
    const nowMs = this.now();
    return this.term.sleptThroughMs(nowMs, this.#context.clock.wallMs() - nowMs);
  }

  onDue(nowMs: number): void {
    if (this.#state === 'lost') this.#onLostDue(nowMs);
    // Let Node read the socket first. After a stall, timers run before a waiting reply to the renewal is read.
    else if (this.#renewals?.isInFlight) setImmediate(() => this.checkDeadline(this.now()));
    else this.checkDeadline(nowMs);
  }

  /** Reports the loss if the local deadline has passed. The timer, the caller or the watchdog may detect it first. */
  checkDeadline(nowMs: number): void {
    if (!this.isHeld || nowMs < this.term.endMs) return;
    this.lose(this.term.endsByMaxHold ? 'max_hold' : 'deadline', nowMs);
  }

  /** Reports the loss if the lease is over, unless the reply to a renewal may still show that it was extended. */
  reportIfOverdue(nowMs: number): void {
    if (nowMs < this.term.endMs || this.#renewals?.mayCover(nowMs)) return;
    if (this.grant.plan.isScoped) this.reportLossOfRunningWork(nowMs);
    else this.checkDeadline(nowMs);
  }

  /** Reports the loss, once. Does nothing after the work has finished. */
  lose(by: LostBy, nowMs: number, answer?: NotOwned): void {
    if (!this.isHeld) return;
    this.#state = 'lost';
    this.#stopTimers(nowMs);
    const loopDelayMs = this.#context.loopDelay.worstSince(this.grant.sentMs, nowMs);
    this.reportLoss({ by, nowMs, loopDelayMs, answer });
    // A listener of the signal may have released the hold.
    if (this.isSettled) return;
    const expiryMs = Math.max(nowMs, this.term.leaseEndMs);
    const forgetMs = expiryMs + (this.#isClientClosed ? 0 : FORGET_AFTER_MS);
    if (!this.grant.plan.isScoped) this.#context.deadlines.set(this, forgetMs);
    else if (by === 'max_hold') this.#context.deadlines.set(this, expiryMs);
  }

  /**
   * Reports any loss that is due. Call it only when the work is known to be running, because it also reports the second
   * loss of a hold that reached `maxHoldMs` and whose key has since expired.
   */
  reportLossOfRunningWork(nowMs: number): void {
    this.checkDeadline(nowMs);
    if (!this.isLostOnlyByMaxHold || this.#state !== 'lost' || nowMs < this.#keyEndMs()) return;
    const loopDelayMs = this.#context.loopDelay.worstSince(this.grant.sentMs, nowMs);
    this.reportLoss({ by: 'deadline', nowMs, loopDelayMs, answer: undefined });
  }

  /**
   * True if the hold counts as lost only because it reached `maxHoldMs`. Its work is not known to have outlasted the
   * key.
   */
  get isLostOnlyByMaxHold(): boolean {
    return this.#loss?.by === 'max_hold' && !this.#hasOutlivedKey;
  }

  /** For a reentrant lock, all unreleased holds of the same owner. Otherwise only this hold. */
  entries(): readonly HeldLock[] {
    const { ownerDigest } = this.grant.plan;
    return ownerDigest ? this.#context.holds.entriesOf(this.identity.name.lock, ownerDigest) : [this];
  }

  /** Extends the default `maxHoldMs` limit to `endMs`. A limit that the caller has set is not changed. */
  allowUntil(endMs: number): void {
    if (!this.isHeld || this.grant.plan.isMaxHoldSet) return;
    this.term.allowUntil(endMs);
    this.#context.deadlines.set(this, this.term.endMs);
  }

  /** Called when the client closes. From then on the hold is forgotten as soon as its lease expires. */
  forgetAtExpiry(): void {
    this.#isClientClosed = true;
    if (this.#state === 'lost' && !this.grant.plan.isScoped) this.#onLostDue(this.now());
  }

  /**
   * Monotonic time at which the key expires. For a reentrant lock, that is the latest lease end among its owner's
   * holds.
   */
  #keyEndMs(): number {
    return this.entries().reduce((endMs, { term }) => Math.max(endMs, term.leaseEndMs), this.term.leaseEndMs);
  }

  #onLostDue(nowMs: number): void {
    const endMs = this.grant.plan.isScoped ? this.#keyEndMs() : this.term.leaseEndMs;
    if (nowMs < endMs) this.#context.deadlines.set(this, endMs);
    else if (this.grant.plan.isScoped) this.reportLossOfRunningWork(nowMs);
    else this.#forget();
  }

  #forget(): void {
    const { deadlines, holds, warnings } = this.#context;
    deadlines.cancel(this);
    holds.delete(this);
    if (this.#loss?.by === 'deadline' && !this.grant.plan.watchdog) warnOfUnreleased(this, warnings);
  }

  /** Renews once, after any renewal in flight. Never rejects. */
  renew(leaseMs: number): Promise<RenewResult> {
    this.#renewals ??= new Renewals(this.#context, this);
    return this.#keepAliveUntil(this.#renewals.renew(leaseMs));
  }

  /** Moves the deadline to `endMs` if that is earlier, because Redis may end the lease then. */
  mayEndAt(endMs: number): void {
    if (this.term.mayEndAt(endMs)) this.#context.deadlines.set(this, this.term.endMs);
  }

  extend(leaseMs: number, sent: SendTime, time: ServerTime): void {
    this.term.extend(leaseMs, sent, time.receivedMs);
    this.confirmedBy = time.redisRun;
    this.renewalFailure = undefined;
    this.serverClock.add(time);
    this.#context.deadlines.set(this, this.term.endMs);
    this.#context.holds.leaseChanged(this);
  }

  /** Remembers a reported write in case the hold is lost, and returns its time since the grant. */
  recordWrite(kind: keyof Writes): number {
    const sinceGrantMs = duration(this.now() - this.grant.sentMs);
    this.writes ??= {};
    this.writes[kind] = sinceGrantMs;
    if (kind === 'committedMs') this.commits += 1;
    noteLateWrite(this);
    return sinceGrantMs;
  }

  /** Asks Redis whether this hold still owns the lock. Never rejects. */
  check(): Promise<CheckResult> {
    return this.#keepAliveUntil(runCheck(this.#context, this));
  }

  /** Releases the lock after the work has finished. Repeated calls share one result. Never rejects. */
  release(): Promise<ReleaseResult> {
    const nowMs = this.now();
    // Abort the signal before `#release` is read, because an abort listener may call `release()` too, and both calls
    // must share one command.
    this.reportLossOfRunningWork(nowMs);
    if (!this.isSettled) {
      this.#state = 'settling';
      // Steps that still run must stop before the next holder begins.
      this.#abortIfOver();
    }
    this.#release ??= this.#sendRelease(nowMs);
    return this.#release;
  }

  /** Called when the result of the release has been reported. Removes the hold from the client. */
  ended(): void {
    this.#state = 'ended';
    this.#context.deadlines.unref();
    this.#context.holds.delete(this);
  }

  /** Aborts the signal, and keeps the lock. The first reason stays, and so does an earlier loss. */
  stopWork(reason: unknown): void {
    if (this.loss !== undefined) return;
    this.#stop ??= { reason };
    this.#abortIfOver();
  }

  /** Aborts the signal of a running `withLock`, without a loss. After `close()`, the application ends its own work. */
  abortIdleWork(): void {
    const isListening = this.#signals?.some(({ isAborted }) => !isAborted);
    if (!this.grant.plan.isScoped || this.#isClientClosed || !this.isHeld || !isListening) return;
    // This gives the event loop another turn, after which the emitter can flush the event of the release.
    setImmediate(() =>
      this.stopWork(
        new RedisLockError('client_closed', 'The process is about to exit', {
          remedy: 'End the work and call close() before you close the connection.',
        }),
      ),
    );
  }

  #sendRelease(nowMs: number): Promise<ReleaseResult> {
    this.#context.deadlines.ref();
    // Register a forgotten hold again, so that `close()` waits for the reply to its release.
    if (this.rosterIndex === NOT_LISTED) this.#context.holds.add(this);
    this.term.recordUse(nowMs);
    const result = releaseHold(this.#context, this, nowMs);
    if (nowMs >= this.keepUntilMs) this.#context.lines.released(this.identity.name.lock, nowMs);
    // Bookkeeping comes after the send, so that it overlaps with the round trip.
    this.#stopTimers(nowMs);
    this.#context.shedding?.observe(this.identity.name.resource, this.term.peakUse, nowMs);
    return result;
  }

  /** Emits the loss event and aborts the signal. Called by the hold, and by its release if that finds the lock gone. */
  reportLoss(found: FoundLoss): void {
    if (this.isLostOnlyByMaxHold) {
      this.#hasOutlivedKey = true;
      emitLoss(this.#context, this, { ...found, isAfterMaxHold: true });
      abortAfterNotes(this.#context.clock, () => {});
      return;
    }
    const facts = emitLoss(this.#context, this, found);
    this.#loss = new LeaseLostError(this.identity.name, facts);
    abortAfterNotes(this.#context.clock, () => this.#abortIfOver());
  }

  /** Keeps the process alive until the result is there. */
  #keepAliveUntil<Result>(result: Promise<Result>): Promise<Result> {
    this.#context.deadlines.ref();
    void result.then(() => this.#context.deadlines.unref());
    return result;
  }

  #stopTimers(nowMs: number): void {
    this.#context.deadlines.cancel(this);
    this.#renewals?.stop(nowMs);
  }
}

function releasedReason({ name }: HoldIdentity): RedisLockError {
  return new RedisLockError('lease_released', `A lock of resource "${name.resource}" was released`);
}
