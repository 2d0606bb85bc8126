import { refusalOf } from '../decode.js';
import { TEXTS } from '../texts.js';

/** `others`: this owner is gone, and others still hold the lock. `not_owner`: somebody else has it, or nobody. */
export const FREE_RESULTS = ['free', 'others', 'not_owner'] as const;
export type FreeResult = (typeof FREE_RESULTS)[number];

/** The command that frees a lock of any library, if this owner has it. Texts have one character for each byte. */
export function freeCommand(key: string, token: string): ['EVAL', string, number, Buffer, Buffer] {
  return ['EVAL', TEXTS['exporter/free'], 1, Buffer.from(key, 'latin1'), Buffer.from(token, 'latin1')];
}

/** Reads the reply, a Buffer. @throws RedisLockError `bad_reply`, `invalid_option` */
export function decodeFree(reply: unknown): FreeResult {
  const result = FREE_RESULTS.find((word) => word === String(reply));
  if (result === undefined) throw refusalOf(String(reply));
  return result;
}
