import { bytesOf, SortedSet, type Value } from './keyspace.js';
import { globOf, OK, type Reply, replyError, type Words } from './protocol.js';
import type { Command, ModelRedis } from './server.js';

/** Compares the ids of two stream entries. */
const compareIds = new Intl.Collator('en', { numeric: true }).compare;

const WRONG_TYPE = replyError('WRONGTYPE Operation against a key holding the wrong kind of value');

/** The commands that read and write keys. */
export const DATA_COMMANDS: Readonly<Record<string, Command>> = {
  set: (server, [key = '', value = '', ...options]) => {
    if (options.some((option) => option.toUpperCase() === 'NX') && server.keys.use(key)) return null;
    const leaseMs = Number(optionOf(options, 'PX') ?? Number(optionOf(options, 'EX') ?? Infinity) * 1000);
    server.keys.put(key, value, server.nowMs() + leaseMs);
    return OK;
  },
  get: (server, [key = '']) => withString(server, key, (value) => value ?? null),
  getrange: (server, [key = '', from, to]) =>
    withString(server, key, (value = '') => value.slice(Number(from), Number(to) + 1)),
  del: ({ keys }, names) => {
    const found = names.filter((name) => keys.peek(name));
    for (const name of found) keys.remove(name, 'deleted');
    return found.length;
  },
  exists: ({ keys }, names) => names.filter((name) => keys.peek(name)).length,
  pexpire: (server, [key = '', ms]) => Number(server.keys.expire(key, server.nowMs() + Number(ms))),
  pttl: (server, [key = '']) => {
    const expiresMs = server.keys.peek(key)?.expiresMs;
    if (expiresMs === undefined) return -2;
    return Number.isFinite(expiresMs) ? expiresMs - server.nowMs() : -1;
  },
  type: ({ keys }, [key = '']) => {
    const value = keys.peek(key)?.value;
    if (value === undefined) return { status: 'none' };
    if (value instanceof SortedSet) return { status: 'zset' };
    return { status: typeof value === 'string' ? 'string' : 'hash' };
  },
  'memory|usage': ({ keys }, [key = '']) => {
    const entry = keys.peek(key);
    return entry ? bytesOf(entry) : null;
  },
  hexists: (server, [key = '', field = '']) => withHash(server, key, (hash) => Number(hash.has(field))),
  hlen: (server, [key = '']) => withHash(server, key, (hash) => hash.size),
  hscan: (server, [key = '']) => withHash(server, key, (hash) => ['0', [...hash].flat()]),
  hincrby: (server, [key = '', field = '', by]) =>
    withHash(server, key, (hash) => {
      const count = Number(hash.get(field) ?? 0) + Number(by);
      write(server, key, hash.set(field, String(count)));
      return count;
    }),
  hset: (server, [key = '', field = '', value = '']) =>
    withHash(server, key, (hash) => {
      const isNew = !hash.has(field);
      write(server, key, hash.set(field, value));
      return Number(isNew);
    }),
  hdel: removeMember,
  incr: (server, [key = '']) => add(server, key, 1),
  decr: (server, [key = '']) => add(server, key, -1),
  incrby: (server, [key = '', by]) => add(server, key, Number(by)),
  incrbyfloat: (server, [key = '', by]) => String(add(server, key, Number(by))),
  // Only as the loss notes use them. A stream is kept like a hash, from each id to its fields as JSON.
  xadd: (server, [key = '', , maxLength, , ...fields]) =>
    withHash(server, key, (stream) => {
      const id = `${server.nowMs()}-${[...stream.keys()].filter((one) => one.startsWith(`${server.nowMs()}-`)).length}`;
      const entries = [...stream, [id, JSON.stringify(fields)] as const].slice(-Number(maxLength));
      server.keys.put(key, new Map(entries), server.keys.peek(key)?.expiresMs);
      return id;
    }),
  xrevrange: (server, [key = '', to = '', from = '', , count]) =>
    withHash(server, key, (stream) =>
      [...stream]
        .filter(
          ([id]) => (from === '-' || compareIds(id, from) >= 0) && (to === '+' || compareIds(id, to) <= 0),
        )
        .reverse()
        .slice(0, Number(count))
        .map(([id, fields]) => [id, JSON.parse(fields)]),
    ),
  // Only as readers with equal leases use them: scores never fall, and the whole set is read.
  zadd: (server, [key = '', score = '', member = '']) =>
    withHash(server, key, (set) => {
      server.keys.put(key, new SortedSet([...set, [member, score]]), server.keys.peek(key)?.expiresMs);
      return 1;
    }),
  zrem: removeMember,
  zrange: (server, [key = '']) => withHash(server, key, (set) => [...set].flat()),
  // The queues of fair locks, which the exporter looks for and no recipe has.
  llen: () => 0,
  zcard: () => 0,
  dbsize: ({ keys }) => keys.size,
  scan: ({ keys, meter }, [cursor, ...options]) => {
    const { next, names } = keys.scan(Number(cursor), Number(optionOf(options, 'COUNT') ?? 10));
    const glob = globOf(optionOf(options, 'MATCH') ?? '*');
    meter.scanned(names.length);
    return [String(next), names.filter((name) => glob.test(name) && keys.peek(name))];
  },
  flushdb: (server) => {
    server.keys.flush();
    server.flushed();
    return OK;
  },
};

/** The word after the name of an option. */
export function optionOf(words: Words, name: string): string | undefined {
  const at = words.findIndex((word) => word.toUpperCase() === name);
  return at < 0 ? undefined : words[at + 1];
}

/** Changes a key's value, and keeps its expiry. */
function write({ keys }: ModelRedis, key: string, value: Value): void {
  const entry = keys.peek(key);
  if (entry?.value === value) keys.notify(key, 'written', entry);
  else keys.put(key, value, entry?.expiresMs);
}

function add(server: ModelRedis, key: string, amount: number): Reply {
  return withString(server, key, (value = '0') => {
    write(server, key, String(Number(value) + amount));
    return Number(value) + amount;
  });
}

function removeMember(server: ModelRedis, [key = '', member = '']: Words): Reply {
  return withHash(server, key, (members) => {
    if (!members.delete(member)) return 0;
    if (members.size === 0) server.keys.remove(key, 'deleted');
    else write(server, key, members);
    return 1;
  });
}

function withString(server: ModelRedis, key: string, read: (value: string | undefined) => Reply): Reply {
  const value = server.keys.use(key)?.value;
  return value instanceof Map ? WRONG_TYPE : read(value);
}

function withHash(server: ModelRedis, key: string, read: (hash: Map<string, string>) => Reply): Reply {
  const value = server.keys.use(key)?.value ?? new Map<string, string>();
  return value instanceof Map ? read(value) : WRONG_TYPE;
}
