// Names the fence key of a lock, which stores the fencing token of the lock's latest grant. One script uses both keys,
// so the fence key must be in the same cluster slot as the lock key.

import { RedisLockError } from '../contract/errors.js';
import { hashTag, keySlot, makeSlotTags } from './key-slot.js';

/**
 * Prefix of every fence key, after the connection's `keyPrefix`. No lock prefix matches it, and the exporter does not
 * sample these keys.
 */
export const FENCE_MARKER = 'redis-lock-fence:';

const CLOSE = 0x7d;

/** A hash tag for each cluster slot, built on first use. Safe at module scope, because its content is constant. */
let slotTags: string[] | undefined;

/**
 * Returns the name of a lock's fence key, without the connection's `keyPrefix`, which ioredis adds. With the prefix
 * added, the name always hashes to the lock key's cluster slot. Distinct locks have distinct fence keys. A Buffer gives
 * a Buffer.
 *
 * The first key with a `}` but no hash tag builds a table of tags (about 400 kB, once in a process).
 *
 * @param fullKey the lock key as stored: `keyPrefix` included
 * @throws RedisLockError `invalid_option` when `keyPrefix` contains a `{` but no complete hash tag, because the slot of
 *   the fence key then cannot be chosen
 */
export function fenceKey(fullKey: string, keyPrefix?: string): string;
export function fenceKey(fullKey: Buffer, keyPrefix?: string): Buffer;
export function fenceKey(fullKey: string | Buffer, keyPrefix?: string): string | Buffer;
export function fenceKey(fullKey: string | Buffer, keyPrefix = ''): string | Buffer {
  const prefixHasTag = checkPrefix(keyPrefix);
  if (typeof fullKey === 'string' && isPlain(fullKey) && !prefixHasTag) return `${FENCE_MARKER}{${fullKey}}`;
  const bytes = Buffer.isBuffer(fullKey) ? fullKey : Buffer.from(fullKey);
  const name = prefixHasTag ? Buffer.concat([Buffer.from(FENCE_MARKER), bytes]) : nameInSameSlot(bytes);
  return Buffer.isBuffer(fullKey) ? name : name.toString();
}

/** Whether the key is not empty and has no braces. This usual case needs no conversion to bytes. */
function isPlain(key: string): boolean {
  return key !== '' && !key.includes('{') && !key.includes('}');
}

/** Whether the prefix holds a hash tag, which then decides on the slot of every key. */
function checkPrefix(keyPrefix: string): boolean {
  if (!keyPrefix.includes('{')) return false;
  if (hashTag(Buffer.from(keyPrefix))) return true;
  throw new RedisLockError(
    'invalid_option',
    'The keyPrefix of the connection holds a "{" without a hash tag, so that fence keys cannot be placed beside their locks',
  );
}

/**
 * Builds a name whose hash tag selects the lock's slot. After `FENCE_MARKER` comes `{key}` if the key itself can be the
 * tag, and otherwise `{tag}:key`. The two formats cannot collide, because only `{key}` has its first `}` at the end.
 */
function nameInSameSlot(key: Buffer): Buffer {
  const tag = hashTag(key);
  if (tag) return joinName(tag, ':', key);
  if (key.length > 0 && !key.includes(CLOSE)) return joinName(key, '');
  return joinName(Buffer.from(tagForSlot(keySlot(key))), ':', key);
}

function joinName(tag: Buffer, separator: string, key: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([Buffer.from(`${FENCE_MARKER}{`), tag, Buffer.from(`}${separator}`), key]);
}

function tagForSlot(slot: number): string {
  slotTags ??= makeSlotTags();
  return slotTags[slot] ?? '';
}
