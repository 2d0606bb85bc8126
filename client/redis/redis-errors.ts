import { RedisLockError } from '../../contract/errors.js';
import { withoutSecrets } from '../../contract/hide-secrets.js';
import { codeOfReply, reasonOfReply } from '../../contract/redis-reason.js';
import type { RedisReason } from '../../contract/wire/outcomes.js';

export interface RedisFailure {
  readonly reason: RedisReason;
  /** First word of Redis's error reply, such as `MISCONF`, where it is not just `ERR`. */
  readonly redisCode?: string;
  /** True: Redis did not execute the command. False: it may have, or may still (ioredis keeps timed-out commands). */
  readonly notDone: boolean;
  readonly cause: unknown;
}

/** Reasons for which a retry cannot succeed without intervention. */
const PERMANENT_REASONS: ReadonlySet<RedisReason> = new Set<RedisReason>([
  'wrong_type',
  'no_permission',
  'no_auth',
  'cross_slot',
  'moved',
  'script',
  'bad_reply',
]);

/** ioredis's own errors that are raised before anything is written or queued. */
const NEVER_WRITTEN = /enableOfflineQueue (options )?is false|in subscriber mode/;
const CONNECTION_TEXT =
  /connection is closed|connection close|enableOfflineQueue|max retries per request|cluster redirections|slots cache|startup nodes|sentinels|socket|connect|cluster is|disconnect|subscriber mode/i;

/**
 * Matches the suffix that the lock scripts add when TIME fails. TIME is their first command, so nothing was written.
 */
const TIME_REFUSED = /\(TIME in a script\)/;

/** Matches the suffix that {@link selectFailed} adds. */
const SELECT_FAILED = /\(SELECT of the connection's database\)/;

/** Reasons why a script failed or was not sent, in the order in which they are tried. */
const SCRIPT_CAUSES: readonly (readonly [RegExp, string])[] = [
  [SELECT_FAILED, "Redis did not accept the SELECT of the connection's database"],
  [TIME_REFUSED, 'the server refuses TIME inside a script, which every lock needs'],
  [/not allowed from script/i, 'the server refuses one of the commands inside the script'],
  [/unknown .*command called from/i, 'the server does not know one of the commands inside the script'],
  [/script killed/i, 'SCRIPT KILL ended the script'],
  [/user_script:\s?\d+: (attempt to|bad argument)/, 'Lua raised an error'],
];

/** Says why a script failed, if the cause is a known one. Never quotes the server, whose text may contain a key. */
export function scriptCauseOf(cause: unknown): string | undefined {
  if (!Error.isError(cause)) return undefined;
  return SCRIPT_CAUSES.find(([pattern]) => pattern.test(cause.message))?.[1];
}

/** Whether ioredis or Redis refused a command, because the connection has subscribed to a channel. */
export function isSubscriberMode(cause: unknown): boolean {
  return Error.isError(cause) && /in subscriber mode|only \(P(\|S)?\)SUBSCRIBE/.test(cause.message);
}

/** The failure when a lock key or fence key has another type. */
export const WRONG_TYPE: RedisFailure = { reason: 'wrong_type', notDone: true, cause: undefined };

/** The connection broke between a send and its reply. */
export const LOST_ANSWER: RedisFailure = { reason: 'connection', notDone: false, cause: undefined };

/** True when a later attempt may succeed by itself. */
export function isTransient(reason: RedisReason): boolean {
  return !PERMANENT_REASONS.has(reason);
}

/** The client's own time limit for a command passed. */
export function commandTimedOut(limitMs: number): RedisFailure {
  const cause = new Error(`Redis did not answer within ${Math.round(limitMs)} ms`);
  return { reason: 'command_timeout', notDone: false, cause };
}

/** The connection did not become ready in time, so nothing was sent. `error`: why, where ioredis reported it. */
export function connectionNotReady(limitMs: number, error?: Error): RedisFailure {
  if (error !== undefined) return { ...explainFailure(error), notDone: true };
  const cause = new Error(
    `The connection to Redis was not ready within ${Math.round(limitMs)} ms; nothing was sent`,
  );
  return { reason: 'connection', notDone: true, cause };
}

/** Whether one side refused the other's certificate, so that Redis has read no command from that socket. */
export function isCertificateError(error: Error): boolean {
  return 'code' in error && !('syscall' in error) && /certificate|alert unknown ca/i.test(error.message);
}

/** Whether a server was reached, but the login or a certificate was refused. */
export function isRefusedHandshake(error: Error): boolean {
  return error.name === 'ReplyError' ? reasonOfReply(error.message) === 'no_auth' : isCertificateError(error);
}

/** The error of Redis or the socket behind a Cluster's "Failed to refresh slots cache", or else the error itself. */
export function causeOfClusterError(error: Error): Error {
  const { lastNodeError: cause } = error as { lastNodeError?: Error | null };
  return cause && (cause.name === 'ReplyError' || 'code' in cause) ? cause : error;
}

/** Whether an error that a connection emitted is Redis's reply to SELECT. */
export function isRefusedSelect(error: Error): boolean {
  return (error as { command?: { name?: unknown } }).command?.name === 'select';
}

/** Whether an error during a handshake leaves the database unknown. A timeout does not name its command. */
export function isFailedSelect(error: Error): boolean {
  return isRefusedSelect(error) || /timed out/i.test(error.message);
}

/** Marks an error as that of a SELECT. It is still classified by its name and text. */
export function selectFailed({ name, message }: Error): Error {
  return Object.assign(new Error(`${message} (SELECT of the connection's database)`), { name });
}

/** A SELECT failed while a command was pending. The command may have run before, on an earlier socket. */
export function replyDiscarded(selectFailure: Error): Error {
  return new Error(`The reply may be from another database: ${selectFailure.message}`);
}

/** The connection was closed permanently, so nothing was sent. */
export function connectionEnded(): RedisFailure {
  return { reason: 'connection', notDone: true, cause: new Error('The connection to Redis is closed') };
}

/** Maps whatever a command rejected with, from Redis or from ioredis, to the contract's reasons. Never throws. */
export function explainFailure(error: unknown): RedisFailure {
  const cause = withoutArguments(error);
  if (!Error.isError(error)) return { reason: 'other', notDone: false, cause };
  if (error instanceof RedisLockError) return explainOwn(error, cause);
  if (error.name === 'ReplyError') return explainReply(error.message, cause);
  if (error.name === 'ParserError') return { reason: 'bad_reply', notDone: false, cause };
  if (/timed out/i.test(error.message)) return { reason: 'command_timeout', notDone: false, cause };
  return explainTransport(error, cause);
}

function explainOwn(error: RedisLockError, cause: unknown): RedisFailure {
  return error.id === 'bad_reply'
    ? { reason: 'bad_reply', notDone: false, cause }
    : { reason: 'script', notDone: true, cause };
}

/**
 * Classifies an error reply of Redis. The command counts as not executed, unless a script failed partway and may have
 * written.
 */
function explainReply(message: string, cause: unknown): RedisFailure {
  const reason = reasonOfReply(message);
  const redisCode = codeOfReply(message);
  const notDone = reason !== 'script' || TIME_REFUSED.test(message);
  return { reason, notDone, cause, ...(redisCode === undefined ? {} : { redisCode }) };
}

/**
 * Classifies an error of ioredis or the socket. The command may have been sent already, or may still be queued in
 * ioredis.
 */
function explainTransport(error: Error, cause: unknown): RedisFailure {
  const hidden = replyInside(error.message);
  if (hidden !== undefined) return { reason: hidden, notDone: false, cause };
  if (isCertificateError(error)) return { reason: 'connection', notDone: true, cause };
  const isSystemError = 'code' in error && typeof error.code === 'string';
  const isConnection =
    isSystemError ||
    CONNECTION_TEXT.test(error.message) ||
    /RetriesPerRequest|Cluster|Abort/.test(error.name);
  return { reason: isConnection ? 'connection' : 'other', notDone: NEVER_WRITTEN.test(error.message), cause };
}

/**
 * Finds a Redis error inside an ioredis message, such as "Too many Cluster redirections. Last error: ReplyError:
 * CLUSTERDOWN ...".
 */
function replyInside(message: string): RedisReason | undefined {
  const code = /Last error: ReplyError: ([A-Z]+)/.exec(message)?.[1];
  return code === undefined ? undefined : reasonOfReply(code);
}

/**
 * Copies an error without the command's arguments, because errors get logged. ioredis attaches all arguments to the error,
 * including the owner token, and some replies repeat them.
 */
function withoutArguments(error: unknown): unknown {
  if (!Error.isError(error) || error instanceof RedisLockError) return error;
  const copy = new Error(withoutSecrets(error.message));
  copy.name = error.name;
  if ('code' in error) Object.assign(copy, { code: error.code });
  return copy;
}
