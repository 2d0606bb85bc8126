import { hash } from 'node:crypto';

/** Number of hex digits in a lock id and in an owner digest: 64 bits, enough for any set of locks one Redis holds. */
export const DIGEST_DIGITS = 16;

/**
 * Returns the id that stands for a lock outside this process: the first 16 hex digits of SHA-256 over `store` (the
 * configured name of the Redis), a zero byte and the key as Redis stores it (an ioredis `keyPrefix` included).
 *
 * A string key is encoded as UTF-8. The zero byte, which no store name contains, separates ("a", "bc") from ("ab",
 * "c").
 */
export function lockId(store: string, key: string | Uint8Array): string {
  const head = `${store}\0`;
  return digestOf('sha256', typeof key === 'string' ? head + key : Buffer.concat([Buffer.from(head), key]));
}

/**
 * The name of an owner outside this process: the first 16 hex digits of SHA-1 over its token. SHA-1 because
 * Redis can compute it (`redis.sha1hex`), so that sampler and client name an owner alike; the token has at
 * least 128 random bits, so the digest gives nothing away.
 */
export function ownerDigest(token: string | Uint8Array): string {
  return digestOf('sha1', token);
}

function digestOf(algorithm: 'sha1' | 'sha256', data: string | Uint8Array): string {
  return hash(algorithm, data, 'hex').slice(0, DIGEST_DIGITS);
}
