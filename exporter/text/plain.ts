/** Characters that control a terminal or change the text direction. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Escapes untrusted text, so that it stays on one line and cannot control a terminal. */
export function plainText(text: string): string {
  return text.replace(UNSAFE, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
}

/** Makes a Redis key printable. `name` has one character for each byte. */
export function keyText(name: string): string {
  const bytes = Buffer.from(name, 'latin1');
  const text = bytes.toString();
  const isText = !text.includes('\ufffd') || Buffer.from(text).equals(bytes);
  const escaped = isText
    ? text
    : name.replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
  return plainText(escaped).replace(/^ | $/g, '\\u{20}');
}

/**
 * Reverses the escaping of a key that a user copied from our output. Returns all keys that could have been printed that
 * way, beginning with the literal text. Each has one character for each byte.
 */
export function keysPrintedAs(printed: string): string[] {
  const bytesOf = (text: string) => Buffer.from(text).toString('latin1');
  const literal = bytesOf(printed);
  // CSV puts an apostrophe before a key that looks like a formula or a number.
  const unescaped = literal
    .replace(/^'/, '')
    .replace(/\\x([89a-f][0-9a-f])|\\u\{([0-9a-f]{1,5})\}/g, (_, byte?: string, point = '') =>
      byte
        ? String.fromCharCode(Number.parseInt(byte, 16))
        : bytesOf(String.fromCodePoint(Number.parseInt(point, 16))),
    );
  const base64 = /^base64:([\w+/]+=*)$/.exec(printed)?.[1];
  return [...new Set([literal, base64 ? Buffer.from(base64, 'base64').toString('latin1') : unescaped])];
}

/** A ratio as a percentage with two significant digits; empty when unknown. */
export function percentText(ratio: number | null): string {
  if (ratio === null) return '';
  return Number.isFinite(ratio) ? `${Number((ratio * 100).toPrecision(2))}%` : '>1000%';
}

/** `1 lock`, `2 locks`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Quotes text as one POSIX shell word, so that a printed command can be pasted. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The text with a capital first letter. */
export function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A size for a message, such as `1.5 MB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1000) return `${Math.max(0, Math.round(bytes))} bytes`;
  return bytes < 1e6 ? `${Math.round(bytes / 1000)} kB` : `${Number((bytes / 1e6).toFixed(1))} MB`;
}

/** A share of CPU time for a message, such as `3.7% of a core`. */
export function coreText(share: number): string {
  return `${Number(Math.max(0.1, share * 100).toFixed(share < 0.1 ? 1 : 0))}% of a core`;
}
