import { MS_PER_SECOND } from '../../model/basics.js';
import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import type { LargeValues } from './large-values.js';
import { LEASE_MS } from './lease.js';
import { type Room, roomOf } from './room.js';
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
  /** Without it, a large value counts only for the seconds in which Redis shows it. */
  readonly largeValues?: LargeValues | undefined;
  /** Only a further large value stops this stream. Default false. */
  readonly isLastWindow?: boolean | undefined;
}

/** Most bytes that may wait in Redis for the reader, besides one large value. */
const MAX_OUTPUT_BYTES = 4 * MB;
/** With a lease the room is at least for the exporter's own scans. Without one it must also outlast two checks. */
const MIN_ROOM_BYTES = { leased: MB, other: 2 * MAX_OUTPUT_BYTES };
/** Redis shows its rates as means of this time. */
const RATE_S = 1.6;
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

const NO_MEMORY_INFO: Stopped = {
  reason: 'refused',
  message: 'The trace needs `used_memory` from INFO, and this server does not show it.',
};

const READ_LOAD: readonly BatchCommand[] = [
  ['INFO', 'stats'],
  ['INFO', 'memory'],
  ['INFO', 'clients'],
];
/** Two commands, because Redis 6 takes one name at a time. */
const READ_LIMITS: readonly BatchCommand[] = [
  ['CONFIG', 'GET', 'client-output-buffer-limit'],
  ['CONFIG', 'GET', 'maxmemory-clients'],
];

/** What one check has read. */
interface Reading {
  readonly info: Info;
  readonly room: Room;
  /** The size that the stream would have. */
  readonly bytesPerS: number;
  /** The largest request of the last seconds. */
  readonly requestBytes: number;
  /** The reply to one more command, which has shared the round trip. */
  readonly reply: unknown;
}

/** Checks that a server can bear a trace, over the node's own connection. No method rejects. */
export class Guards {
  /** At the last check; undefined if Redis evicts nothing. */
  evictionPolicy: string | undefined;
  readonly #options: GuardOptions;
  #canListClients = true;
  #needsKeyspace = true;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  async beforeStart(): Promise<Stopped | undefined> {
    const reading = await this.#check(0);
    if ('reason' in reading) return reading;
    const { budgetBytesPerS, isLastWindow } = this.#options;
    const bytesPerS = isLastWindow ? steadyRateOf(reading) : reading.bytesPerS;
    if (bytesPerS <= budgetBytesPerS) return undefined;
    return tooMuchTraffic(`its traffic of about ${sizeText(bytesPerS)} a second is above`, budgetBytesPerS);
  }

  /**
   * Without CLIENT ID or CLIENT LIST, the largest output buffer of any client stands for the reader's. That may stop a
   * trace needlessly, but never misses a buffer that grows.
   * @param shownBytes the largest request that the stream has shown in the last seconds
   */
  async whileOpen(clientId: string | undefined, shownBytes: number): Promise<Stopped | undefined> {
    const byId = clientId !== undefined && this.#canListClients;
    const reading = await this.#check(shownBytes, byId ? [['CLIENT', 'LIST', 'ID', clientId]] : []);
    if ('reason' in reading) return reading;
    const { info, room, requestBytes, reply } = reading;
    if (byId && isRefusal(reply)) this.#canListClients = false;
    const waitingBytes = byId
      ? Number(/ omem=(\d+)/.exec(textOf(reply))?.[1] ?? 0)
      : (info.number('client_recent_max_output_buffer') ?? 0);
    if (waitingBytes <= Math.min(room.bytes, MAX_OUTPUT_BYTES + MAX_EXPANSION * requestBytes))
      return undefined;
    const reader = byId
      ? 'the trace'
      : 'a client (+client|id +client|list would show whether it is the trace)';
    return overBudget(
      `${sizeText(waitingBytes)} of output wait in Redis for ${reader}. Trace at a quieter time, or closer to Redis`,
    );
  }

  async #check(shownBytes: number, extra: readonly BatchCommand[] = []): Promise<Reading | Stopped> {
    const { node, protection, largeValues, isLastWindow } = this.#options;
    const load: readonly BatchCommand[] = this.#needsKeyspace
      ? [...READ_LOAD, ['INFO', 'keyspace']]
      : READ_LOAD;
    const replies = await node.redis.batch([
      ...extra,
      ...load,
      ...(protection === 'server_limit' ? READ_LIMITS : []),
    ]);
    const limits = replies.slice(extra.length + load.length);
    const sections = replies.slice(extra.length, extra.length + load.length);
    const [, memory] = sections;
    if (isRefusal(memory)) return failureOf('INFO', memory);
    const failure = [memory, ...limits].find((one) => one instanceof Error && !isRefusal(one));
    if (failure !== undefined)
      return connectionFailed(`a check failed (${node.redis.explain(redisReasonOf(failure))})`);
    const info = new Info(sections.map(textOf).join('\n'));
    const room = roomOf(info);
    if (room === undefined) return NO_MEMORY_INFO;
    this.evictionPolicy = room.evictionPolicy;
    this.#needsKeyspace = room.evictionPolicy === 'volatile-lru';
    const traffic = trafficRateOf(info);
    // If the server shows no rate at all, only the measured size of the stream limits it.
    const bytesPerS = traffic ? streamBytesOf(traffic) : 0;
    const recentBytes = Math.max(shownBytes, info.number('client_recent_max_input_buffer') ?? 0);
    this.#remember(room, recentBytes, bytesPerS);
    const knownBytes = Math.max(recentBytes, largeValues?.expectedBytes ?? 0);
    const reading = {
      info,
      room,
      bytesPerS,
      requestBytes: isLastWindow ? knownBytes : recentBytes,
      reply: replies[0],
    };
    const stop = judgeMemory(room, {
      requestBytes: isLastWindow ? shownBytes : knownBytes,
      ...(protection === 'lease' && { leaseBytes: (steadyRateOf(reading) * LEASE_MS) / MS_PER_SECOND }),
      ...(protection === 'server_limit' && { limits }),
    });
    return stop ?? reading;
  }

  /** Redis does not show the request of a connection that closes at once, so a burst of that size counts as a repeat. */
  #remember(room: Room, requestBytes: number, bytesPerS: number): void {
    const { largeValues } = this.#options;
    const bytes = Math.max(requestBytes, Math.min(largeValues?.expectedBytes ?? 0, bytesPerS * RATE_S));
    if (isTooLarge(bytes, room)) largeValues?.seen(bytes);
  }
}

/** The rate of the stream without its largest request, which is judged by itself. */
function steadyRateOf({ bytesPerS, requestBytes }: Reading): number {
  return Math.max(0, bytesPerS - requestBytes / RATE_S);
}

/** A server without any room is short of memory, whatever its values are. */
function isTooLarge(requestBytes: number, room: Room): boolean {
  return MAX_EXPANSION * requestBytes > Math.max(room.bytes, MIN_ROOM_BYTES.leased);
}

interface MemoryNeeds {
  /** The traffic of one lease, which Redis buffers for a frozen reader. Absent without a lease. */
  readonly leaseBytes?: number;
  /** The largest request that is expected. Default 0. */
  readonly requestBytes?: number;
  /** The replies to `READ_LIMITS`; absent if no limit is needed. */
  readonly limits?: readonly unknown[];
}

export function judgeMemory(
  room: Room,
  { leaseBytes, requestBytes = 0, limits }: MemoryNeeds,
): Stopped | undefined {
  // Only a lease bounds what a full cache would evict.
  const [hasBytes, neededBytes] =
    leaseBytes === undefined
      ? [room.freeBytes, MIN_ROOM_BYTES.other]
      : [room.bytes, Math.max(MIN_ROOM_BYTES.leased, MAX_EXPANSION * leaseBytes)];
  const has = `Redis has ${sizeText(hasBytes)} of memory to spare`;
  if (isTooLarge(requestBytes, room)) {
    const message = `${has}, and got a value of ${sizeText(requestBytes)}, which MONITOR can make four times as large. The trace stays off while such values recur, so that its buffer cannot evict keys. Raise maxmemory, or store smaller values.`;
    return { reason: 'low_memory', message, isLargeValue: true };
  }
  if (hasBytes >= neededBytes) return limits && judgeLimits(limits, room.maxBytes, room.freeBytes);
  const mayUseLru = leaseBytes !== undefined && room.evictionPolicy?.endsWith('-lru') === false;
  const fix = mayUseLru ? 'use the policy allkeys-lru, which evicts old data before locks' : 'remove data';
  const message = `${has}, and the trace needs ${sizeText(neededBytes)} so that its buffer cannot evict keys. Raise maxmemory, or ${fix}.`;
  return { reason: 'low_memory', message };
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
