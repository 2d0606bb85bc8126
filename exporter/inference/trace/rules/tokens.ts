import { ownerDigest } from '../../../../contract/lock-id.js';
import { isReadable, UUID } from '../../../libraries/holder-names.js';
import { copyOf } from '../../../model/cached.js';
import { unwrapped } from '../../../model/serialized.js';
import { hasRandomPart } from './random-parts.js';

/** Longest lock token. A key with a longer value is taken for application data. */
export const MAX_TOKEN_BYTES = 1024;
export const BARE_UUID = new RegExp(`^${UUID}$`);
const MIN_RANDOM_BYTES = 10;
/** A UUID, long hex, `Math.random()`, or PHP's long `uniqid`. Shorter hex may be the name of a container. */
const RANDOM_PART = new RegExp(
  `${UUID}|(?=\\d{0,31}[a-f])[0-9a-f]{16}|0\\.\\d{12}|[0-9a-f]{14}\\.\\d{8}`,
  'i',
);
/**
 * Matches values that may look random but are not: timestamps, counters, and serialized data, which is recognised by
 * its padding or punctuation.
 */
const GUESSABLE = /^[\d\s.:TZ+-]*$|^[0-9a-f]*$|\0\0|^[[{][ -~]*$|^[a-zA-Z]:\d+[:;]|java\.lang\./;
/**
 * Extracts the 24-character core of a token that has a readable suffix after it, or our lock client's mark before it.
 */
const BEFORE_SUFFIX = /(?<=^|~)[\w-]{24}(?=[.:~]|$(?<=~.*))/;
const PADDED_BASE_64 = /^[\w+/-]{20,}=+$/;
const PACKED_TOKEN = new RegExp(`(?:${UUID}|[0-9a-f]{32})(?::\\d+)?`, 'g');
const NOT_ASCII = /[^ -~]/;

/** Whether a value is random enough that nobody but its holder would send it. */
export function isRandom(stored: string): boolean {
  const token = unwrapped(stored);
  if (token.length < MIN_RANDOM_BYTES || token.length > MAX_TOKEN_BYTES) return false;
  if (RANDOM_PART.test(token)) return true;
  if (GUESSABLE.test(token)) return false;
  const start = BEFORE_SUFFIX.exec(token)?.[0];
  const isWhollyRandom =
    start === undefined ? PADDED_BASE_64.test(token) || !isReadable(token) : isRandom(start);
  return isWhollyRandom || hasRandomPart(token);
}

/**
 * Returns the digest of a token from MONITOR. It equals the digest that the exporter computes when it reads the key.
 */
export function digestOf(token: string): string {
  return copyOf(ownerDigest(NOT_ASCII.test(token) ? Buffer.from(token, 'latin1') : token));
}

/** The parts of an argument that look like tokens. */
export function packedTokensOf(argument: string): readonly string[] {
  return argument.match(PACKED_TOKEN) ?? [];
}
