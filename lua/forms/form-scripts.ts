// Assembles the script of reentrant, fair, read/write and Redlock locks from its Lua files.

import type { AcquireArgs, FormArgs, LockArgs, RenewArgs } from '../arguments.js';
import { nameScript, runScript, type ScriptConnection } from '../connection.js';
import { decodeCheck, decodeFormAcquire, decodeRelease, decodeRenew } from '../decode.js';
import type { AcquireReply, CheckReply, ReleaseReply, RenewReply } from '../replies.js';
import { TEXTS } from '../texts.js';

export type Operation<Args, Reply> = (
  connection: ScriptConnection,
  args: Args,
  form: FormArgs,
) => Promise<Reply>;

const SCRIPT = nameScript(
  TEXTS['forms/holders'] +
    TEXTS['fence-life'] +
    TEXTS['forms/fence-life'] +
    TEXTS['forms/queue'] +
    TEXTS['forms/operations'],
);

/** The operations on reentrant, fair, read/write and Redlock locks. They resolve and reject like `LockScripts`. */
export const FORM_SCRIPTS = {
  acquire: bind<AcquireArgs, AcquireReply>('acquire', decodeFormAcquire),
  renew: bind<RenewArgs, RenewReply>('renew', decodeRenew),
  release: bind<LockArgs, ReleaseReply>('release', decodeRelease),
  check: bind<LockArgs, CheckReply>('check', decodeCheck),
  confirm: bind<LockArgs & { fence: number }, CheckReply>('confirm', decodeCheck),
};

function bind<Args extends LockArgs & Partial<AcquireArgs> & { fence?: number }, Reply>(
  operation: string,
  decode: (reply: unknown) => Reply,
): Operation<Args, Reply> {
  return (connection, { key, token, leaseMs = 0, fence = 0, fenceLife, joinedToken, passesQueue }, form) => {
    const argv = [
      operation,
      token,
      leaseMs,
      form.fenceTtlMs,
      form.waiterTimeoutMs,
      form.maxWaiters,
      fence,
      fenceLife ?? 'fixed',
    ];
    if (joinedToken !== undefined) argv.push(joinedToken, ...(passesQueue ? ['pass'] : []));
    return runScript(connection, SCRIPT, [key, ...form.helperKeys], argv, decode);
  };
}
