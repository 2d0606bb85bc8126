import type { Clock, Timer } from '../../contract/clock.js';
import type { ScriptConnection } from '../../lua/connection.js';
import { guarded, isReady } from '../redis/database-check.js';
import type { LockConnection } from '../redis/lock-connection.js';
import { ConnectionRecovery } from '../redis/recovery.js';
import { explainFailure } from '../redis/redis-errors.js';
import { setImmediate } from '../scheduling/real-time.js';

/** One command that is sent to all masters of a Redlock. Each reply counts as a yes or a no. */
export interface Question<Reply, Yes extends Reply> {
  readonly masters: readonly LockConnection[];
  /** Number of masters that must say yes. */
  readonly needed: number;
  readonly ask: (master: ScriptConnection) => Promise<Reply>;
  readonly isYes: (reply: Reply) => reply is Yes;
  /**
   * How long to wait for the other masters once `needed` have replied but disagree. Then the verdict is no. Default: no
   * limit.
   */
  readonly tieBreakMs?: number;
}

export type Verdict<Reply, Yes> =
  | { readonly isYes: true; readonly replies: ReadonlyMap<LockConnection, Yes> }
  | { readonly isYes: false; readonly replies: readonly Reply[] };

/**
 * Asks all masters at once, and resolves as soon as the verdict is certain, so that a slow minority delays nobody.
 * Rejects with the error of a master if too many have failed to reach a verdict.
 */
export function vote<Reply, Yes extends Reply>(
  { masters, needed, ask, isYes, tieBreakMs }: Question<Reply, Yes>,
  clock: Clock,
): Promise<Verdict<Reply, Yes>> {
  const yes = new Map<LockConnection, Yes>();
  const no: Reply[] = [];
  const errors: unknown[] = [];
  let tieBreak: Timer | undefined;
  return new Promise<Verdict<Reply, Yes>>((resolve, reject) => {
    const refuse = (): void => resolve({ isYes: false, replies: [...no] });
    const count = (): void => {
      const replies = yes.size + no.length;
      const isComplete = replies + errors.length === masters.length;
      const isTie = tieBreakMs !== undefined && replies >= needed;
      if (yes.size >= needed) resolve({ isYes: true, replies: new Map(yes) });
      else if (no.length > masters.length - needed || (isTie && isComplete)) refuse();
      else if (isComplete) reject(errors.at(-1));
      // `setImmediate` lets Node read the sockets before giving up, because replies may be waiting after a stall of
      // this process.
      else if (isTie) tieBreak ??= clock.setTimer(() => setImmediate(refuse), tieBreakMs);
    };
    const askOne = async (master: LockConnection): Promise<void> => {
      // Do not send to a disconnected master, because ioredis might queue the command and send it long after the call
      // has ended.
      if (!isReady(master)) throw new Error('The connection to a master is not ready');
      const reply = await ask(guarded(master));
      if (isYes(reply)) yes.set(master, reply);
      else no.push(reply);
    };
    const nowMs = clock.monoMs();
    for (const master of masters) {
      const recovery = ConnectionRecovery.of(master);
      void askOne(master)
        .catch((error: unknown) => {
          errors.push(error);
          recovery?.onFailure(explainFailure(error).reason);
        })
        .then(count);
      recovery?.onSent(nowMs);
    }
  }).finally(() => tieBreak?.cancel());
}
