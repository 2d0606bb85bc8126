/**
 * A pattern of key names, as the literal parts between its wildcards: `lock:*` is `['lock:', '']`. One character stands
 * for each byte, as in all names of sampled keys.
 */
export type KeyPattern = readonly string[];

/** Maximum number of `*` inside a pattern, because each multiplies the time to match a long name. */
export const MAX_INNER_STARS = 3;

/** Reads a pattern in which `*` stands for any text, an empty one included. No other character is special. */
export function readPattern(text: string): KeyPattern {
  return toBytes(text).split(/\*+/);
}

/** All keys that begin with a literal text. */
export function prefixPattern(prefix: string): KeyPattern {
  return [toBytes(prefix), ''];
}

/** The literal text that every match begins with. */
export function prefixOf([prefix = '']: KeyPattern): string {
  return prefix;
}

/** A regular expression that matches the whole name. */
export function toRegExp(pattern: KeyPattern): RegExp {
  const escaped = pattern.map((text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
  return new RegExp(`^${escaped.join('.*')}$`, 's');
}

/** The equivalent Lua pattern. */
export function toLuaPattern(pattern: KeyPattern): Buffer {
  const escaped = pattern.map((text) => text.replace(/[!-/:-@[-`{-~]/g, '%$&').replaceAll('\0', '%z'));
  return Buffer.from(`^${escaped.join('.*')}$`.replace(/^\^\.\*/, '').replace(/\.\*\$$/, ''), 'latin1');
}

/** The equivalent pattern for SCAN MATCH. */
export function toScanPattern(pattern: KeyPattern): Buffer {
  return Buffer.from(pattern.map(escapeGlob).join('*'), 'latin1');
}

/** Escapes the special characters of Redis's glob patterns, those of character classes included. */
export function escapeGlob(text: string): string {
  return text.replace(/[*?[\]\\^-]/g, '\\$&');
}

function toBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}
