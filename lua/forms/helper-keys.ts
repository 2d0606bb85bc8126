import { FENCE_MARKER } from '../fence-key.js';

const HELPERS = ['sharers', 'queue', 'timeouts'] as const;

/**
 * Name of an auxiliary key of a lock, such as its queue of waiters. It is derived from the name of the lock's fence
 * key, so it has the same cluster slot and ACL permissions, and the exporter never samples it.
 */
export function helperKey(fenceKey: string | Buffer, helper: (typeof HELPERS)[number]): string | Buffer {
  const beginning = `${FENCE_MARKER}${helper}:`;
  if (typeof fenceKey === 'string') return beginning + fenceKey.slice(FENCE_MARKER.length);
  return Buffer.concat([Buffer.from(beginning), fenceKey.subarray(FENCE_MARKER.length)]);
}

/** KEYS[2] to KEYS[5] of the script for reentrant, fair, read/write and Redlock locks. */
export function helperKeys(fenceKey: string | Buffer): (string | Buffer)[] {
  return [fenceKey, ...HELPERS.map((helper) => helperKey(fenceKey, helper))];
}
