/** Characters forbidden in names because they break lines, logs and terminals. For use in a regex character class. */
export const CONTROL_CHARACTERS = '\\u0000-\\u001f\\u007f-\\u009f\\u2028\\u2029';

/** Matches text of at least one character without any of {@link CONTROL_CHARACTERS}. */
export function plainTextPattern(): RegExp {
  return new RegExp(`^[^${CONTROL_CHARACTERS}]+$`);
}

/** Returns undefined for text that is not JSON. The parser's error is dropped, because it quotes the text. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Escapes text for a regular expression of JavaScript or PromQL. */
export function escapeRegex(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}
