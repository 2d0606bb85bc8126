import type { WorkEnd } from '../../contract/wire/event.js';
import type { ReleaseReply } from '../../lua/replies.js';
import type { ClientContext } from '../client-context.js';
import { duration, type EventFields, reasonOf } from '../events/client-event.js';
import { type Answer, Command, type CommandHandler } from '../redis/command.js';
import { isClosedForGood } from '../redis/lock-connection.js';
import type { RedisFailure } from '../redis/redis-errors.js';
import { latestGrant } from '../reply-to-result.js';
import type { ReleaseResult } from '../results.js';
import { type HeldLock, isOnOneServer } from './held-lock.js';
import { warnOfFailedRelease } from './hold-warnings.js';
import { hadOtherHolder, judgeReleaseReply, type SettledHold } from './release-verdict.js';

/** A release is overdue after this many command timeouts. The margin covers timers that fire a little late. */
const OVERDUE_TIMEOUTS = 1.1;

/** A release that is sent within this time after the work did not wait for its connection. */
const AT_ONCE_MS = 2;

/** Values captured at the moment when the work finished. */
interface Settled {
  /** Monotonic time at which the work finished. */
  readonly atMs: number;
  /** Worst delay of the event loop during the hold. */
  readonly loopDelayMs: number;
}

/** Releases a hold whose work finished at `settledMs`, and reports how it ended. Sends at once, and never rejects. */
export function releaseHold(
  context: ClientContext,
  hold: HeldLock,
  settledMs: number,
): Promise<ReleaseResult> {
  const { keepUntilMs, grant } = hold;
  const settled = { atMs: settledMs, loopDelayMs: context.loopDelay.worstSince(grant.sentMs, settledMs) };
  return new Promise((resolve) => {
    const handler: CommandHandler<ReleaseReply> = {
      send: (command, sentMs) => context.sender.release(grant.args, keepUntilMs - sentMs, command),
      onAnswer: (answer) => resolve(endHold(context, hold, settled, answer)),
      onWaiting: (nowMs) => withdrawIfOverdue(context, hold, nowMs - settledMs),
    };
    new Command(context, handler, context.commandTimeoutMs);
    hold.noteEnd?.ended(workOf(hold, settledMs));
  });
}

/**
 * Takes a hold off the exporter's list if a stall has stretched its release beyond the command timeout. The exporter
 * allows a release no more time than that, and would report a ghost holder once the key is gone.
 */
function withdrawIfOverdue(context: ClientContext, hold: HeldLock, waitedMs: number): void {
  const isOverdue = waitedMs > context.commandTimeoutMs * OVERDUE_TIMEOUTS;
  if (isOverdue && context.holds.stopReporting(hold)) context.events.resendHolds();
}

function workOf(hold: HeldLock, settledMs: number): WorkEnd {
  return { endMs: duration(settledMs - hold.grant.sentMs), ...writesOf(hold) };
}

function writesOf({ writes, commits }: HeldLock): Partial<WorkEnd> {
  return { ...writes, ...(commits > 0 && { commits }) };
}

/**
 * Adds the first write after the release of a lost hold to its note. An exporter that gets only notes would otherwise
 * clear the hold by its earlier writes.
 */
export function noteLateWrite(hold: HeldLock): void {
  if (hold.endOfWork === undefined) return;
  hold.noteEnd?.ended({ ...hold.endOfWork, ...writesOf(hold) });
  hold.endOfWork = undefined;
}

/** The facts that the reply to a lost hold's release adds; undefined if there are none. */
function shownBy(reply: ReleaseReply, hold: HeldLock, state: SettledHold): Partial<WorkEnd> | undefined {
  const hadOther = hadOtherHolder(reply, state);
  // A new master can show another holder, but it does not know all holders of the old one.
  if (!isOnOneServer(hold)) return { isServerInDoubt: true, ...(hadOther && { hadOtherHolder: true }) };
  return hadOther === undefined ? undefined : { hadOtherHolder: hadOther };
}

/** Retries a failed release in the background if that can help, and warns if the lock is left in Redis. */
function followUp(
  { cleanUp, redis, warnings }: ClientContext,
  hold: HeldLock,
  { reason }: RedisFailure,
  { needsCleanUp, wasLost }: { readonly needsCleanUp: boolean; readonly wasLost: boolean },
): void {
  const warn = (): void => {
    if (!wasLost) warnOfFailedRelease(hold, isClosedForGood(redis) ? 'closed' : reason, warnings);
  };
  // Do not wait for a retry on a closed connection, because the process is probably about to exit.
  if (!needsCleanUp || isClosedForGood(redis)) warn();
  if (needsCleanUp)
    cleanUp.start({ ...hold.grant.args, leaseMs: hold.term.longestLeaseMs }, hold.keepUntilMs, warn);
}

function endHold(
  context: ClientContext,
  hold: HeldLock,
  { atMs: settledMs, loopDelayMs }: Settled,
  answer: Answer<ReleaseReply>,
): ReleaseResult {
  const { serverClock, grant } = hold;
  const earlierClockUs = serverClock.lowerBoundUs(settledMs) ?? 0;
  const server = serverClock.learn(answer);
  const settledUs = serverClock.lowerBoundUs(settledMs);
  // While a release waited for its connection or was resent, the old master may have made the next grant, whose time
  // is then by the old clock.
  const wasHeldUp = answer.sentMs - settledMs > AT_ONCE_MS || (answer.ok && answer.mayBeResent);
  const hasTwoClocks = wasHeldUp && !isOnOneServer(hold);
  const state = {
    fence: hold.identity.fence,
    leaseEndMs: hold.term.leaseEndMs,
    settledUs: hasTwoClocks ? Math.min(settledUs ?? 0, earlierClockUs) : settledUs,
    wasLost: hold.knownLoss !== undefined && !hold.isLostOnlyByMaxHold,
  };
  const { result, foundLost, gone, needsCleanUp } = judgeReleaseReply(answer, state);
  const shown =
    (foundLost || hold.knownLoss !== undefined) && answer.ok ? shownBy(answer.reply, hold, state) : undefined;
  if (shown) hold.noteEnd?.answered({ ...workOf(hold, settledMs), ...shown });
  if (foundLost)
    hold.reportLoss({
      by: 'release',
      nowMs: answer.receivedMs,
      loopDelayMs,
      answer: gone,
      work: { ...workOf(hold, settledMs), ...shown },
    });
  if (!answer.ok) followUp(context, hold, answer.failure, { needsCleanUp, wasLost: state.wasLost });
  const fields = {
    kind: 'release',
    outcome: result.outcome,
    holdMs: duration(settledMs - grant.sentMs),
    leaseMs: hold.term.leaseMs,
    renewals: hold.term.renewals,
    peakUse: duration(hold.term.peakUse),
    lost: hold.knownLoss !== undefined,
    loopDelayMs: duration(loopDelayMs),
  } as EventFields;
  if (hold.knownLoss !== undefined) {
    Object.assign(fields, hold.writes, shown);
    hold.endOfWork = workOf(hold, settledMs);
  }
  if (result.outcome !== 'released') Object.assign(fields, reasonOf(result), latestGrant(gone));
  // Omit `settledUs` if the reply may come from another server than the grant, and that server's id is unknown. The
  // exporter would compare it with the first server's times. `latestGrantUs` is still sent, because if both times were
  // missing, the exporter would take any higher fencing token as proof that two holders overlapped.
  const stamp = server && {
    serverUs: server.serverUs,
    redisRun: server.redisRun,
    settledUs: server.redisRun.id !== undefined || isOnOneServer(hold) ? settledUs : undefined,
  };
  context.events.emit(hold.identity, fields, stamp);
  hold.ended();
  return result;
}
