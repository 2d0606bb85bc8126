import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { LEASE_MS } from './lease.js';
import { streamBytesOf, trafficRateOf } from './server-load.js';
import {
  connectionFailed,
  failureOf,
  isRefusal,
  MB,
  overBudget,
  type Stopped,
  sizeText,
  tooMuchTraffic,
} from './stopped.js';

export interface GuardOptions {
  readonly node: SampledNode;
  /** Most bytes of the stream in any second. */
  readonly budgetBytesPerS: number;
  /** The protection of Redis from a reader that freezes: the lease of the stream, a limit on the server, or nothing. */
  readonly protection: 'lease' | 'server_limit' | 'none';
}

/** Most bytes that may wait in Redis for the reader. */
const MAX_OUTPUT_BYTES = 4 * MB;
const MIN_FREE_BYTES = 2 * MAX_OUTPUT_BYTES;
/** MONITOR prints a binary byte as four. */
const MAX_EXPANSION = 4;
/** A limit must leave a margin, because Redis allocates more for a buffer than it counts. */
const MAX_LIMIT_SHARE = 0.8;
/** As large as it can be, because it also binds the applications. The rest up to `MAX_LIMIT_SHARE` lets the data grow. */
const ADVISED_LIMIT_SHARE = 0.7;
/** For a server that shows neither `maxmemory` nor the memory of its host. */
const ASSUMED_FREE_BYTES = 1024 * MB;
/** Goes with the advice to set a limit. */
const LIMIT_RISK =
  "The limit also applies to the applications' connections, and counts all replies that wait for one of them. " +
  'So keep it above what the largest pipeline reads: Redis closes a connection that exceeds it, and logs "output buffer limits".';

const READ_LOAD: readonly BatchCommand[] = [
  ['INFO', 'stats'],
  ['INFO', 'memory'],
];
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
    const { stop, bytesPerS } = await this.#checkMemory();
    const { budgetBytesPerS } = this.#options;
    if (stop !== undefined || bytesPerS <= budgetBytesPerS) return stop;
    return tooMuchTraffic(`its traffic of about ${sizeText(bytesPerS)} a second is above`, budgetBytesPerS);
  }

  /**
   * Without CLIENT ID or CLIENT LIST, the largest output buffer of any client stands for the reader's. That may stop a
   * trace needlessly, but never misses a buffer that grows.
   */
  async whileOpen(clientId: string | undefined): Promise<Stopped | undefined> {
    const byId = clientId !== undefined && this.#canListClients;
    const { stop, reply } = await this.#checkMemory(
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

  /** Also returns the size that the stream would have, and the reply to one more command, which shares the round trip. */
  async #checkMemory(
    ...extra: BatchCommand[]
  ): Promise<{ stop: Stopped | undefined; bytesPerS: number; reply: unknown }> {
    const { node, protection } = this.#options;
    const needsLimit = protection === 'server_limit';
    const replies = await node.redis.batch([...extra, ...READ_LOAD, ...(needsLimit ? READ_LIMITS : [])]);
    const [stats, memory, ...limits] = replies.slice(extra.length);
    // If the server shows no rate at all, only the measured size of the stream limits it.
    const traffic = trafficRateOf(Info.of(stats));
    const bytesPerS = traffic ? streamBytesOf(traffic) : 0;
    const result = (stop: Stopped | undefined) => ({ stop, bytesPerS, reply: replies[0] });
    if (isRefusal(memory)) return result(failureOf('INFO', memory));
    const failure = [memory, ...limits].find((one) => one instanceof Error && !isRefusal(one));
    if (failure !== undefined)
      return result(connectionFailed(`a check failed (${node.redis.explain(redisReasonOf(failure))})`));
    const leaseBytes = protection === 'lease' ? (bytesPerS * LEASE_MS) / 1000 : 0;
    return result(judgeMemory(textOf(memory), { leaseBytes, ...(needsLimit && { limits }) }));
  }
}

interface MemoryNeeds {
  /** The traffic of one lease, which Redis buffers for a frozen reader. Default 0. */
  readonly leaseBytes?: number;
  /** The replies to `READ_LIMITS`; absent if no limit is needed. */
  readonly limits?: readonly unknown[];
}

export function judgeMemory(memory: string, { leaseBytes = 0, limits }: MemoryNeeds): Stopped | undefined {
  const info = new Info(memory);
  const usedBytes = info.number('used_memory');
  if (usedBytes === undefined)
    return {
      reason: 'refused',
      message: 'The trace needs `used_memory` from INFO, and this server does not show it.',
    };
  const maxBytes = info.number('maxmemory') ?? 0;
  const freeBytes = (maxBytes || info.number('total_system_memory') || Number.POSITIVE_INFINITY) - usedBytes;
  const neededBytes = Math.max(MIN_FREE_BYTES, MAX_EXPANSION * leaseBytes);
  if (freeBytes < neededBytes) {
    const sizes = `Redis has ${sizeText(freeBytes)} of free memory, and the trace needs ${sizeText(neededBytes)}`;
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
    `Set a limit that fits ${fits}: CONFIG SET client-output-buffer-limit "normal ${advisedLimitMb}mb 0 0". ${LIMIT_RISK} ` +
    'Or trace without this check, with --trace-accept-risk.';
  return { reason: 'no_server_limit', message };
}

function textOf(reply: unknown): string {
  return Buffer.isBuffer(reply) || typeof reply === 'string' ? reply.toString() : '';
}
