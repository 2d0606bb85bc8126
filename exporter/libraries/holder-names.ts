import { isUtf8 } from 'node:buffer';

/** Forms of the random tokens that libraries write. */
export const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
export const HEX_32 = '[0-9a-f]{32}';

/** A longer value is data, not a name. */
const MAX_NAME_BYTES = 200;
/** The tokens of most locks. Ruling them out first is cheap, and none of them is taken for words by chance. */
const USUAL_TOKEN = new RegExp(`^(?:${UUID}|${HEX_32}|(?=.*[A-Z].*[A-Z])[\\w+/-]{24})$`);
const RANDOM_HEX = new RegExp(`${UUID}|[0-9a-f]{12,}`, 'gi');
const BASE_64 = /^(?=.*[a-z])(?=.*[A-Z])[\w+/-]{16,}=*$/;
const WORD_OR_NUMBER = /^(?:[a-z]*(?:[A-Z][a-z]{2,})*|[A-Z]+)\d*$/;
const WORD = /^[A-Za-z]{2}/;
const PID_OR_ADDRESS = /^\d{2,7}$|\b\d{1,3}(?:\.\d{1,3}){3}\b/;
/** Values that only say that the lock is taken. */
const PLACEHOLDER = /^"?(?:true|yes|ok|lock|locked)"?$/i;

/** JSON, serialized objects, queries, URLs and e-mail addresses. Celery and the JVM write `name@host` too. */
const STRUCTURE = /[{}[\]"'<>=;&?\\]|:\/\/|(?<!^celery|^\d+)@[^:]+\.[a-z]{2,}(?::|$)/i;
const HOST_OR_PID = /\b(?:host(?:name)?|pid)"?\s*[:=]\s*"?([\w.-]+)/gi;
/** A word that announces a secret, or names nobody. */
const LABEL =
  /^(?:token|secret|pass(?:word|wd)?|pwd|pin|(?:api[_-]?)?key|bearer|auth|session|card|ssn|lock|uuid|id)$/i;
/** Times, and the numbers of cards, accounts and phones. */
const LONG_NUMBER = /\d{8}(?![a-z\d])|\d{4}(?:[_./-]\d{2,}){2}|(?:\d{2,}[_./-]){2}\d{4}/;
/** Kubernetes ends the name of a pod with two of these. */
const SHORT_ID = /^(?:[a-z\d]{1,10}|[A-Z\d]{1,10})$/;
const MAX_SHORT_IDS = 2;
const LONG_RUN = /[a-z]{13,}|[A-Z]{13,}/g;
const UNSPEAKABLE = /[^aeiouy]{4}|.{25}/i;
const MAX_SEGMENT = 63;

/**
 * The parts of a lock's value that name its holder, such as a host and a process id. Random parts and data are left out,
 * because a token frees the lock and a value may hold anything. Both texts have one character for each byte.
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
    // Only the start of a UUID or of hex is certain. Any other random part takes its whole segment with it.
    const part = whole.split(RANDOM_HEX)[0]?.replace(/[_./-]+$/, '') ?? '';
    if (LABEL.test(whole) && !/^lock$/i.test(whole)) break;
    if (isName(part) && !LABEL.test(part)) name += (name && separator) + part;
  }
  return name === '' ? undefined : Buffer.from(name).toString('latin1');
}

function isName(segment: string): boolean {
  if (segment.length > MAX_SEGMENT || !/^[\p{L}\d_./-]+$/u.test(segment) || LONG_NUMBER.test(segment))
    return false;
  if (segment.match(LONG_RUN)?.some((run) => UNSPEAKABLE.test(run))) return false;
  const parts = segment.replace(/[^ -~]+/g, '-word-').split(/[_./-]/);
  const ids = parts.filter((part) => !WORD_OR_NUMBER.test(part));
  if (ids.length > MAX_SHORT_IDS || !ids.every((id) => SHORT_ID.test(id))) return false;
  return parts.some((part) => WORD.test(part) && !ids.includes(part)) || /^[\d.]+$/.test(segment);
}

/** Whether a person can read something in a token, so that it is not random as a whole. */
export function isReadable(token: string): boolean {
  if (token.length > MAX_NAME_BYTES || USUAL_TOKEN.test(token)) return false;
  if (/[^ -~]/.test(token)) return isForeignText(Buffer.from(token, 'latin1'));
  const rest = token.replace(RANDOM_HEX, '');
  if (rest === '' || PLACEHOLDER.test(token)) return false;
  const parts = rest.split(/[^A-Za-z0-9]+/);
  // Random base64 has something like a word between two dashes now and then.
  if (BASE_64.test(rest) && !parts.every((part) => WORD_OR_NUMBER.test(part))) return false;
  return parts.some((part) => WORD.test(part) && WORD_OR_NUMBER.test(part)) || PID_OR_ADDRESS.test(token);
}

function isForeignText(bytes: Buffer): boolean {
  return isUtf8(bytes) && !/\p{C}/u.test(bytes.toString());
}
