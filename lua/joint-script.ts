import type { RedisLockError } from '../contract/errors.js';
import type { AcquireArgs, LockArgs } from './arguments.js';
import { BINDINGS, hasFixedFence, releaseSource } from './bindings.js';
import { nameScript, runScript, type ScriptArgument, type ScriptConnection } from './connection.js';
import { badReply } from './decode.js';
import type { AcquireReply, ReleaseReply } from './replies.js';

/** One acquire or release, to be carried out together with others. */
export type JointCall =
  | { readonly script: 'acquire'; readonly args: AcquireArgs }
  | { readonly script: 'release'; readonly args: LockArgs };

/** Result of one call: its script's reply, or its own error. */
export type JointReply = AcquireReply | ReleaseReply | Error;

/** First character of a line of the batch's reply that is an error. No status word begins with it. */
const ERROR_MARK = '-';

/**
 * The batch script, which runs several acquires and releases in order. It embeds the sources of the acquire and release
 * scripts as functions, whose parameters shadow KEYS and ARGV.
 *
 * The arguments are packed, because each one costs CPU time in the client and in Redis, and most calls differ only in
 * key and token. KEYS has the keys of all calls in order. ARGV[2] has all owner tokens, concatenated. ARGV[1] is the
 * plan, with one letter for each step:
 * - `A`, `R`: acquire or release with a fence key. `a`, `r`: without a fence key.
 * - `T`: the next argument is the length in bytes of the following tokens.
 * - `L`: the next two arguments are leaseMs and fenceTtlMs of the following acquires.
 *
 * For example, `TLAAR` sets the token length and the lease, acquires two locks and releases one. The last argument is
 * `auto` if the releases should shorten the TTL of their fence keys.
 *
 * The reply is a string with one line for each call: the call's reply, or `-` and its error. The error of one call,
 * such as OOM, does not affect the others; only READONLY fails the whole command. Redis checks `maxmemory` only before
 * a script's first write, so even a full server grants the acquires that follow a release: 15 small keys at most.
 */
const SOURCE = `local function acquire(KEYS, ARGV)
${BINDINGS.acquire.source}
end
local are_releases_auto = ARGV[#ARGV] == 'auto'
local function release(KEYS, ARGV)
${releaseSource('are_releases_auto')}
end
local plan, tokens = ARGV[1], ARGV[2]
local sub = string.sub
local keys, args, replies = {}, {}, {}
local key, arg, from, bytes = 1, 3, 1, 0
for at = 1, #plan do
  local letter = sub(plan, at, at)
  if letter == 'T' then
    bytes = tonumber(ARGV[arg])
    arg = arg + 1
  elseif letter == 'L' then
    args[2], args[3] = ARGV[arg], ARGV[arg + 1]
    arg = arg + 2
  else
    keys[1], keys[2] = KEYS[key], nil
    key = key + 1
    if letter == 'A' or letter == 'R' then
      keys[2] = KEYS[key]
      key = key + 1
    end
    args[1] = sub(tokens, from, from + bytes - 1)
    from = from + bytes
    local ok, reply = pcall((letter == 'A' or letter == 'a') and acquire or release, keys, args)
    if not ok then
      -- redis.call() raises a string, which older versions prefix with a source position.
      if type(reply) ~= 'table' then reply = { err = string.match(reply, '%u%u%u+ .*') or ('ERR ' .. reply) } end
      -- Fail the whole batch on a replica, where nothing was written. The error makes the client reconnect to the master.
      if string.find(reply.err, '^READONLY') then return reply end
      -- Mention the script in the error, as Redis does for an unbatched call. From that word, the client knows that the
      -- script had started, and may have written.
      reply.err = reply.err .. ' (in a script)'
    end
    if type(reply) == 'table' then reply = '${ERROR_MARK}' .. string.gsub(reply.err, '%c', ' ') end
    replies[#replies + 1] = reply
  end
end
return table.concat(replies, '\\n')
`;

export const JOINT_SCRIPT = nameScript(SOURCE);

/** Returns the function that runs a batch. It rejects with `bad_reply` unless the reply has one line for each call. */
export function makeJointScript() {
  return (connection: ScriptConnection, calls: readonly JointCall[]): Promise<JointReply[]> =>
    runScript(connection, JOINT_SCRIPT, keysOfAll(calls), argvOfAll(calls), (reply) => decode(calls, reply));
}

/** KEYS of the batch script. */
function keysOfAll(calls: readonly JointCall[]): (string | Buffer)[] {
  const keys: (string | Buffer)[] = [];
  for (const { args } of calls) {
    keys.push(args.key);
    if (args.fenceKey !== null) keys.push(args.fenceKey);
  }
  return keys;
}

/** ARGV of the batch script. */
function argvOfAll(calls: readonly JointCall[]): ScriptArgument[] {
  let plan = '';
  let tokens = '';
  let [tokenBytes, leaseMs] = [0, 0];
  let fenceTtl: ScriptArgument = 0;
  const argv: ScriptArgument[] = [plan, tokens];
  for (const call of calls) {
    const { token, fenceKey } = call.args;
    const bytes = Buffer.byteLength(token);
    if (bytes !== tokenBytes) {
      plan += 'T';
      argv.push(bytes);
      tokenBytes = bytes;
    }
    tokens += token;
    if (call.script === 'release') {
      plan += fenceKey === null ? 'r' : 'R';
      continue;
    }
    const { args } = call;
    const ttl = args.fenceLife ?? args.fenceTtlMs;
    if (args.leaseMs !== leaseMs || ttl !== fenceTtl) {
      plan += 'L';
      argv.push(args.leaseMs, ttl);
      [leaseMs, fenceTtl] = [args.leaseMs, ttl];
    }
    plan += fenceKey === null ? 'a' : 'A';
  }
  argv[0] = plan;
  argv[1] = tokens;
  argv.push(calls.some(({ args }) => hasFixedFence(args)) ? 'fixed' : 'auto');
  return argv;
}

function decode(calls: readonly JointCall[], reply: unknown): JointReply[] {
  const lines = typeof reply === 'string' ? reply.split('\n') : [];
  if (lines.length !== calls.length) throw badReply();
  return calls.map(({ script }, at) => decodeOne(script, lines[at] ?? ''));
}

/** Never throws, so that one call's error does not affect the others. */
function decodeOne(script: JointCall['script'], line: string): JointReply {
  if (line.startsWith(ERROR_MARK)) return replyError(line.slice(ERROR_MARK.length));
  try {
    return BINDINGS[script].decode(line);
  } catch (error) {
    return error as RedisLockError;
  }
}

/** Builds the error that ioredis would have raised if the call had been sent alone. */
function replyError(message: string): Error {
  const error = new Error(message);
  error.name = 'ReplyError';
  return error;
}
