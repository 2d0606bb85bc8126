import type { CheckReply } from '../../lua/replies.js';
import type { ClientContext } from '../client-context.js';
import { type EventFields, reasonOf } from '../events/client-event.js';
import { type Answer, Command } from '../redis/command.js';
import { WRONG_TYPE } from '../redis/redis-errors.js';
import { failureFacts, latestGrant, notOwned, notOwnedReply } from '../reply-to-result.js';
import type { CheckResult } from '../results.js';
import type { HeldLock } from './held-lock.js';

/** Asks Redis whether the hold still owns the lock, and reports the check and any loss. Never rejects. */
export async function runCheck(context: ClientContext, hold: HeldLock): Promise<CheckResult> {
  hold.checkDeadline(hold.now());
  if (!hold.isHeld) return { outcome: 'ended' };
  const answer = await new Promise<Answer<CheckReply>>((onAnswer) => {
    const send = (command: Command<CheckReply>) => context.sender.check(hold.grant.args, command);
    new Command(context, { send, onAnswer }, context.commandTimeoutMs);
  });
  // Ignore a reply that arrives after the work has finished. It says nothing about the work, and the release must be
  // the hold's last event.
  if (hold.isSettled) return { outcome: 'ended' };
  const result = resultOf(answer);
  const gone = notOwnedReply(answer);
  const fields = { kind: 'check', outcome: result.outcome, ...reasonOf(result), ...latestGrant(gone) };
  context.events.emit(hold.identity, fields as EventFields, hold.serverClock.learn(answer));
  // If the local deadline passed while the check was in flight, "held" cannot be relied on.
  hold.checkDeadline(answer.receivedMs);
  if (answer.ok && answer.reply.word === 'held') hold.confirm(answer.reply.leftMs, answer);
  else if (answer.ok) hold.lose('check', answer.receivedMs, gone);
  return result.outcome === 'held' && !hold.isHeld ? { outcome: 'ended' } : result;
}

function resultOf(answer: Answer<CheckReply>): Exclude<CheckResult, { outcome: 'ended' }> {
  if (!answer.ok) return { outcome: 'error', ...failureFacts(answer.failure) };
  const { reply } = answer;
  if (reply.word === 'held') return { outcome: 'held', leftMs: reply.leftMs };
  return reply.word === 'wrong_type' ? { outcome: 'error', reason: WRONG_TYPE.reason } : notOwned(reply);
}
