// Decides whether Redis has enough memory for MONITOR. If the exporter (the reader) freezes, Redis buffers the output
// (the stream), and may evict locks to do so. A stream with a lease is one that Redis ends by itself a few seconds
// after the reader has stopped, which bounds that buffer.

import type { Info } from '../../redis/info.js';
import { sizeText } from '../../text/plain.js';
import { MB, type Stopped } from './stopped.js';

/** The memory that the buffer of a stream may take on one server. */
export interface Room {
  /** Free memory. Infinity if the server shows neither `maxmemory` nor the memory of its host. */
  readonly freeBytes: number;
  /** The free memory or, if that is more, the amount of old data that a full cache may evict for the buffer. */
  readonly bytes: number;
  /** `maxmemory`; 0 without one. */
  readonly maxBytes: number;
  /** The `maxmemory-policy`, if it lets the server evict locks. */
  readonly evictionPolicy: string | undefined;
}

/** Policies that evict the keys that were used (LRU) or modified (LRM) longest ago. */
const OLDEST_FIRST = /^(allkeys|volatile)-lr[um]$/;
/**
 * The share of `maxmemory` that we accept to have evicted from a full cache. If the exporter stops reading MONITOR,
 * Redis buffers the output, and evicts keys to make room for it.
 */
const EVICTABLE_SHARE = 0.1;
/**
 * Least memory that a stream needs. With a lease, it covers the output that the exporter's own key scans cause. Without
 * a lease, it must also hold the output of two intervals between memory checks.
 */
const MIN_ROOM_BYTES = { leased: MB, other: 8 * MB };
/** MONITOR output is up to this many times as large as the request, because a binary byte is printed as `\xNN`. */
const MAX_EXPANSION = 4;
/** An output buffer limit may be at most this share of the free memory, because Redis allocates more than it counts. */
const MAX_LIMIT_SHARE = 0.8;
/**
 * The output buffer limit that we recommend, as a share of the free memory. It is high, because the limit applies to
 * the applications too. It is below `MAX_LIMIT_SHARE`, so that it stays acceptable when the data grows.
 */
const ADVISED_LIMIT_SHARE = 0.7;
/** Free memory that the recommendation assumes if the server shows neither `maxmemory` nor the memory of its host. */
const ASSUMED_FREE_BYTES = 1024 * MB;
/** Warning that is appended to the advice to set an output buffer limit. */
const LIMIT_RISK =
  "The limit also applies to the applications' connections, and counts all replies that wait for one of them. " +
  'So keep it above what the largest pipeline reads: Redis closes a connection that exceeds it, and logs "output buffer limits".';

/**
 * Computes the memory available to the buffer. Undefined if the server does not show its used memory.
 * @param info the sections memory, stats and keyspace
 * @param bufferBytes the current size of the stream's buffer, which counts as available
 */
export function roomOf(info: Info, bufferBytes = 0): Room | undefined {
  const usedBytes = info.number('used_memory');
  if (usedBytes === undefined) return undefined;
  const maxBytes = info.number('maxmemory') ?? 0;
  const freeBytes =
    (maxBytes || info.number('total_system_memory') || Number.POSITIVE_INFINITY) - usedBytes + bufferBytes;
  const bytes = Math.max(freeBytes, evictsOldData(info) ? maxBytes * EVICTABLE_SHARE : 0);
  return { freeBytes, bytes, maxBytes, evictionPolicy: info.evictionPolicy };
}

/**
 * Whether the server is a cache that evicts anyway, and takes its oldest data first. The other policies take locks as
 * readily as data, or more so: a lock is seldom read, and expires soon.
 */
function evictsOldData(info: Info): boolean {
  if (!info.number('evicted_keys')) return false;
  const policy = info.evictionPolicy ?? '';
  return OLDEST_FIRST.test(policy) && (policy.startsWith('allkeys-') || info.expiringShare() > 0.5);
}

/**
 * Whether the MONITOR output of one request may exceed the available memory. A small request never counts as too large,
 * so that a full server is reported as short of memory, and its values are not blamed.
 */
export function isTooLarge(requestBytes: number, room: Room): boolean {
  return MAX_EXPANSION * requestBytes > Math.max(room.bytes, MIN_ROOM_BYTES.leased);
}

interface MemoryNeeds {
  /** The traffic that Redis buffers for a frozen reader until the lease ends. Absent without a lease. */
  readonly leaseBytes?: number;
  /** The largest request that is expected. Default 0. */
  readonly requestBytes?: number;
  /** The replies to CONFIG GET for `client-output-buffer-limit` and `maxmemory-clients`; absent if no limit is needed. */
  readonly limits?: readonly unknown[];
}

export function judgeMemory(
  room: Room,
  { leaseBytes, requestBytes = 0, limits }: MemoryNeeds,
): Stopped | undefined {
  // Evictable data counts as available only with a lease. Without one, nothing limits how much a full cache would
  // evict.
  const [hasBytes, neededBytes] =
    leaseBytes === undefined
      ? [room.freeBytes, MIN_ROOM_BYTES.other]
      : [room.bytes, Math.max(MIN_ROOM_BYTES.leased, MAX_EXPANSION * leaseBytes)];
  const has = `Redis has ${sizeText(hasBytes)} of memory to spare`;
  if (isTooLarge(requestBytes, room)) {
    const message = `${has}, and got a value or a batch of commands of ${sizeText(requestBytes)}, which MONITOR can make four times as large. The trace stays off while such values recur, so that its buffer cannot evict keys. Raise maxmemory, or store smaller values.`;
    return { reason: 'low_memory', message, isLargeValue: true };
  }
  if (hasBytes >= neededBytes) return limits && judgeLimits(limits, room.maxBytes, room.freeBytes);
  const mayUseLru =
    leaseBytes !== undefined && room.evictionPolicy !== undefined && !OLDEST_FIRST.test(room.evictionPolicy);
  const fix = mayUseLru ? 'use the policy allkeys-lru, which evicts old data before locks' : 'remove data';
  const message = `${has}, and the trace needs ${sizeText(neededBytes)} so that its buffer cannot evict keys. Raise maxmemory, or ${fix}.`;
  return { reason: 'low_memory', message };
}

/**
 * Checks that Redis has a limit on client buffers that fits into its free memory. Only a hard limit counts, because a
 * buffer can grow freely during the grace period of a soft limit.
 */
function judgeLimits(replies: readonly unknown[], maxBytes: number, freeBytes: number): Stopped | undefined {
  const [buffers, clients = ''] = replies.map((reply) =>
    Array.isArray(reply) ? String(reply[1] ?? '') : '',
  );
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
