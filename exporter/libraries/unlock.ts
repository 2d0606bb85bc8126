import type { Words, Write } from '../../lua/exporter/free-lock.js';

// Building blocks for the `release` command, which frees a lock on behalf of its holder. An `Unlock` first reads the
// lock's keys and returns a list of writes. The command runs those writes only if the data read has not changed since.

/**
 * The lock and the holder to release, with methods to read from Redis. Strings have one character for each byte. Each
 * reply is returned as a list, which is empty for nil.
 */
export interface Held {
  readonly key: string;
  readonly type: string | null;
  readonly token: string;
  /** The lock had other holders too when the command showed it to the user. */
  readonly isShared: boolean;
  /**
   * Runs a read command and makes its reply a precondition: the writes run only if the command still gives the same
   * reply. For PTTL, the result is the expiry as a Unix time in ms instead of the remaining time.
   */
  read(...command: Words): Promise<readonly string[]>;
  /**
   * Runs a read command without making its reply a precondition of the writes. The reply is empty if Redis refuses it.
   */
  peek(...command: Words): Promise<readonly string[]>;
  /** Redis's clock. */
  nowMs(): Promise<number>;
}

/** How a library unlocks. */
export interface Unlock {
  /** Description of the writes, for the docs. */
  readonly does: string;
  /** Returns the writes of the unlock, and changes nothing. @throws UnlockRefused */
  readonly writes: (held: Held) => Promise<readonly Write[]> | readonly Write[];
  /** Whether the holder has the lock. Default: its token is the value, a field or a member. */
  readonly isHeld?: (held: Held) => Promise<boolean>;
  /**
   * Returns the read commands whose replies change when this holder renews the lock or acquires it again. Default:
   * {@link leaseByType}.
   */
  readonly lease?: (held: Held) => Promise<readonly Words[]> | readonly Words[];
  /** Other keys of the same lock. Each is unlocked in a step of its own, because they may be on different nodes. */
  readonly otherKeys?: (key: string) => readonly string[];
  /** Whether a lock that was not recognised needs this unlock. Only for unlocks that do more than remove the holder. */
  readonly fitsUnknown?: (held: Held) => Promise<boolean> | boolean;
  /**
   * The library version with which this unlock was tested: after `release`, the library's next caller got the lock.
   * Undefined if the library's source was only read.
   */
  readonly ranWith?: string;
}

/** The unlock of most libraries. */
export const PLAIN: Unlock = { does: 'Deletes the key.', writes: removeHolder };

/** `release` will not or cannot unlock. Nothing was changed. The message says why, with one character for each byte. */
export class UnlockRefused extends Error {
  override readonly name = 'UnlockRefused';
}

export function write(...command: Words): Write {
  return { command };
}

export function optionalWrite(...command: Words): Write {
  return { command, isOptional: true };
}

export async function hasToken({ key, type, token, read }: Held): Promise<boolean> {
  // Read one byte more than the token has, so that a longer value that begins with the token does not match.
  if (type === 'string') return (await read('GETRANGE', key, '0', String(token.length)))[0] === token;
  if (type === 'zset') return (await read('ZSCORE', key, token)).length > 0;
  return (await read(type === 'hash' ? 'HEXISTS' : 'SISMEMBER', key, token))[0] === '1';
}

/**
 * Returns the read commands that reveal a renewal. In a sorted set, that is the holder's score. For other types it is
 * the key's expiry, and for a hash also the holder's field.
 */
export function leaseByType({ key, type, token }: Held): readonly Words[] {
  if (type === 'zset') return [['ZSCORE', key, token]];
  const expiry: Words = ['PTTL', key];
  return type === 'hash' ? [expiry, ['HGET', key, token]] : [expiry];
}

/** Deletes a string, or removes the holder from a collection. Redis deletes a collection that is empty. */
export function removeHolder({ key, type, token }: Held): readonly Write[] {
  if (type === 'string') return [write('DEL', key)];
  if (type === 'hash') return [write('HDEL', key, token)];
  return [write(type === 'zset' ? 'ZREM' : 'SREM', key, token)];
}

/**
 * Returns the writes that remove members from a sorted set whose scores are the ends of their leases. The key is set to
 * expire `extraMs` after the last remaining lease.
 */
export async function removeMembers(
  { key, read }: Held,
  members: string[],
  extraMs: number,
): Promise<Write[]> {
  const latest = pairsOf(await read('ZREVRANGE', key, '0', String(members.length), 'WITHSCORES'));
  const [, endMs] = [...latest].find(([member]) => !members.includes(member)) ?? [];
  const expiry = endMs ? [write('PEXPIREAT', key, String(Math.ceil(Number(endMs)) + extraMs))] : [];
  return [write('ZREM', key, ...members), ...expiry];
}

/** Makes a Map of a reply in which names and values alternate. */
export function pairsOf(reply: readonly string[]): Map<string, string> {
  return new Map(reply.flatMap((name, at) => (at % 2 === 0 ? [[name, reply[at + 1] ?? ''] as const] : [])));
}

/**
 * Derives the name of a related key by replacing `part` of the lock's key with `otherPart`, keeping any prefix.
 * @throws UnlockRefused if the key does not contain `part`
 */
export function relatedKey({ key }: Held, part: string, otherPart: string, alternative: string): string {
  // Replace the first occurrence, because a later one would be part of the name that the application gave to the lock.
  const at = key.search(new RegExp(`(?<![A-Za-z0-9])${part}`));
  if (at >= 0) return key.slice(0, at) + otherPart + key.slice(at + part.length);
  throw new UnlockRefused(
    `the key has no "${part}", so the lock's other keys are not known. Use ${alternative}`,
  );
}
