import { maskedKeyOf } from './masks.js';

/** A lock's key in an API response. The fields are present only with `--reveal-keys`. */
export interface ShownKey {
  readonly key?: string | undefined;
  /** Replaces `key` if the key is not valid UTF-8. */
  readonly keyBase64?: string | undefined;
  /** Present, and equal to `key`, if a secret in the key is masked. */
  readonly maskedKey?: string | undefined;
}

/** The settings that decide how much of a key may leave the exporter. */
export interface Revealing {
  readonly revealKeys: boolean;
  readonly showsSecrets: boolean;
}

/** Longer keys are left out of findings and timelines, which stay in memory for a long time. */
export const MAX_KEPT_KEY_BYTES = 4096;

/** Fields that name a lock or its holder in full. They are kept in memory, and shown only with `--reveal-keys`. */
const REVEALING: ReadonlySet<string> = new Set(['key', 'keyBase64', 'maskedKey', 'ownerInfo']);

export function showKey(key: Buffer): ShownKey {
  const text = key.toString();
  return Buffer.from(text).equals(key) ? { key: text } : { keyBase64: key.toString('base64') };
}

/** Returns the bytes of a key from an API response; undefined if the response does not reveal it. */
export function revealedKey({ key, keyBase64 }: ShownKey): Buffer | undefined {
  if (key !== undefined) return Buffer.from(key);
  return keyBase64 === undefined ? undefined : Buffer.from(keyBase64, 'base64');
}

/** Copies plain data, and masks the secrets in each key, at any depth. Commands accept a masked key. */
export function withMasks<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withMasks) as T;
  const fields = Object.fromEntries(Object.entries(value).map(([name, field]) => [name, withMasks(field)]));
  const key = revealedKey(fields);
  const maskedKey = key && (fields.maskedKey ?? maskedKeyOf(key.toString('latin1')));
  if (!maskedKey) return fields as T;
  const { keyBase64: _, ...others } = fields;
  return { ...others, key: maskedKey, maskedKey } as T;
}

/** Removes or masks the keys in plain data that is about to be shown or saved. */
export function asRevealed<T>(value: T, { revealKeys, showsSecrets }: Revealing): T {
  if (!revealKeys) return withoutNames(value);
  return showsSecrets ? value : withMasks(value);
}

/** Whether a key may be shown or saved exactly as it is. @param name the key, one character for each byte */
export function isRevealedWhole(name: string, { revealKeys, showsSecrets }: Revealing): boolean {
  return revealKeys && (showsSecrets || maskedKeyOf(name) === undefined);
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
