/** Content of a key, with one character for each byte (`latin1`). A large hash or set is read only in part. */
export type KeyContent =
  | { readonly type: 'string'; readonly value: string }
  | { readonly type: 'hash'; readonly fields: ReadonlyMap<string, string> }
  | { readonly type: 'zset'; readonly scores: ReadonlyMap<string, number> }
  | { readonly type: 'set'; readonly members: readonly string[] };

/** Raw content: the value of a string, else a list. It is decoded only when the lock has changed. */
export type ContentReply = Buffer | readonly Buffer[];

export function isContentReply(reply: unknown): reply is ContentReply {
  return Buffer.isBuffer(reply) || (Array.isArray(reply) && reply.every(Buffer.isBuffer));
}

/**
 * Decodes the raw reply for a key: the value of a string, or a flat list of fields and values (hash), members and
 * scores (sorted set), or members (set). Returns undefined for any other type, and if the reply does not fit the type.
 */
export function readContent(type: string | null, reply: ContentReply | undefined): KeyContent | undefined {
  if (Buffer.isBuffer(reply)) return type === 'string' ? { type, value: textOf(reply) } : undefined;
  if (reply === undefined) return undefined;
  const items = reply.map(textOf);
  switch (type) {
    case 'hash':
      return { type, fields: new Map(pairsOf(items)) };
    case 'zset':
      return { type, scores: new Map(pairsOf(items).map(([member, score]) => [member, Number(score)])) };
    case 'set':
      return { type, members: items };
    default:
      return undefined;
  }
}

function textOf(bytes: Buffer): string {
  return bytes.toString('latin1');
}

function pairsOf(items: readonly string[]): [string, string][] {
  return items.flatMap((item, at) => (at % 2 === 0 ? [[item, items[at + 1] ?? '']] : []));
}
