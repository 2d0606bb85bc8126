import { InfoReader } from '../../exporter/redis/info-reader.js';
import type { KeyReading } from '../../lua/exporter/sampling-scripts.js';

/** A reply of step.lua with these keys, each with its readings, as the connection gives it. */
export function stepReply(
  cursor: string,
  keys: readonly (readonly [name: string | Buffer, left: number, type?: string, value?: string])[],
) {
  const readings = keys.flatMap(([, left, type, value]) => [
    left,
    type === 'string' || (type ?? false),
    value ?? false,
  ]);
  const names = keys.map(([name]) => name.toString('latin1'));
  return [
    Buffer.from('stepped'),
    Buffer.from(cursor),
    1_700_000_000_000_000,
    Buffer.from(''),
    json(names),
    json(readings),
  ];
}

/** A value as cjson writes it. Strings have one character for each byte. */
export function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value), 'latin1');
}

/** The reading of a key that is there, without its content. */
export function live(leftMs: number | null = null, owner: string | null = null, type = 'string') {
  return { state: 'there', leftMs, type, owner } as const satisfies KeyReading;
}

/** The part of a node that only a watch uses, for nodes that none watches. */
export const UNWATCHED = {
  db: 0,
  info: infoReaderOf(''),
  readServerInfo: async () => ({ id: null, isCluster: false }),
  listen: (): never => {
    throw new Error('nobody listens to this node');
  },
};

/** Reads a server that answers each INFO with this text. */
export function infoReaderOf(text: string): InfoReader {
  return new InfoReader(
    { connections: () => 1, batch: async () => [Buffer.from(text)] },
    { monoMs: () => 0 },
  );
}
