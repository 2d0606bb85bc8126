// Writes the name of a lock's holder into its owner token, and reads it back. That lets an exporter name a holder whose
// events go to another exporter.
//
// The name is `~APP~INSTANCE`. The scripts of every release accept only letters, digits and `_~-` before the first dot of
// a token, so all other characters are percent-encoded, with `_` in place of `%`.

import type { Sender } from './connection-name.js';
import { plainTextPattern } from './text.js';
import { REPORTING_MARK } from './token-mark.js';

/** Longest `app` or `instance` once it is encoded. A whole token then has at most 256 bytes. */
const MAX_ENCODED_LENGTH = 96;
const CUT_MARK = encode('…');

const NAME = `[\\w-]{1,${MAX_ENCODED_LENGTH}}`;
/** Matches a name in a token, as a regular expression source. It captures `app` and `instance`. */
export const SENDER_TAG = `~(${NAME})~(${NAME})`;
const NAMED_TOKEN = new RegExp(`^${REPORTING_MARK}[\\w-]{24}(?:(?:\\.[a-z]+)?\\.)?${SENDER_TAG}(?:$|\\.)`);
const PLAIN_TEXT = plainTextPattern();

/** Encodes a sender for its tokens. Returns an empty string without a sender, or if one of its names is empty. */
export function senderTag(sender: Sender | undefined): string {
  return sender?.app && sender.instance
    ? `~${encodeWithinLimit(sender.app)}~${encodeWithinLimit(sender.instance)}`
    : '';
}

/**
 * Reads the sender from an owner token. Any program can write a lock's value, so this returns undefined unless the value
 * has exactly our client's format, and both names are valid UTF-8 without control characters.
 */
export function senderOfToken(token: string): Sender | undefined {
  const [app, instance] = NAMED_TOKEN.exec(token)?.slice(1).map(decode) ?? [];
  return app && instance ? { app, instance } : undefined;
}

/** A name that is too long loses its middle, because the names of pods differ at their end. */
function encodeWithinLimit(name: string): string {
  const parts = Array.from(name, (character) => encode(PLAIN_TEXT.test(character) ? character : ' '));
  const whole = parts.join('');
  if (whole.length <= MAX_ENCODED_LENGTH) return whole;
  const half = (MAX_ENCODED_LENGTH - CUT_MARK.length) / 2;
  return [...firstParts(parts, half), CUT_MARK, ...firstParts(parts.toReversed(), half).reverse()].join('');
}

function firstParts(parts: readonly string[], maxLength: number): string[] {
  let length = 0;
  return parts.filter((part) => {
    length += part.length;
    return length <= maxLength;
  });
}

function encode(character: string): string {
  return /[A-Za-z0-9-]/.test(character)
    ? character
    : Buffer.from(character).toString('hex').replace(/../g, '_$&');
}

function decode(encoded: string): string | undefined {
  try {
    const name = decodeURIComponent(encoded.replaceAll('_', '%'));
    return PLAIN_TEXT.test(name) ? name : undefined;
  } catch {
    return undefined;
  }
}
