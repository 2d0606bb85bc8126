import { maskedKeyOf } from './session-ids.js';

/** A lock's key in an API response. The fields are present only with `--reveal-keys`. */
export interface ShownKey {
  readonly key?: string | undefined;
  /** Replaces `key` if the key is not valid UTF-8. */
  readonly keyBase64?: string | undefined;
  /** The text to show for a key with a session id. */
  readonly maskedKey?: string | undefined;
}

/** Longer keys are left out of findings and timelines, which stay in memory for a long time. */
export const MAX_KEPT_KEY_BYTES = 4096;

/** Fields that name a lock or its holder in full. They are kept in memory, and shown only with `--reveal-keys`. */
const REVEALING: ReadonlySet<string> = new Set(['key', 'keyBase64', 'ownerInfo']);

export function showKey(key: Buffer): ShownKey {
  const text = key.toString();
  return Buffer.from(text).equals(key) ? { key: text } : { keyBase64: key.toString('base64') };
}

/** Returns the bytes of a key from an API response; undefined if the response does not reveal it. */
export function revealedKey({ key, keyBase64 }: ShownKey): Buffer | undefined {
  if (key !== undefined) return Buffer.from(key);
  return keyBase64 === undefined ? undefined : Buffer.from(keyBase64, 'base64');
}

/** Returns the key to put in a suggested CLI command, with any session id masked; undefined if it is not revealed. */
export function commandKey(shown: ShownKey): Buffer | undefined {
  return shown.maskedKey === undefined ? revealedKey(shown) : Buffer.from(shown.maskedKey);
}

/** Copies plain data, and adds `maskedKey` beside each key with a session id, at any depth. */
export function withMasks<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withMasks) as T;
  const key = revealedKey(value);
  const maskedKey = key && maskedKeyOf(key.toString('latin1'));
  const fields = Object.entries(value).map(([name, field]) => [name, withMasks(field)]);
  return Object.fromEntries(maskedKey ? [...fields, ['maskedKey', maskedKey]] : fields);
}

/**
 * Like {@link showKey}, for a key that will stay in memory. Returns no fields if the key is too long.
 * @param name the key, one character for each byte
 */
export function keepKey(name: string | undefined): ShownKey {
  return name === undefined || name.length > MAX_KEPT_KEY_BYTES ? {} : showKey(Buffer.from(name, 'latin1'));
}

/** Copies plain data without keys and holder details, at any depth. */
export function withoutNames<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withoutNames) as T;
  const fields = Object.entries(value).filter(([name]) => !REVEALING.has(name));
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutNames(field)])) as T;
}
