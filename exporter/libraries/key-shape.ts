import {
  includesRandomId,
  isPersonal,
  isPrefixedId,
  replaceIds,
  SEGMENT_SEPARATOR,
  WRAPPING,
} from '../../contract/key-ids.js';
import { DEFAULT_RESOURCE } from '../../contract/resource.js';
import { cached } from '../model/cached.js';
import { isJavaString, unwrapped } from '../model/serialized.js';

// Derives patterns and resource names from key names. The shape of a key is its name with `*` in place of each id, such
// as `order:*:lock`. Segments are the parts of a name between separators such as `:`.

/** Separators between the words of a key name, including those between its segments. */
export const WORD_SEPARATOR = /([:/|#{}._\- =])/;

/** The cache version that Django puts before each key, such as `:1:`. It must not be replaced like an id. */
const CACHE_VERSION = /^:\d+:/;
/** Matches the segments before a shape's first id, and the start of that id's segment if a letter touches the id. */
const STEM = /^(\*?[^*]*[:/|#{}])([^*:/|#{}]*\p{L})\*/u;
const MAX_STARS = 4;
const MAX_SHAPE_LENGTH = 120;
/**
 * Matches a number that is a whole word. Its digits can be replaced with zeros without changing the key's shape.
 * Django's cache version and escapes such as `%40` are excluded, because their digits do affect the shape.
 */
const NUMBER = /(?<![A-Za-z\d%]|^:)\d+(?![A-Za-z\d])/g;
/** Maximum number of parts into which `namesOfKey` splits a key. This bounds the work for a key with very many ids. */
const MAX_NAMING_PARTS = 32;
const MAX_CACHED = 5000;

/**
 * The name of a key with `*` in place of each id: `order:17:lock` has the shape `order:*:lock`. A shape is a valid
 * `--key-pattern` that matches the key, unless it is only `*`, and is safe to print.
 * @param name one character for each byte
 */
export function shapeOf(name: string): string {
  // A key that Java has serialized begins with a binary header. The header contains the key's length, which varies, so
  // the shape has a wildcard in its place.
  const plain = isJavaString(name) ? `*${unwrapped(name)}` : name;
  return cachedShapeOf(plain.replace(NUMBER, (digits) => '0'.repeat(digits.length)));
}

/** Caches shapes. `shapeOf` replaces numbers with zeros first, so keys that differ only in digits share an entry. */
const cachedShapeOf = cached(MAX_CACHED, findShape);

function findShape(name: string): string {
  const text = Buffer.from(name, 'latin1').toString();
  const [version = ''] = CACHE_VERSION.exec(text) ?? [];
  const shape = tidy(version + replaceIds(text.slice(version.length)));
  const parts = shape.split('*');
  const few = parts.length > MAX_STARS + 1 ? [...parts.slice(0, MAX_STARS), parts.at(-1)].join('*') : shape;
  return few.length > MAX_SHAPE_LENGTH ? tidy(`${[...few].slice(0, MAX_SHAPE_LENGTH).join('')}*`) : few;
}

/**
 * Cleans up a shape for use as a setting. Merges neighbouring wildcards, such as the `*-*-*` of a date. Replaces `,`,
 * `<` and spaces at either end with a wildcard; those spaces would be trimmed when the setting is read.
 */
export function tidy(shape: string): string {
  return shape.replace(/[,<]|^\s+|\s+$/g, '*').replace(/\*(?:[:._\- ]?\*)+/g, '*');
}

function wordsOf(text: string): readonly string[] {
  return (text.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) => word.toLowerCase());
}

const LOCK_WORD = /locks?$|^lock(?:ing|key|name|id)$|mutex|^semaphores?$/;
const OTHER_WORD = /^(?:(?:un|ad|road)?b|o?c|f|un|sher)locks?$/;

export function saysLock(name: string): boolean {
  return wordsOf(name).some((word) => LOCK_WORD.test(word) && !OTHER_WORD.test(word));
}

/**
 * Whether a name contains the word "lock", "redlock" or "mutex". This is stricter than {@link saysLock}, which accepts
 * nearly any word that ends in "lock".
 */
export function clearlySaysLock(name: string): boolean {
  return wordsOf(name).some((word) => /^(?:(?:red)?locks?|mutex)$/.test(word));
}

const DATA_WORD =
  /^(?:sess|sid|(?:session|cache|token|etag|nonce|ticket|captcha|checksum|digest|hash|heartbeat)e?s?|cached|[cx]srf|otp|jwt|o?auth|idem(?:poten(?:t|cy))?|ratelimit|presence|online)$/;

/**
 * Finds a word in a shape that suggests that its keys are data and not locks, such as `session` or `cache`. Only whole
 * segments and the last word count, because frameworks also put locks under their cache prefix, such as
 * `laravel_cache:`.
 */
export function dataWordOf(shape: string): string | undefined {
  const segments = shape.replace(WRAPPING, '').toLowerCase().split(SEGMENT_SEPARATOR);
  return [...segments, ...wordsOf(shape).slice(-1)].find((word) => DATA_WORD.test(word));
}

/**
 * A short resource name for a shape: `report` for `:1:report:*`. Empty if the shape has only ids and words like "lock".
 */
export function resourceNameOf(shape: string): string {
  return shape
    .replace(CACHE_VERSION, '')
    .replace(/^[\w-]*[_-]database[_-](?:[\w-]*?[_-]cache)?/, '')
    .split(/[:/|#{}*]/)
    .map((segment) => segment.replace(/^[^\p{L}\p{N}]+|[^\p{L}\p{N}]+$|\$/gu, ''))
    .filter((segment) => !/^(?:locks?|mutex)?$/i.test(segment))
    .join(':')
    .replaceAll('=', '-');
}

/** A resource name without the ids in it: `import` for `import-4711`. */
export function withoutIds(resource: string): string {
  const shape = shapeOf(Buffer.from(resource).toString('latin1'));
  return shape.includes('*') ? resourceNameOf(shape) || DEFAULT_RESOURCE : resource;
}

/** As {@link withoutIds}, but a name without a random id stays whole, such as `shard-1` or `2fa`. */
export function withoutRandomIds(resource: string): string {
  return includesRandomId(resource) ? withoutIds(resource) : resource;
}

/** As {@link withoutIds}, but only for a name with personal data: `sms` for `sms-15550100123`. */
export function withoutPersonalData(resource: string): string {
  if (!isPersonal(resource)) return resource;
  // The letters in the first group of an IPv6 address, such as `fe80`, are not a word.
  const rest = /^\W*\w{4}$/.test(resource) ? DEFAULT_RESOURCE : withoutIds(resource);
  return isPersonal(rest) ? DEFAULT_RESOURCE : rest;
}

/**
 * Derives resource names from a key. They differ in how they treat an id with a prefix, such as `org_ID`:
 * - `own` is the name to use. It drops a leading prefixed id as a tenant if more follows: `org_ID:invoice` gives
 *   `invoice`.
 * - `plain` keeps the prefixes of all ids, and `wider` drops them all. Each is used if the settings list it, so that
 *   its policy and its team apply to the key.
 */
export function namesOfKey(
  name: string,
  nameOf = steadyName,
): { own: string; plain: string; wider?: string } {
  const plain = nameOf(shapeOf(name));
  const segments = name.split(SEGMENT_SEPARATOR, MAX_NAMING_PARTS);
  const at = segments.findIndex(isPrefixedId);
  if (at < 0) return { own: plain, plain };
  const rest = namesOfKey(segments.with(at, '*').join(''), nameOf);
  const isTenant = resourceNameOf(shapeOf(segments.slice(0, at).join(''))) === '';
  return { own: (isTenant && rest.own) || plain, plain, wider: rest.wider ?? rest.plain };
}

/**
 * The names of a key if the letters before a number count as a word: `shop:order` for `shop:order17`. Such a name is
 * used if the settings list it, so that its policy and its team apply to the key.
 */
export function namesWithStem(name: string): string[] {
  const { plain, own } = namesOfKey(name, nameBeforeId);
  return [plain, own];
}

/**
 * Derives a resource name from one shape, without comparing it with other keys. It uses the first segment and the
 * segment before the first id: `shop:eu:order:*` gives `shop:order`. Other segments are left out, because they may be
 * ids without digits, such as user names. A later segment whose letters touch the id may be a user name too, so
 * `login:quietfox42` is named like `login:quietfox`.
 */
export function steadyName(shape: string): string {
  const [, before = '', stem = ''] = STEM.exec(shape) ?? [];
  const isId = nameBeforeId(before) !== '' && !saysLeader(stem);
  return nameBeforeId(isId ? before : shape);
}

function nameBeforeId(shape: string): string {
  // A leading `*` before a letter stands for Java's serialization header. Use that first segment only if the other
  // segments give no name, because users' settings refer to the names that were derived without it.
  if (/^\*\p{L}/u.test(shape))
    return nameBeforeId(shape.replace(/^[^:/|#{}]+/, '*')) || nameBeforeId(shape.slice(1));
  const [head = '', ...rest] = shape.split('*');
  const [first = '', ...later] = (resourceNameOf(head) || resourceNameOf(shape)).split(':');
  const last = later.at(-1) ?? '';
  const isBeforeId = rest.length > 0 && resourceNameOf(head) !== '';
  return last !== '' && (isBeforeId || saysLeader(last)) ? `${first}:${last}` : first;
}

/** Whether a name refers to a leader or an election. "Leaderboard", "selection" and "electricity" do not count. */
export function saysLeader(name: string): boolean {
  const words = name.replace(/([a-z])([A-Z])/g, '$1 $2');
  return /leader(?![-_. ]?board)|(?<!s)elect(?!r|iv|ora)/i.test(words);
}
