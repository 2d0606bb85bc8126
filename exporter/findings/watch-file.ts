import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { codeOf, parseJson, replaceFile } from './state-format.js';

/**
 * The second file of a store in `--state-dir`: a header line, and one line with what the watch knows. Fields may be
 * added within a format. Anything else needs a new number, and a reader for the old one.
 */
const FORMAT = 1;
const CONTENT = 'redis-lock-exporter watch';
const HEADER = `${JSON.stringify({ content: CONTENT, format: FORMAT })}\n`;
const headerSchema = z.object({ content: z.literal(CONTENT), format: z.int().min(1) });
const MAX_BYTES = 64_000_000;

export function watchFileOf(dir: string, store: string): string {
  return join(dir, `watch-${store}.jsonl`);
}

/** `foreign`: it cannot be read, is not ours, or has a newer format, so it must be left alone. */
export type WatchFileReading =
  | { readonly kind: 'read'; readonly content: unknown }
  | { readonly kind: 'missing' | 'foreign' };

/** Never rejects. The content is undefined if its line is damaged. */
export async function readWatchFile(path: string): Promise<WatchFileReading> {
  try {
    // Without O_NONBLOCK, a named pipe in its place would block the start.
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
    return { kind: ['ENOENT', 'ENOTDIR'].includes(codeOf(error) ?? '') ? 'missing' : 'foreign' };
  }
}

export function writeWatchFile(path: string, content: object): Promise<void> {
  return replaceFile(path, `${JSON.stringify(content)}\n`, HEADER);
}
