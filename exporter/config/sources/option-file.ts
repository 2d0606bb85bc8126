import type { ReadFile } from '../../process/read-regular-file.js';
import { quote } from '../values/message-text.js';
import { InvalidValue } from '../values/value-type.js';

/** Node's error codes for a path that does not exist. */
const NO_PATH: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP']);

/**
 * Reads the file that an option names.
 * @throws InvalidValue whose message omits a path that does not exist, because it may be the secret itself
 */
export function readOptionFile(path: string, readFile: ReadFile): string {
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    const code = codeOf(error);
    throw new InvalidValue(
      NO_PATH.has(code)
        ? `names no file that exists (${code}): give the path of a file, not what belongs in it`
        : `${quote(path)} cannot be read (${code})`,
    );
  }
  if (text.trim() === '') throw new InvalidValue(`${quote(path)} is empty`);
  return text;
}

/** The error code, such as `ENOENT`. The message is not used, because it could quote the file. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}
