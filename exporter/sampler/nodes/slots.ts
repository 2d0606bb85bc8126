import type { HostPort } from '../connection/connection-settings.js';

export interface SlotRange {
  readonly first: number;
  readonly last: number;
  readonly master: HostPort;
  readonly replicas: readonly HostPort[];
}

const SLOTS = 16_384;

export function coversAllSlots(ranges: readonly SlotRange[]): boolean {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0) === SLOTS;
}

/** Parses the reply of CLUSTER SLOTS; undefined when invalid. A node with an unknown host gets the host of `asked`. */
export function readSlots(reply: unknown, asked: HostPort): SlotRange[] | undefined {
  if (!Array.isArray(reply)) return undefined;
  const ranges = reply.flatMap((entry: unknown) => {
    const [first, last, ...nodes]: unknown[] = Array.isArray(entry) ? entry : [];
    const [master, ...replicas] = nodes.flatMap((node) => readNode(node, asked) ?? []);
    if (typeof first !== 'number' || typeof last !== 'number' || master === undefined) return [];
    return [{ first, last, master, replicas }];
  });
  return ranges.length === reply.length ? ranges : undefined;
}

function readNode(node: unknown, asked: HostPort): HostPort | undefined {
  const [name, port]: unknown[] = Array.isArray(node) ? node : [];
  if (typeof port !== 'number') return undefined;
  const host = Buffer.isBuffer(name) ? name.toString() : '';
  return { host: host === '' || host === '?' ? asked.host : host, port };
}
