import { readFileSync, statSync } from 'node:fs';

export type ReadFile = (path: string) => string;

const MAX_BYTES = 1_048_576;

/**
 * Reads a regular file as text, and rejects anything else. A pipe would not work: token and password files are read
 * more than once, and a pipe without a writer would block the whole process.
 *
 * @throws Error whose `code` describes the problem in words, or Node's own error
 */
export function readRegularFile(path: string): string {
  const stat = statSync(path);
  if (!stat.isFile()) throw Object.assign(new Error('not a regular file'), { code: 'it is no regular file' });
  if (stat.size > MAX_BYTES) throw Object.assign(new Error('too large'), { code: 'it is larger than 1 MiB' });
  return decodeText(readFileSync(path));
}

/** UTF-8, or UTF-16 as Windows PowerShell writes it. A byte order mark is dropped. */
export function decodeText(bytes: Buffer): string {
  const [first, second] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const isWide = (isLittle || isBig) && bytes.length % 2 === 0;
  const text = isWide ? (isBig ? bytes.swap16() : bytes).toString('utf16le') : bytes.toString();
  return text.replace(/^\ufeff/, '');
}
