import { createHash } from 'node:crypto';
import * as fc from 'fast-check';

const bytesOf = (seed: number) => createHash('sha256').update(String(seed)).digest();

const FORMS: readonly ((bytes: Buffer) => string)[] = [
  (bytes) => bytes.toString('hex', 0, 16),
  (bytes) => bytes.toString('hex', 0, 16).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  (bytes) => bytes.toString('base64'),
  (bytes) => bytes.toString('base64url', 0, 18),
  (bytes) => `4${bytes.readBigUInt64BE()}`.padEnd(16, '1').slice(0, 16),
];

/** Random tokens in their usual forms, and numbers of cards. */
export const SECRET = fc
  .tuple(fc.constantFrom(...FORMS), fc.nat())
  .map(([form, seed]) => form(bytesOf(seed)));

/** The ways in which applications put a secret into the value of a lock, beside readable text. */
export const VALUES: readonly ((secret: string) => string)[] = [
  (secret) => `web-7:${secret}`,
  (secret) => `${secret}@web-7`,
  (secret) => `worker-${secret}`,
  (secret) => `token_${secret}`,
  (secret) => `Bearer ${secret}`,
  (secret) => `host=web-7;key=${secret}`,
  (secret) => JSON.stringify({ host: 'web-7', user: 'alice', card: secret }),
  (secret) => `订单:${secret}`,
];
