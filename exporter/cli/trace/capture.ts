import { open } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { codeOf } from '../../model/basics.js';
import { type AuditOptions, type AuditResult, auditTracer, INTERRUPTED, nothingRead } from './audit.js';
import { SavedLines } from './saved-lines.js';

/** Bytes of a saved `redis-cli monitor`. */
export interface Capture {
  readonly chunks: AsyncIterable<Buffer>;
  /** File size in bytes; undefined for a pipe. */
  readonly size: number | undefined;
  close(): void;
}

/** Bytes inspected at the start of the input. Enough to recognise a file format, or an error of Redis. */
const HEAD_BYTES = 64;

/** If a timestamp goes back by more than this, the capture counts as interrupted there. */
const MAX_STEP_BACK_US = 10_000;
const TICK_US = 100_000;
const HOW = 'save one with: redis-cli monitor > monitor.txt';

/** First bytes of files that are mistaken for a capture. */
const OTHER_FILES: readonly (readonly [start: RegExp, cause: string])[] = [
  [/^\s*$/, `is empty; ${HOW}`],
  [/NOAUTH|WRONGPASS/, 'has only Redis’s refusal of the login: give redis-cli --user and --askpass'],
  [/NOPERM/, 'has only Redis’s refusal: the user of redis-cli needs the ACL permission +monitor'],
  [/ERR unknown command/, 'has only Redis’s refusal: this server does not offer MONITOR'],
  [/^(?:PK|BZh|\xfd7zXZ|\(\xb5\/\xfd)/, 'is packed, and not with gzip: unpack it, or pipe it into --file -'],
  [/^(?:REDIS\d{4}|VALKEY\d{3}|\*\d+\r\n\$)/, `is an RDB or AOF file, not the output of MONITOR; ${HOW}`],
  [/\0/, 'has zero bytes: if it is text, save it as UTF-8'],
];

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  ENOTDIR: 'does not exist',
  EACCES: 'may not be read by this user',
  EISDIR: 'is a folder: name the file that redis-cli monitor wrote',
};

/**
 * Opens a file, or standard input for `-`. A `problem` is worded to follow the file's name, such as "does not exist".
 */
export async function openCapture(path: string): Promise<Capture | { readonly problem: string }> {
  if (path === '-') {
    const { stdin } = process;
    if (stdin.isTTY) return { problem: 'is a terminal: pipe the output of redis-cli monitor into it' };
    return { chunks: stdin, size: undefined, close: () => void stdin.destroy() };
  }
  try {
    const file = await open(path);
    const stat = await file.stat();
    if (stat.isDirectory()) {
      await file.close();
      return { problem: openProblem('EISDIR') };
    }
    const chunks = file.createReadStream();
    return { chunks, size: stat.isFile() ? stat.size : undefined, close: () => void chunks.destroy() };
  } catch (error) {
    return { problem: openProblem(codeOf(error)) };
  }
}

/** Derives lock events from a saved `redis-cli monitor`. A `problem` is worded to follow the file's name. */
export async function auditCapture(capture: Capture, options: AuditOptions): Promise<AuditResult> {
  const coverage = nothingRead();
  const tracer = auditTracer(options, coverage);
  let lastUs: number | undefined;
  let tickedUs = 0;
  const endPart = () => {
    if (lastUs !== undefined) tracer.tick(lastUs);
    tracer.interrupt();
    lastUs = undefined;
    tickedUs = 0;
  };
  const reader = new SavedLines({
    onStart: endPart,
    onOmission: (omission) => coverage.omissions.add(omission),
    onCommand: (command) => {
      const { atUs } = command;
      if (lastUs !== undefined && atUs < lastUs - MAX_STEP_BACK_US) endPart();
      if (lastUs === undefined && coverage.commands > 0) coverage.gaps += 1;
      coverage.sinceUs ??= atUs;
      coverage.commands += 1;
      coverage.tracedMs += Math.max(0, atUs - (lastUs ?? atUs)) / 1000;
      lastUs = Math.max(atUs, lastUs ?? atUs);
      if (atUs - tickedUs >= TICK_US) {
        tracer.tick(atUs);
        tickedUs = atUs;
      }
      options.onCommand(command);
      tracer.apply(command);
    },
  });
  void options.interrupted.then(() => {
    coverage.stopped ??= INTERRUPTED;
    capture.close();
  });
  let bytes = 0;
  async function* counted() {
    for await (const chunk of capture.chunks) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  let head = '';
  const onHead = (first: Buffer) => {
    head = first.toString('latin1');
  };
  try {
    for await (const chunk of plainBytes(counted(), onHead)) {
      reader.push(chunk);
      options.onProgress(capture.size ? bytes / capture.size : undefined, coverage.commands);
    }
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error;
    const code = codeOf(error);
    const cause = code.startsWith('Z_')
      ? 'is a gzip file that is cut or damaged'
      : `cannot be read (${code})`;
    reader.end();
    if (coverage.commands === 0 && coverage.stopped === undefined) return { problem: cause };
    coverage.stopped ??= { reason: 'unreadable', message: `the input ${cause}` };
  }
  reader.end();
  endPart();
  coverage.unreadableLines = reader.unreadable;
  if (coverage.commands > 0 || coverage.stopped !== undefined || /^\+?OK\s*$/.test(head)) return coverage;
  const cause = OTHER_FILES.find(([start]) => start.test(head))?.[1];
  return { problem: cause ?? `has no complete line of MONITOR’s output; ${HOW}` };
}

/** Unpacks gzip, and follows a byte order mark. @param onHead receives the first bytes of the result, which is UTF-8 */
async function* plainBytes(
  chunks: AsyncIterable<Buffer>,
  onHead: (head: Buffer) => void,
): AsyncGenerator<Buffer> {
  const packed = await peek(chunks);
  const isGzip = packed.head[0] === 0x1f && packed.head[1] === 0x8b;
  // The callback can ignore errors, because `pipeline` also raises them on the gunzip stream, which is read here.
  const text = isGzip ? await peek(pipeline(Readable.from(packed.all), createGunzip(), () => {})) : packed;
  const encoding = getBOMEncoding(text.head);
  const plain = encoding === null ? text : await peek(asUtf8(text.all, encoding));
  onHead(plain.head.subarray(0, HEAD_BYTES));
  yield* plain.all;
}

async function peek(chunks: AsyncIterable<Buffer>): Promise<{ head: Buffer; all: AsyncIterable<Buffer> }> {
  const iterator = chunks[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* all() {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { head, all: all() };
}

async function* asUtf8(chunks: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, { stream: true }));
}

function openProblem(code: string): string {
  return CAUSES[code] ?? `cannot be read (${code})`;
}
