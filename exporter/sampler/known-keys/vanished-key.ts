import { expiryUs, type KnownKey } from './known-key.js';

/** A key that was last seen with this share of its lease left, and is gone after its expiry, was not released in between. */
const EXPIRED_SHARE = 0.1;

/**
 * Why a key vanished by `goneUs` on Redis's clock; undefined if both reasons are possible.
 *
 * A key has vanished when a whole round through its part of the keyspace did not see it, or when a query by name did not find
 * it. It counts as released or expired only if nothing else can have hidden it. It does not count if, since the last round,
 *
 * - the server was restarted, did not answer, or had its data replaced (`NodeSweeper`), or
 * - any node failed, slots moved, or more keys became unreadable (`KeyspaceSource`, `HeldSource`).
 *
 * Otherwise the expiry decides. A key that is gone before its expiry was released. A key that is gone after its expiry
 * has expired if it was last seen shortly before. If it was last seen long before, it counts as neither.
 */
export function whyVanished(key: KnownKey, goneUs: number): 'released' | 'expired' | undefined {
  const expiresUs = expiryUs(key);
  if (expiresUs === null || goneUs < expiresUs) return 'released';
  return (key.leftMs ?? 0) <= EXPIRED_SHARE * key.longestLeftMs ? 'expired' : undefined;
}
