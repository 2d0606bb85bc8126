/**
 * Matches the start of a comment: `#` at the start of a word, or `//` or `;` as the first word of a line. It is this
 * strict because a token may contain `#`, and a base64 token may begin with `//`.
 */
const COMMENT = /(?:^|\s)#|^(?:\/\/+|;+)(?:\s|$)/;

/** The tokens in the text of a token file: one on each line, without comments, blank lines and byte order marks. */
export function parseTokens(text: string): string[] {
  return text
    .split(/[\r\n]/)
    .map((line) => line.trim().split(COMMENT, 1)[0]?.trimEnd() ?? '')
    .filter((token) => token !== '');
}
