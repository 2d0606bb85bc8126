import type { Lease, LockClient, Locks, MultiLease, Redlock, ReentrantOptions } from '../../client/index.js';

export const LOCK_TYPES = ['plain', 'reentrant', 'multi', 'fair', 'read', 'write', 'redlock'] as const;

export type LockType = (typeof LOCK_TYPES)[number];
export type Held = Lease | MultiLease;

export const leasesOf = (held: Held) => ('leases' in held ? held.leases : [held]);

/** The calls of one lock type, and their key argument. A multi lock takes a second key beside `key`. */
export function lockOf(client: LockClient | Redlock, type: LockType, key: string) {
  const locks = type === 'plain' || type === 'redlock' ? client : (client as LockClient)[type];
  return {
    locks: locks as Locks<string | string[], Held, ReentrantOptions>,
    keys: type === 'multi' ? [key, `${key}:second`] : key,
  };
}
