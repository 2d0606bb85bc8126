import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { isTransient, redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import type { TraceStop } from './events.js';

/** Why a trace did not start, or has ended. */
export interface Stopped {
  readonly reason: TraceStop;
  /** One line with the cause and the fix. It has no secret, and nothing from the stream. */
  readonly message: string;
  /** The limit on output buffers with which the trace would start. */
  readonly advisedLimitMb?: number;
}

export const MB = 1024 * 1024;

/** A size for a message, such as `1.5 MB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1000) return `${Math.max(0, Math.round(bytes))} bytes`;
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : `${Number((bytes / 1e6).toFixed(1))} MB`;
}

export function connectionFailed(cause: string): Stopped {
  return { reason: 'connection', message: `The trace has no connection to Redis: ${cause}.` };
}

export function overBudget(cause: string): Stopped {
  return { reason: 'over_budget', message: `The trace would burden Redis: ${cause}.` };
}

export function tooMuchTraffic(traffic: string, budgetBytesPerS: number): Stopped {
  const budget = `the budget of ${sizeText(budgetBytesPerS)} a second`;
  return overBudget(`${traffic} ${budget}. Trace at a quieter time, or raise --trace-budget`);
}

/** Whether the server would give the same error again. */
export function isRefusal(reply: unknown): boolean {
  return reply instanceof Error && !isTransient(redisReasonOf(reply));
}

/** Explains the error of a command that the trace needs. The server's own text is left out, because it may quote a secret. */
export function failureOf(command: string, error: unknown): Stopped {
  const reason = redisReasonOf(error);
  if (isTransient(reason)) return connectionFailed(`${command} failed (${reason})`);
  if (reason === 'no_auth') return connectionFailed('the login was refused. Check the user and the password');
  const message =
    reason === 'no_permission'
      ? `The Redis user may not run ${command}, which the trace needs. Allow it with: ACL SETUSER <user> +${command.toLowerCase()}`
      : `This server does not offer ${command}, which the trace needs: it is renamed, or blocked by a proxy or the provider.`;
  return { reason: 'refused', message };
}

export interface GuardOptions {
  readonly node: SampledNode;
  /** Most bytes of the stream in any second. */
  readonly budgetBytesPerS: number;
  /** Whether Redis itself must disconnect a reader that stalls. */
  readonly needsServerLimit: boolean;
}

/** Most bytes that may wait in Redis for the reader. */
const MAX_OUTPUT_BYTES = 4 * MB;
const MIN_FREE_BYTES = 2 * MAX_OUTPUT_BYTES;
/** A limit must leave a margin, because Redis allocates more for a buffer than it counts. */
const MAX_LIMIT_SHARE = 0.8;
/** As large as it can be, because it also binds the applications. The rest up to `MAX_LIMIT_SHARE` lets the data grow. */
const ADVISED_LIMIT_SHARE = 0.7;
/** For a server that shows neither `maxmemory` nor the memory of its host. */
const ASSUMED_FREE_BYTES = 1024 * MB;
/** Goes with every advice to set a limit. */
export const LIMIT_RISK =
  "The limit also applies to the applications' connections, and counts all replies that wait for one of them. " +
  'So keep it above what the largest pipeline reads: Redis closes a connection that exceeds it, and logs "output buffer limits".';
/** A line of MONITOR is about this much longer than the request, because of its time and address. */
const LINE_OVERHEAD_BYTES = 25;

/** Two commands, because Redis 6 takes one name at a time. */
const READ_LIMITS: readonly BatchCommand[] = [
  ['CONFIG', 'GET', 'client-output-buffer-limit'],
  ['CONFIG', 'GET', 'maxmemory-clients'],
];

/** Checks that a server can bear a trace, over the node's own connection. No method rejects. */
export class Guards {
  readonly #options: GuardOptions;
  #canListClients = true;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  async beforeStart(): Promise<Stopped | undefined> {
    const [stop, stats] = await this.#checkMemory(['INFO', 'stats']);
    if (stop !== undefined) return stop;
    const inputBytes = (Info.of(stats)?.number('instantaneous_input_kbps') ?? 0) * 1024;
    const bytesPerS =
      inputBytes + (Info.of(stats)?.number('instantaneous_ops_per_sec') ?? 0) * LINE_OVERHEAD_BYTES;
    const { budgetBytesPerS } = this.#options;
    if (bytesPerS <= budgetBytesPerS) return undefined;
    return tooMuchTraffic(`its traffic of about ${sizeText(bytesPerS)} a second is above`, budgetBytesPerS);
  }

  /**
   * Without CLIENT ID or CLIENT LIST, the largest output buffer of any client stands for the reader's. That may stop a
   * trace needlessly, but never misses a buffer that grows.
   */
  async whileOpen(clientId: string | undefined): Promise<Stopped | undefined> {
    const byId = clientId !== undefined && this.#canListClients;
    const [stop, reply] = await this.#checkMemory(
      byId ? ['CLIENT', 'LIST', 'ID', clientId] : ['INFO', 'clients'],
    );
    if (byId && isRefusal(reply)) this.#canListClients = false;
    const waitingBytes = byId
      ? Number(/ omem=(\d+)/.exec(textOf(reply))?.[1] ?? 0)
      : (Info.of(reply)?.number('client_recent_max_output_buffer') ?? 0);
    if (waitingBytes <= MAX_OUTPUT_BYTES) return stop;
    const reader = byId
      ? 'the trace'
      : 'a client (+client|id +client|list would show whether it is the trace)';
    return overBudget(
      `${sizeText(waitingBytes)} of output wait in Redis for ${reader}. Trace at a quieter time, or closer to Redis`,
    );
  }

  /** Also returns the reply to one more command, which shares the round trip. */
  async #checkMemory(extra: BatchCommand): Promise<[Stopped | undefined, unknown]> {
    const { node, needsServerLimit } = this.#options;
    const commands: BatchCommand[] = [extra, ['INFO', 'memory'], ...(needsServerLimit ? READ_LIMITS : [])];
    const [reply, memory, ...limits] = await node.redis.batch(commands);
    if (isRefusal(memory)) return [failureOf('INFO', memory), reply];
    const failure = [memory, ...limits].find((one) => one instanceof Error && !isRefusal(one));
    if (failure !== undefined)
      return [connectionFailed(`a check failed (${node.redis.explain(redisReasonOf(failure))})`), reply];
    return [judgeMemory(textOf(memory), needsServerLimit ? limits : undefined), reply];
  }
}

/** @param limits the replies to `READ_LIMITS`; undefined if no limit is needed */
export function judgeMemory(memory: string, limits: readonly unknown[] | undefined): Stopped | undefined {
  const info = new Info(memory);
  const usedBytes = info.number('used_memory');
  if (usedBytes === undefined)
    return {
      reason: 'refused',
      message: 'The trace needs `used_memory` from INFO, and this server does not show it.',
    };
  const maxBytes = info.number('maxmemory') ?? 0;
  const freeBytes = (maxBytes || info.number('total_system_memory') || Number.POSITIVE_INFINITY) - usedBytes;
  if (freeBytes < MIN_FREE_BYTES) {
    const sizes = `Redis has ${sizeText(freeBytes)} of free memory, and the trace needs ${sizeText(MIN_FREE_BYTES)}`;
    const message = `${sizes} so that its buffer cannot evict keys. Raise maxmemory, or remove data.`;
    return { reason: 'low_memory', message };
  }
  return limits && judgeLimits(limits, maxBytes, freeBytes);
}

/** Only a hard limit counts, because a buffer grows freely during the seconds of a soft one. */
function judgeLimits(replies: readonly unknown[], maxBytes: number, freeBytes: number): Stopped | undefined {
  const [buffers, clients = ''] = replies.map((reply) => (Array.isArray(reply) ? textOf(reply[1]) : ''));
  const bufferBytes = Number(/\bnormal (\d+)/.exec(buffers ?? '')?.[1]);
  const clientsBytes = clients.endsWith('%')
    ? (Number.parseFloat(clients) / 100) * maxBytes
    : Number(clients);
  const limitBytes = Math.min(...[bufferBytes, clientsBytes].filter((bytes) => bytes > 0));
  const hasLimit = Number.isFinite(limitBytes);
  if (hasLimit && limitBytes <= freeBytes * MAX_LIMIT_SHARE) return undefined;
  let cause = 'Redis has no limit on the output buffer of a client';
  if (hasLimit)
    cause = `Redis's limit on client buffers (${sizeText(limitBytes)}) is too large for its free memory (${sizeText(freeBytes)})`;
  else if (Number.isNaN(bufferBytes))
    cause = 'CONFIG GET (+config|get) is refused or does not show a limit on the output buffer of a client';
  const roomBytes = Number.isFinite(freeBytes) ? freeBytes : ASSUMED_FREE_BYTES;
  const advisedLimitMb = Math.floor((roomBytes * ADVISED_LIMIT_SHARE) / MB);
  const fits = maxBytes > 0 ? 'the free memory' : 'the host (in a container, set maxmemory first)';
  const message =
    `${cause}, so a frozen exporter could make Redis evict locks. ` +
    `Set a limit that fits ${fits}: ${limitCommand(advisedLimitMb)}. ${LIMIT_RISK} ` +
    'Or trace without this check, with --trace-accept-risk.';
  // Where the limit cannot be read, setting one does not start the trace.
  return { reason: 'no_server_limit', message, ...(!Number.isNaN(bufferBytes) && { advisedLimitMb }) };
}

/** The Redis command that limits the output buffer of every normal client. */
export function limitCommand(limitMb: number): string {
  return `CONFIG SET client-output-buffer-limit "normal ${limitMb}mb 0 0"`;
}

function textOf(reply: unknown): string {
  return Buffer.isBuffer(reply) || typeof reply === 'string' ? reply.toString() : '';
}
