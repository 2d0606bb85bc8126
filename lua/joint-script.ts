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

/** Stands before the text of an error in a joint answer: no status word begins with it. */
const ERROR_MARK = '-';

/**
 * One script that carries out several calls in their order, made of the texts of the two scripts themselves: each
 * becomes a function whose parameters replace the KEYS and ARGV that Redis gives to a script.
 *
 * ARGV[1] is the plan, a letter for each step: `A` acquire or `R` release with a fence key, `a` or `r` without. `T`
 * says that from here on tokens have as many bytes as the next argument says, `L` that acquires have the next two as
 * leaseMs and fenceTtlMs. ARGV[2] has all tokens, one after another. The keys of the calls follow one another. Most
 * calls of a command differ in key and token only, and each argument costs both sides a good part of a lock. The last
 * argument is `auto` if the releases shorten the life of their fence keys.
 *
 * The answer is one text with a line for each call: what the script answered, or `-` and the error that stopped it. An
 * error of one call, such as the refused SET of a full server, never touches the others; only READONLY fails the whole
 * command. (Redis checks whether it is full before the first write of a script: acquires that follow a release are
 * granted also by a full server, 15 small keys at most.)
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
      -- A replica has written nothing. As an answer of its own this makes the connection find the master again.
      if string.find(reply.err, '^READONLY') then return reply end
      -- Redis names the script in the error of a lone call. The client then knows that it may have written.
      reply.err = reply.err .. ' (in a script)'
    end
    if type(reply) == 'table' then reply = '${ERROR_MARK}' .. string.gsub(reply.err, '%c', ' ') end
    replies[#replies + 1] = reply
  end
end
return table.concat(replies, '\\n')
`;

export const JOINT_SCRIPT = nameScript(SOURCE);

/** Makes the call of the joint script. It rejects with `bad_reply` when the answer as a whole is none of the script's. */
export function makeJointScript() {
  return (connection: ScriptConnection, calls: readonly JointCall[]): Promise<JointReply[]> =>
    runScript(connection, JOINT_SCRIPT, keysOfAll(calls), argvOfAll(calls), (reply) => decode(calls, reply));
}

/** KEYS of the joint script. */
function keysOfAll(calls: readonly JointCall[]): (string | Buffer)[] {
  const keys: (string | Buffer)[] = [];
  for (const { args } of calls) {
    keys.push(args.key);
    if (args.fenceKey !== null) keys.push(args.fenceKey);
  }
  return keys;
}

/** ARGV of the joint script. */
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

/** As ioredis gives it to a lone caller. */
function replyError(message: string): Error {
  const error = new Error(message);
  error.name = 'ReplyError';
  return error;
}
