import type { Words, Write } from '../../../lua/exporter/free-lock.js';
import { HEX_32, UUID } from '../holder-names.js';
import { COUNT, fieldsLike, membersLike, type ReadHolders } from '../holders.js';
import type { Library } from '../library.js';
import {
  type Held,
  leaseByType,
  optionalWrite,
  pairsOf,
  removeHolder,
  type Unlock,
  UnlockRefused,
  write,
} from '../unlock.js';

/**
 * Reads the holders of a Redisson lock, which is a hash with one field `<process UUID>:<thread id>` for each holder. A
 * writer's field ends in `:write`. The field `mode` is not a holder.
 */
export const redissonHolders = fieldsLike(new RegExp(`^(?<process>${UUID}):(?<thread>\\d+)(?::write)?$`));

const REDISSON_CHANNEL = /redisson_(?:lock__channel|rwlock):(?<name>.+)$/s;
/** Matches the waiter's id at the end of a channel name. Each waiter of a fair lock has a channel of its own. */
const FAIR_WAITER = new RegExp(`:${UUID}:\\d+$`);

/** The id of a permit is 16 random bytes, which older versions write in hex. */
const readPermitIds = membersLike(new RegExp(`^(?:.{16}|${HEX_32})$`, 's'), 'endsAtMs');
/**
 * Range of a permit's score, which is its expiry as a Unix time in ms. A permit without a lease has the score `never`.
 */
const PERMIT_END_MS = { earliest: 1e12, never: 922_337_203_685_477 } as const;

const readPermits: ReadHolders = (content) => {
  const permits = readPermitIds(content);
  if (!permits?.every(({ endsAtMs = 0 }) => endsAtMs >= PERMIT_END_MS.earliest)) return undefined;
  return permits.map((permit) =>
    permit.endsAtMs === PERMIT_END_MS.never ? { token: permit.token } : permit,
  );
};

/**
 * Messages that Redisson publishes on unlock. `UNLOCKED` wakes one waiter, and `WRITER_UNLOCKED` also wakes all
 * readers.
 */
const [UNLOCKED, WRITER_UNLOCKED] = ['0', '1'];

/**
 * Maximum number of items that an unlock reads: waiters in a fair lock's queue, or reentrant acquisitions of one
 * reader.
 */
const MAX_ITEMS = 1000;

export const REDISSON_UNLOCK: Unlock = {
  does: 'Deletes the lock and wakes its waiters; of a fair lock, the first waiter that has not timed out. Of several readers, it removes one.',
  lease: async (held) => {
    const { key, token, isShared, read } = held;
    if ((await read('HGET', key, 'mode'))[0] !== 'read') return leaseByType(held);
    const [entries] = await read('HGET', key, token);
    const own = readerKeys(key, token, entries).map((name): Words => ['PTTL', name]);
    return isShared ? [['HGET', key, token], ...own] : [...leaseByType(held), ...own];
  },
  writes: async (held) => {
    const { key, token, read } = held;
    const fields = pairsOf(await read('HGETALL', key));
    const mode = fields.get('mode');
    fields.delete('mode');
    // The thread that holds the write lock may hold the read lock too, so remove both.
    const thread = token.replace(/:write$/, '');
    const leases = readerKeys(key, thread, mode && fields.get(thread)).map((name) => write('DEL', name));
    const others = [...fields].filter(([field]) => field !== thread && field !== `${thread}:write`);
    if (others.length > 0 && mode === 'read')
      return [...removeHolder(held), ...leases, ...(await expireWithReaders(held, others))];
    if (others.length > 0)
      throw new UnlockRefused(
        'the hash has fields that Redisson does not write. Use forceUnlock() of the lock',
      );
    const wake = mode
      ? publish(`redisson_rwlock:${tagged(key)}`, mode === 'write' ? WRITER_UNLOCKED : UNLOCKED)
      : await wakeNext(held);
    return [...wake, write('DEL', key), ...leases];
  },
};

/** node-redisson, the port to Node.js, names a holder by two UUIDs: that of its client, and that of the lock object. */
const readPortFields = fieldsLike(new RegExp(`^(?<process>${UUID}):${UUID}$`));
/** With `eventAdapter: 'streams'`, the waiters of node-redisson read this stream instead of a channel. */
const PORT_STREAM = 'redisson:events';

export const NODE_REDISSON: Library = {
  id: 'node-redisson',
  title: 'node-redisson',
  language: 'Node.js',
  checked: { run: '1.0.4' },
  traced: { checked: 'run', losses: 'yes', failedCalls: 'no' },
  keys: [],
  // Data also has fields of two UUIDs, so accept only a hash that consists of one holder and its count.
  read: (content) =>
    content.type === 'hash' && content.fields.size === 1 && COUNT.test([...content.fields.values()].join())
      ? readPortFields(content)
      : undefined,
  isDistinct: true,
  isTokenReused: true,
  isExclusiveHash: () => true,
  // Redisson's helper keys and hints for the trace apply too, because the port uses the same names.
  channelsOf: (key) => [portChannel(key)],
  // A waiter unsubscribes before each retry, which looks the same as giving up.
  trace: { hidesCalls: true },
  discover: { mayBeData: 'always' },
  shows: ['process'],
  hasRunId: true,
  expiry: '30 s, renewed every 10 s by its watchdog unless the caller gave a lease',
  advice: {
    logs: { goneOrTaken: ['not locked by current client'] },
    fix: 'Raise `leaseTime` above the slowest work, or pass `true` for it so that the watchdog renews the lock; if the watchdog is on already, look for a blocked event loop, and raise `lockWatchdogTimeout`.',
    fixIfRenewed:
      'No renewal came in time, so look for a blocked event loop or a lost connection, and raise `lockWatchdogTimeout` above it.',
  },
  note: 'Select its locks with `--key-pattern`, unless their names contain "lock" and any `clientId` of your own is a UUID.',
  unlock: {
    does: 'Deletes the lock and wakes its waiters, also through the stream `redisson:events` if that exists.',
    writes: async ({ key, peek }) => {
      const channel = portChannel(key);
      const hasStream = (await peek('TYPE', PORT_STREAM))[0] === 'stream';
      return [
        write('PUBLISH', channel, UNLOCKED),
        ...(hasStream ? [write('XADD', PORT_STREAM, 'MAXLEN', '~', '100', '*', channel, UNLOCKED)] : []),
        write('DEL', key),
      ];
    },
    ranWith: '1.0.4',
  },
};

/** Unlike Redisson, node-redisson wraps a name in braces unless it begins with one. */
function portChannel(key: string): string {
  return `redisson_lock__channel:${key.startsWith('{') ? key : `{${key}}`}`;
}

export const REDISSON: readonly Library[] = [
  {
    id: 'redisson',
    title: 'Redisson',
    language: 'Java',
    isExclusiveHash: (fields) => fields.get('mode') !== 'read',
    checked: { run: '3.52.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: [],
    read: redissonHolders,
    discover: { mayBeData: 'overwritten' },
    isDistinct: true,
    isTokenReused: true,
    helpers: [
      {
        name: /^redisson_lock_queue:/s,
        problem: {
          kind: 'queue_without_lock',
          keys: 'redisson_lock_queue:*',
          // Try the lock's name with and without braces, because Redisson may have added them or they may be part of
          // it.
          lockKeysOf: (key) => [
            key.replace(/redisson_lock_queue:(?:\{([^{]*)\}$)?/s, '$1'),
            key.replace('redisson_lock_queue:', ''),
          ],
          deadlinesOf: (key) => key.replace('redisson_lock_queue:', 'redisson_lock_timeout:'),
        },
      },
      { name: /^redisson_(?:unlock_latch|lock_timeout|lock_token):/s },
      { name: /^redisson_(?:_|delay_queue)/s },
      { name: /:rwlock_timeout:\d+$/s },
    ],
    companions: [
      {
        says: 'waiters',
        command: 'LLEN',
        keyOf: (key) => `redisson_lock_queue:${tagged(key)}`,
        isRare: true,
      },
    ],
    channelsOf: redissonChannels,
    trace: {
      roleOf: ({ keys }) => {
        // A script that gets the lock's channel is a release, because only a release publishes. Any other script that
        // gets the queue of a fair lock is an acquire.
        if (keys.some((key) => REDISSON_CHANNEL.test(key))) return 'release';
        return keys[1]?.includes('redisson_lock_queue:') ? 'acquire' : undefined;
      },
      locksOfChannel: (channel) => {
        const name = REDISSON_CHANNEL.exec(channel)?.groups?.name?.replace(FAIR_WAITER, '');
        return name === undefined ? [] : [name.replace(/^\{(.*)\}$/s, '$1'), name];
      },
    },
    shows: ['process', 'thread'],
    hasRunId: true,
    waitsForReplica: true,
    expiry: '30 s, renewed every 10 s by its watchdog unless the caller gave a lease',
    advice: {
      logs: { goneOrTaken: ['IllegalMonitorStateException', 'not locked by current thread'] },
      fix: 'Raise `leaseTime` above the slowest work, or leave it out so that the watchdog renews the lock; if it is left out already, raise `lockWatchdogTimeout`.',
      fixIfRenewed:
        'No renewal came in time, so look for a long GC pause or a lost connection, and raise `lockWatchdogTimeout` above it.',
    },
    note: 'Without the trace, the waiting threads of one process count as one, except in a fair lock.',
    unlock: { ...REDISSON_UNLOCK, ranWith: '3.52.0' },
  },
  {
    id: 'redisson-semaphore',
    title: 'Redisson semaphore with expiring permits',
    language: 'Java',
    checked: { run: '3.52.0' },
    traced: { checked: 'run', losses: 'yes', failedCalls: 'yes' },
    keys: ['{*}:timeout'],
    shape: /:timeout$(?<=\}.*)/s,
    name: /^\{(?<resource>[A-Za-z]+(?:[-_.][A-Za-z]+)*)(?=[-_.:}]).*:timeout$/s,
    read: readPermits,
    endsWithHolders: true,
    channelsOf: (key) => [`redisson_sc:${key.replace(/:timeout$/, '')}`],
    trace: {
      roleOf: ({ keys: [, second, third] }) => {
        if (second?.startsWith('redisson_sc:') && third !== undefined) return 'release';
        return third?.startsWith('redisson_sc:') ? 'acquire' : undefined;
      },
      locksOfChannel: (channel) =>
        channel.startsWith('redisson_sc:') ? [`${channel.slice('redisson_sc:'.length)}:timeout`] : [],
      nameOf: (key) => /^\{(.+)\}:timeout$/s.exec(key)?.[1],
      hasTokenPerAttempt: true,
    },
    expiry: 'given by the caller for each permit',
    advice: {
      logs: { goneOrTaken: ["has already been released or doesn't exist"] },
      fix: 'Raise `leaseTime` of the permit above the slowest work.',
    },
    note: "Each permit is a holder. Do not select the key with the semaphore's own name, which counts the free permits. A plain `RSemaphore` has only that counter, so its holders are not known.",
    unlock: {
      does: 'Gives the permit of an `RPermitExpirableSemaphore` back and wakes a waiter. Refuses the counter itself, and so an `RSemaphore`.',
      writes: async (held) => {
        if (held.type !== 'zset')
          throw new UnlockRefused(
            'this key counts the free permits of a semaphore, and names no holder. Use release() or addPermits() of the semaphore',
          );
        const name = await semaphoreOf(held);
        return [
          ...publish(`redisson_sc:${tagged(name)}`, '1'),
          ...removeHolder(held),
          write('INCRBY', name, '1'),
        ];
      },
      fitsUnknown: ({ key, type }) => type === 'zset' && /\}.*:timeout$/s.test(key),
      ranWith: '3.52.0',
    },
  },
];

/** The channels on which waiters of this key may subscribe: one for a plain lock, and one for a read/write lock. */
export function redissonChannels(key: string): string[] {
  return [`redisson_lock__channel:${tagged(key)}`, `redisson_rwlock:${tagged(key)}`];
}

/** Redisson wraps a name in braces, unless it has some, so that all keys of a lock share a slot. */
function tagged(name: string): string {
  return name.includes('{') ? name : `{${name}}`;
}

/** The sorted set with the permits that a semaphore has given out. */
export function permitsKey(semaphore: string): string {
  return `${tagged(semaphore)}:timeout`;
}

/** Publishes with both PUBLISH and SPUBLISH, because in a cluster of Redis 7 or later waiters use sharded channels. */
function publish(channel: string, message: string): Write[] {
  return [write('PUBLISH', channel, message), optionalWrite('SPUBLISH', channel, message)];
}

/**
 * Lists a reader's timeout keys. Redisson writes one for each reentrant acquisition, and it expires with that lease.
 */
function readerKeys(key: string, reader: string, entries = '0'): string[] {
  const length = Math.min(Number(entries), MAX_ITEMS);
  return Array.from({ length }, (_, at) => `${tagged(key)}:${reader}:rwlock_timeout:${at + 1}`);
}

async function expireWithReaders({ key, read }: Held, readers: [string, string][]): Promise<Write[]> {
  const names = readers.flatMap(([reader, entries]) => readerKeys(key, reader, entries));
  const ends = await Promise.all(names.map((name) => read('PTTL', name)));
  const lastMs = ends.reduce((last, [end]) => Math.max(last, Number(end)), 0);
  return lastMs > 0 ? [write('PEXPIREAT', key, String(lastMs))] : [];
}

/**
 * Returns the writes that wake the next waiter. For a fair lock, they remove the timed-out waiters at the head of the
 * queue, and publish on the own channel of the first remaining waiter.
 */
async function wakeNext({ key, read, nowMs }: Held): Promise<Write[]> {
  const channel = `redisson_lock__channel:${tagged(key)}`;
  const [queue, timeouts] = [`redisson_lock_queue:${tagged(key)}`, `redisson_lock_timeout:${tagged(key)}`];
  const waiters = await read('LRANGE', queue, '0', String(MAX_ITEMS - 1));
  if (waiters.length === 0) return publish(channel, UNLOCKED);
  const now = await nowMs();
  const removals: Write[] = [];
  for (const waiter of waiters) {
    const [timeout] = await read('ZSCORE', timeouts, waiter);
    if (timeout === undefined || Number(timeout) > now)
      return [...publish(`${channel}:${waiter}`, UNLOCKED), ...removals];
    removals.push(write('ZREM', timeouts, waiter), write('LPOP', queue));
  }
  return removals;
}

/**
 * Finds the key that counts a semaphore's free permits. For the permits in `{a}:timeout`, that is either `a` or `{a}`.
 */
async function semaphoreOf({ key, read }: Held): Promise<string> {
  const stem = key.replace(/:timeout$/, '');
  const counters: string[] = [];
  for (const name of [stem, stem.slice(1, -1)].filter((one) => permitsKey(one) === key)) {
    if ((await read('TYPE', name))[0] !== 'string') continue;
    if (/^(?:0|-?[1-9]\d{0,9})$/.test((await read('GETRANGE', name, '0', '11'))[0] ?? ''))
      counters.push(name);
  }
  const [counter, ...others] = counters;
  if (counter !== undefined && others.length === 0) return counter;
  throw new UnlockRefused(
    'these look like permits of a Redisson semaphore, but it is not clear which key counts them. Use release(permitId) of the semaphore',
  );
}
