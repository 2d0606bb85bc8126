// Strings as serializers store them. All texts have one character for each byte.

/** Java's serialization begins a string with these bytes, followed by two for its length. */
export const JAVA_STRING = '\xac\xed\x00\x05t';

const JSON_OR_PHP = /^"([^"]+)"$|^s:\d+:"([^"]+)";$/;

export function asJavaString(text: string): string {
  return JAVA_STRING + String.fromCharCode(text.length >> 8, text.length & 0xff) + text;
}

export function isJavaString(stored: string): boolean {
  return stored.startsWith(JAVA_STRING) && stored === asJavaString(stored.slice(JAVA_STRING.length + 2));
}

/**
 * Strips the Java, JSON or PHP serialization from a key or value. Use the result to recognise or display it, never to
 * compare two of them.
 */
export function unwrapped(stored: string): string {
  if (isJavaString(stored)) return stored.slice(JAVA_STRING.length + 2);
  const match = JSON_OR_PHP.exec(stored);
  return match?.[1] ?? match?.[2] ?? stored;
}

/** The inverse of {@link unwrapped}: all keys that would be displayed as `text`, beginning with `text` itself. */
export function storedForms(text: string): string[] {
  return [text, asJavaString(text), `"${text}"`, `s:${text.length}:"${text}";`];
}
