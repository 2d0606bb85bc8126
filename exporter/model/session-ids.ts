import { replaceSessionIds } from '../../contract/key-ids.js';
import { lockId } from '../../contract/lock-id.js';
import { unwrapped } from './serialized.js';

const MASK_DIGITS = 12;
/** Matches the placeholder that replaces a session id when a key is displayed. */
export const MASK = new RegExp(`\\[masked-[0-9a-f]{${MASK_DIGITS}}\\]`);

/**
 * Returns the key with its session id masked, because anyone who sees that id could take over the session. Undefined if
 * the key has no session id. The mask contains a hash of the key, so that CLI commands can still find the key.
 * @param name the key, one character for each byte
 */
export function maskedKeyOf(name: string): string | undefined {
  const text = unwrapped(name);
  const mask = () => `[masked-${lockId('', Buffer.from(name, 'latin1')).slice(0, MASK_DIGITS)}]`;
  const masked = replaceSessionIds(text, mask);
  return masked === text ? undefined : Buffer.from(masked, 'latin1').toString();
}

/** Whether a text has the mask of this key. */
export function hasMaskOf(text: string, name: string): boolean {
  const mask = MASK.exec(text)?.[0];
  return mask !== undefined && maskedKeyOf(name)?.includes(mask) === true;
}
