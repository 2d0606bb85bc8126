import type { AcquireArgs, LockArgs, RenewArgs } from './arguments.js';
import { BINDINGS, hasFixedFence, keysOf, releaseSource } from './bindings.js';
import { nameScript, runScript, type ScriptArgument, type ScriptConnection } from './connection.js';
import { FORM_SCRIPTS, type Operation } from './forms/form-scripts.js';
import { type JointCall, type JointReply, makeJointScript } from './joint-script.js';
import type { AcquireReply, CheckReply, ReleaseReply, RenewReply } from './replies.js';

/**
 * The lock scripts. Each call is one round trip (two when the server does not know the script yet).
 *
 * Errors of the connection pass through unchanged. A call also rejects with RedisLockError `bad_reply` when the reply
 * cannot be decoded, and with RedisLockError `invalid_option` when the script refused an argument.
 */
export interface LockScripts {
  /** Acquires the lock if it is free. Never touches a lock that another holds. */
  acquire(connection: ScriptConnection, args: AcquireArgs): Promise<AcquireReply>;
  /** Sets the TTL of the lock if the caller owns it. Never re-creates a key. */
  renew(connection: ScriptConnection, args: RenewArgs): Promise<RenewReply>;
  /** Deletes the lock if the caller owns it. */
  release(connection: ScriptConnection, args: LockArgs): Promise<ReleaseReply>;
  /** Checks whether the caller owns the lock. Writes nothing. */
  check(connection: ScriptConnection, args: LockArgs): Promise<CheckReply>;
  /**
   * Carries out several acquires and releases in their order, as one command: all keys must be on one server, and of
   * one slot where the server is part of a cluster. Optional: without it each call is a command of its own.
   */
  together?(connection: ScriptConnection, calls: readonly JointCall[]): Promise<JointReply[]>;
  /** Never called by a client. */
  sample?(...args: never[]): Promise<unknown>;
}

/** Creates the functions that run the lock scripts. It hashes their sources, so call it once, at start. */
export function loadLockScripts(): LockScripts {
  const release = bind(BINDINGS.release, FORM_SCRIPTS.release);
  const releaseFixed = bind({ ...BINDINGS.release, source: releaseSource('false') }, FORM_SCRIPTS.release);
  return {
    acquire: bind(BINDINGS.acquire, FORM_SCRIPTS.acquire),
    renew: bind(BINDINGS.renew, FORM_SCRIPTS.renew),
    release: (connection, args) => (hasFixedFence(args) ? releaseFixed : release)(connection, args),
    check: bind(BINDINGS.check, FORM_SCRIPTS.check),
    together: makeJointScript(),
  };
}

interface Binding<Args, Reply> {
  readonly source: string;
  readonly argv: (args: Args) => ScriptArgument[];
  readonly decode: (reply: unknown) => Reply;
}

function bind<Args extends LockArgs, Reply>(
  { source, argv, decode }: Binding<Args, Reply>,
  ofForm: Operation<Args, Reply>,
) {
  const script = nameScript(source);
  return (connection: ScriptConnection, args: Args): Promise<Reply> =>
    args.form
      ? ofForm(connection, args, args.form)
      : runScript(connection, script, keysOf(args), argv(args), decode);
}
