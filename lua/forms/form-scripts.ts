// Assembles the script of reentrant, fair, read/write and Redlock locks, and explains forms/fence-life.lua.
//
// The fence key stores a lock's latest fencing token. For fair and reentrant locks its TTL follows the rule that
// ../bindings.ts explains: the key stays for an hour after a lease expires, but only 20 s if every holder has released.
//
// A reentrant lock is a sorted set with one entry for each acquire. Any caller removes expired entries, so an empty set
// does not prove that all were released. The script therefore counts the unreleased entries. It encodes the count in
// the TTL of the sharers key (whose value says who shares the fencing token), as 1 s (ENTRY_MS) for each entry:
//
//   unreleased entries = (sharers TTL - fence TTL) / 1 s, rounded
//
// Example with two entries of one owner and a lease of 5 s. Times are seconds, and the TTLs are those after the step:
//
//   time  step               lock TTL  fence TTL  sharers TTL  unreleased
//      0  A acquires                5       3605         3606           1
//      2  B acquires                5       3605         3607           2
//   If both release:
//      4  A releases                3       3603         3604           1
//      6  B releases                -         20           20           0
//   If A hangs instead:
//      5  A's lease expires         2       3602         3604           2
//      6  B releases                -       3600         3601           1
//
// In both cases B removes the last entry of the set. Only the count shows that A may still be working and need the key.
// Always set both TTLs together, as `expire_fence` does, because changing one alone changes the count.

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

function bind<Args extends LockArgs & { leaseMs?: number; fence?: number; joinedToken?: string }, Reply>(
  operation: string,
  decode: (reply: unknown) => Reply,
): Operation<Args, Reply> {
  return (connection, { key, token, leaseMs = 0, fence = 0, fenceLife, joinedToken }, form) => {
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
    if (joinedToken !== undefined) argv.push(joinedToken);
    return runScript(connection, SCRIPT, [key, ...form.helperKeys], argv, decode);
  };
}
