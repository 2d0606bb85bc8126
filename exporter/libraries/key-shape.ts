import {
  includesRandomId,
  isPrefixedId,
  replaceIds,
  SEGMENT_SEPARATOR,
  WRAPPING,
} from '../../contract/key-ids.js';
import { DEFAULT_RESOURCE } from '../../contract/resource.js';
import { cached } from '../model/cached.js';
import { isJavaString, unwrapped } from '../model/serialized.js';

/** Separators between the words of a key name, including those between its segments. */
export const WORD_SEPARATOR = /([:/|#{}._\- =])/;

/** Django puts the version of its cache before each key. It is no id. */
const CACHE_VERSION = /^:\d+:/;
const MAX_STARS = 4;
const MAX_SHAPE_LENGTH = 120;
/** The digits of a whole word, which change no shape. Django's version and `%40` do. */
const NUMBER = /(?<![A-Za-z\d%]|^:)\d+(?![A-Za-z\d])/g;
/** Bounds the work for a key with very many ids. */
const MAX_NAMING_PARTS = 32;
const MAX_CACHED = 5000;

/**
 * The name of a key with `*` in place of each id: `order:17:lock` has the shape `order:*:lock`. A shape is a valid
 * `--key-pattern` that matches the key, unless it is only `*`, and is safe to print.
 * @param name one character for each byte
 */
export function shapeOf(name: string): string {
  // Java's header has the length of the key, so only a wildcard matches it.
  const plain = isJavaString(name) ? `*${unwrapped(name)}` : name;
  return cachedShapeOf(plain.replace(NUMBER, (digits) => '0'.repeat(digits.length)));
}

/** Keys that differ only in their numbers share an entry. */
const cachedShapeOf = cached(MAX_CACHED, findShape);

function findShape(name: string): string {
  const text = Buffer.from(name, 'latin1').toString();
  const [version = ''] = CACHE_VERSION.exec(text) ?? [];
  const shape = tidy(version + replaceIds(text.slice(version.length)));
  const parts = shape.split('*');
  const few = parts.length > MAX_STARS + 1 ? [...parts.slice(0, MAX_STARS), parts.at(-1)].join('*') : shape;
  return few.length > MAX_SHAPE_LENGTH ? tidy(`${[...few].slice(0, MAX_SHAPE_LENGTH).join('')}*`) : few;
}

/** Joins neighbouring wildcards, as those of a date. Spaces at the ends would be trimmed from a setting. */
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

/** Stricter than {@link saysLock}, which any word that ends in "lock" satisfies. */
export function clearlySaysLock(name: string): boolean {
  return wordsOf(name).some((word) => /^(?:(?:red)?locks?|mutex)$/.test(word));
}

const DATA_WORD =
  /^(?:sess|sid|(?:session|cache|token|etag|nonce|ticket|captcha|checksum|digest|hash|heartbeat)e?s?|cached|[cx]srf|otp|jwt|o?auth|idem(?:poten(?:t|cy))?|ratelimit|presence|online)$/;

/**
 * The word by which a shape calls its keys something else than locks. Only whole segments and the last word count,
 * because frameworks put their locks under the prefix of their cache, such as `laravel_cache:`.
 */
export function dataWordOf(shape: string): string | undefined {
  const segments = shape.replace(WRAPPING, '').toLowerCase().split(SEGMENT_SEPARATOR);
  return [...segments, ...wordsOf(shape).slice(-1)].find((word) => DATA_WORD.test(word));
}

/** A short resource name for a shape: `report` for `:1:report:*`. Empty when the shape has no telling text. */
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

/**
 * Names a key by its text. In `own`, a prefixed id at the start stands for a tenant if more follows: `org_ID:invoice`
 * is `invoice`. Settings may refer to the names of older exporters: `plain` keeps all such prefixes, and `wider` none.
 */
export function namesOfKey(name: string): { own: string; plain: string; wider?: string } {
  const plain = steadyName(shapeOf(name));
  const segments = name.split(SEGMENT_SEPARATOR, MAX_NAMING_PARTS);
  const at = segments.findIndex(isPrefixedId);
  if (at < 0) return { own: plain, plain };
  const rest = namesOfKey(segments.with(at, '*').join(''));
  const isTenant = resourceNameOf(shapeOf(segments.slice(0, at).join(''))) === '';
  return { own: (isTenant && rest.own) || plain, plain, wider: rest.wider ?? rest.plain };
}

/**
 * A resource name that needs no other key to be right: the first segment, and the one before an id. Any other segment
 * may be an id without digits, such as the name of a user.
 */
export function steadyName(shape: string): string {
  // The segment with Java's header names a resource only if no other does, because settings refer to those names.
  if (/^\*\p{L}/u.test(shape))
    return steadyName(shape.replace(/^[^:/|#{}]+/, '*')) || steadyName(shape.slice(1));
  const [head = '', ...rest] = shape.split('*');
  const [first = '', ...later] = (resourceNameOf(head) || resourceNameOf(shape)).split(':');
  const last = later.at(-1) ?? '';
  const isBeforeId = rest.length > 0 && resourceNameOf(head) !== '';
  return last !== '' && (isBeforeId || saysLeader(last)) ? `${first}:${last}` : first;
}

/** Whether a name speaks of a leader or an election. A leaderboard, a selection and electricity do not. */
export function saysLeader(name: string): boolean {
  const words = name.replace(/([a-z])([A-Z])/g, '$1 $2');
  return /leader(?![-_. ]?board)|(?<!s)elect(?!r|iv|ora)/i.test(words);
}
