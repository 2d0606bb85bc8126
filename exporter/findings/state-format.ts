import { constants } from 'node:fs';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { z } from 'zod';
import { isPersonal } from '../../contract/key-ids.js';
import { parseJson } from '../../contract/text.js';
import { workEndSchema } from '../../contract/wire/event.js';
import { asRevealed, type Revealing } from '../model/revealed.js';
import type { EvictedFindings, WholeFinding } from './list.js';
import { resourcesOf } from './shown-finding.js';

/**
 * Version of the format in which findings (detected incidents, such as lost locks) are saved in `--state-dir`. The
 * file's first line is a header. Each further line is a finding as `/api/v1/findings/ID` shows it, and replaces an
 * earlier line with the same id. After evictions the header is repeated, with the ids that are gone. Adding fields keeps
 * the version. Any other change needs a new version, and code that still reads the old one.
 */
const FORMAT = 1;
const CONTENT = 'redis-lock-exporter findings';
/** A larger file was not written by an exporter. */
const MAX_READ_BYTES = 128_000_000;
const LINES_PER_WRITE = 100;

/** A timestamp, limited so that it is valid for `Date`, whose range ends at 8.64e15 ms. */
const time = z.number().min(0).max(8e15);
const headerSchema = z.object({ content: z.literal(CONTENT), format: z.int().min(1) });
const evictionsSchema = headerSchema.extend({
  removed: z.array(z.string()).default([]),
  evicted: z
    .array(
      z.object({
        resources: z.array(z.string()),
        count: z.int().min(1),
        withOtherHolder: z.int().min(0),
        lastFoundAtMs: time,
        lastLossAtMs: time.optional(),
      }),
    )
    .default([]),
});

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

/** The content of a findings file. */
export interface SavedFindings {
  /** The last version of each finding that was not evicted, by id. */
  readonly findings: Map<string, WholeFinding>;
  evicted: readonly EvictedFindings[];
  damagedLines: number;
}

/**
 * Reads a file, and rejects if it cannot be opened.
 * @param inspect is called with each version of each finding
 */
export async function readFindings(
  path: string,
  inspect?: (finding: WholeFinding) => void,
): Promise<SavedFindings | 'not_readable' | 'newer_format'> {
  // Without O_NONBLOCK, a named pipe at this path would block the exporter's start.
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const facts = await file.stat();
    if (!facts.isFile() || facts.size > MAX_READ_BYTES) return 'not_readable';
    const saved: SavedFindings = { findings: new Map(), evicted: [], damagedLines: 0 };
    let format: number | undefined;
    for await (const line of file.readLines({ autoClose: false })) {
      if (line.trim() === '') continue;
      format ??= headerSchema.safeParse(parseJson(line.trim())).data?.format;
      if (format !== FORMAT) return format === undefined ? 'not_readable' : 'newer_format';
      const finding = readFinding(line);
      if (finding) {
        inspect?.(finding);
        saved.findings.set(finding.id, finding);
      } else readEvictions(line, saved);
    }
    return saved;
  } finally {
    await file.close();
  }
}

function readEvictions(line: string, saved: SavedFindings): void {
  const { data } = evictionsSchema.safeParse(parseJson(line.trim()));
  for (const id of data?.removed ?? []) saved.findings.delete(id);
  if (data) saved.evicted = data.evicted;
  else saved.damagedLines += 1;
}

/** The header line, with the counts of all evicted findings, and the ids that earlier lines of the file still have. */
export function writeHeader(evicted: readonly EvictedFindings[], removed: readonly string[] = []): string {
  const evictions = { ...(evicted.length > 0 && { evicted }), ...(removed.length > 0 && { removed }) };
  return `${JSON.stringify({ content: CONTENT, format: FORMAT, ...evictions })}\n`;
}

/** Replaces a file by a rename, so that a crash leaves the old one or the new one. */
export async function replaceFile(path: string, lines: readonly string[]): Promise<void> {
  const next = `${path}.new`;
  await mkdir(dirname(next), { recursive: true, mode: 0o700 });
  await rm(next, { force: true });
  try {
    await writeDurably(next, 'wx', lines);
    await rename(next, path);
  } finally {
    await rm(next, { force: true });
  }
}

export async function writeDurably(path: string, flags: 'a' | 'wx', lines: readonly string[]): Promise<void> {
  const file = await open(path, flags, 0o600);
  try {
    // One string with all lines would double their memory.
    for (let at = 0; at < lines.length; at += LINES_PER_WRITE)
      await file.writeFile(lines.slice(at, at + LINES_PER_WRITE).join(''));
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Parses one line as a finding. Undefined if the line is damaged. */
export function readFinding(line: string): WholeFinding | undefined {
  const value = parseJson(line);
  return findingSchema.safeParse(value).success ? (value as WholeFinding) : undefined;
}

export function writeFinding(finding: WholeFinding, revealing: Revealing): string {
  // A name that looks personal was chosen by the user. Mark it, so that a restore keeps it.
  const isChosen = resourcesOf(finding).some(isPersonal);
  return `${JSON.stringify({ ...asRevealed(finding, revealing), ...(isChosen && { isResourceChosen: true }) })}\n`;
}
