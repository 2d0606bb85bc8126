import { isUtf8 } from 'node:buffer';

// Extracts a readable holder name, such as `worker-3:4711`, from the value of a lock key. The name is shown to users,
// so the patterns below filter out random tokens, secrets and personal data.

/** Regular expression sources for the random tokens that lock libraries write. */
export const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
export const HEX_32 = '[0-9a-f]{32}';

/** A lock value longer than this is assumed to be application data, and no name is extracted from it. */
const MAX_NAME_BYTES = 200;
/**
 * Matches the most common formats of random tokens. They are rejected first, which is cheap and keeps their random
 * letters from being mistaken for words.
 */
const USUAL_TOKEN = new RegExp(`^(?:${UUID}|${HEX_32}|(?=.*[A-Z].*[A-Z])[\\w+/-]{24})$`);
const RANDOM_HEX = new RegExp(`${UUID}|[0-9a-f]{12,}`, 'gi');
const BASE_64 = /^(?=.*[a-z])(?=.*[A-Z])[\w+/-]{16,}=*$/;
const WORD_OR_NUMBER = /^(?:[a-z]*(?:[A-Z][a-z]{2,})*|[A-Z]+)\d*$/;
const WORD = /^[A-Za-z]{2}/;
const PID_OR_ADDRESS = /^\d{2,7}$|\b\d{1,3}(?:\.\d{1,3}){3}\b/;
/** Values that only say that the lock is taken. */
const PLACEHOLDER = /^"?(?:true|yes|ok|lock|locked)"?$/i;

/**
 * Matches structured values: JSON, serialized objects, query strings, URLs and e-mail addresses. `celery@host` and the
 * JVM's `pid@host` do not count as e-mail addresses.
 */
const STRUCTURE = /[{}[\]"'<>=;&?\\]|:\/\/|(?<!^celery|^\d+)@[^:]+\.[a-z]{2,}(?::|$)/i;
const HOST_OR_PID = /\b(?:host(?:name)?|pid)"?\s*[:=]\s*"?([\w.-]+)/gi;
/**
 * Words that are never part of a name, because a secret may follow them (`password`) or they identify nobody (`lock`).
 */
const LABEL =
  /^(?:token|secret|pass(?:word|wd)?|pwd|pin|(?:api[_-]?)?key|bearer|auth|session|card|ssn|lock|uuid|id)$/i;
/** Matches long numbers that must not appear in a name: timestamps, and card, account and phone numbers. */
const LONG_NUMBER = /\d{8}(?![a-z\d])|\d{4}(?:[_./-]\d{2,}){2}|(?:\d{2,}[_./-]){2}\d{4}/;
/** A short random id, which a name may contain. Kubernetes pod names end in two of them, as in `web-7d4b9c-x2k9p`. */
const SHORT_ID = /^(?:[a-z\d]{1,10}|[A-Z\d]{1,10})$/;
const MAX_SHORT_IDS = 2;
const LONG_RUN = /[a-z]{13,}|[A-Z]{13,}/g;
const UNPRONOUNCEABLE = /[^aeiouy]{4}|.{25}/i;
const MAX_SEGMENT = 63;

/**
 * Returns the parts of a lock's value that name its holder, such as a host and a process id. Random parts are left out,
 * because whoever knows the token can release the lock. Other data is left out, because a value may contain anything.
 * The value and the result have one character for each byte.
 */
export function nameIn(value: string): string | undefined {
  if (!isReadable(value)) return undefined;
  const text = Buffer.from(value, 'latin1')
    .toString()
    .trim()
    .replace(/^"([^"]*)"$/, '$1');
  const segments = STRUCTURE.test(text)
    ? Array.from(text.matchAll(HOST_OR_PID), ([, part]) => `:${part}`)
    : text.split(/(?<![:@|#,])(?=[:@|#,])/);
  let name = '';
  for (const segment of segments) {
    const [, separator = '', whole = ''] = /^([:@|#,]*)(.*)$/s.exec(segment) ?? [];
    // Cut the segment off where a UUID or a long hex string begins. For other random text the start cannot be located,
    // so `isName` rejects the whole segment.
    const part = whole.split(RANDOM_HEX)[0]?.replace(/[_./-]+$/, '') ?? '';
    if (LABEL.test(whole) && !/^lock$/i.test(whole)) break;
    if (isName(part) && !LABEL.test(part)) name += (name && separator) + part;
  }
  return name === '' ? undefined : Buffer.from(name).toString('latin1');
}

function isName(segment: string): boolean {
  if (segment.length > MAX_SEGMENT || !/^[\p{L}\d_./-]+$/u.test(segment) || LONG_NUMBER.test(segment))
    return false;
  if (segment.match(LONG_RUN)?.some((run) => UNPRONOUNCEABLE.test(run))) return false;
  const parts = segment.replace(/[^ -~]+/g, '-word-').split(/[_./-]/);
  const ids = parts.filter((part) => !WORD_OR_NUMBER.test(part));
  if (ids.length > MAX_SHORT_IDS || !ids.every((id) => SHORT_ID.test(id))) return false;
  return parts.some((part) => WORD.test(part) && !ids.includes(part)) || /^[\d.]+$/.test(segment);
}

/** Whether a token contains something readable, such as a word, a pid or an IP address, instead of being all random. */
export function isReadable(token: string): boolean {
  if (token.length > MAX_NAME_BYTES || USUAL_TOKEN.test(token)) return false;
  if (/[^ -~]/.test(token)) return isPrintableUtf8(Buffer.from(token, 'latin1'));
  const rest = token.replace(RANDOM_HEX, '');
  if (rest === '' || PLACEHOLDER.test(token)) return false;
  const parts = rest.split(/[^A-Za-z0-9]+/);
  // Random base64 can contain something like a word between two dashes by chance. So text that looks like base64 is
  // readable only if all its parts are words or numbers.
  if (BASE_64.test(rest) && !parts.every((part) => WORD_OR_NUMBER.test(part))) return false;
  return parts.some((part) => WORD.test(part) && WORD_OR_NUMBER.test(part)) || PID_OR_ADDRESS.test(token);
}

function isPrintableUtf8(bytes: Buffer): boolean {
  return isUtf8(bytes) && !/\p{C}/u.test(bytes.toString());
}
