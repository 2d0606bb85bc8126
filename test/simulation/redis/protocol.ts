/** A command. All text in the model has one character for each byte. */
export type Words = readonly string[];

export interface Status {
  readonly status: string;
}

/** A string is a bulk string. */
export type Reply = string | number | null | Status | Error | readonly Reply[];

export const OK: Status = { status: 'OK' };

/** Named as ioredis names the errors that Redis sends. */
export function replyError(message: string): Error {
  return Object.assign(new Error(message), { name: 'ReplyError' });
}

export function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

export function wordOf(argument: string | number | Buffer): string {
  return Buffer.isBuffer(argument) ? argument.toString('latin1') : String(argument);
}

/** A reply as ioredis returns it. @param convert makes a string or a Buffer of each text */
export function decodeReply(reply: Reply, convert: (text: string) => string | Buffer): unknown {
  if (typeof reply === 'string') return convert(reply);
  if (reply === null || typeof reply === 'number' || reply instanceof Error) return reply;
  return isList(reply) ? reply.map((one) => decodeReply(one, convert)) : convert(reply.status);
}

/** A reply as RESP2. */
export function encodeReply(reply: Reply): string {
  if (reply === null) return '$-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if (reply instanceof Error) return `-${reply.message}\r\n`;
  return isList(reply) ? `*${reply.length}\r\n${reply.map(encodeReply).join('')}` : `+${reply.status}\r\n`;
}

/** The size of a command on the wire, to within a few bytes. */
export function requestBytes(words: Words): number {
  let bytes = 4;
  for (const word of words) bytes += word.length + 7;
  return bytes;
}

const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '"': '\\"',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\x07': '\\a',
  '\b': '\\b',
};
const TO_ESCAPE = /[^ !#-[\]-~]/g;
/** Cached pages repeat, and escaping each of them would take most of a run. */
let lastLong = { word: '', quoted: '' };

function quote(word: string): string {
  if (word === lastLong.word && word !== '') return lastLong.quoted;
  const escapeOne = (one: string) => ESCAPES[one] ?? `\\x${one.charCodeAt(0).toString(16).padStart(2, '0')}`;
  const quoted = `"${word.replace(TO_ESCAPE, escapeOne)}"`;
  if (word.length > 10_000) lastLong = { word, quoted };
  return quoted;
}

/** The line that MONITOR prints. @param source the address of the client, or `lua` */
export function monitorLine(atUs: number, source: string, words: Words): string {
  const time = `${Math.floor(atUs / 1e6)}.${String(atUs % 1e6).padStart(6, '0')}`;
  return `+${time} [0 ${source}] ${words.map(quote).join(' ')}\r\n`;
}

/** A pattern of SCAN or PSUBSCRIBE. */
export function globOf(pattern: string): RegExp {
  const literal = (one: string) => one.replace(/[^\w]/, '\\$&');
  const source = pattern.replace(/\\(.)|\[(?:\\.|[^\]])*\]|./gs, (part, escaped?: string) => {
    if (part === '*') return '.*';
    if (part === '?') return '.';
    return part.length > 1 && escaped === undefined ? part : literal(escaped ?? part);
  });
  return new RegExp(`^${source}$`, 's');
}
