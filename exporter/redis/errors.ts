import { RedisLockError } from '../../contract/errors.js';
import { reasonOfReply } from '../../contract/redis-reason.js';
import type { RedisReason } from '../../contract/wire/outcomes.js';

export interface Failure {
  readonly reason: RedisReason;
  /** Why the server refused, without keys. Undefined if it sent no error reply. */
  readonly refusal?: string | undefined;
}

/** A failed request. The message omits the error text of Redis, which may contain keys. */
export class StepFailure extends Error {
  override readonly name = 'StepFailure';
  readonly reason: RedisReason;
  readonly refusal: string | undefined;

  /** @param options `refusal` defaults to the text of `cause`, if that is an error reply */
  constructor(reason: RedisReason, options?: { cause?: unknown; refusal?: string }) {
    super(`The request to Redis failed: ${reason}`, options);
    this.reason = reason;
    this.refusal = options?.refusal ?? textOfReply(options?.cause);
  }

  /** Wraps an error reply or a connection error. */
  static of(error: unknown): StepFailure {
    return error instanceof StepFailure ? error : new StepFailure(redisReasonOf(error), { cause: error });
  }
}

/** Describes a {@link StepFailure}. Rethrows any other error, which is an internal error. */
export function readFailure(error: unknown): Failure {
  if (error instanceof StepFailure) return { reason: error.reason, refusal: error.refusal };
  throw error;
}

/** Swallows a {@link StepFailure}, and rethrows any other error. */
export function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof StepFailure)) throw error;
}

/** Messages of ioredis for a command that had no connection, or lost it. */
const CONNECTION_LOST =
  /Connection is closed|Stream isn't writeable|aborted due to connection close|max retries|sentinels are unreachable/i;

/** Matches ioredis's error for unreachable Sentinels, and captures the last Sentinel's reply or connection error. */
const SENTINELS = /sentinels are unreachable.*Last error: (.+)$/is;

/** Maps an error of a Redis connection to a reason of the contract. Never throws. */
export function redisReasonOf(error: unknown): RedisReason {
  if (!(error instanceof Error)) return 'other';
  if (error instanceof RedisLockError) return error.id === 'bad_reply' ? 'bad_reply' : 'script';
  if ('code' in error && typeof error.code === 'string') return 'connection';
  const [, sentinelError] = SENTINELS.exec(error.message) ?? [];
  if (sentinelError !== undefined) {
    const reason = reasonOfMessage(sentinelError);
    return reason === 'other' ? 'connection' : reason;
  }
  if (CONNECTION_LOST.test(error.message)) return 'connection';
  const reason = reasonOfMessage(error.message);
  // Proxies and managed servers refuse a login in their own words.
  const isLogin = commandOf(error) === 'auth' && /^(?:ERR|NOPERM)\b/.test(error.message);
  return isLogin && !isTransient(reason) ? 'no_auth' : reason;
}

/**
 * Whether a command's result is a reply from Redis, as opposed to a connection error. Error replies count, except the
 * one for too many clients.
 */
export function isReply(answer: unknown): boolean {
  if (!(answer instanceof Error)) return true;
  return answer.name === 'ReplyError' && redisReasonOf(answer) !== 'max_clients';
}

/** Name of the command that Redis has answered with this error, in lower case. */
export function commandOf(error: Error): string | undefined {
  return (error as { command?: { name?: string } }).command?.name?.toLowerCase();
}

function reasonOfMessage(message: string): RedisReason {
  return /Command timed out/.test(message) ? 'command_timeout' : reasonOfReply(message);
}

/** Temporary states of the server or the network in which every command fails. */
const TRANSIENT: ReadonlySet<RedisReason> = new Set([
  'connection',
  'command_timeout',
  'loading',
  'busy',
  'cluster_down',
  'master_down',
  'max_clients',
]);

/** Whether the failure is temporary and unrelated to the command, so that any other command would fail too. */
export function isTransient(reason: RedisReason): boolean {
  return TRANSIENT.has(reason);
}

/** Whether a reply refuses the command itself, unlike a temporary failure or a refused login. */
export function isLastingRefusal(reply: unknown): boolean {
  const reason = redisReasonOf(reply);
  return reply instanceof Error && reason !== 'no_auth' && !isTransient(reason);
}

const MAX_LENGTH = 200;
/** Servers truncate long keys in errors, so only this many characters of a key are searched for. */
const NAME_LENGTH = 16;

/** Makes a server's error safe to log, by cutting it off before it repeats arguments or one of these key names. */
export function refusalText(refusal: unknown, names: readonly Buffer[]): string {
  const text = refusal instanceof Error ? refusal.message : String(refusal);
  const marks = [
    ', with args beginning with',
    '\n',
    ...names.map((name) => String(name).slice(0, NAME_LENGTH)),
  ];
  const ends = marks.map((mark) => text.indexOf(mark)).filter((at) => at >= 0);
  return text.slice(0, Math.min(MAX_LENGTH, ...ends)).trim();
}

/**
 * The text of an error reply, cut off before any key of its command. The exporter sends keys as Buffers. A script's
 * error has no text here, because it can name a key that the script found itself.
 */
function textOfReply(error: unknown): string | undefined {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return undefined;
  if (commandOf(error)?.startsWith('eval')) return undefined;
  const args = (error as { command?: { args?: unknown[] } }).command?.args ?? [];
  return refusalText(error, args.filter(Buffer.isBuffer)) || undefined;
}

/** Whether Valkey refused a command because the user's ACL rule `db=` leaves out the database. */
export function isDatabaseRefused(text: string): boolean {
  return /NOPERM.*\baccess database/.test(text);
}

/** Errors about the command and not its key: the user may not run it, or the server does not have it. */
const COMMAND_REFUSED = /\brun th|unknown\b.*\bcommand|command.*not (?:allowed|supported)/i;

/** Whether a reply says that the user may not run the command, or that the server does not have it. */
export function isCommandRefused(reply: unknown): boolean {
  return (
    reply instanceof Error &&
    (COMMAND_REFUSED.test(reply.message) || /unknown subcommand/i.test(reply.message))
  );
}

/**
 * Derives the state of a key from a command's error. `elsewhere`: another node has its slot. `unreadable`: the user may
 * not read it, or its type fits no command. Throws a {@link StepFailure} if the error is not about the key.
 */
export function stateOfRefusal(refusal: Error): 'elsewhere' | 'unreadable' {
  const reason = redisReasonOf(refusal);
  if (reason === 'moved') return 'elsewhere';
  if (reason === 'no_auth' || isTransient(reason) || COMMAND_REFUSED.test(refusal.message)) {
    throw StepFailure.of(refusal);
  }
  return 'unreadable';
}
