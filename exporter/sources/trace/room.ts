import type { Info } from '../../redis/info.js';

/** The memory that the buffer of a stream may take on one server. */
export interface Room {
  /** Infinity if the server shows neither `maxmemory` nor the memory of its host. */
  readonly freeBytes: number;
  /** The free memory, or what a full cache may evict for the buffer. */
  readonly bytes: number;
  /** `maxmemory`; 0 without one. */
  readonly maxBytes: number;
  /** The `maxmemory-policy`, if it lets the server evict locks. */
  readonly evictionPolicy: string | undefined;
}

/** The share of `maxmemory` that a full cache may evict for a reader that freezes. */
const EVICTABLE_SHARE = 0.1;

/** Undefined if the server does not show its used memory. @param info the sections memory, stats and keyspace */
export function roomOf(info: Info): Room | undefined {
  const usedBytes = info.number('used_memory');
  if (usedBytes === undefined) return undefined;
  const maxBytes = info.number('maxmemory') ?? 0;
  const freeBytes = (maxBytes || info.number('total_system_memory') || Number.POSITIVE_INFINITY) - usedBytes;
  const bytes = Math.max(freeBytes, evictsOldData(info) ? maxBytes * EVICTABLE_SHARE : 0);
  return { freeBytes, bytes, maxBytes, evictionPolicy: info.evictionPolicy };
}

/**
 * Whether the server is a cache that evicts anyway, and takes its oldest data first. The other policies take locks as
 * readily as data, or more so: a lock is seldom read, and expires soon.
 */
function evictsOldData(info: Info): boolean {
  if (!info.number('evicted_keys')) return false;
  const policy = info.evictionPolicy;
  return policy === 'allkeys-lru' || (policy === 'volatile-lru' && info.expiringShare() > 0.5);
}
