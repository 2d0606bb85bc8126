import { readFileSync, statSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

export type ReadFile = (path: string) => string;

const MAX_BYTES = 1_048_576;

/**
 * Reads a regular file as text, and rejects anything else. A pipe would not work: token and password files are read
 * more than once, and a pipe without a writer would block the whole process. The text is UTF-8, unless a byte order mark
 * says UTF-16, as in files from Windows PowerShell.
 *
 * @throws Error whose `code` describes the problem in words, or Node's own error
 */
export function readRegularFile(path: string): string {
  const stat = statSync(path);
  if (!stat.isFile()) throw unreadable('it is no regular file');
  if (stat.size > MAX_BYTES) throw unreadable('it is larger than 1 MiB');
  const text = legacyHookDecode(readFileSync(path));
  if (text.includes('\0'))
    throw unreadable('it is binary: save text as UTF-8, and a certificate or key as PEM');
  return text;
}

function unreadable(code: string): Error {
  return Object.assign(new Error(code), { code });
}
