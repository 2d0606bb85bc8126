import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { getBOMEncoding, normalizeEncoding } from '@exodus/bytes/encoding-lite.js';
import { parseJson } from '../../contract/text.js';
import { codeOf } from '../model/basics.js';
import { RequestRefused } from './refusals.js';
import type { Slots, Turn } from './slots.js';

export interface BodyReading {
  /** Size limit of a body, both before and after decompression. */
  readonly maxBytes: number;
  readonly buffers: BodyBuffers;
  readonly slots: Slots;
  /** Default: {@link ONLY_UTF8}. */
  readonly charsets?: Charsets;
}

/** The content types that a route accepts, and the decoding of its bodies. */
interface Charsets {
  readonly contentType: RegExp;
  /** @throws RequestRefused */
  decode(bytes: Buffer, contentType: string): string;
}

const ONLY_UTF8: Charsets = {
  contentType: /^application\/json *(; *charset *= *"?utf-?8"? *)?;? *$/i,
  decode(bytes) {
    if (!isUtf8(bytes)) throw new RequestRefused('bad_json', 'The body is not UTF-8');
    return bytes.toString('utf8');
  },
};

/**
 * Decodes a hand-written request by its byte order mark, else by its declared charset, else as UTF-8. Invalid bytes are
 * replaced and not refused, because a loss report with a damaged letter must still page. Node's decoder is used because
 * it knows charsets such as GBK, whose tables the library would load into every sidecar.
 */
export const ANY_CHARSET: Charsets = {
  contentType: /^application\/json *(;|$)/i,
  decode(bytes, contentType) {
    const [, declared = ''] = /; *charset *= *"?([^";]*)/i.exec(contentType) ?? [];
    const charset = getBOMEncoding(bytes) ?? normalizeEncoding(declared) ?? 'utf-8';
    try {
      return new TextDecoder(charset).decode(bytes);
    } catch {
      throw new RequestRefused('unsupported_media_type', 'The charset is not supported: send UTF-8');
    }
  },
};

/**
 * Reads a request's body as JSON, plain or gzipped. Neither the body nor what it inflates to is ever kept beyond
 * `maxBytes`: reading stops there. Resolves with undefined when the client went away.
 * @throws RequestRefused
 */
export async function readJsonBody(request: IncomingMessage, reading: BodyReading): Promise<unknown> {
  checkHeaders(request, reading);
  const read = reading.slots.run((turn) => readBody(request, reading, turn));
  if (!read) throw overloaded();
  return await read;
}

async function readBody(
  request: IncomingMessage,
  { maxBytes, buffers, charsets = ONLY_UTF8 }: BodyReading,
  turn: Turn,
): Promise<unknown> {
  const declared = request.headers['content-length'];
  const buffer = buffers.take(declared === undefined ? undefined : Number(declared));
  try {
    const raw = await collect(request, buffer, { maxBytes, turn });
    if (raw === undefined) return undefined;
    const bytes = encodingOf(request) === 'gzip' ? await inflate(raw, maxBytes) : raw;
    return parseBody(charsets.decode(bytes, request.headers['content-type'] ?? ''));
  } finally {
    buffers.giveBack(buffer);
  }
}

function checkHeaders(request: IncomingMessage, { maxBytes, charsets = ONLY_UTF8 }: BodyReading): void {
  const { 'content-type': type = '', 'content-length': length = 0 } = request.headers;
  if (!charsets.contentType.test(type))
    throw new RequestRefused('unsupported_media_type', 'The Content-Type must be application/json');
  if (!['identity', 'gzip'].includes(encodingOf(request)))
    throw new RequestRefused('unsupported_media_type', 'The Content-Encoding must be gzip, or left out');
  if (Number(length) > maxBytes) throw tooLarge(maxBytes);
}

function encodingOf(request: IncomingMessage): string {
  return (request.headers['content-encoding'] ?? 'identity').trim().toLowerCase();
}

/** Copies the body into `buffer`, which must have room for the Content-Length, or for `maxBytes` if there is none. */
function collect(
  request: IncomingMessage,
  buffer: Buffer,
  { maxBytes, turn }: { maxBytes: number; turn: Turn },
): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    let size = 0;
    const take = (chunk: Buffer) => {
      if (size + chunk.length > maxBytes) {
        request.pause();
        refuse(tooLarge(maxBytes));
      } else size += chunk.copy(buffer, size);
    };
    const refuse = (error: RequestRefused) => {
      request.off('data', take);
      reject(error);
    };
    turn.giveUp = () => refuse(overloaded());
    request.on('data', take);
    request.once('end', () => resolve(buffer.subarray(0, size)));
    request.once('close', () => resolve(undefined));
    request.once('error', () => resolve(undefined));
  });
}

async function inflate(raw: Buffer, maxBytes: number): Promise<Buffer> {
  try {
    return await promisify(gunzip)(raw, { maxOutputLength: maxBytes });
  } catch (error) {
    if (codeOf(error) === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(maxBytes);
    throw new RequestRefused('bad_json', 'The body is not whole gzip data');
  }
}

function parseBody(text: string): unknown {
  if (text === '') throw new RequestRefused('bad_json', 'The body is empty: it must be JSON');
  const value = parseJson(text);
  if (value !== undefined) return value;
  const hint = text.includes('\0') ? ': it has zero bytes, so send UTF-8, or declare its charset' : '';
  throw new RequestRefused('bad_json', `The body is not JSON${hint}`);
}

function tooLarge(maxBytes: number): RequestRefused {
  const message = `The body is larger than ${maxBytes} bytes, after inflation: send less, such as fewer events in one batch`;
  return new RequestRefused('too_large', message);
}

function overloaded(): RequestRefused {
  const message = 'Too many batches are on their way: send this one again in a second';
  return new RequestRefused('overloaded', message, { 'retry-after': '1' });
}

/** Maximum number of buffers kept in the pool. More large bodies than this seldom arrive at the same time. */
const MAX_SPARE = 4;
/** Bodies up to this size get a buffer of their own. */
const SMALL_BYTES = 65_536;

/** Pool of buffers for large bodies. A new buffer for each would trigger a full garbage collection every few batches. */
export class BodyBuffers {
  readonly #maxBytes: number;
  readonly #spare: Buffer[] = [];

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Returns an uninitialised buffer for a body.
   * @param bytes length of the body; undefined if it is not known in advance
   */
  take(bytes: number | undefined): Buffer {
    if (bytes !== undefined && bytes <= SMALL_BYTES) return Buffer.allocUnsafe(bytes);
    return this.#spare.pop() ?? Buffer.allocUnsafeSlow(this.#maxBytes);
  }

  giveBack(buffer: Buffer): void {
    if (buffer.length === this.#maxBytes && this.#spare.length < MAX_SPARE) this.#spare.push(buffer);
  }
}
