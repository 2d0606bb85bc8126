import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { parseJson } from '../../contract/text.js';
import { codeOf } from '../model/basics.js';
import { replaceFile } from './state-format.js';

/**
 * Version of the format of `watch-*.jsonl` in `--state-dir`. The file has a header line, and one JSON line with the
 * monitoring state of one Redis database: discovered locks, usage statistics and open holds. Adding fields keeps the
 * version. Any other change needs a new version, and code that still reads the old one.
 */
const FORMAT = 1;
const CONTENT = 'redis-lock-exporter watch';
const HEADER = `${JSON.stringify({ content: CONTENT, format: FORMAT })}\n`;
const headerSchema = z.object({ content: z.literal(CONTENT), format: z.int().min(1) });
const MAX_BYTES = 64_000_000;

export function watchFileOf(dir: string, store: string): string {
  return join(dir, `watch-${store}.jsonl`);
}

/**
 * Result of reading the file. `foreign` means that the file is unreadable, was not written by this program, or has a
 * newer format, so it must not be overwritten.
 */
export type WatchFileReading =
  { readonly kind: 'read'; readonly content: unknown } | { readonly kind: 'missing' | 'foreign' };

/** Reads the file, and never rejects. `content` is undefined if the line after the header is not valid JSON. */
export async function readWatchFile(path: string): Promise<WatchFileReading> {
  try {
    // Without O_NONBLOCK, a named pipe at this path would block the exporter's start.
    const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const facts = await file.stat();
      if (!facts.isFile() || facts.size > MAX_BYTES) return { kind: 'foreign' };
      const text = (await file.readFile('utf8')).trim();
      if (text === '') return { kind: 'missing' };
      const [header = '', ...rest] = text.split('\n');
      if (headerSchema.safeParse(parseJson(header)).data?.format !== FORMAT) return { kind: 'foreign' };
      return { kind: 'read', content: parseJson(rest.join('\n')) };
    } finally {
      await file.close();
    }
  } catch (error) {
    return { kind: ['ENOENT', 'ENOTDIR'].includes(codeOf(error)) ? 'missing' : 'foreign' };
  }
}

export function writeWatchFile(path: string, content: object): Promise<void> {
  return replaceFile(path, [HEADER, `${JSON.stringify(content)}\n`]);
}
