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

/** A key or a value without what Java, JSON or PHP put around it. For recognising and showing, never for comparing. */
export function unwrapped(stored: string): string {
  if (isJavaString(stored)) return stored.slice(JAVA_STRING.length + 2);
  const match = JSON_OR_PHP.exec(stored);
  return match?.[1] ?? match?.[2] ?? stored;
}

/** The keys that are shown as this text, the literal one first. */
export function storedForms(text: string): string[] {
  return [text, asJavaString(text), `"${text}"`, `s:${text.length}:"${text}";`];
}
