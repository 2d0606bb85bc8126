import type { AcquireArgs, LockArgs, RenewArgs } from '../../lua/arguments.js';
import type { JointCall, JointReply } from '../../lua/joint-script.js';
import type { AcquireReply, CheckReply, ReleaseReply, RenewReply } from '../../lua/replies.js';
import type { LockScripts } from '../../lua/scripts.js';
import { nextTick } from '../scheduling/real-time.js';
import { guarded } from './database-check.js';
import type { LockConnection } from './lock-connection.js';
import type { RedisRun, RedisRuns } from './redis-run.js';

/**
 * Maximum calls in a batched command. Small enough that Redis runs one command while the client builds the next, and that
 * other Redis clients do not wait long. Large enough to spread the overhead of a command.
 */
export const MAX_JOINT_CALLS = 16;

/**
 * The sender of a call. It gets exactly one reply or error, never synchronously, and must not throw. Uses callbacks to save two
 * promises per lock.
 */
export interface Caller<Reply> {
  /** False once nobody waits for the reply. The call must then not be resent. */
  readonly isUnanswered: boolean;
  onReply(reply: Reply): void;
  onError(error: unknown): void;
}

/** A call that waits to be batched with the other calls of this turn of the event loop. */
interface Gathered {
  readonly call: JointCall;
  readonly caller: Caller<AcquireReply | ReleaseReply>;
}

/**
 * Sends the lock scripts, in the order of the calls. While a command is in flight, acquires and releases wait for the
 * next tick and are sent as one batched command, because the overhead per command (ioredis, socket, EVALSHA) is most of
 * the cost of a lock. With nothing in flight, a call is sent at once.
 *
 * Batches are sent only to a server known to have all keys, because a proxy may route by the first key. If Redis
 * refuses a batch because one key is forbidden or in another slot, nothing was executed. Each call that is still
 * awaited is then resent separately, and batching stays off until the next reconnect. Any other error is passed to
 * every call of the batch.
 */
export class ScriptSender {
  readonly #redis: LockConnection;
  readonly #scripts: LockScripts;
  readonly #redisRuns: Pick<RedisRuns, 'current'>;
  /** Runs a batch of calls as one command. Undefined if batching is off. */
  readonly #together: LockScripts['together'];
  /** Unanswered calls, including those that are not sent yet. */
  #pendingCalls = 0;
  #gathered: Gathered[] = [];
  #refusedOn: RedisRun | undefined;

  constructor(
    redis: LockConnection,
    scripts: LockScripts,
    redisRuns: Pick<RedisRuns, 'current'>,
    options: { readonly jointCommands?: boolean | undefined },
  ) {
    this.#redis = redis;
    this.#scripts = scripts;
    this.#redisRuns = redisRuns;
    this.#together = (options.jointCommands ?? true) ? scripts.together : undefined;
  }

  acquire(args: AcquireArgs, caller: Caller<AcquireReply>): void {
    this.#gather({ script: 'acquire', args }, caller);
  }

  /** Releases the lock: at once, or by setting its expiry if it must stay for another `restMs`. */
  release(args: LockArgs, restMs: number, caller: Caller<ReleaseReply>): void {
    if (restMs <= 0) {
      this.#gather({ script: 'release', args }, caller);
      return;
    }
    const rest: RenewArgs = { ...args, leaseMs: Math.ceil(restMs), fenceLife: args.fenceLife && 'last' };
    this.#sendNow(caller, () => this.#scripts.renew(guarded(this.#redis), rest).then(asRelease));
  }

  renew(args: RenewArgs, caller: Caller<RenewReply>): void {
    this.#sendNow(caller, () => this.#scripts.renew(guarded(this.#redis), args));
  }

  check(args: LockArgs, caller: Caller<CheckReply>): void {
    this.#sendNow(caller, () => this.#scripts.check(guarded(this.#redis), args));
  }

  get #mayBatch(): boolean {
    const { current } = this.#redisRuns;
    return this.#together !== undefined && current.hasAllKeys && this.#refusedOn !== current;
  }

  #gather(call: JointCall, caller: Gathered['caller']): void {
    if (this.#pendingCalls === 0 || !this.#mayBatch || call.args.form !== undefined) {
      this.#sendNow(caller, () => this.#run(call));
      return;
    }
    this.#pendingCalls += 1;
    if (this.#gathered.length === 0) nextTick(this.#sendGathered);
    if (this.#gathered.push({ call, caller }) >= MAX_JOINT_CALLS) this.#sendGathered();
  }

  #run(call: JointCall): Promise<AcquireReply | ReleaseReply> {
    return call.script === 'acquire'
      ? this.#scripts.acquire(guarded(this.#redis), call.args)
      : this.#scripts.release(guarded(this.#redis), call.args);
  }

  /** Sends one call without batching. Calls that wait for a batch are sent first, to keep the order. */
  #sendNow<Reply>(caller: Caller<Reply>, send: () => Promise<Reply>): void {
    this.#sendGathered();
    this.#pendingCalls += 1;
    this.#send(caller, send);
  }

  #send<Reply>(caller: Caller<Reply>, send: () => Promise<Reply>): void {
    attempt(send).then(
      (reply) => {
        this.#pendingCalls -= 1;
        caller.onReply(reply);
      },
      (error) => {
        this.#pendingCalls -= 1;
        caller.onError(error);
      },
    );
  }

  readonly #sendGathered = (): void => {
    const gathered = this.#gathered;
    if (gathered.length === 0) return;
    this.#gathered = [];
    if (gathered.length > 1 && this.#together && this.#mayBatch) this.#sendJoint(gathered, this.#together);
    else for (const { call, caller } of gathered) this.#send(caller, () => this.#run(call));
  };

  #sendJoint(gathered: readonly Gathered[], together: NonNullable<LockScripts['together']>): void {
    const calls = gathered.map(({ call }) => call);
    attempt(() => together(guarded(this.#redis), calls)).then(
      (replies) => this.#answer(gathered, (at) => replies[at] ?? new Error('no reply')),
      (error: unknown) => {
        if (isAboutOneKey(error)) this.#refused(gathered, error);
        else this.#answer(gathered, () => asError(error));
      },
    );
  }

  #answer(gathered: readonly Gathered[], replyTo: (at: number) => JointReply): void {
    // Decrement first, so that a single caller who sends again from its callback is not delayed.
    this.#pendingCalls -= gathered.length;
    for (const [at, { caller }] of gathered.entries()) {
      const reply = replyTo(at);
      try {
        if (Error.isError(reply)) caller.onError(reply);
        else caller.onReply(reply);
      } catch {
        // Only a custom clock can throw here. The other callers must still get their replies.
      }
    }
  }

  /**
   * Resends the calls of a refused batch one by one; none of them was executed. An abandoned call is not resent,
   * because the release that should undo it has already been sent.
   */
  #refused(gathered: readonly Gathered[], error: Error): void {
    this.#refusedOn = this.#redisRuns.current;
    const abandoned = gathered.filter(({ caller }) => !caller.isUnanswered);
    this.#answer(abandoned, () => error);
    for (const { call, caller } of gathered)
      if (caller.isUnanswered) this.#send(caller, () => this.#run(call));
    // Batching is now off, so send the calls that wait for the next batch before newer calls can overtake them.
    this.#sendGathered();
  }
}

/** With `holdAtLeastMs`, the renewal that sets the final expiry counts as the release. */
function asRelease(reply: RenewReply): ReleaseReply {
  return reply.word === 'renewed' ? { word: 'released', serverUs: reply.serverUs } : reply;
}

/**
 * Turns a synchronous exception into a rejection. A wrapped connection may throw, which in a `nextTick` callback would
 * end the process.
 */
function attempt<Reply>(send: () => Promise<Reply>): Promise<Reply> {
  try {
    return send();
  } catch (error) {
    return Promise.reject(error);
  }
}

/**
 * Whether a single key may have caused the refusal of a batch. Redis checks the keys before it runs a script, so
 * nothing was executed, and the other calls may succeed on their own.
 */
function isAboutOneKey(error: unknown): error is Error {
  if (!Error.isError(error) || error.name !== 'ReplyError') return false;
  return /^(CROSSSLOT|NOPERM|TRYAGAIN)\b/.test(error.message);
}

function asError(error: unknown): Error {
  return Error.isError(error) ? error : new Error(String(error));
}
