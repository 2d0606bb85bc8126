import { lockId } from '../../contract/lock-id.js';
import { unwrapped } from './serialized.js';

/** Names of sessions in general, and those of oauth2-proxy, Symfony and ASP.NET. */
export const SESSION =
  /(?<!pos|ob)session|sessid|(?<![a-z])(?:sess|sid)(?![a-z])|oauth2?[_-]proxy|(?<![a-z])sf_s|\}_write_lock/i;
const MIN_ID_LENGTH = 16;
const LONG_RUN = new RegExp(`[\\w+,=%-]{${MIN_ID_LENGTH},}`, 'g');
const WORD = /^(?:[_-]|[A-Z]{2,15}|(?:[a-z]{2,15})?(?:[A-Z][a-z]{1,14}){0,6}|oauth2)$/;
const NUMBER = /^[a-z]?\d{1,10}$/;
/** An id that follows the prefix of sessions without a separator. */
const PREFIXED_ID = /^(?:session|s).{22}/;

const MASK_DIGITS = 12;
/** Stands for a session id in a key that is shown. */
export const MASK = new RegExp(`\\[masked-[0-9a-f]{${MASK_DIGITS}}\\]`);

/** Replaces each long id in a key whose name says that it belongs to a session. */
export function replaceSessionIds(name: string, replacement: () => string): string {
  if (!SESSION.test(name)) return name;
  return name.replace(LONG_RUN, (run) => {
    const parts = run.split(/([_-])/);
    if (parts.every((part) => WORD.test(part) || NUMBER.test(part))) return run;
    const isOfId = (part: string) => !WORD.test(part);
    const id = parts.slice(parts.findIndex(isOfId), parts.findLastIndex(isOfId) + 1).join('');
    const isOfSession = PREFIXED_ID.test(id) || SESSION.test(name.replace(id, ''));
    return id.length >= MIN_ID_LENGTH && isOfSession ? run.replace(id, replacement) : run;
  });
}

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
