import { replaceSecrets } from '../../contract/key-ids.js';
import { lockId } from '../../contract/lock-id.js';
import { unwrapped } from './serialized.js';

const MASK_DIGITS = 12;
/** Matches the placeholder that replaces a secret when a key is displayed. */
export const MASK = new RegExp(`\\[masked-[0-9a-f]{${MASK_DIGITS}}\\]`);

/** The placeholder for a key, or for a secret in it. It contains a hash of the key, so that commands can find the key. */
export function maskOf(key: string | Buffer): string {
  return `[masked-${lockId('', key).slice(0, MASK_DIGITS)}]`;
}

/**
 * Returns the key with its session ids and long random texts masked, because anyone who sees them might log in with
 * them. Undefined if the key has none.
 * @param name the key, one character for each byte
 */
export function maskedKeyOf(name: string): string | undefined {
  const text = unwrapped(name);
  const masked = replaceSecrets(text, () => maskOf(Buffer.from(name, 'latin1')));
  return masked === text ? undefined : Buffer.from(masked, 'latin1').toString();
}

/** Whether a text has the mask of this key. */
export function hasMaskOf(text: string, name: string): boolean {
  const mask = MASK.exec(text)?.[0];
  return mask !== undefined && maskedKeyOf(name)?.includes(mask) === true;
}
