/** Bytes of a reply, exactly as they go over the wire. */
export interface WireReply {
  wire: Buffer;
}

/** What a stub may answer: text and Buffers become bulk strings, numbers integers, null a nil. */
export type RespReply = string | number | null | Buffer | WireReply | readonly RespReply[];

/** A status reply such as `OK`. */
export function status(text: string): WireReply {
  return raw(`+${text}\r\n`);
}

/** An error reply; the text starts with its code: `LOADING Redis is loading …`. */
export function errorReply(text: string): WireReply {
  return raw(`-${text}\r\n`);
}

/** These bytes and nothing else, also when they are no RESP at all. */
export function raw(bytes: string | Buffer): WireReply {
  return { wire: Buffer.from(bytes as string) };
}

/** The bytes of a reply. */
export function encodeReply(reply: RespReply): WireReply {
  if (reply === null) return raw('$-1\r\n');
  if (typeof reply === 'number') return raw(`:${reply}\r\n`);
  if (typeof reply === 'string' || Buffer.isBuffer(reply)) return bulk(Buffer.from(reply as string));
  if ('wire' in reply) return reply;
  const parts = reply.map((part) => encodeReply(part).wire);
  return raw(Buffer.concat([Buffer.from(`*${parts.length}\r\n`), ...parts]));
}

function bulk(data: Buffer): WireReply {
  return raw(Buffer.concat([Buffer.from(`$${data.length}\r\n`), data, Buffer.from('\r\n')]));
}

/** Error replies in the words of Redis 7.0. */
export const redisErrors = {
  loading: () => errorReply('LOADING Redis is loading the dataset in memory'),
  moved: (slot: number, host: string, port: number) => errorReply(`MOVED ${slot} ${host}:${port}`),
  clusterDown: () => errorReply('CLUSTERDOWN The cluster is down'),
  noPerm: (command: string) =>
    errorReply(`NOPERM this user has no permissions to run the '${command}' command`),
  busy: () =>
    errorReply('BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.'),
} as const;
