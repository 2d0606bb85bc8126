import { constants } from 'node:fs';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { z } from 'zod';
import { isPersonal } from '../../contract/key-ids.js';
import { parseJson } from '../../contract/text.js';
import { workEndSchema } from '../../contract/wire/event.js';
import { asRevealed, type Revealing } from '../model/revealed.js';
import type { WholeFinding } from './list.js';
import { resourcesOf } from './shown-finding.js';

/**
 * Version of the format in which findings (detected incidents, such as lost locks) are saved in `--state-dir`. The
 * file's first line is {@link HEADER}. Each further line is a finding as `/api/v1/findings/ID` shows it, and replaces
 * an earlier line with the same id. Adding fields keeps the version. Any other change needs a new version, and code
 * that still reads the old one.
 */
const FORMAT = 1;
const CONTENT = 'redis-lock-exporter findings';
export const HEADER = `${JSON.stringify({ content: CONTENT, format: FORMAT })}\n`;

const headerSchema = z.object({ content: z.literal(CONTENT), format: z.int().min(1) });

/** A timestamp, limited so that it is valid for `Date`, whose range ends at 8.64e15 ms. */
const time = z.number().min(0).max(8e15);
const text = z.string().nullish();
const number = z.number().nullish();
const party = z.looseObject({
  owner: text,
  app: text,
  instance: text,
  traceId: text,
  address: text,
  grantUs: time.optional(),
});
const entry = party.extend({
  kind: z.string(),
  atMs: time,
  serverUs: time.optional(),
  leaseMs: number,
  spanMs: number,
});

/** Validates only those fields of a finding that are needed to display it and its timeline. */
const findingSchema = z.looseObject({
  id: z.string().regex(/^[0-9a-f]{1,32}$/),
  kind: z.string(),
  foundAtMs: time,
  resource: z.string(),
  lock: z.string().regex(/^[0-9a-f]{16}$/),
  key: text,
  holder: party,
  other: party.nullable(),
  others: z.array(party),
  suspectFromUs: time.nullable(),
  suspectUntilUs: time.nullable(),
  hold: z.looseObject({ sinceUs: time, heldMs: z.number(), leaseMs: number }).nullable(),
  work: workEndSchema.loose().optional(),
  damage: z
    .looseObject({ confirmedMs: z.number(), goneMs: z.number(), endMs: z.number().optional() })
    .optional(),
  holderSeenAlive: z.literal(true).optional(),
  holderSeemedAlive: z.literal(true).optional(),
  holderAliveUs: time.optional(),
  trace: z
    .looseObject({ backUs: time.optional(), releasedUs: time.optional(), untilUs: time.optional() })
    .optional(),
  report: z.looseObject({ atMs: time, serverUs: time, holdMs: number, leaseMs: number }).optional(),
  publishedAs: z
    .array(z.looseObject({ resource: z.string(), kinds: z.array(z.string()), atMs: time }))
    .optional(),
  entries: z.array(entry),
});

/**
 * Reads a file, and calls `take` with each finding, or with undefined for a damaged line. Rejects if the file cannot be
 * opened.
 */
export async function readFindings(
  path: string,
  maxBytes: number,
  take: (finding: WholeFinding | undefined) => void,
): Promise<'ok' | 'not_readable' | 'newer_format'> {
  // Without O_NONBLOCK, a named pipe at this path would block the exporter's start.
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const facts = await file.stat();
    if (!facts.isFile() || facts.size > maxBytes) return 'not_readable';
    let format: number | undefined;
    for await (const line of file.readLines({ autoClose: false })) {
      if (line.trim() === '') continue;
      if (format !== undefined) take(readFinding(line));
      format ??= readFormat(line);
      if (format !== FORMAT) return format === undefined ? 'not_readable' : 'newer_format';
    }
    return 'ok';
  } finally {
    await file.close();
  }
}

/** Replaces a file by a rename, so that a crash leaves the old one or the new one. */
export async function replaceFile(path: string, lines: string, header = HEADER): Promise<void> {
  const next = `${path}.new`;
  await mkdir(dirname(next), { recursive: true, mode: 0o700 });
  await rm(next, { force: true });
  try {
    await writeDurably(next, 'wx', header + lines);
    await rename(next, path);
  } finally {
    await rm(next, { force: true });
  }
}

export async function writeDurably(path: string, flags: 'a' | 'wx', content: string): Promise<void> {
  const file = await open(path, flags, 0o600);
  try {
    await file.writeFile(content);
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Reads the format version from a header line. Undefined if the line is not the header of a findings file. */
function readFormat(line: string): number | undefined {
  return headerSchema.safeParse(parseJson(line.trim())).data?.format;
}

/** Parses one line as a finding. Undefined if the line is damaged. */
export function readFinding(line: string): WholeFinding | undefined {
  const value = parseJson(line);
  return findingSchema.safeParse(value).success ? (value as WholeFinding) : undefined;
}

export function writeFinding(finding: WholeFinding, revealing: Revealing): string {
  // No such name is derived from a key, and those that 0.5 derived are replaced when its findings are restored.
  const isChosen = resourcesOf(finding).some(isPersonal);
  return `${JSON.stringify({ ...asRevealed(finding, revealing), ...(isChosen && { isResourceChosen: true }) })}\n`;
}
