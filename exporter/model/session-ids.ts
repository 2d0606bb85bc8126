import { replaceSessionIds } from '../../contract/key-ids.js';
import { lockId } from '../../contract/lock-id.js';
import { unwrapped } from './serialized.js';

const MASK_DIGITS = 12;
/** Stands for a session id in a key that is shown. */
export const MASK = new RegExp(`\\[masked-[0-9a-f]{${MASK_DIGITS}}\\]`);

/**
 * A key with its session id masked, because that id is a login. Undefined for a key without one. The mask has a digest
 * of the key, by which commands find it.
 * @param name one character for each byte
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
